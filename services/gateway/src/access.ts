/**
 * Asks for the token, unless a trusted proxy has signed the user in. A client's address alone never counts, because a
 * proxy or a forwarded port makes every client look local.
 */
import { randomBytes } from 'node:crypto';
import {
  type ApiRoutes,
  pageOriginHeader,
  paths,
  ProblemError,
  type Session,
  sessionSecretHeader,
  type SignInTicket,
} from '@starling/contract';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { PersonReader } from './people.ts';
import type { SignOuts } from './sign-outs.ts';
import {
  hasToken,
  sessionCookie,
  sessionCookieName,
  sessionLifetimeMs,
  sessionSecret,
  type ShownSession,
  shownToken,
  type SignedSession,
  signedSessionOf,
  ticketLifetimeMs,
  ticketSessionLifetimeMs,
  UsedTickets,
} from './token.ts';

export interface Access {
  readonly scope: 'all' | 'write';
  /** The present token. */
  readonly token: () => string;
}

const unstoredSignOutWarning =
  'You are signed out, but a copy of this session still works at other replicas of the gateway, and after its restart. ' +
  'To end all sessions, replace the token. No node has stored the sign-out:';

export interface AccessCheckOptions {
  /** Undefined for a gateway without a token. */
  readonly access: Access | undefined;
  readonly routes: ApiRoutes;
  readonly signOuts: SignOuts;
  readonly personOf: PersonReader;
  readonly canEditPolicy: () => boolean;
  readonly place: Pick<Session, 'installation' | 'release'>;
}

/** Call it before any other route is added. Returns a function that tells by which session a request was admitted. */
export function addAccessCheck(
  app: FastifyInstance,
  { access, routes, signOuts, personOf, canEditPolicy, place }: AccessCheckOptions,
): (request: FastifyRequest) => SignedSession | undefined {
  const signedPaths = new Set<string | undefined>(
    Object.values(routes).flatMap((route) => (route.method === 'POST' && route.isSigned === true ? route.path : [])),
  );
  const usedTickets = new UsedTickets(Date.now());
  const admittingSessions = new WeakMap<FastifyRequest, SignedSession>();
  const needsNoSession = (request: FastifyRequest, { token }: Access): boolean =>
    hasToken(request.headers, token()) || personOf(request)?.source === 'proxy';
  /** @throws ProblemError if no node tells whether the session has ended */
  const openSessionOf = async (request: FastifyRequest, { token }: Access): Promise<SignedSession | undefined> => {
    const session = signedSessionOf(shownSession(request), token(), Date.now());
    if (session === undefined || signOuts.has(session)) return undefined;
    await signOuts.update();
    return signOuts.has(session) ? undefined : session;
  };
  const sessionOf = (isSignedIn: boolean): Session => ({
    tokenScope: access?.scope ?? 'none',
    isSignedIn,
    ...(canEditPolicy() && { canEditPolicy: true }),
    ...place,
  });
  app.addHook('onRequest', async (request, reply) => {
    if (access !== undefined && needsToken(request, access, signedPaths) && !needsNoSession(request, access)) {
      const session = await openSessionOf(request, access);
      if (session === undefined) throw rejection(request, reply);
      admittingSessions.set(request, session);
    }
    const { secret: _secret, ...query } = request.query as { readonly secret?: unknown };
    if (request.routeOptions.url === paths.stream) request.query = query;
  });
  // After status 401, a browser forgets the password that it has sent for a reverse proxy, and asks the user again.
  app.addHook('onSend', ({ headers }, reply, payload, done) => {
    const isBrowser = headers[pageOriginHeader] !== undefined || headers.origin !== undefined;
    if (reply.statusCode === 401 && isBrowser && /^Basic /i.test(headers.authorization ?? '')) void reply.code(403);
    done(null, payload);
  });
  app.get(paths.session, async (request): Promise<Session> => {
    const person = personOf(request);
    // This answer admits nothing, so a user stays signed in, and can sign out, while no node answers.
    const isSignedIn =
      access !== undefined &&
      (needsNoSession(request, access) || (await openSessionOf(request, access).then(Boolean, () => true)));
    const session = sessionOf(isSignedIn);
    return person?.source === 'proxy' ? { ...session, person } : session;
  });
  app.post(paths.session, async (request, reply): Promise<Session> => {
    if (access === undefined) return sessionOf(false);
    const ticket = usedTickets.redeem(shownToken(request.headers) ?? '', access.token(), Date.now());
    if (ticket === 'expired' || ticket === 'used')
      throw new ProblemError(
        'token-required',
        `This link has ${ticket === 'used' ? 'been used' : 'expired'}. "starling sign-in" prints a new link.`,
      );
    // A session must not prolong itself.
    if (ticket !== 'valid' && !hasToken(request.headers, access.token())) throw rejection(request, reply);
    // A browser that signs in again continues its session, so that one sign-out also ends the streams of its older tabs.
    const previous = await openSessionOf(request, access).catch(() => undefined);
    const nowMs = Date.now();
    const lifetimeMs = ticket === 'valid' ? ticketSessionLifetimeMs : sessionLifetimeMs;
    const expiresAtMs = Math.max(nowMs + lifetimeMs, previous?.expiresAtMs ?? 0);
    // A program keeps its cookies to itself, and needs no secret.
    const isBrowser = request.headers[pageOriginHeader] !== undefined;
    const id = isBrowser ? (previous?.id ?? randomBytes(12).toString('hex')) : undefined;
    setCookie(request, reply, sessionCookie(access.token(), expiresAtMs, id), expiresAtMs - nowMs);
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
  app.delete(paths.session, async (request, reply): Promise<Session> => {
    if (access === undefined) return sessionOf(false);
    setCookie(request, reply, `${sessionCookieName(access.token())}=`, 0);
    const session = signedSessionOf(shownSession(request), access.token(), Date.now());
    const reason = session === undefined ? null : await signOuts.add(session);
    return { ...sessionOf(false), ...(reason !== null && { warning: `${unstoredSignOutWarning} ${reason}` }) };
  });
  return (request) => admittingSessions.get(request);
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
function needsToken(request: FastifyRequest, { scope }: Access, signedPaths: ReadonlySet<string | undefined>): boolean {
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
  void reply.header(
    'set-cookie',
    `${cookie}; Max-Age=${Math.floor(lifetimeMs / 1_000)}; HttpOnly; SameSite=Strict${secure}`,
  );
}
