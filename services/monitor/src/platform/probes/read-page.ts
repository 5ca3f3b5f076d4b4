/** Streams a large page, such as the metrics of a router, so that the node never holds the whole page. */
import { openPage } from '@starling/telemetry/machine';
import type { ProbeTools } from './probe.ts';
import { type PageRequest, refusedPage } from './probes.ts';

/** Resolves to null, or to a reason that has no address. */
export async function readPage(
  { address, port, path, timeoutMs, onText }: PageRequest,
  { userAgent, isAllowedAddress }: Pick<ProbeTools, 'userAgent' | 'isAllowedAddress'>,
): Promise<string | null> {
  if (!isAllowedAddress(address)) return 'the address is not allowed';
  const signal = AbortSignal.timeout(timeoutMs);
  const headers = { 'user-agent': userAgent, accept: 'text/plain' };
  try {
    const response = await openPage({ host: address, port, path, headers, signal });
    if (response.statusCode !== 200) return `HTTP status ${response.destroy().statusCode}`;
    for await (const bytes of response as AsyncIterable<Buffer>)
      if (!onText(bytes.toString('latin1'))) return 'the page is too large';
    return null;
  } catch (error) {
    if (signal.aborted) return `no answer within ${timeoutMs / 1_000} s`;
    return (error as NodeJS.ErrnoException).code === 'ECONNREFUSED' ? refusedPage : 'the connection failed';
  }
}
