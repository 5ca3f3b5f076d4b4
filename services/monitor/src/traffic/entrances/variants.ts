/**
 * A site has variants: its further names, and IPv6. A variant can fail alone, as when a new certificate lacks `www`. So each
 * variant is an entrance with a past of its own, but a modest entrance:
 *
 * - The variants of a site take turns, so that the site gets one more request a minute in all.
 * - A variant is listed only while it needs attention.
 * - A failure counts only if the site's first name does not share it, so names that fail together are one incident.
 */
import { groupBy } from '@starling/contract';
import { outcomes } from '../../platform/probes/outcomes.ts';
import type { ProbeResult } from '../../platform/probes/probes.ts';
import type { Declaration } from '../../records/entrances/declaration.ts';
import { isFailing } from '../../records/entrances/record.ts';
import type { Send, VisitResult } from './entrance-request.ts';
import type { Turn } from './entrance-share.ts';
import type { OwnEntrance } from './own-entrance.ts';

/** Returns the variants of the given sites as declarations. */
export function variantsOf(sites: readonly Declaration[]): Declaration[] {
  const taken = new Set(sites.map(({ name }) => name));
  return sites.flatMap(({ variants = [], otherHostNames = [], ...site }) =>
    variants
      .filter(({ name }) => !taken.has(name) && taken.add(name))
      .map((variant) => ({
        ...site,
        ...variant,
        // A redirect to another name of the site ends the visit, because that name has its own requests.
        otherHostNames: variant.hostName === site.hostName ? otherHostNames : [],
        variantOf: site.name,
      })),
  );
}

export function turnsOf(variants: readonly Declaration[]): Map<string, Turn> {
  return new Map(
    [...groupBy(variants, ({ variantOf }) => variantOf).values()].flatMap((ofSite) =>
      ofSite.map(({ name }, index) => [name, { index, count: ofSite.length }] as const),
    ),
  );
}

/** Returns true if a variant has failed in a way that its site, or another variant, already stands for. */
export async function failsWithOthers(
  variant: OwnEntrance,
  visit: VisitResult,
  entrances: ReadonlyMap<string, OwnEntrance>,
  probe: Send,
): Promise<boolean> {
  const { variantOf = '' } = variant.declaration;
  const site = entrances.get(variantOf);
  const failure = variant.past.failureOf(visit);
  if (site === undefined || failure === null || variant.past.usual === 'none') return false;
  const failsAlike = ({ past }: OwnEntrance, result: VisitResult | undefined): boolean =>
    result !== undefined &&
    past.usual !== 'none' &&
    outcomes[past.failureOf(result) ?? 'passed'].phase === outcomes[failure].phase;
  const others = [...entrances.values()].filter(
    (other) => other === site || (other !== variant && other.declaration.variantOf === variantOf),
  );
  if (others.some((other) => isFailing(other.past) && failsAlike(other, other.lastVisit))) return true;
  // The site's own next request may be a minute away.
  return failsAlike(site, await site.request.send(site.declaration, probe));
}

/** A certificate that several names share gets one warning about its expiry. */
export function withoutSharedCertificate(result: ProbeResult, site: OwnEntrance | undefined): ProbeResult {
  if (site === undefined || result.outcome !== 'passed') return result;
  const shared = site.lastVisit?.certificate ?? result.certificate;
  return shared?.notAfterMs === result.certificate?.notAfterMs ? { ...result, certificate: null } : result;
}

/** Returns the variants whose names have just left the certificate of their site. They need not wait for their turns. */
export function droppedNames({ declaration, lastVisit }: OwnEntrance, { certificateNames }: VisitResult): string[] {
  const before = lastVisit?.certificateNames;
  if (before === undefined || certificateNames === undefined) return [];
  const covers = (names: readonly string[], host: string): boolean =>
    names.includes(host) || names.includes(host.replace(/^[^.]+/, '*'));
  return (declaration.variants ?? []).flatMap(({ name, hostName }) =>
    hostName !== null && covers(before, hostName) && !covers(certificateNames, hostName) ? name : [],
  );
}
