/**
 * Whether 24,000 QUIC connections that come and go leave memory behind, including the memory of the native library. Both
 * ends of each connection are in one new process, which has the V8 settings of a node and forces no collection.
 */
import { fork } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { readFileSync } from 'node:fs';
import { V8Tuning } from '@starling/runtime';
import { openQuicTransport } from '../../services/network/src/transport/quic-transport.ts';
import { cluster, issueIdentities } from './bench-node.mjs';

/** A transport accepts only 50 connections a second from one source, so the connections take turns among servers. */
const serverCount = 10;
const readingCount = 10;

if (process.argv[1] === import.meta.filename) process.send(await churn(Number(process.argv[2])), () => process.exit());

export async function measure({ quick }) {
  // The memory takes up to 6,000 connections to reach its level, and that rise must lie in the first half.
  const count = quick ? 20 : 24_000;
  const env = { ...process.env, MALLOC_ARENA_MAX: '1' };
  const child = fork(import.meta.filename, [String(count)], { env, execArgv: ['--max-semi-space-size=4'] });
  const [readings] = await Promise.race([once(child, 'message'), once(child, 'close')]);
  if (!Array.isArray(readings)) throw new Error(`the process of the connections ended with ${readings}`);
  const half = readingCount / 2;
  return [
    {
      name: `highest anonymous memory in the second half of ${count} connections, against the first half`,
      value: Math.max(...readings.slice(-half)) / Math.max(...readings.slice(0, -half)),
      unit: 'x',
      atMost: 1.1,
      isRequired: !quick,
      from: `${readings.map(Math.round).join(', ')} MiB`,
    },
  ];
}

/** Returns the anonymous memory in MiB, at the start and after each tenth of the connections. */
async function churn(count) {
  const identities = await issueIdentities(2);
  const client = await openEnd(identities[0]);
  const servers = await Promise.all(Array.from({ length: serverCount }, () => openEnd(identities[1])));
  new V8Tuning();
  const readings = [anonymousMiB()];
  for (let i = 1; i <= count; i++) {
    const server = servers[i % serverCount];
    client.transport.dial(server.transport.address);
    const [{ connection }] = await once(client.events, 'opened');
    client.transport.send(connection, 'stream', new Uint8Array(2_000));
    await once(server.events, 'message');
    client.transport.close(connection, 0, 'done');
    if (i % (count / readingCount) === 0) readings.push(anonymousMiB());
  }
  return readings;
}

async function openEnd({ tls }) {
  const events = new EventEmitter();
  const transport = await openQuicTransport({
    host: '127.0.0.1',
    port: 0,
    cluster,
    certificates: () => tls,
    trustedUntilMs: () => Number.POSITIVE_INFINITY,
    listener: {
      onOpened: (opened) => events.emit('opened', opened),
      onDialFailed: (_connection, _address, reason) => events.emit('error', new Error(reason)),
      onMessage: () => events.emit('message'),
      onClosed() {},
      onSent() {},
    },
  });
  return { transport, events };
}

function anonymousMiB() {
  return Number(/RssAnon:\s+(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))[1]) / 1_024;
}
