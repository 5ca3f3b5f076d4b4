/**
 * Decides at which addresses a host requests its sites. A server refuses the loopback address where it admits visitors, and
 * admits that address where it refuses visitors. So the node connects to the machine's own address, which is then also the
 * address that the server sees as its client.
 */
import { isIP } from 'node:net';
import { isLoopback } from '../../machine/connections.ts';
import type { Declaration, DeclaredSites, Variant } from '../../records/entrances/declaration.ts';
import type { UnwatchedReason, UnwatchedSite } from '../../records/entrances/record.ts';
import type { LocalDeclaration, SiteSockets } from './containers.ts';
import { entranceNameOf, requestHostOf, siteOfEntrance } from './names.ts';
import { type AccessRule, admits, isLocalOnly, refusesEverybody, rulesFor } from './servers/access.ts';

const maxAddressesOfFamily = 4;
const loopbackAddresses = ['127.0.0.1', '::1'];

/** @param ownAddresses the addresses of the machine, without the loopback and link-local addresses */
export function placeRequests(drafts: readonly LocalDeclaration[], ownAddresses: readonly string[]): DeclaredSites {
  const declarations: Declaration[] = [];
  const unwatched: UnwatchedSite[] = [];
  for (const draft of drafts) {
    const reason = obstacleOf(draft, ownAddresses);
    if (reason === undefined) declarations.push(placed(draft, ownAddresses));
    else unwatched.push({ name: draft.name, declaredBy: draft.declaredBy, reason });
  }
  return { declarations, unwatched };
}

/**
 * A request from the machine itself passes access rules that Starling cannot read, and may start a job such as a
 * deployment. So a host requests another path than `/` only if the owner has chosen that path.
 */
function obstacleOf(draft: LocalDeclaration, ownAddresses: readonly string[]): UnwatchedReason | undefined {
  const { access = [], path, isChosen } = draft;
  if (isLocalOnly(rulesFor(access, path), ownAddresses)) return path === '/' ? 'local-site' : 'local-path';
  return path === '/' || isChosen === true ? undefined : 'further-path';
}

function placed(draft: LocalDeclaration, ownAddresses: readonly string[]): Declaration {
  const { access = [], sockets, furtherNames = [], ...declaration } = draft;
  const { path, hostName } = declaration;
  const rules = rulesFor(access, path);
  const ipv4 = addressesOf(sockets, 4, ownAddresses);
  const ipv6 = addressesOf(sockets, 6, ownAddresses);
  const candidates =
    sockets === undefined
      ? // Nobody knows at which addresses the server of a bare port or the router of a label listens.
        [...ipv4, ...ipv6, ...loopbackAddresses]
      : ([ipv4, ipv6, sockets.addresses.filter(isLoopback)].find(({ length }) => length > 0) ?? loopbackAddresses);
  const vantage = vantageOf(draft.addresses ?? candidates, rules);
  const variants: Variant[] = furtherNames.map((site) => ({
    name: entranceNameOf(site, path),
    hostName: requestHostOf(site.replace(/:\d+$/, '')),
    ...vantage,
  }));
  const ownIpv6 = addressesOf(undefined, 6, ownAddresses);
  if (sockets !== undefined && (path === '/' || draft.furtherNames !== undefined) && ipv4.length * ownIpv6.length > 0)
    variants.push({
      name: entranceNameOf(`${siteOfEntrance(draft.name)}@IPv6`, path),
      hostName,
      ...vantageOf(ipv6.length > 0 ? ipv6 : ownIpv6, rules),
      isWithdrawn: ipv6.length === 0,
    });
  const localPaths = access.flatMap((entry) =>
    entry.path !== '/' && isLocalOnly(entry.rules, ownAddresses) ? entry.path : [],
  );
  return {
    ...declaration,
    ...vantage,
    ...(hostName === null && { spareHostName: '127.0.0.1' }),
    ...(localPaths.length > 0 && { localPaths }),
    ...(variants.length > 0 && { variants }),
  };
}

/** Prefers the addresses that the rules admit. A site that refuses everybody is down, and not merely closed to this node. */
function vantageOf(
  candidates: readonly string[],
  rules: readonly AccessRule[],
): Pick<Variant, 'addresses' | 'mayBeRefused'> {
  const admitted = candidates.filter((address) => admits(rules, address));
  return admitted.length > 0
    ? { addresses: admitted, mayBeRefused: false }
    : { addresses: candidates, mayBeRefused: !refusesEverybody(rules) };
}

/** Returns the own addresses of one family at which a site listens. */
function addressesOf(sockets: SiteSockets | undefined, family: 4 | 6, ownAddresses: readonly string[]): string[] {
  const { addresses = [''], claimed = [] } = sockets ?? {};
  const ofFamily = ownAddresses.filter((address) => isIP(address) === family);
  const hasWildcard = addresses.includes('') || addresses.includes(family === 4 ? '0.0.0.0' : '::');
  const others = hasWildcard ? ofFamily.filter((address) => !claimed.includes(address)) : [];
  const served = [...ofFamily.filter((address) => addresses.includes(address)), ...others];
  return [...new Set(served)].slice(0, maxAddressesOfFamily);
}
