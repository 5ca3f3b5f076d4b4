/** Streams a large page, such as the metrics of a router, so that the node never holds the whole page. */
import { get } from 'node:http';
import type { ProbeTools } from './probe.ts';
import { type PageRequest, refusedPage } from './probes.ts';

/** Resolves to null, or to a reason that has no address. */
export function readPage(
  { address, port, path, timeoutMs, onText }: PageRequest,
  { userAgent, isAllowedAddress }: Pick<ProbeTools, 'userAgent' | 'isAllowedAddress'>,
): Promise<string | null> {
  if (!isAllowedAddress(address)) return Promise.resolve('the address is not allowed');
  return new Promise((resolve) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const onError = ({ code }: NodeJS.ErrnoException): void => {
      if (signal.aborted) resolve(`no answer within ${timeoutMs / 1_000} s`);
      else resolve(code === 'ECONNREFUSED' ? refusedPage : 'the connection failed');
    };
    const headers = { 'user-agent': userAgent, accept: 'text/plain' };
    const request = get({ host: address, port, path, headers, signal, agent: false }, (response) => {
      const end = (reason: string | null): void => {
        resolve(reason);
        request.destroy();
      };
      response.on('error', onError);
      if (response.statusCode !== 200) return end(`HTTP status ${response.statusCode}`);
      response.on('data', (bytes: Buffer) => onText(bytes.toString('latin1')) || end('the page is too large'));
      response.on('end', () => end(null));
    });
    request.on('error', onError);
  });
}
