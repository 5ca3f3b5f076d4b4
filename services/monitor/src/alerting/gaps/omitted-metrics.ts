/** Tells `starling doctor` which metrics of programs, text files and exporters exceed the snapshot of their member. */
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
