/** Runs a probe with the exchange of its type. An exchange is loaded on first use, so a node without checks does not pay for it. */
import { checkTypes } from './check-types.ts';
import { type Exchange, Probe, type ProbeTools } from './probe.ts';
import type { ProbeRequest, ProbeResult } from './probes.ts';

const get = loadedOnce(async () => (await import('./http-exchange.ts')).exchangeHttp);
const query = loadedOnce(async () => (await import('./dns-exchange.ts')).exchangeDns);
const ask = loadedOnce(async () => (await import('./protocol-exchange.ts')).exchangeProtocolQuestion);
const open: Exchange = (probe) => probe.open(probe.request.target).then(() => 'passed');
const exchanges: Record<keyof typeof checkTypes, Exchange> = {
  http: get,
  https: get,
  tcp: open,
  tls: open,
  dns: query,
};

/** Probes a service once. The promise resolves within the request's timeout, and never rejects. */
export function runProbe(request: ProbeRequest, tools: ProbeTools): Promise<ProbeResult> {
  // Load the CA certificates before starting the stopwatch, so that the loading time is not counted as response time.
  if (checkTypes[request.target.protocol].hasTls) tools.secureContext(request.authorities);
  return new Probe(request, tools).run(request.asksForHttp === true ? ask : exchanges[request.target.protocol]);
}

/** Keeps the loaded exchange, because each call of `import` resolves the module's path again. */
function loadedOnce(load: () => Promise<Exchange>): Exchange {
  let exchange: Exchange | undefined;
  return async (probe) => (exchange ??= await load())(probe);
}
