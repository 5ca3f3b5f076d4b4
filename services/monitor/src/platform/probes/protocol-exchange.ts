/**
 * Asks a port whether it speaks HTTP, in the way that disturbs other servers least. A server that greets its clients gets no
 * request at all. The request has no header, because Redis logs a line with `Host:` as an attack.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { ProbeOutcome } from './outcomes.ts';
import type { Probe } from './probe.ts';

const greetingMs = 1_000;
const statusLineLength = 'HTTP/1.1 200'.length;
/** The first byte of a TLS alert (RFC 8446, 5.1). */
const tlsAlert = '\x15';

/** Returns `passed` with a status for HTTP, `tls-failed` for TLS, `bad-response` for any other answer, and `no-http` for none. */
export async function exchangeProtocolQuestion(probe: Probe): Promise<ProbeOutcome> {
  const socket = await probe.open(probe.request.target);
  probe.step = 'response';
  let received = '';
  const answered = new Promise<void>((resolve) => {
    socket.on('close', () => resolve());
    socket.on('data', (chunk: Buffer) => {
      received += chunk.toString('latin1', 0, statusLineLength);
      if (received.length >= statusLineLength || !'HTTP/'.startsWith(received.slice(0, 5))) resolve();
    });
  });
  await Promise.race([answered, delay(greetingMs, undefined, { ref: false })]);
  if (received !== '') return 'bad-response';
  if (!socket.destroyed) socket.write('HEAD / HTTP/1.0\r\n\r\n');
  await answered;
  probe.status = Number(/^HTTP\/\d\.\d (\d{3})/.exec(received)?.[1] ?? 0);
  if (probe.status > 0) return 'passed';
  if (received.length === 0) return 'no-http';
  return received.startsWith(tlsAlert) ? 'tls-failed' : 'bad-response';
}
