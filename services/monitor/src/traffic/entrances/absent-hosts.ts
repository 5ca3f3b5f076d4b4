/**
 * Decides the state of a site whose host no longer reports. The last vote of that host says nothing about the present, so
 * the site is down or unknown. The host's former peers tell a dead machine from a stopped Starling (port-confirmer.ts).
 */
import type { NodeStatus } from '@starling/contract';
import type { FinderView } from '../../core/findings/finder.ts';
import { goodQuality } from '../../core/verdicts/quality.ts';
import type { Place } from '../../core/verdicts/verdict.ts';
import type { AgreedEntrance } from '../../records/entrances/agreed.ts';
import { reachedPortsKind } from './reached-ports.ts';
import { tagOf } from '../../records/served-ports.ts';
import { isAbsent, isLossProven, sideOf } from '../../records/side.ts';

export type HostPlace = Place & { readonly node: NodeStatus };

/** Within this time after a host's last record, its former peers have tried its ports and published the result. */
const confirmationSeconds = 60;

/** Replaces the votes of the absent hosts of a site. An absent host counts as down only if all hosts of the site are absent. */
export function withAbsentHosts<Voter extends HostPlace>(
  places: readonly Voter[],
  entrance: AgreedEntrance,
  view: FinderView,
): readonly Voter[] {
  const areAllAbsent = places.every(({ node }) => isAbsent(node, view));
  return places.map((place): Voter => {
    const { node } = place;
    if (!isAbsent(node, view)) return place;
    const isDown = areAllAbsent && isPortDead(node, entrance.probers.get(node.id)?.port, view);
    return asAbsent(place, isDown ? lastRecordMsOf(node, view) : null);
  });
}

/** @param downSinceMs the start of the outage that the absence proves; null if the state of the site is unknown */
export function asAbsent<Voter extends HostPlace>(place: Voter, downSinceMs: number | null): Voter {
  const absent = { ...place, isHostAbsent: true, quality: goodQuality, failure: null, errorPage: undefined };
  if (downSinceMs === null) return { ...absent, state: 'unknown' };
  return { ...absent, state: 'down', sinceMs: place.state === 'down' ? place.sinceMs : downSinceMs };
}

export function lastRecordMsOf({ missingSince, leftSince, ageSeconds }: NodeStatus, { asOf }: FinderView): number {
  const since = missingSince ?? leftSince;
  return since === undefined ? Date.parse(asOf.time) - Math.round(1_000 * ageSeconds) : Date.parse(since);
}

function isPortDead(host: NodeStatus, port: number | undefined, view: FinderView): boolean {
  const { nodes, record } = view;
  const side = sideOf(view);
  // Without a test of its line, a node that has lost several other nodes at once has probably lost its own network.
  const hasLostSeveral =
    side?.isAlone === true && nodes.filter(({ stopReason }) => stopReason !== 'retired').length > 2;
  if (side?.line === 'down' || (hasLostSeveral && !isLossProven(side))) return false;
  const server = tagOf(host.id);
  const reports = nodes
    .flatMap(({ id, state }) => (state === 'alive' ? (record(reachedPortsKind, id) ?? []) : []))
    .filter((report) => report.server === server && report.port === port);
  if (reports.length > 0) return reports.every(({ isLost, blockedSinceMs }) => isLost === true || blockedSinceMs > 0);
  // A host that has left, or whose certificate has expired, may have lost nothing but its Starling process.
  return host.stopReason === 'stopped-answering' && host.ageSeconds >= confirmationSeconds;
}
