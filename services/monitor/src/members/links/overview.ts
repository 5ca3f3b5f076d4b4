/** Summarizes packet loss and round-trip times for the whole network, from the link reports of all nodes. */
import { groupBy, type NodeStatus } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { NetworkResponse } from '@starling/monitor/api';
import { type FaultyLink, type LinkReport, shortZoneOf } from './record.ts';
import { medianOf } from '../../platform/statistics.ts';

type Overview = Pick<NetworkResponse, 'nodes' | 'zones' | 'badLinks'>;

const secondsOf = (ms: number | null): number | null => (ms === null ? null : ms / 1_000);

export function overviewOf(
  statuses: readonly NodeStatus[],
  reportOf: (node: NodeId) => LinkReport | undefined,
): Overview {
  // Use only the link reports of live nodes, because the last report of any other node may be outdated.
  const nodes = statuses
    .filter(({ state }) => state !== 'left')
    .map(({ id, name, labels, state }) => ({
      id,
      name,
      zone: shortZoneOf(labels),
      report: state === 'alive' ? reportOf(id) : undefined,
    }));
  const alive = new Set(nodes.filter(({ report }) => report !== undefined).map(({ id }) => id));
  // A large network has tens of thousands of per-zone link totals, so refer to these objects instead of copying them.
  const ends = nodes.flatMap(({ zone, report }) =>
    zone === null
      ? []
      : (report?.zones ?? []).map((totals) => ({
          totals,
          zones: zone < totals.zone ? [zone, totals.zone] : [totals.zone, zone],
        })),
  );
  return {
    nodes: nodes.map(({ id, name, zone, report }) => ({
      id,
      name,
      zone,
      links: report?.links ?? null,
      lossRatio: report?.lossRatio ?? null,
      roundTripSeconds: secondsOf(report?.roundTripMs ?? null),
      ...(report?.attachment !== undefined && { attachment: report.attachment }),
    })),
    zones: [...groupBy(ends, ({ zones }) => JSON.stringify(zones)).values()].map((endsOfPair) => {
      const group = endsOfPair.map(({ totals }) => totals);
      const measured = group.filter(({ lossRatio }) => lossRatio !== null);
      const weight = measured.reduce((sum, { lossLinks }) => sum + lossLinks, 0);
      const lost = measured.reduce((sum, { lossLinks, lossRatio }) => sum + lossLinks * (lossRatio ?? 0), 0);
      return {
        zones: endsOfPair[0]?.zones ?? [],
        // Halve the sum, because both ends count each link.
        links: Math.ceil(group.reduce((sum, { links }) => sum + links, 0) / 2),
        lossRatio: weight === 0 ? null : lost / weight,
        roundTripSeconds: secondsOf(medianOf(group.flatMap(({ roundTripMs }) => roundTripMs ?? []))),
      };
    }),
    badLinks: nodes.flatMap(({ id, report }) =>
      (report?.bad ?? []).filter(({ peer }) => alive.has(peer)).map((link) => badLinkOf(id, link)),
    ),
  };
}

function badLinkOf(from: NodeId, link: FaultyLink): Overview['badLinks'][number] {
  const ends = { from, to: link.peer, fault: link.fault };
  if (link.fault === 'loss') return { ...ends, lossRatio: Math.max(link.sentLossRatio, link.receivedLossRatio) };
  if (link.fault !== 'delay') return ends;
  return { ...ends, roundTripSeconds: link.roundTripMs / 1_000, usualRoundTripSeconds: link.usualRoundTripMs / 1_000 };
}
