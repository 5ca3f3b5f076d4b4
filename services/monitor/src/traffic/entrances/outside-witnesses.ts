/**
 * Combines the votes on a cluster's site with the votes of the nodes outside that cluster (public-sites.ts). Any member can
 * claim to be outside, so such a node decides only while the cluster is silent:
 *
 *     the cluster is silent             the site is down, unless a node outside has reached the site since
 *     only the requests outside fail    a warning with both views, which lowers no uptime
 */
import { createHash } from 'node:crypto';
import type { FinderView } from '../../core/findings/finder.ts';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import { type AgreedEntrance, claimantsOf } from '../../records/entrances/agreed.ts';
import { isFailing } from '../../records/entrances/record.ts';
import { isAbsent, isLossProven, sideOf } from '../../records/side.ts';
import { asAbsent, type HostPlace, lastRecordMsOf } from './absent-hosts.ts';
import { checkOfEntrance, variantLimits } from './entrance-checks.ts';

/** After a cut or an outage, the probers on both sides have voted again within this time. */
const recoverySeconds = 75;
const publicChecks = new WeakMap<AgreedEntrance, ServiceCheck>();

/**
 * Returns the check under whose id the nodes outside publish their votes on an entrance.
 * Two clusters that serve one name share the check, because a visitor cannot tell these clusters apart.
 */
export function publicCheckOf(entrance: AgreedEntrance): ServiceCheck {
  const name = `${entrance.facts.name} from outside`;
  const check = publicChecks.get(entrance) ?? {
    ...checkOfEntrance(entrance.facts, true),
    name,
    id: createHash('sha256').update(`entrance ${name}`).digest().readUInt32BE(0),
    limits: variantLimits,
  };
  publicChecks.set(entrance, check);
  return check;
}

/** Returns the places that decide about the site of a silent cluster. `passedAtMs` is the last published pass of a witness. */
export function placesOfLostSite<Voter extends HostPlace>(
  { scope }: AgreedEntrance,
  probers: readonly Voter[],
  witnesses: readonly (Voter & { readonly passedAtMs: number })[],
  view: FinderView,
): readonly Voter[] {
  const lostAtMs = Math.max(...probers.map(({ node }) => (isAbsent(node, view) ? lastRecordMsOf(node, view) : 0)));
  const current = witnesses.filter(({ state, passedAtMs }) => state === 'down' || passedAtMs > lostAtMs);
  if (current.some(({ state }) => state === 'up')) return current;
  const sinceMs = Math.max(lostAtMs, ...witnesses.map(({ passedAtMs }) => passedAtMs));
  // A member that still claims the cluster may be a true survivor, so a request from outside must then have failed too.
  const isDown = current.length > 0 || claimantsOf(scope, view).every((node) => isAbsent(node, view));
  return probers.map((place) => asAbsent(place, isDown && isLossProven(sideOf(view)) ? sinceMs : null));
}

/** Returns true if most nodes outside fail, although the site has been working inside its cluster all the time. */
export function failsOnlyOutside(
  entrance: AgreedEntrance,
  probers: readonly HostPlace[],
  witnesses: readonly HostPlace[],
  { asOf }: FinderView,
): boolean {
  if (2 * witnesses.filter(({ state }) => state === 'down').length <= witnesses.length) return false;
  const recoveredAtMs = Date.parse(asOf.time) - 1_000 * recoverySeconds;
  return (
    ![...entrance.probers.values()].some(isFailing) &&
    probers.every(({ state, sinceMs }) => state !== 'up' || sinceMs < recoveredAtMs) &&
    // A pod that restarts does not end the warning, so one prober with an unbroken presence is enough.
    [probers, witnesses].every((places) => places.some(({ node }) => node.stateSinceSeconds >= recoverySeconds))
  );
}
