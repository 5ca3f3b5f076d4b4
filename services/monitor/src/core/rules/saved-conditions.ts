/** The file `conditions.json`, which preserves firing conditions and the list of watched series across a restart. */
import { kindOf } from '../findings/finding-kinds.ts';
import { type Condition, severities, type StateDeclaration, stored } from '@starling/telemetry/records';
import type { SavedConditions } from './condition-monitor.ts';
import { ruleOf } from './overflow.ts';

const { text, number, list, object, orNull } = stored;
const filledText = { type: 'string', pattern: '[^]' } as const;

const condition = object({
  id: filledText,
  severity: { type: 'string', enum: severities },
  // One condition with an invalid time would make the whole published record unreadable.
  sinceMs: stored.time,
  metric: text,
  value: number,
  threshold: number,
  text: filledText,
});
const series = object(
  {
    metric: object({ name: text, unit: text, type: text, attributes: stored.map(text) }),
    condition: orNull(condition),
    baseline: orNull(number),
    missingSinceMs: orNull(stored.integer),
  },
  { sources: list(text) },
);

export const conditionsFile: StateDeclaration<SavedConditions> = {
  name: 'conditions.json',
  maxBytes: 16 * 1_048_576,
  content: 'list of conditions',
  schema: object({
    rules: list(object({ name: text, definition: text, series: list(series) })),
    current: list(condition),
  }),
};

const rulesAboutWaiting: readonly string[] = ['disk-stalled', 'io-pressure'];

/**
 * Drops the conditions about the use of memory and CPUs, and about waiting for disks, that fired before the machine booted. The
 * processes that caused these conditions are gone. A condition about a past event, such as an OOM kill, stays.
 */
export function withoutEarlierLoad({ rules, current }: SavedConditions, bootedAtMs: () => number): SavedConditions {
  const isOver = (alert: Condition | null): boolean => {
    if (alert === null) return false;
    const { about: [type] = [], rule } = kindOf(ruleOf(alert));
    const isOfLoad = (type === 'memory' || type === 'cpu') && rule?.measure !== 'increase';
    const isForecast = /^running-out:(?:memory|swap space)$/.test(alert.id);
    const isOfWaiting = rulesAboutWaiting.includes(ruleOf(alert));
    return (isOfLoad || isForecast || isOfWaiting) && alert.sinceMs < bootedAtMs();
  };
  return {
    rules: rules.map((rule) => ({ ...rule, series: rule.series.filter((saved) => !isOver(saved.condition)) })),
    current: current.filter((alert) => !isOver(alert)),
  };
}
