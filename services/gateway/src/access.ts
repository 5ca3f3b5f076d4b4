/**
 * Asks for the token, unless a trusted proxy has signed the user in. A client's address alone never counts, because a
 * proxy or a forwarded port makes every client look local.
 */
import { randomBytes } from 'node:crypto';
import {
  pageOriginHeader,
  paths,
  ProblemError,
  type Session,
  sessionSecretHeader,
  type SignInTicket,
} from '@starling/contract';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { PersonReader } from './people.js';
import {
  hasSession,
  hasToken,
  sessionCookie,
  sessionCookieName,
  sessionLifetimeMs,
  sessionSecret,
  type ShownSession,
  shownToken,
  ticketLifetimeMs,
  ticketSessionLifetimeMs,
  UsedTickets,
} from './token.js';

export interface Access {
  readonly scope: 'all' | 'write';
  /** The present token. */
  readonly token: () => string;
}

/** The signature of the operator authorizes a request to these paths. */
const signedPaths: ReadonlySet<string | undefined> = new Set([
  paths.revocations,
  paths.policy,
  paths.seeds,
  paths.page,
]);

/** Call it before any other route is added. `access` is undefined for a gateway without a token. */
export function addAccessCheck(
  app: FastifyInstance,
  access: Access | undefined,
  personOf: PersonReader,
  canEditPolicy: () => boolean = () => false,
  place: Pick<Session, 'installation' | 'release'> = {},
): void {
  const usedTickets = new UsedTickets(Date.now());
  const isAuthorized = (request: FastifyRequest, { token }: Access): boolean =>
    hasToken(request.headers, token()) ||
    hasSession(shownSession(request), token(), Date.now()) ||
    personOf(request)?.source === 'proxy';
  const sessionOf = (isSignedIn: boolean): Session => ({
    tokenScope: access?.scope ?? 'none',
    isSignedIn,
    ...(canEditPolicy() && { canEditPolicy: true }),
    ...place,
  });
  app.addHook('onRequest', (request, reply, done) => {
    const isRejected = access !== undefined && needsToken(request, access) && !isAuthorized(request, access);
    const { secret: _secret, ...query } = request.query as { readonly secret?: unknown };
    if (request.routeOptions.url === paths.stream) request.query = query;
    done(isRejected ? rejection(request, reply) : undefined);
  });
  // After status 401, a browser forgets the password that it has sent for a reverse proxy, and asks the user again.
  app.addHook('onSend', ({ headers }, reply, payload, done) => {
    const isBrowser = headers[pageOriginHeader] !== undefined || headers.origin !== undefined;
    if (reply.statusCode === 401 && isBrowser && /^Basic /i.test(headers.authorization ?? '')) void reply.code(403);
    done(null, payload);
  });
  app.get(paths.session, (request): Session => {
    const person = personOf(request);
    const session = sessionOf(access !== undefined && isAuthorized(request, access));
    return person?.source === 'proxy' ? { ...session, person } : session;
  });
  app.post(paths.session, (request, reply): Session => {
    if (access === undefined) return sessionOf(false);
    const ticket = usedTickets.redeem(shownToken(request.headers) ?? '', access.token(), Date.now());
    if (ticket === 'expired' || ticket === 'used')
      throw new ProblemError(
        'token-required',
        `This link has ${ticket === 'used' ? 'been used' : 'expired'}. "starling sign-in" prints a new link.`,
      );
    // A session must not prolong itself.
    if (ticket !== 'valid' && !hasToken(request.headers, access.token())) throw rejection(request, reply);
    const lifetimeMs = ticket === 'valid' ? ticketSessionLifetimeMs : sessionLifetimeMs;
    // A program keeps its cookies to itself, and needs no secret.
    const id = request.headers[pageOriginHeader] === undefined ? undefined : randomBytes(12).toString('hex');
    setCookie(request, reply, sessionCookie(access.token(), Date.now() + lifetimeMs, id), lifetimeMs);
    return { ...sessionOf(true), ...(id !== undefined && { secret: sessionSecret(access.token(), id) }) };
  });
  app.post(paths.signInTickets, (request, reply): SignInTicket => {
    if (access === undefined)
      throw new ProblemError('malformed-request', 'This gateway has no token, so nobody needs to sign in.');
    if (!hasToken(request.headers, access.token())) throw rejection(request, reply);
    return {
      ticket: usedTickets.issue(access.token(), Date.now()),
      validForSeconds: ticketLifetimeMs / 1_000,
      sessionDays: ticketSessionLifetimeMs / 86_400_000,
    };
  });
  app.delete(paths.session, (request, reply) => {
    if (access !== undefined) setCookie(request, reply, `${sessionCookieName(access.token())}=`, 0);
    return sessionOf(false);
  });
}

function shownSession({ headers, query, routeOptions }: FastifyRequest): ShownSession {
  const { secret } = query as { readonly secret?: unknown };
  return {
    cookies: headers.cookie,
    secret: headers[sessionSecretHeader]?.toString(),
    streamSecret: routeOptions.url === paths.stream && typeof secret === 'string' ? secret : undefined,
  };
}

/** The files of the page hold no data, and the sign-in needs them. */
function needsToken(request: FastifyRequest, { scope }: Access): boolean {
  const { method } = request;
  const { url } = request.routeOptions;
  if (url === paths.session) return false;
  if (signedPaths.has(url)) return scope === 'all';
  return (method !== 'GET' && method !== 'HEAD') || (scope === 'all' && url?.startsWith('/v1/') === true);
}

function rejection({ headers }: FastifyRequest, reply: FastifyReply): ProblemError {
  void reply.header('www-authenticate', 'Bearer realm="starling"');
  return new ProblemError(
    'token-required',
    shownToken(headers) !== undefined
      ? 'This is not the token of this gateway.'
      : 'This gateway needs its token. Sign in on the page, give it to "starling connect" or in STARLING_GATEWAY_TOKEN_FILE, or send the header "Authorization: Bearer <token>".',
  );
}

/** Without `Path`, the browser uses the folder of the request, which is also right behind a proxy that adds a prefix. */
function setCookie({ headers }: FastifyRequest, reply: FastifyReply, cookie: string, lifetimeMs: number): void {
  const secure = headers.origin?.startsWith('https:') === true ? '; Secure' : '';
  void reply.header('set-cookie', `${cookie}; Max-Age=${lifetimeMs / 1_000}; HttpOnly; SameSite=Strict${secure}`);
}
