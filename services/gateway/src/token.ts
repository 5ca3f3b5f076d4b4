/** The token of the gateway, and the sessions of browsers that have shown it. */
import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { streamSecretLength, tokenHeader } from '@starling/contract';
import { readTextFile } from '@starling/runtime';

export const sessionLifetimeMs = 7 * 86_400_000;
/** A phone must still be signed in when its first alarm comes, which may be months later. */
export const ticketSessionLifetimeMs = 90 * 86_400_000;
/** A ticket is shown on a screen and stays in its scrollback, so it must expire soon. */
export const ticketLifetimeMs = 10 * 60_000;
const minTokenLength = 16;
const maxTokenLength = 1_024;

/** The message never contains the token. */
export class TokenFileError extends Error {
  override readonly name = 'TokenFileError';

  constructor(path: string, reason: string) {
    super(`STARLING_GATEWAY_TOKEN_FILE, ${path}: ${reason}`);
  }
}

/** @throws TokenFileError */
export function readTokenFile(path: string): string {
  let token: string;
  try {
    token = readTextFile(path).trim();
  } catch (error) {
    throw new TokenFileError(
      path,
      `cannot read it (${(error as NodeJS.ErrnoException).code?.replace('EFBIG', 'it is too large').replace('EILSEQ', 'it has another encoding than UTF-8') ?? 'unknown error'})`,
    );
  }
  if (/^[!-~]*$/.test(token) && token.length >= minTokenLength && token.length <= maxTokenLength) return token;
  throw new TokenFileError(
    path,
    `it must hold one line of ${minTokenLength} to ${maxTokenLength} ASCII characters without spaces. Create one with: openssl rand -hex 32`,
  );
}

/** Returns the token that a request shows, or undefined if the request shows none. */
export function shownToken(headers: IncomingHttpHeaders): string | undefined {
  return headers[tokenHeader]?.toString() ?? /^Bearer +(.*)$/i.exec(headers.authorization ?? '')?.[1];
}

export function hasToken(headers: IncomingHttpHeaders, token: string): boolean {
  return isSameSecret(shownToken(headers) ?? '', token);
}

/**
 * `name=value` of a session cookie. The cookie is signed with the token, so every replica accepts it, and a new token
 * ends all sessions. Only the end of a session is stored (sign-outs.ts).
 * @param id only for the session of a browser, whose cookie then works only together with `sessionSecret`
 */
export function sessionCookie(token: string, expiresAtMs: number, id?: string): string {
  const fields = id === undefined ? String(expiresAtMs) : `${expiresAtMs}.${id}`;
  return `${sessionCookieName(token)}=${fields}.${sign(token, `session ${fields}`)}`;
}

/**
 * A browser sends its cookies to every port of a host (RFC 6265, 8.5), and so to the other applications of that host. The
 * page keeps this secret in the storage of its origin, which includes the port.
 */
export function sessionSecret(token: string, id: string): string {
  return sign(token, `secret ${id}`);
}

/** Browsers share cookies between the ports of a host, so gateways with different tokens need different names. */
export function sessionCookieName(token: string): string {
  return `starling-${sign(token, 'name').slice(0, 8)}`;
}

/** What a request shows of a session. */
export interface ShownSession {
  readonly cookies: string | undefined;
  readonly secret?: string | undefined;
  /** The beginning of the secret. Only a request for the stream may show this field. */
  readonly streamSecret?: string | undefined;
}

export interface SignedSession {
  /** Names the session in the gossip, so it is not derived from the token. The session of a program is named by its expiry. */
  readonly id: string;
  readonly expiresAtMs: number;
}

/** Returns the unexpired session that a request shows, even if its user has signed out. */
export function signedSessionOf(
  { cookies = '', secret = '', streamSecret = '' }: ShownSession,
  token: string,
  nowMs: number,
): SignedSession | undefined {
  for (const cookie of cookies.split(';')) {
    const [, expiry, id] = /^\s*starling-\w+=(\d+)\.(?:(\w+)\.)?/.exec(cookie) ?? [];
    const expiresAtMs = Number(expiry);
    if (!(expiresAtMs > nowMs) || !isSameSecret(cookie.trim(), sessionCookie(token, expiresAtMs, id))) continue;
    if (id === undefined) return { id: String(expiresAtMs), expiresAtMs };
    const expected = sessionSecret(token, id);
    if (isSameSecret(secret, expected) || isSameSecret(streamSecret, expected.slice(0, streamSecretLength)))
      return { id, expiresAtMs };
  }
  return undefined;
}

/** Returns the secret of a sign-in link. Like a session, a ticket is signed with the token and stored nowhere. */
export function signInTicket(token: string, expiresAtMs: number): string {
  // 128 bits keep the QR code small enough for a terminal.
  return `ticket.${expiresAtMs}.${sign(token, `ticket ${expiresAtMs}`).slice(0, 32)}`;
}

/** Accepts each ticket once. Every replica of a gateway has its own list. */
export class UsedTickets {
  #startedAtMs: number;
  readonly #expiryByTicket = new Map<string, number>();

  constructor(startedAtMs: number) {
    this.#startedAtMs = startedAtMs;
  }

  issue(token: string, nowMs: number): string {
    // If the clock was set back since the start, a new ticket would look like a ticket from before the start.
    this.#startedAtMs = Math.min(this.#startedAtMs, nowMs);
    return signInTicket(token, nowMs + ticketLifetimeMs);
  }

  redeem(text: string, token: string, nowMs: number): 'valid' | 'expired' | 'used' | 'invalid' {
    const expiresAtMs = Number(/^ticket\.(\d+)\./.exec(text)?.[1] ?? 0);
    if (!isSameSecret(text, signInTicket(token, expiresAtMs))) return 'invalid';
    // The list is lost at a restart, so a ticket from before the start may have been used.
    if (expiresAtMs <= nowMs || expiresAtMs - ticketLifetimeMs < this.#startedAtMs) return 'expired';
    if (this.#expiryByTicket.has(text)) return 'used';
    for (const [ticket, expiryMs] of this.#expiryByTicket) if (expiryMs <= nowMs) this.#expiryByTicket.delete(ticket);
    this.#expiryByTicket.set(text, expiresAtMs);
    return 'valid';
  }
}

export function sign(token: string, text: string): string {
  return createHmac('sha256', token).update(text).digest('hex');
}

/** The time that the comparison takes does not depend on where the texts differ. */
export function isSameSecret(a: string, b: string): boolean {
  const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
  return timingSafeEqual(digest(a), digest(b));
}
