/** An ephemeral host, such as a laptop, publishes this record, so that the other nodes do not page when the host vanishes. */
import type { NodeId } from '@starling/gossip/format';
import type { KnownNetwork } from '../../feature/feature.ts';
import type { RecordKind } from '../../records/record-kind.ts';
import { codecOf, field } from '../../records/fields.ts';

/**
 * @clause 4.23
 */
export const ephemeralKind: RecordKind<boolean> = {
  name: 'ephemeral',
  number: 105,
  priority: 'essential',
  isPublishedAtStart: true,
  summary: 'Whether the machine may vanish without a farewell, as a laptop does.',
  examples: [true],
  ...codecOf(field.boolean),
};

export function mayVanish(node: NodeId, { record }: Pick<KnownNetwork, 'record'>): boolean {
  return record(ephemeralKind, node) === true;
}
