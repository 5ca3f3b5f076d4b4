/** Chooses which conditions a node publishes when more conditions fire than fit in one record. */
import { kindOf } from '../findings/finding-kinds.ts';
import { type Condition, maxConditions } from '@starling/telemetry/records';

export function ruleOf({ id }: Pick<Condition, 'id'>): string {
  const end = id.indexOf(':');
  return end === -1 ? id : id.slice(0, end);
}

/**
 * Leaves out the conditions that only repeat the condition of a whole, as the datasets of a full ZFS pool do. The fact `partOf`
 * names the series of the whole. A published condition stays, because its end would be announced as a recovery.
 */
export function withoutParts(conditions: readonly Condition[], published: readonly Condition[]): Condition[] {
  return conditions.filter((part) => {
    const series = part.facts?.['partOf'];
    if (series === undefined || published.some(({ id }) => id === part.id)) return true;
    const covers = (whole: Condition): boolean =>
      whole.metric === series &&
      (whole.severity === 'critical' || part.severity === 'warning') &&
      kindOf(ruleOf(whole)).covers?.includes(ruleOf(part)) === true;
    return !conditions.some(covers);
  });
}

/**
 * Sorts conditions by which should be published first if not all fit. Critical conditions come first. Within a severity, the
 * list alternates between rules, so that one rule with many conditions cannot crowd out the other rules.
 */
export function worstFirst(conditions: readonly Condition[], previousIds: readonly string[]): Condition[] {
  const places = new Map(previousIds.map((id, place) => [id, place]));
  const placeOf = ({ id }: Condition): number => places.get(id) ?? places.size;
  const excessOf = ({ value, threshold }: Condition): number => Math.abs(value - threshold);
  const turns = new Map<string, number>();
  return conditions
    .map((condition) => ({ condition, place: placeOf(condition), excess: excessOf(condition) }))
    .sort((a, b) => a.place - b.place || b.excess - a.excess)
    .map(({ condition }) => {
      const group = `${condition.severity} ${ruleOf(condition)}`;
      const turn = turns.get(group) ?? 0;
      turns.set(group, turn + 1);
      return { condition, turn, isCritical: condition.severity === 'critical' };
    })
    .sort((a, b) => Number(b.isCritical) - Number(a.isCritical) || a.turn - b.turn)
    .map(({ condition }) => condition);
}

/** If there are too many conditions to publish, replaces the surplus by one condition that counts them. */
export function withOverflow(sorted: readonly Condition[]): readonly Condition[] {
  if (sorted.length <= maxConditions) return sorted;
  const hidden = sorted.slice(maxConditions - 1);
  const counts = new Map<string, number>();
  for (const condition of hidden) counts.set(ruleOf(condition), (counts.get(ruleOf(condition)) ?? 0) + 1);
  const rules = [...counts].map(([rule, count]) => `${count} of ${rule}`).join(', ');
  const summary: Condition = {
    id: 'more-conditions',
    severity: hidden[0]?.severity ?? 'warning',
    sinceMs: hidden.reduce((first, { sinceMs }) => Math.min(first, sinceMs), Number.POSITIVE_INFINITY),
    metric: '',
    value: hidden.length,
    threshold: 0,
    text: `${hidden.length} more conditions: ${rules}`,
    facts: { value: String(hidden.length), rules: [...counts].map(([rule, count]) => `${rule} (${count})`).join(', ') },
  };
  return [...sorted.slice(0, maxConditions - 1), summary];
}
