/**
 * Decides the state of a site whose host no longer reports. The last vote of that host says nothing about the present, so
 * the site is down or unknown. The host's former peers tell a dead machine from a stopped Starling (port-confirmer.ts).
 */
import type { NodeStatus } from '@starling/contract';
import type { FinderView } from '../../core/finder.js';
import { goodQuality } from '../../core/verdicts/quality.js';
import type { Place } from '../../core/verdicts/verdict.js';
import type { AgreedEntrance } from '../../records/entrances/agreed.js';
import { reachedPortsKind } from '../../records/entrances/reached-ports.js';
import { tagOf } from '../../records/served-ports.js';

/** Within this time after a host's last record, its former peers have tried its ports and published the result. */
const confirmationSeconds = 60;

/** Replaces the votes of the absent hosts of a site. An absent host counts as down only if all hosts of the site are absent. */
export function withAbsentHosts<HostPlace extends Place & { readonly node: NodeStatus }>(
  places: readonly HostPlace[],
  entrance: AgreedEntrance,
  view: FinderView,
): readonly HostPlace[] {
  const areAllAbsent = places.every(({ node }) => isAbsent(node, view));
  return places.map((place): HostPlace => {
    const { node } = place;
    if (!isAbsent(node, view)) return place;
    const absent = { ...place, isHostAbsent: true, quality: goodQuality, failure: null, errorPage: undefined };
    if (!areAllAbsent || !isPortDead(node, entrance.probers.get(node.id)?.port, view))
      return { ...absent, state: 'unknown' };
    return { ...absent, state: 'down', sinceMs: place.state === 'down' ? place.sinceMs : lastRecordMsOf(node, view) };
  });
}

/** A node that has lost all its peers, as the survivor of two machines has, keeps these peers as suspects. */
function isAbsent({ state }: NodeStatus, { asOf }: FinderView): boolean {
  return state === 'suspect' ? asOf.cutOffSince !== undefined : state !== 'alive';
}

function lastRecordMsOf({ missingSince, leftSince, ageSeconds }: NodeStatus, { asOf }: FinderView): number {
  const since = missingSince ?? leftSince;
  return since === undefined ? Date.parse(asOf.time) - Math.round(1_000 * ageSeconds) : Date.parse(since);
}

function isPortDead(host: NodeStatus, port: number | undefined, { asOf, nodes, record }: FinderView): boolean {
  // A node that has lost several other nodes at once has probably lost its own network.
  if (asOf.cutOffSince !== undefined && nodes.filter(({ stopReason }) => stopReason !== 'retired').length > 2)
    return false;
  const server = tagOf(host.id);
  const reports = nodes
    .flatMap(({ id, state }) => (state === 'alive' ? (record(reachedPortsKind, id) ?? []) : []))
    .filter((report) => report.server === server && report.port === port);
  if (reports.length > 0) return reports.every(({ isLost, blockedSinceMs }) => isLost === true || blockedSinceMs > 0);
  // A host that has left, or whose certificate has expired, may have lost nothing but its Starling process.
  return host.stopReason === 'stopped-answering' && host.ageSeconds >= confirmationSeconds;
}
