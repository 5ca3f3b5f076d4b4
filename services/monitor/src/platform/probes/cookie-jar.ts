/** Keeps the cookies that a site sets during the redirects of one probe (RFC 6265). */
import type { CheckTarget } from './target.ts';

interface Cookie {
  readonly pair: string;
  readonly domain: string;
  readonly includesSubdomains: boolean;
  readonly path: string;
  readonly isSecure: boolean;
}

const maxCookies = 50;
const maxCookieLength = 4_096;

export class CookieJar {
  /** The key consists of a cookie's domain, path and name. */
  readonly #cookies = new Map<string, Cookie>();

  add(setCookieHeaders: readonly string[], from: CheckTarget): void {
    for (const header of setCookieHeaders) {
      const [pair = '', ...parts] = header.split(';').map((part) => part.trim());
      // The last attribute of a name counts.
      parts.reverse();
      const attribute = (name: string): string | undefined =>
        parts.find((part) => part.toLowerCase().split('=')[0]?.trimEnd() === name)?.replace(/^[^=]*=? */, '');
      const statedDomain = attribute('domain')?.replace(/^\./, '').toLowerCase() ?? '';
      const domain = statedDomain || from.host;
      const statedPath = attribute('path') ?? '';
      const path = statedPath.startsWith('/')
        ? statedPath
        : from.path.replace(/\?.*/, '').replace(/\/[^/]*$/, '') || '/';
      // A request header cannot carry a control character.
      if (pair.length > maxCookieLength || /[^\t\x20-\x7e\x80-\xff]/.test(pair) || !isWithin(from.host, domain))
        continue;
      const key = `${domain} ${path} ${pair.split('=')[0]}`;
      const maxAge = attribute('max-age');
      const hasExpired =
        maxAge === undefined ? Date.parse(attribute('expires') ?? '') <= Date.now() : Number(maxAge) <= 0;
      this.#cookies.delete(key);
      if (hasExpired || this.#cookies.size === maxCookies) continue;
      const isSecure = attribute('secure') !== undefined;
      this.#cookies.set(key, { pair, domain, includesSubdomains: statedDomain !== '', path, isSecure });
    }
  }

  /** Returns the `name=value` pairs that a request to the target must carry. */
  pairsFor({ protocol, host, path }: CheckTarget): string[] {
    const directory = `${path.replace(/\?.*/, '')}/`;
    const applies = (cookie: Cookie): boolean =>
      (cookie.includesSubdomains ? isWithin(host, cookie.domain) : host === cookie.domain) &&
      directory.startsWith(cookie.path.replace(/\/?$/, '/')) &&
      (protocol === 'https' || !cookie.isSecure);
    return [...this.#cookies.values()].filter(applies).map(({ pair }) => pair);
  }
}

function isWithin(host: string, domain: string): boolean {
  return host === domain || (domain.includes('.') && host.endsWith(`.${domain}`));
}
