/**
 * A web service with prom-client, as guest.test.ts runs it with and without the library. The only argument is JSON with the
 * options of `startNetwork`; without that argument, the service never imports the library.
 */
import http from 'node:http';
import https from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { collectDefaultMetrics, Counter, Gauge, Histogram, register } from 'prom-client';

const bundle = new URL('../../../services/network/dist/bundle.js', import.meta.url).href;
const [options] = process.argv.slice(2).map((text) => JSON.parse(text));
const stallMs = 300;

collectDefaultMetrics();
const requests = new Counter({ name: 'shop_requests_total', help: 'Requests', labelNames: ['path'] });
const prices = new Histogram({ name: 'shop_order_euros', help: 'Prices of orders', buckets: [10, 100] });
let collections = 0;
new Gauge({
  name: 'shop_stock',
  help: 'Articles in stock',
  collect() {
    collections += 1;
    this.set(7);
  },
});

const starting = new AbortController();
let joining;

const routes = {
  '/order': () => prices.observe(25),
  '/stall': stall,
  '/publish': async () => void (await joining)?.metricsFrom(register),
  '/collections': () => collections,
  '/metrics': () => register.metrics(),
  '/memory': () => process.memoryUsage.rss(),
  '/globals': describeGlobals,
  '/ports': listeningPorts,
  '/gossip-address': async () => (await joining)?.address,
};

const server = http.createServer(async ({ url }, response) => {
  if (url === '/order') requests.inc({ path: url });
  response.end(JSON.stringify((await routes[url]()) ?? null));
});
server.listen(0, '127.0.0.1', () => process.send(server.address().port, () => process.disconnect()));

if (options !== undefined)
  joining = import(bundle)
    .then(({ startNetwork }) => startNetwork({ ...options, signal: starting.signal }))
    .catch((error) => void (starting.signal.aborted || console.error(error)));

process.once('SIGTERM', async () => {
  server.close();
  starting.abort();
  await (await joining)?.stop();
});

/** prom-client measures a stall between two runs of its timer of 10 ms, so that timer runs before and after the stall. */
async function stall() {
  await sleep(20);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stallMs);
  await sleep(20);
}

/** Returns what all modules of the process share. The dispatcher of `fetch` is a symbol of `globalThis`. */
function describeGlobals() {
  const objects = { globalThis, Reflect, Symbol, JSON, Error, Object, Promise, console };
  const prototypes = [Object, Array, Function, String, Promise, Error, Map, Uint8Array].map(
    ({ prototype }) => prototype,
  );
  const keysOf = (object) => Reflect.ownKeys(object).map(String).sort();
  return {
    objects: Object.fromEntries(Object.entries(objects).map(([name, object]) => [name, keysOf(object)])),
    prototypes: prototypes.map(keysOf),
    listeners: process.eventNames().map((name) => `${String(name)} ${process.listenerCount(name)}`),
    variables: Object.keys(process.env).sort(),
    stackTraceLimit: Error.stackTraceLimit,
    prepareStackTrace: String(Error.prepareStackTrace),
    agents: [http, https].map(({ globalAgent }) => Object.keys({ ...globalAgent.sockets, ...globalAgent.freeSockets })),
    title: process.title,
    directory: process.cwd(),
  };
}

/** Returns the sockets that wait for others, such as `tcp 8080`. */
function listeningPorts() {
  process.report.excludeNetwork = true;
  return process.report
    .getReport()
    .libuv.filter(({ localEndpoint, remoteEndpoint }) => localEndpoint?.port && !remoteEndpoint)
    .map(({ type, localEndpoint }) => `${type} ${localEndpoint.port}`)
    .sort();
}
