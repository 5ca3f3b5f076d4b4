/**
 * The facts of a node's conditions (PROTOCOL 4.8). The node takes them from the words that it has added itself, which no
 * rule can change. They have a record of their own, because release 0.10.0 rejects a longer record of conditions.
 */
import {
  codecOf,
  type Condition,
  field,
  firstItems,
  maxConditions,
  type NamedFacts,
  publishedId,
  type RecordKind,
} from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';

export interface ConditionFacts extends Required<Pick<Condition, 'id' | 'isTimeout' | 'culprit'>> {
  /**
   * The facts from which a reader words the condition. A condition without the fact `value` is shown by its `text`.
   * Stored bundles up to 0.5.0 lack these facts.
   */
  readonly named?: readonly { readonly name: string; readonly value: string }[];
}

const releasedField = field.object<Omit<ConditionFacts, 'named'>>({
  id: field.text(192),
  isTimeout: field.boolean,
  culprit: field.text(64),
});
const namedField = field.list(field.object({ name: field.text(32), value: field.text(192) }), 12);

/**
 * @clause 4.8
 * @see ConditionFacts
 */
export const conditionFactsKind: RecordKind<readonly ConditionFacts[]> = {
  name: 'condition-facts',
  number: kindNumbers['condition-facts'],
  priority: 'essential',
  shrinks: firstItems('the details of some conditions'),
  summary:
    'Which conditions of the node are timeouts, which service each condition blames, and the facts for their sentences.',
  examples: [
    [],
    [{ id: 'memory-used', isTimeout: false, culprit: 'shop.service' }],
    [{ id: 'memory-used', isTimeout: false, culprit: '', named: [{ name: 'value', value: '97.1 %' }] }],
  ],
  ...codecOf(field.extendedList<ConditionFacts, 'named'>(releasedField, maxConditions, { named: [namedField, []] })),
  // Release 0.10.0 accepts no larger record.
  maxBytes: field.list(releasedField, maxConditions).maxBytes,
};

/** Lists the conditions that have a fact. */
export function factsOf(conditions: readonly Condition[]): ConditionFacts[] {
  return conditions.flatMap(({ id, isTimeout = false, culprit = '', facts = {} }) => {
    const named = Object.entries(facts).map(([name, value]) => ({ name, value }));
    if (!isTimeout && culprit === '' && named.length === 0) return [];
    return { id: publishedId(id), isTimeout, culprit, ...(named.length > 0 && { named }) };
  });
}

/** Returns the facts that a node has published about one of its conditions. */
export function namedFactsOf(published: readonly ConditionFacts[] | undefined, id: string): NamedFacts {
  const named = published?.find((one) => one.id === id)?.named ?? [];
  return Object.fromEntries(named.map(({ name, value }) => [name, value]));
}
