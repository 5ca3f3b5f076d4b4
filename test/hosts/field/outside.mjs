/**
 * The chat and the visitors: `outside.mjs ADDRESSES` takes Slack messages on port 9099, and requests the front page of each
 * site about every four seconds, and its other pages as often as they say. It prints each message and each visit as a line
 * of JSON. It runs only inside the network namespace of a rig.
 */
import http from 'node:http';
import https from 'node:https';
import { json } from 'node:stream/consumers';

const print = (event) => console.log(JSON.stringify(event));

http
  .createServer(async (request, response) => {
    if (request.url === '/heartbeat') return response.end('ok');
    const body = await json(request).catch(() => null);
    if (body === null) return response.writeHead(400).end();
    // The blocks split a headline between a title and a body, whereas this field has each sentence whole.
    const escaped = body.text.replace(/\nCluster .*$/, '');
    print({ atMs: Date.now(), text: escaped.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&') });
    response.end('ok');
  })
  .listen(9099, '0.0.0.0');

const frontPage = { path: '', perMinute: 15 };

/** Requests one page again and again. `place` has the numbers of the site and the page. */
function browse(address, page, place) {
  const { url, hostName } = address;
  const { path, form, contentType = 'application/x-www-form-urlencoded', perMinute } = page;
  const atMs = Date.now();
  const options = {
    agent: false,
    method: form === undefined ? 'GET' : 'POST',
    headers: {
      ...(hostName !== undefined && { host: hostName }),
      ...(form !== undefined && { 'content-type': contentType }),
    },
    // The sites have certificates of an authority that exists only in their rig.
    rejectUnauthorized: false,
    signal: AbortSignal.timeout(10_000),
  };
  const send = (target) =>
    new Promise((resolve) => {
      const onResponse = (response) =>
        response.resume().on('close', () => resolve({ status: response.statusCode, next: response.headers.location }));
      const request = (url.startsWith('https:') ? https : http).request(new URL(target, url), options, onResponse);
      request.on('error', () => resolve({ status: 0 })).end(form);
    });
  send(path)
    .then((answer) => (page.followsRedirect && /^\/\w/.test(answer.next ?? '') ? send(answer.next) : answer))
    .then(({ status }) => print({ atMs, ...place, status, durationMs: Date.now() - atMs }));
  setTimeout(browse, ((0.5 + Math.random()) * 60_000) / perMinute, address, page, place);
}

for (const [index, address] of JSON.parse(process.argv[2]).entries())
  for (const [number, page] of [frontPage, ...address.pages].entries())
    browse(address, page, { site: index + 1, page: number });
