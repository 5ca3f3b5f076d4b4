/**
 * One process of the demo's shop. A service with upstream servers passes each request to the next server that answers, and
 * the database counts the requests as orders. The environment has NAME, ADDRESS, PORT and the URLs of the UPSTREAMS.
 */
import { Agent, createServer, get } from 'node:http';

const { NAME = '', ADDRESS, PORT, UPSTREAMS = '' } = process.env;
const upstreams = UPSTREAMS.split(' ').filter(Boolean);
const agent = new Agent({ keepAlive: true, localAddress: ADDRESS });
let orders = 0;

/** @param {string} url */
function answers(url) {
  return new Promise((resolve) =>
    get(url, { agent, signal: AbortSignal.timeout(750) }, (response) =>
      resolve(response.resume().statusCode === 200),
    ).on('error', () => resolve(false)),
  );
}

async function placeOrder() {
  const first = orders++;
  for (let i = 0; i < upstreams.length; i++) if (await answers(upstreams[(first + i) % upstreams.length])) return true;
  return upstreams.length === 0;
}

// A demo that was killed cannot stop its shop, whose ports the next demo needs.
const demoPid = process.ppid;
setInterval(() => {
  if (process.ppid !== demoPid) process.exit(0);
}, 2_000).unref();

process.title = NAME;
createServer({ keepAliveTimeout: 60_000 }, (_request, response) => {
  void placeOrder().then((isPlaced) => {
    if (isPlaced) response.end(`ok: order ${orders}\n`);
    else response.writeHead(503).end('no upstream server answers\n');
  });
}).listen(Number(PORT), ADDRESS);
