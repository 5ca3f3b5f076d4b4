/** The GET request of an HTTP check, with its redirects. It accepts what curl and browsers accept. */
import { type IncomingHttpHeaders, request } from 'node:http';
import type { Socket } from 'node:net';
import { Duplex, type Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';
import { hostName } from '@starling/contract';
import { formatHostPort } from '@starling/runtime';
import { CookieJar } from './cookie-jar.ts';
import { maxErrorPageBytes, quoteErrorPage } from './error-page.ts';
import { TextSearch, unpackBody } from './http-body.ts';
import type { ProbeOutcome } from './outcomes.ts';
import type { Probe } from './probe.ts';
import { type CheckTarget, parseTarget } from './target.ts';

/** A check reads at most this many bytes of a body, counted after decompression. */
export const maxBodyBytes = 1_048_576;
export const maxRedirects = 20;
/** The limit of Chromium. */
const maxHeaderBytes = 262_144;
/** A check without a text waits this long for a body of unknown length to end or to break off. */
const maxStreamMs = 1_000;
const maxSkippedHeads = 100;
const redirectStatuses: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);

type RequestHeaders = Record<string, string>;

interface Response {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** An HTTP/2 stream has `rstCode`. */
  readonly body: Readable & { readonly rstCode?: number };
}

export async function exchangeHttp(probe: Probe): Promise<ProbeOutcome> {
  const { statuses, followsRedirects = false } = probe.request;
  const cookies = new CookieJar();
  let { target } = probe.request;
  for (let redirects = 0; ; redirects++) {
    const response = await get(probe, target, headersOf(probe, target, cookies));
    const { status, headers, body } = response;
    body.on('error', () => undefined);
    probe.status = status;
    if (headers.location !== undefined) probe.details.location = headers.location;
    if (headers.location !== undefined && headers['set-cookie']) probe.details.cookies = headers['set-cookie'];
    if (headers['retry-after'] !== undefined) probe.details.retryAfter = headers['retry-after'];
    if (statuses?.includes(status) ?? (status >= 200 && status < 300)) return readBody(probe, response);
    // The page for a request with a secret may show what only the secret's holder may see.
    if (status >= 500 && probe.request.secretHeadersFor === undefined) await readErrorPage(probe, response);
    if (!followsRedirects || !redirectStatuses.has(status)) return 'wrong-status';
    const next = redirectTargetOf(target, headers.location);
    if (next === null || redirects === maxRedirects) return 'bad-redirect';
    cookies.add(headers['set-cookie'] ?? [], target);
    target = next;
  }
}

async function get(
  probe: Probe,
  target: CheckTarget,
  headers: RequestHeaders,
  protocols = ['h2', 'http/1.1'],
): Promise<Response> {
  // A server behind a balancer is addressed by its IP address, and selects its certificate by the name in `Host`.
  const socket = await probe.open(target, protocols, hostName(headers['host']) ?? target.host);
  probe.step = 'response';
  if ((socket as TLSSocket).alpnProtocol !== 'h2') return getByHttp1(socket, target, headers);
  try {
    return await getByHttp2(socket, target, headers);
  } catch (error) {
    // A server may choose HTTP/2 and then demand HTTP/1.1 for a path, as IIS does for Windows authentication.
    probe.ended.throwIfAborted();
    return get(probe, target, headers, ['http/1.1']).catch(() => {
      // The first error says more, since a server that speaks only HTTP/2 rejects the second handshake.
      probe.step = 'response';
      throw error;
    });
  }
}

function headersOf({ request: check, tools }: Probe, target: CheckTarget, cookies: CookieJar): RequestHeaders {
  // As in curl, the headers `Host` and `Cookie` of the check do not follow a redirect to another host.
  const { host: _host, cookie: _cookie, ...general } = check.headers ?? {};
  const headers: RequestHeaders = {
    host: urlOf(target).host,
    'user-agent': tools.userAgent,
    accept: '*/*',
    ...(target.host === check.target.host ? check.headers : general),
    ...check.secretHeadersFor?.(target),
  };
  const pairs = [headers['cookie'] ?? [], cookies.pairsFor(target)].flat();
  return pairs.length === 0 ? headers : { ...headers, cookie: pairs.join('; ') };
}

function getByHttp1(socket: Socket, { path }: CheckTarget, headers: RequestHeaders): Promise<Response> {
  // Lenient parsing is safe here: a probe reads one response on a connection of its own, so nothing can be smuggled.
  const options = {
    path,
    headers,
    insecureHTTPParser: true,
    maxHeaderSize: maxHeaderBytes,
    createConnection: () => withRepairedHead(socket),
  };
  return new Promise((resolve, reject) => {
    request(options, (body) => resolve({ status: body.statusCode ?? 0, headers: body.headers, body }))
      .on('error', reject)
      .end();
  });
}

/** Passes a connection through, but drops the header lines that browsers skip and that even lenient Node.js rejects. */
function withRepairedHead(socket: Socket): Duplex {
  const stream = new Duplex({
    read: () => socket.resume(),
    write: (chunk: Buffer, _, done) => socket.write(chunk, done),
  });
  /** The bytes received so far, until the head is complete. */
  let head: string | null = '';
  let skippedHeads = 0;
  const repair = (chunk: Buffer): Buffer | null => {
    if (head === null) return chunk;
    const searchedLength = Math.max(0, head.length - 2);
    const text = head + chunk.toString('latin1');
    const blankLine = text.slice(searchedLength).search(/\n\r?\n/);
    const isIncomplete = blankLine < 0 && 'HTTP/'.startsWith(text.slice(0, 5)) && text.length <= maxHeaderBytes;
    head = isIncomplete ? text : null;
    if (blankLine < 0) return isIncomplete ? null : Buffer.from(text, 'latin1');
    const [statusLine = '', ...lines] = text.slice(0, searchedLength + blankLine).split(/\n(?![ \t])/);
    const validLines = new Set(lines.filter((line) => /^[\w!#$%&'*+.^`|~-]+:/.test(line)));
    const repaired = [statusLine, ...validLines].join('\n');
    const rest = text.slice(searchedLength + blankLine);
    if (!/^HTTP\/\S+ 10[02-9]/.test(statusLine) || ++skippedHeads > maxSkippedHeads)
      return Buffer.from(repaired + rest, 'latin1');
    // The final head follows an informational one, such as 103 Early Hints, which a check does not need.
    head = '';
    return repair(Buffer.from(rest.replace(/^\n\r?\n/, ''), 'latin1'));
  };
  socket.on('data', (chunk: Buffer) => {
    const repaired = repair(chunk);
    if (repaired !== null && !stream.push(repaired)) socket.pause();
  });
  socket.on('end', () => stream.push(null)).on('error', (error) => stream.destroy(error));
  return stream;
}

function getByHttp2(socket: Socket, target: CheckTarget, { host, ...headers }: RequestHeaders): Promise<Response> {
  return new Promise((resolve, reject) => {
    // Load the module only when a server chooses HTTP/2.
    const session = process.getBuiltinModule('node:http2').connect(urlOf(target).origin, {
      createConnection: () => socket,
      maxHeaderListPairs: 2_000,
      settings: { enablePush: false, maxHeaderListSize: maxHeaderBytes },
    });
    socket.once('error', reject);
    session.on('error', reject);
    const body = session.request({ ...headers, ':authority': host, ':path': target.path });
    body.on('error', reject).on('close', () => reject(new Error('The server closed the stream without a response.')));
    body.on('response', (received) => resolve({ status: received[':status'] ?? 0, headers: received, body }));
  });
}

async function readBody(probe: Probe, { headers, body }: Response): Promise<ProbeOutcome> {
  const { contains = null, absent = null } = probe.request;
  const searchFor = (text: string | null): TextSearch | null =>
    text === null ? null : new TextSearch(text, headers['content-type'] ?? '');
  const wanted = searchFor(contains);
  const unwanted = searchFor(absent);
  const isLengthStated = headers['content-length'] !== undefined;
  let timer: NodeJS.Timeout | undefined;
  return new Promise<ProbeOutcome>((resolve, reject) => {
    const noteProgress = (): void => {
      if (isLengthStated || wanted?.isFound === false || unwanted !== null) return;
      probe.step = 'stream';
      timer ??= setTimeout(resolve, maxStreamMs, 'passed').unref();
    };
    const read = async (): Promise<ProbeOutcome> => {
      probe.step = 'content';
      noteProgress();
      const content = (wanted ?? unwanted) === null ? body : await unpackBody(body, headers['content-encoding'] ?? '');
      let remainingBytes = maxBodyBytes;
      for await (const chunk of content as AsyncIterable<Buffer>) {
        for (const search of [wanted, unwanted]) search?.add(chunk.subarray(0, remainingBytes));
        if (unwanted?.isFound === true) return 'content-unwanted';
        noteProgress();
        remainingBytes -= chunk.length;
        if (remainingBytes <= 0) break;
      }
      // Node.js ends an HTTP/2 body without an error if the server cancels the stream or drops the connection.
      if (remainingBytes > 0 && (body.rstCode ?? 0) > 0) return 'content-cut';
      return wanted?.isFound === false ? 'content-missing' : 'passed';
    };
    read().then(resolve, reject);
  }).finally(() => clearTimeout(timer));
}

/** The status has already decided the outcome, so a slow or broken page only stays unquoted. */
async function readErrorPage(probe: Probe, { status, headers, body }: Response): Promise<void> {
  probe.step = 'errorPage';
  const chunks: Buffer[] = [];
  const read = async (): Promise<void> => {
    let bytes = 0;
    for await (const chunk of (await unpackBody(body, headers['content-encoding'] ?? '')) as AsyncIterable<Buffer>) {
      chunks.push(chunk);
      if ((bytes += chunk.length) >= maxErrorPageBytes) break;
    }
  };
  await Promise.race([read().catch(() => undefined), delay(maxStreamMs, undefined, { ref: false })]);
  const page = Buffer.concat(chunks).subarray(0, maxErrorPageBytes).toString();
  const quote = quoteErrorPage(page, headers['content-type'] ?? '', status);
  if (quote !== '') probe.details.errorPage = quote;
}

function urlOf({ protocol, host, port, path }: CheckTarget): URL {
  return new URL(`${protocol}://${formatHostPort({ host, port })}${path}`);
}

function redirectTargetOf(from: CheckTarget, header: string | undefined): CheckTarget | null {
  // Node.js reads headers as Latin-1, but servers send a location with other characters as UTF-8.
  const location = header?.replaceAll(/[\x80-\xff]+/g, (bytes) => Buffer.from(bytes, 'latin1').toString());
  const base = urlOf(from).href;
  const target = location !== undefined && URL.canParse(location, base) && parseTarget(new URL(location, base).href);
  return typeof target === 'object' && target.protocol.startsWith('http') ? target : null;
}
