/**
 * Says where the routes of a cluster send a request. Several namespaces can claim one host name, and a controller that drops
 * one rule passes its requests on to the next rule. So the table also tells whether a request could reach another namespace.
 */
import { groupBy } from '@starling/contract';
import type { ClusterRoute, RouteRule } from '../../platform/kubernetes/routes.ts';
import type { Controller } from './controllers.ts';
import { literalPathOf, requestPathOf, splitPattern, withoutQuery } from './names.ts';

/** One rule of a route at one host and listener, with what follows from the other objects. */
export interface Claim {
  readonly route: ClusterRoute;
  readonly rule: RouteRule;
  readonly namespace: string;
  /** The declared host name, which may be a wildcard or empty. */
  readonly host: string;
  readonly controller: Controller | null;
  /** False for the first host and listener of a rule. */
  readonly isFurther: boolean;
  /** Tells the entrance of a further listener from the entrance of the first listener. */
  readonly label?: string;
  /** The routers of this host whose Services are unknown, such as `the Gateway edge/public`. */
  readonly unknownRouters?: readonly string[];
}

/** Matches the parts of a path that routers decode or merge in different ways. */
const ambiguousPath = /\/\/|[;\\]|%(?:2[5ef]|5c|3b)/i;

export class RouteTable {
  /** The claims by their host names, and then by the beginning that all their paths have. */
  readonly #claims = new Map<string, Map<string, Claim[]>>();

  /** @param claims an earlier claim wins over an equal later claim */
  constructor(claims: readonly Claim[]) {
    for (const [host, ofHost] of groupBy(claims, (claim) => claim.host)) {
      const byBeginning = groupBy(ofHost, ({ rule }) => beginningOf(rule));
      this.#claims.set(host, byBeginning);
    }
  }

  /**
   * Returns the rule that serves a path, among the rules with the namespace, the host name and the controller of `own`. An
   * exact path wins, then the longest path, and then the oldest object.
   */
  servingClaim(own: Claim, path: string): Claim | undefined {
    const rankOf = ({ rule }: Claim): number =>
      rule.match === 'default' ? 0 : rule.match === 'exact' ? Number.MAX_SAFE_INTEGER : (pathOf(rule)?.length ?? 0);
    return this.#claimsAt(own.host, path)
      .filter(
        ({ namespace, controller, rule }) =>
          namespace === own.namespace &&
          controller?.service === own.controller?.service &&
          controller?.listener === own.controller?.listener &&
          matches(rule, withoutQuery(path)),
      )
      .sort((a, b) => rankOf(b) - rankOf(a))[0];
  }

  /** Returns true if a path begins as all paths of a claim do. */
  mayMatch(claim: Claim, path: string): boolean {
    return normalize(path).startsWith(beginningOf(claim.rule));
  }

  /** Returns true if a request for this host name and path might reach a backend of another namespace. */
  isShared(namespace: string, hostName: string, pathWithQuery: string): boolean {
    const path = withoutQuery(pathWithQuery);
    if (ambiguousPath.test(path)) return true;
    const labels = hostName.split('.');
    const wildcards = labels.slice(1).map((_, index) => ['*', ...labels.slice(index + 1)].join('.'));
    // Many clusters have one rule for all unknown host names, whose front page is the same for every visitor.
    const hosts = [hostName, ...wildcards, ...(path === '/' ? [] : [''])];
    // A route that names a host wins over a route that only takes the host from a listener.
    const isRival = (claim: Claim): boolean => claim.namespace !== namespace && !claim.isFurther;
    return hosts.some((host) => this.#claimsAt(host, path).some(isRival));
  }

  /** Returns the claims that some controller might apply to a path. Controllers differ in case and in path segments. */
  #claimsAt(host: string, path: string): Claim[] {
    const byBeginning = this.#claims.get(host);
    if (byBeginning === undefined) return [];
    const text = normalize(path);
    return Array.from({ length: text.length + 1 }, (_, length) => byBeginning.get(text.slice(0, length)) ?? []).flat();
  }
}

/** Returns the shortest path that a rule certainly matches, or null if no such path is known. */
export function pathOf({ match, path }: RouteRule): string | null {
  if (match === 'conditional') return null;
  return match === 'pattern' ? requestPathOf(path) : literalPathOf(path);
}

function matches(rule: RouteRule, path: string): boolean {
  const own = pathOf(rule);
  if (own === null || path === own) return own !== null;
  const isExact = rule.match === 'exact' || (rule.match === 'pattern' && /^[^*]*\$$/.test(rule.path));
  return !isExact && `${path}/`.startsWith(own.replace(/\/?$/, '/'));
}

function beginningOf({ match, path }: RouteRule): string {
  // The path of a conditional rule may be a pattern too.
  if (match !== 'pattern' && match !== 'conditional') return normalize(path).replace(/\/$/, '');
  const [plain, rest] = splitPattern(path);
  const hasAlternative = rest.replaceAll(/\([^()]*\)/g, '').includes('|');
  // A dot matches any character, and a star may take the character before it.
  const certain = (rest.startsWith('*') ? plain.slice(0, -1) : plain).replace(/\..*/s, '');
  return hasAlternative ? '' : normalize(certain).replace(/\/$/, '');
}

function normalize(path: string): string {
  const bytes = Buffer.from(path).toString('latin1');
  return bytes
    .replaceAll(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))
    .toLowerCase();
}
