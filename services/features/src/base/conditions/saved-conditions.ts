/** The file `conditions.json`, which preserves firing alerts and the list of watched series across a restart. */
import { type StateDeclaration, stored } from '../../shared/state.js';
import type { SavedConditions } from './condition-monitor.js';
import { severities } from './record.js';

const { text, number, list, object, orNull } = stored;
const filledText = { type: 'string', pattern: '[^]' } as const;

const condition = object({
  id: filledText,
  severity: { type: 'string', enum: severities },
  // One alert with an invalid time would make the whole published record unreadable.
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
