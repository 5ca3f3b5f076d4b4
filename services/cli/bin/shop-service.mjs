/**
 * One process of the demo's shop. A service with upstream servers passes each request to the next server that answers, and
 * the database counts the requests as orders. The environment has NAME, ADDRESS, PORT and the URLs of the UPSTREAMS. While
 * the FAULT_FILE contains `hang` or `fail`, the service leaves its requests unanswered, or answers them with an error.
 * With `checkout`, only that path fails. The service that has an ACCESS_LOG writes that log, and has visitors.
 * The service that has a NETWORK_DIR joins the Starling network through the library. It publishes two numbers, and the
 * durations of its requests from a registry of prom-client.
 */
import { appendFileSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { Agent, createServer, get } from 'node:http';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

const { NAME = '', ADDRESS, PORT, UPSTREAMS = '', FAULT_FILE = '', ACCESS_LOG = '', NETWORK_DIR = '' } = process.env;
const upstreams = UPSTREAMS.split(' ').filter(Boolean);
const agent = new Agent({ keepAlive: true, localAddress: ADDRESS });
/** A request that has had no answer for this long is also sent to the next server. */
const hedgeMs = 750;
const timeoutMs = 20_000;
const visitedPaths = ['/', '/products', '/', '/products', '/checkout'];
const visitIntervalMs = 500;
const maxLoggedRequests = 10_000;
/** In seconds. The requests of a working shop take a few milliseconds. */
const buckets = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
/** @type {import('prom-client').Histogram | undefined} */
let durations;
let orders = 0;
let loggedRequests = 0;
let acceptedOrders = 0;
let openRequests = 0;

/** @param {string} line */
function log(line) {
  process.stdout.write(`${new Date().toISOString()} ${line}\n`);
}

/** @param {string} url */
function answers(url) {
  return new Promise((resolve) =>
    get(url, { agent, signal: AbortSignal.timeout(timeoutMs) }, (response) =>
      resolve(response.resume().statusCode === 200),
    ).on('error', () => resolve(false)),
  );
}

/** @param {string} path */
async function placeOrder(path) {
  const first = orders++;
  const attempts = [];
  for (let i = 0; i < upstreams.length; i++) {
    const attempt = answers(new URL(path, upstreams[(first + i) % upstreams.length]).href);
    attempts.push(attempt);
    if (await Promise.race([attempt, sleep(hedgeMs, false)])) return true;
  }
  return upstreams.length === 0 || (await Promise.all(attempts)).includes(true);
}

/** @param {import('node:http').ServerResponse} response */
function routeOf({ req: request }) {
  return visitedPaths.find((known) => known === request.url) ?? '/health';
}

/**
 * As in nginx, a request whose client has given up has the status 499.
 * @param {import('node:http').ServerResponse} response
 */
function statusOf({ statusCode, writableEnded }) {
  return writableEnded ? statusCode : 499;
}

/** @param {import('node:http').ServerResponse} response */
async function answer(response) {
  const path = routeOf(response);
  const fault = await readFile(FAULT_FILE, 'utf8').catch(() => '');
  if (fault === 'hang') return;
  if (fault === 'fail') {
    log('ERROR: cannot store the order: table "orders" is read-only');
    response.writeHead(500).end('the order was not stored\n');
  } else if (fault === 'checkout' && path === '/checkout') {
    log('ERROR: cannot store the payment: column "currency" does not exist');
    response.writeHead(500).end('the payment was not stored\n');
  } else if (await placeOrder(path)) {
    acceptedOrders += 1;
    response.end(`ok: order ${orders}\n`);
  } else response.writeHead(503).end('no upstream server answers\n');
}

/**
 * Writes a line in the format `combined`, and empties the log now and then.
 * @param {import('node:http').ServerResponse} response
 */
function logAccess(response) {
  const { req: request } = response;
  if (loggedRequests++ % maxLoggedRequests === 0) writeFileSync(ACCESS_LOG, '');
  const [line, program] = [`GET ${request.url}`, request.headers['user-agent'] ?? '-'].map((text) =>
    JSON.stringify(text),
  );
  const status = statusOf(response);
  appendFileSync(ACCESS_LOG, `127.0.0.1 - - [${new Date().toISOString()}] ${line} ${status} 0 "-" ${program}\n`);
}

if (ACCESS_LOG !== '') {
  writeFileSync(ACCESS_LOG, '');
  let visits = 0;
  setInterval(() => {
    const url = `http://${ADDRESS}:${PORT}${visitedPaths[visits++ % visitedPaths.length]}`;
    get(url, { signal: AbortSignal.timeout(5_000) }, (response) => response.resume()).on('error', () => undefined);
  }, visitIntervalMs).unref();
}

// A demo that was killed cannot stop its shop, whose ports the next demo needs.
const demoPid = process.ppid;
setInterval(() => {
  if (process.ppid !== demoPid) process.exit(0);
}, 2_000).unref();

process.title = NAME;
createServer({ keepAliveTimeout: 60_000 }, (_request, response) => {
  if (ACCESS_LOG !== '') response.on('close', () => logAccess(response));
  openRequests += 1;
  response.on('close', () => (openRequests -= 1));
  const endTimer = durations?.startTimer();
  response.on('close', () => endTimer?.({ route: routeOf(response), status: statusOf(response) }));
  void answer(response);
}).listen(Number(PORT), ADDRESS, () => log(`${NAME} listens at ${ADDRESS}:${PORT}`));

/** The shop is a replica, so its end sends no message beside the message about its port and its check. */
async function publishNumbers() {
  // The package can name itself only from its root folder.
  const root = createRequire(new URL('../../../package.json', import.meta.url));
  const library = pathToFileURL(root.resolve('starling-telemetry/network')).href;
  const { startNetwork } = /** @type {typeof import('../../network/src/library/index.ts')} */ (await import(library));
  const network = await startNetwork({ dir: NETWORK_DIR, ephemeral: true, onError: (error) => log(error.message) });
  network.metric('proxy_orders', { type: 'counter', unit: '{order}' }, () => acceptedOrders);
  network.metric('proxy_open_requests', { type: 'gauge', unit: '{request}' }, () => openRequests);
  const { Histogram, Registry } = /** @type {typeof import('../src/monitor/demo/shop-packages.entry.ts')} */ (
    root('./services/cli/dist/bundle.cjs').load('shop-packages')
  );
  const registry = new Registry();
  durations = new Histogram({
    name: 'http_request_duration_seconds',
    help: 'Durations of the requests',
    labelNames: ['route', 'status'],
    buckets,
    registers: [registry],
  });
  network.metricsFrom(registry);
}

if (NETWORK_DIR !== '') publishNumbers().catch((error) => log(`The shop publishes no numbers: ${error.message}`));
