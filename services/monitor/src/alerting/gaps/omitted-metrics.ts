/** Tells `starling doctor` which metrics of programs, text files and exporters `/metrics/network` lacks. */
import { formatCount } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { KnownNetwork } from '@starling/telemetry/feature';
import { type Gap, gapOf } from './gap.ts';

export function omittedMetricGaps(network: Pick<KnownNetwork, 'snapshotOf'>, members: readonly NodeId[]): Gap[] {
  return members.flatMap((member) => {
    const { count = 0, names = [] } = network.snapshotOf(member)?.omitted ?? {};
    const more = count > names.length ? ` and ${formatCount(count - names.length)} more` : '';
    const text = `the gossip has no room for ${names.join(', ')}${more}`;
    return count === 0 ? [] : gapOf('the largest metrics', member, 'not-gossiped', { text });
  });
}

/** Names the nodes that keep all nodes from serving snapshots, unless no member has a snapshot. */
export function unservedSnapshotGaps(
  network: Pick<KnownNetwork, 'snapshotOf' | 'nodesWithoutSnapshots'>,
  members: readonly NodeId[],
): Gap[] {
  if (members.every((member) => network.snapshotOf(member) === undefined)) return [];
  return network.nodesWithoutSnapshots().map((node) => gapOf('whole metrics for Prometheus', node, 'no-snapshots'));
}
