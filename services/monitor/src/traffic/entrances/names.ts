/** Validates the foreign texts of a declaration, and names its entrance. */
import { createHash } from 'node:crypto';
import { quoteSitePath } from '../../platform/foreign-text.ts';
import { type Declaration, isHostName } from '../../records/entrances/declaration.ts';
import { maxEntranceNameBytes, type UnwatchedReason } from '../../records/entrances/record.ts';

const maxPathLength = 200;
const plainQuery = /^[\p{L}\p{N}_./~@:,;=+&!$'()*?[\]%-]*$/u;
/** Nodes request a wildcard host under this label, which tells the readers of an access log who has asked. */
const inventedLabel = 'starling-check';
/** Matches the usual ends of a regular expression that also match the empty text, such as `(/|$)(.*)`. */
const optionalEnd = /^(?:\((?:\?:)?(?:\/\|\$|\$\|\/|\/\.\*\|\$|\.\*)\)\??|\((?:\?:)?\/\.[*+]\)\?|\.\*|\/\?|\$)*$/;

/** Returns the path to request for a literal path, or null if a router might read the path in another way. */
export function literalPathOf(declared: string): string | null {
  const isSafe =
    /^\/[\p{L}\p{N}_./~@:,=+&!'()%-]*$/u.test(declared) &&
    !/\/\/|\/\.\.?(?:\/|$)|%(?![\da-f]{2})|%(?:2[5ef]|5c)/i.test(declared);
  return isSafe && declared.length <= maxPathLength ? declared.replaceAll(/[^ -~]+/g, encodeURI) : null;
}

/** Returns the plain beginning of a regular expression or a glob, and what follows that beginning. */
export function splitPattern(pattern: string): readonly [plain: string, rest: string] {
  const text = pattern.replace(/^\^/, '');
  const plain = /^(?:[\w./~@:,=-]|\\\.)*/.exec(text)?.[0] ?? '';
  // A quantifier takes the character before it with it. A star after anything but a dot is a glob.
  const length = /^(?:\.\*|.[?+{])/.test(text.slice(Math.max(0, plain.length - 1))) ? plain.length - 1 : plain.length;
  return [text.slice(0, Math.max(0, length)).replaceAll('\\', ''), text.slice(Math.max(0, length))];
}

/**
 * Returns a path that a regular expression or a glob certainly matches, or null if there is no obvious path.
 * `/api(/|$)(.*)` gives `/api`, and `/v[0-9]+/orders` gives null. The expression is foreign input, so it never runs.
 */
export function requestPathOf(pattern: string): string | null {
  if (pattern.length > maxPathLength) return null;
  const [plain, rest] = splitPattern(pattern);
  return rest === '*' || optionalEnd.test(rest) ? literalPathOf(plain || '/') : null;
}

/** Returns true for the path of a certificate's challenge, which exists for seconds and is no page for visitors. */
export function isChallenge(path: string): boolean {
  return path.startsWith('/.well-known/acme-challenge');
}

/** Returns the header `Host` for a declared host name, or null if the name is not understood. */
export function requestHostOf(declared: string): string | null {
  const host = declared.toLowerCase().replace(/^\*(?=\.)/, inventedLabel);
  return isHostName(host) ? host : null;
}

/** Interprets the annotation or label `starling.entrance`: the owner's path, or why the site is left out. */
export function choiceOf(value: string | undefined): { readonly path?: string; readonly reason?: UnwatchedReason } {
  const text = value?.trim() ?? '';
  if (/^(?:true|on|)$/i.test(text)) return {};
  if (/^(?:false|off)$/i.test(text)) return { reason: 'switched-off' };
  const path = literalPathOf(withoutQuery(text));
  const query = text.slice(withoutQuery(text).length);
  if (path === null || !plainQuery.test(query) || text.length > maxPathLength) return { reason: 'bad-choice' };
  return { path: path + query.replaceAll(/[^ -~]+/g, encodeURI) };
}

/** Returns the part of a chosen path by which routers choose a backend. */
export function withoutQuery(path: string): string {
  return path.replace(/\?.*/s, '');
}

/** Keeps the shortest path to each backend, because a GET of a longer path such as `/cron` or `/logout` may do work. */
export function shortestPaths<Route extends { readonly path: string }>(
  routes: readonly Route[],
  backendOf: (route: Route) => string,
): Route[] {
  const shortest = new Map<string, Route>();
  for (const route of routes)
    if (route.path.length < (shortest.get(backendOf(route))?.path.length ?? Number.POSITIVE_INFINITY))
      shortest.set(backendOf(route), route);
  const kept = new Set(shortest.values());
  return routes.filter((route) => kept.has(route));
}

/** Marks every path of a site except the shortest path and the owner's own choices, which are its front pages. */
export function withFrontPages<Site extends Pick<Declaration, 'hostName' | 'path' | 'isChosen'>>(
  declarations: readonly Site[],
): Site[] {
  const fronts = new Map(
    shortestPaths(declarations, ({ hostName }) => hostName ?? '').map((one) => [one.hostName, one.path]),
  );
  return declarations.map((declaration) => {
    const { hostName, path, isChosen } = declaration;
    const isFrontPage = hostName === null || isChosen === true || path === fronts.get(hostName);
    return isFrontPage ? declaration : { ...declaration, mayChangeStatus: true };
  });
}

/** Returns a name such as `shop.example/api`. A name ends in a hash if its path is masked or is too long for a record. */
export function entranceNameOf(site: string, pathWithQuery: string): string {
  const path = withoutQuery(pathWithQuery);
  const quoted = quoteSitePath(path);
  // Four digits tell the masked paths of one site apart, and are too few to confirm a guessed secret.
  const suffix = quoted === path ? '' : `~${createHash('sha256').update(path).digest('hex').slice(0, 4)}`;
  // A query may hold a token, so neither its text nor its hash is published.
  const maskedQuery = path === pathWithQuery ? '' : '?***';
  const name = pathWithQuery === '/' ? site : site + quoted + suffix + maskedQuery;
  if (Buffer.byteLength(name) <= maxEntranceNameBytes) return name;
  const hash = createHash('sha256').update(name).digest('hex').slice(0, 8);
  return `${name.replaceAll(/[^ -~]/g, '_').slice(0, maxEntranceNameBytes - 9)}~${hash}`;
}

/** Returns the name of an entrance without its path, such as `shop.example:8443`. */
export function siteOfEntrance(name: string): string {
  return name.replace(/\/.*/s, '');
}
