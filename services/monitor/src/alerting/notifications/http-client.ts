/** The HTTP client for notifications. It obeys the proxy variables, and trusts the system's certificate authorities. */
import type { LookupFunction } from 'node:net';
import { unescape } from 'node:querystring';
import type { Dispatcher } from 'undici';
import { DeliveryError } from './delivery-queue.ts';
import { excerptWithout } from './excerpt.ts';
import {
  addressTimeoutMs,
  type TrustOptions,
  trustedContext,
  untrustedAdvice,
} from '../../platform/probes/trusted-context.ts';

type Environment = Readonly<Record<string, string | undefined>>;
type Headers = Readonly<Record<string, string>>;

export interface HttpClientOptions extends TrustOptions {
  /** The variables that name a proxy. */
  readonly environment: Environment;
  readonly userAgent: string;
  readonly timeoutMs?: number;
  /** Resolves the host names of notification services and proxies. */
  readonly lookup?: LookupFunction;
}

export interface HttpRequest {
  readonly url: URL;
  readonly headers?: Headers;
  /** HTTP headers with secret values, which never appear in an error message. They take precedence over `headers`. */
  readonly secretHeaders?: Headers | undefined;
  /** The request body. A request without a body is sent as GET. */
  readonly body?: string;
  /** True if the URL is sent without its query. Error messages still hide the secrets of the query. */
  readonly omitsQuery?: boolean;
  /** True if this service may confirm a message with an HTML page. A login page is never accepted as a confirmation. */
  readonly mayAnswerWithPage?: boolean | undefined;
}

const defaultTimeoutMs = 10_000;
const maxRedirects = 3;
/**
 * Maximum number of bytes read from a response. The limit is generous, to recognize login pages with a long `<head>`.
 */
const maxReadBytes = 65_536;
/** Standard path endings of notification APIs. Unlike other path segments, they are not redacted from error texts. */
const publicSegments = new Set(['alerts', 'enqueue', 'message', 'messages', 'messages.json', 'sendMessage']);
/** A connector of Teams answers 200 even if it has dropped the message, and names the real status in the body. */
const errorInBody = /Microsoft Teams endpoint returned HTTP error ([45]\d\d)/;

export class HttpClient {
  readonly #options: HttpClientOptions;
  readonly #proxies: { readonly httpProxy: string; readonly httpsProxy: string; readonly noProxy: string };
  /**
   * The undici connection pool. It is created on first use, so that most nodes never load undici and the CA
   * certificates.
   */
  #dispatcher: Promise<Dispatcher> | null = null;

  /** @throws Error if a proxy variable is invalid */
  constructor(options: HttpClientOptions) {
    const { environment } = options;
    this.#options = options;
    this.#proxies = {
      httpProxy: proxyOf(environment, 'HTTP_PROXY'),
      httpsProxy: proxyOf(environment, 'HTTPS_PROXY'),
      noProxy: environment['no_proxy'] ?? environment['NO_PROXY'] ?? '',
    };
  }

  get proxyHosts(): string[] {
    const { httpProxy, httpsProxy } = this.#proxies;
    return [httpProxy, httpsProxy].filter((url) => url !== '').map((url) => new URL(url).hostname);
  }

  /**
   * Sends a request.
   * @throws DeliveryError, whose message names at most the host, since the rest of the URL may be secret
   */
  async send(request: HttpRequest): Promise<void> {
    const { timeoutMs = defaultTimeoutMs } = this.#options;
    const dispatcher = await this.#getDispatcher();
    const signal = AbortSignal.timeout(timeoutMs);
    // Race against a timeout of our own, because undici ignores the abort signal while it is still connecting.
    const timeout = new Promise<never>((_, reject) =>
      signal.addEventListener('abort', () => reject(new DeliveryError('no answer in time'))),
    );
    try {
      await Promise.race([this.#follow(dispatcher, request, signal), timeout]);
    } catch (error) {
      throw error instanceof DeliveryError ? error : new DeliveryError(reasonOf(error as Error, request));
    }
  }

  /**
   * Opens a connection as `send` does, through a proxy if one applies, and closes the connection before any request.
   * Resolves to false if there is no connection in time. For plain HTTP, the connection ends at the proxy.
   */
  async reaches({ origin }: URL): Promise<boolean> {
    const dispatcher = await this.#getDispatcher();
    const signal = AbortSignal.timeout(this.#options.timeoutMs ?? defaultTimeoutMs);
    return new Promise((resolve) => {
      signal.addEventListener('abort', () => resolve(false));
      dispatcher.dispatch(
        { origin, path: '/', method: 'HEAD', reset: true },
        {
          onRequestStart: (controller) => {
            resolve(true);
            controller.abort(new Error('Only the connection was wanted.'));
          },
          // Undici requires these handlers, although no response comes.
          onResponseStart: () => undefined,
          onResponseData: () => undefined,
          onResponseEnd: () => undefined,
          onResponseError: (_controller, error: NodeJS.ErrnoException) => resolve(error.code === 'ECONNREFUSED'),
        },
      );
    });
  }

  /**
   * Loads the HTTP library in advance. Loading it at send time could delay a notification until another node sends it
   * too.
   */
  prepare(): void {
    this.#getDispatcher().catch(() => undefined);
  }

  async close(): Promise<void> {
    await (await this.#dispatcher?.catch(() => null))?.destroy();
  }

  /** Follows redirects with the same method and body. */
  async #follow(dispatcher: Dispatcher, request: HttpRequest, signal: AbortSignal): Promise<void> {
    const { url, body = null } = request;
    const method = body === null ? 'GET' : 'POST';
    const own = { 'user-agent': this.#options.userAgent, ...authorizationOf(url) };
    const headers = { ...own, ...request.headers, ...request.secretHeaders };
    let path = url.pathname + (request.omitsQuery === true ? '' : url.search);
    let isDiverted = false;
    for (let redirects = 0; redirects <= maxRedirects; redirects++) {
      // Use a new connection for each request: messages are rare, and a server may close an idle connection just as it
      // is reused.
      const answer = await dispatcher.request({ origin: url.origin, path, method, headers, body, signal, reset: true });
      const { statusCode, headers: given } = answer;
      const text = await readStart(answer.body);
      const status = Number(errorInBody.exec(text)?.[1] ?? statusCode);
      if (status < 300 && isUnexpectedPage(text, request))
        throw new DeliveryError('it answers with a web page, such as a login, and has not taken the message', {
          isLasting: true,
        });
      if (status < 300 && !(isDiverted && String(given['content-type']).includes('html'))) return;
      if (status < 300 || status === 302 || status === 303)
        throw new DeliveryError('it redirects to another page, such as a login', { isLasting: true });
      if (status >= 400 || typeof given['location'] !== 'string')
        throw errorOfAnswer(status, String(given['retry-after'] ?? ''), text, request);
      const target = new URL(given['location'], url.origin + path);
      // Do not follow a redirect to another origin, which would receive this request's secrets.
      if (target.origin !== url.origin)
        throw new DeliveryError(`it redirects to ${target.origin}: set that address instead`, { isLasting: true });
      path = target.pathname + target.search;
      isDiverted ||= status === 307;
    }
    throw new DeliveryError(`it redirects more than ${maxRedirects} times`, { isLasting: true });
  }

  /** Does not cache a failure, so that a temporary shortage of file descriptors cannot end all notifications. */
  #getDispatcher(): Promise<Dispatcher> {
    this.#dispatcher ??= this.#createDispatcher().catch((error: unknown) => {
      this.#dispatcher = null;
      throw error;
    });
    return this.#dispatcher;
  }

  async #createDispatcher(): Promise<Dispatcher> {
    const { EnvHttpProxyAgent } = await import('undici');
    const tls = {
      secureContext: trustedContext(this.#options),
      lookup: this.#options.lookup,
      autoSelectFamily: true,
      autoSelectFamilyAttemptTimeout: addressTimeoutMs,
    };
    // Do not tunnel plain HTTP, because most proxies allow tunnels only to port 443.
    return new EnvHttpProxyAgent({
      ...this.#proxies,
      connect: tls,
      requestTls: tls,
      proxyTls: tls,
      proxyTunnel: false,
      // HTTP/2 would keep a connection for the next request, despite `reset`.
      allowH2: false,
    });
  }
}

/** Reads a proxy variable as curl does: the lower-case name takes precedence, and the scheme is optional. */
function proxyOf(environment: Environment, variable: string): string {
  const text = environment[variable.toLowerCase()] || environment[variable] || '';
  const url = text === '' || text.includes('://') ? text : `http://${text}`;
  if (url === '' || (/^https?:/.test(url) && URL.canParse(url))) return url;
  throw new Error(`${variable} is not the address of an HTTP proxy, such as http://proxy.example.org:3128`);
}

/**
 * Returns true if a response is a web page, such as a proxy's login, instead of a confirmation. The body decides,
 * because Slack and others send a plain `ok` as text/html.
 */
function isUnexpectedPage(text: string, { mayAnswerWithPage = false }: HttpRequest): boolean {
  if (!/^\s*</.test(text) || !/<(?:!doctype html|html|head|body|form|title)[\s>]/i.test(text)) return false;
  return !mayAnswerWithPage || /password|\b(?:log|sign)[ _-]?(?:in|on)\b|authenticat|\bsso\b|saml/i.test(text);
}

/**
 * Returns the Basic authorization header. `unescape` is used because it tolerates a percent sign that starts no escape.
 */
function authorizationOf({ username, password }: URL): Headers {
  if (username === '' && password === '') return {};
  return { authorization: `Basic ${Buffer.from(`${unescape(username)}:${unescape(password)}`).toString('base64')}` };
}

/**
 * Reads the first bytes of a response body. If reading fails, returns an empty string instead of throwing, so that the
 * caller can still use the HTTP status code.
 */
async function readStart(body: AsyncIterable<Buffer>): Promise<string> {
  let start = Buffer.alloc(0);
  try {
    for await (const part of body) if ((start = Buffer.concat([start, part])).length >= maxReadBytes) break;
  } catch {
    return '';
  }
  return start.toString('utf8', 0, maxReadBytes);
}

function errorOfAnswer(status: number, retryAfter: string, answer: string, request: HttpRequest): DeliveryError {
  const excerpt = excerptOf(answer, request);
  const waitMs = /^\d+(\.\d+)?$/.test(retryAfter) ? Number(retryAfter) * 1_000 : Date.parse(retryAfter) - Date.now();
  return new DeliveryError(`it answered with status ${status}${excerpt === '' ? '' : `: ${excerpt}`}`, {
    isLasting: status < 500 && ![408, 425, 429].includes(status),
    retryAfterMs: waitMs > 0 ? waitMs : undefined,
    answer,
  });
}

/**
 * Returns an excerpt of an error response with the request's secrets removed. Servers often echo parts of the request,
 * and the excerpt is published to all nodes.
 */
function excerptOf(text: string, { url, secretHeaders }: HttpRequest): string {
  const segments = url.pathname.split('/').filter((segment) => segment !== '');
  const headerWords = Object.values({ ...authorizationOf(url), ...secretHeaders }).flatMap((value) => value.split(' '));
  const secretSegments = [...segments.filter((segment) => segment.length >= 8), ...segments.slice(-1)];
  const queryValues = url.search.split(/[?&]/).map((pair) => pair.replace(/^.*?=/, ''));
  return excerptWithout(text, [
    url.pathname,
    url.username,
    url.password,
    ...queryValues,
    ...secretSegments.filter((segment) => !publicSegments.has(segment)),
    ...headerWords,
  ]);
}

function reasonOf(error: NodeJS.ErrnoException, request: HttpRequest): string {
  const { code = '' } = error;
  if (error.name === 'TimeoutError' || code === 'UND_ERR_CONNECT_TIMEOUT') return 'no answer in time';
  if (/^UNABLE_TO_|SELF_SIGNED/.test(code)) return `${code}: ${untrustedAdvice}`;
  // Prefer undici's message to its vague error codes. The message contains, for example, the response of a proxy.
  return code === '' || code.startsWith('UND_') ? excerptOf(error.message, request) : code;
}
