/** Protects the network from web pages of other sites, and the page from injected content. */
import { createHash } from 'node:crypto';
import { isIP } from 'node:net';
import {
  type ApiDescription,
  ProblemError,
  hostName,
  pageOriginHeader,
  paths,
  streamKeyHeader,
} from '@starling/contract';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { isSameSecret, sign } from './token.ts';

/** `connect-src 'self'` includes the WebSocket of the same origin. `html` may contain inline scripts. */
const contentSecurityPolicy = (html: string) =>
  [
    "default-src 'none'",
    ["script-src 'self'", ...inlineScriptHashes(html)].join(' '),
    "style-src 'self'",
    "img-src 'self'",
    "font-src 'self'",
    "connect-src 'self'",
    "manifest-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; ');

function inlineScriptHashes(html: string): string[] {
  return [...html.matchAll(/<script>([^]*?)<\/script>/g)].map(
    ([, script = '']) => `'sha256-${createHash('sha256').update(script).digest('base64')}'`,
  );
}

/** @param html the page */
export const securityHeaders = (html: string): Readonly<Record<string, string>> => ({
  'content-security-policy': contentSecurityPolicy(html),
  'x-content-type-options': 'nosniff',
  'x-frame-options': 'DENY',
  'referrer-policy': 'no-referrer',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'permissions-policy': 'camera=(), geolocation=(), microphone=()',
});

/** Returns the paths that change something: they accept POST. */
function writingPathsOf({ routes, gatewayPaths }: ApiDescription): ReadonlySet<string | undefined> {
  return new Set([
    paths.session,
    paths.signInTickets,
    ...Object.entries(gatewayPaths).flatMap(([path, operations]) => ('post' in operations ? path : [])),
    ...Object.values(routes).flatMap(({ method, path }) => (method === 'POST' ? path : [])),
  ]);
}

/**
 * Rejects the requests of other web pages. A request is from the gateway's own page if `Origin` equals `Host`. Many reverse
 * proxies change `Host`, so the page can prove its origin in two other ways: with a header, which a browser lets no other
 * origin add, and for the WebSocket with a key, which a browser lets no other origin read.
 * @param secret signs the keys. All replicas of a gateway should have the same secret.
 */
export function addBrowserChecks(
  app: FastifyInstance,
  hosts: readonly string[],
  secret: () => string,
  api: ApiDescription,
): void {
  const writingPaths = writingPathsOf(api);
  const allowedHosts = new Set(hosts);
  const streamKeyOf = (origin: string): string => sign(secret(), `stream ${origin}`);
  /** The origin of the last stream that was refused for its host name. A browser hides that answer from the page. */
  let refusedOrigin: string | undefined;
  app.addHook('onRequest', (request, reply, done) => {
    const { headers, routeOptions } = request;
    let isOriginProven = headers[pageOriginHeader] === headers.origin;
    const { key, ...query } = request.query as { readonly key?: unknown };
    if (routeOptions.url === paths.stream && typeof key === 'string') {
      request.query = query;
      isOriginProven = isSameSecret(key, streamKeyOf(headers.origin ?? ''));
    }
    // The browser's own statement holds even if a proxy answers CORS requests.
    if (isFromOtherOrigin(request)) isOriginProven = false;
    // Origin alone can mislead: a proxy may remove Origin, or remove the port from Host.
    const isForeignAction = isFromOtherOrigin(request) && request.method !== 'GET' && request.method !== 'HEAD';
    // A proxy that replaces Host hides the name under which the page was opened, so a proven origin is checked too.
    if (isOriginProven && headers.origin !== undefined && !isAllowedHost(hostOf(headers.origin), allowedHosts)) {
      if (routeOptions.url === paths.stream) refusedOrigin = headers.origin;
      return done(foreignHostProblem());
    }
    // After a refused stream, the page requests this path to learn the reason.
    if (routeOptions.url === paths.gateway && refusedOrigin && refusedOrigin === headers[pageOriginHeader]) {
      refusedOrigin = undefined;
      return done(foreignHostProblem());
    }
    const problem = browserProblem(request, reply, { allowedHosts, writingPaths }, isOriginProven);
    if (problem?.problem === 'foreign-host' && headers.accept?.includes('text/html') === true)
      return void reply.code(403).type('text/plain; charset=utf-8').send(foreignHostPage(headers.host));
    done(problem ?? (isForeignAction ? foreignOriginProblem() : undefined));
  });
  app.addHook('onSend', ({ headers, routeOptions }, reply, payload, done) => {
    const origin = headers[pageOriginHeader]?.toString();
    // Only a client that may read this path may read the stream, so the key is as well protected as the stream.
    const isReader = routeOptions.url === paths.gateway && reply.statusCode === 200;
    if (isReader && origin !== undefined && hostOf(origin) !== headers.host?.toLowerCase())
      void reply.header(streamKeyHeader, streamKeyOf(origin));
    done(null, payload);
  });
}

/**
 * Refuses other host names, which an attacker may have pointed here (DNS rebinding), other origins, and other methods
 * than GET, except for `writingPaths`. An IP address needs no DNS, so it is allowed: load balancers send the pod's
 * address in health checks.
 */
function browserProblem(
  { headers, method, routeOptions }: FastifyRequest,
  reply: FastifyReply,
  { allowedHosts, writingPaths }: { allowedHosts: ReadonlySet<string>; writingPaths: ReadonlySet<string | undefined> },
  isOriginProven: boolean,
): ProblemError | undefined {
  const { host, origin } = headers;
  if (!isAllowedHost(host, allowedHosts)) return foreignHostProblem();
  // The scripts and styles of the page hold no data. They must load, so that the page can explain any other problem.
  const isPageFile = method === 'GET' && routeOptions.url === '/*' && headers.upgrade === undefined;
  // The scheme may differ if a proxy in front of the gateway terminates TLS.
  if (origin !== undefined && !isOriginProven && !isPageFile && hostOf(origin) !== host?.toLowerCase())
    return foreignOriginProblem();
  if (method === 'GET' || method === 'HEAD' || writingPaths.has(routeOptions.url)) return undefined;
  void reply.header('allow', 'GET, HEAD');
  return new ProblemError('method-not-allowed', 'This path is read-only: use GET.');
}

function isFromOtherOrigin({ headers }: FastifyRequest): boolean {
  return /^(?:cross|same)-site$/.test(headers['sec-fetch-site']?.toString() ?? '');
}

function foreignHostProblem(): ProblemError {
  return new ProblemError(
    'foreign-host',
    'This host name is not allowed. Use an allowed one, or add it to STARLING_GATEWAY_ALLOWED_HOSTS.',
  );
}

/** Explains the refusal to a person. The page is plain text, so the host name cannot inject anything. */
function foreignHostPage(host: string | undefined): string {
  return `This host name is not allowed. If it is yours, add this line to /etc/starling/gateway.env, and restart the gateway:\n\nSTARLING_GATEWAY_ALLOWED_HOSTS=${hostName(host) ?? 'NAME'}\n`;
}

function foreignOriginProblem(): ProblemError {
  return new ProblemError('foreign-origin', 'Only the page served by this gateway may send requests.');
}

function hostOf(origin: string): string {
  return URL.canParse(origin) ? new URL(origin).host : '';
}

/** `*.example.com` allows every name below example.com. */
function isAllowedHost(host: string | undefined, allowedHosts: ReadonlySet<string>): boolean {
  const name = hostName(host);
  if (name === null) return false;
  if (name === 'localhost' || isIP(name) !== 0 || allowedHosts.has(name)) return true;
  for (let dot = name.indexOf('.'); dot > 0; dot = name.indexOf('.', dot + 1))
    if (allowedHosts.has(`*${name.slice(dot)}`)) return true;
  return false;
}
