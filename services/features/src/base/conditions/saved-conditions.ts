/** The file `conditions.json`, which preserves firing alerts and the list of watched series across a restart. */
import { compileValidator } from '@starling/contract';
import type { StoredFileOptions } from '../../feature.js';
import type { SavedConditions } from './condition-monitor.js';
import { severities } from './record.js';

export const conditionsFile: StoredFileOptions = {
  name: 'conditions.json',
  maxBytes: 16 * 1_048_576,
  content: 'list of conditions',
};

const text = { type: 'string' } as const;
const number = { type: 'number' } as const;
const time = { type: 'integer' } as const;
const filled = { type: 'string', pattern: '[^]' } as const;
/**
 * Builds the JSON schema of an object. Unknown fields are allowed, so that a file written by a later release still
 * opens.
 */
const having = (properties: Record<string, object>, optional: Record<string, object> = {}): object => ({
  type: 'object',
  required: Object.keys(properties),
  properties: { ...properties, ...optional },
});
const listOf = (items: object): object => ({ type: 'array', items });
const orNull = (schema: object): object => ({ anyOf: [{ type: 'null' }, schema] });

const condition = having({
  id: filled,
  severity: { type: 'string', enum: severities },
  sinceMs: time,
  metric: text,
  value: number,
  threshold: number,
  text: filled,
});
const series = having(
  {
    metric: having({ name: text, unit: text, type: text, attributes: { type: 'object', additionalProperties: text } }),
    condition: orNull(condition),
    baseline: orNull(number),
    missingSinceMs: orNull(time),
  },
  { sources: listOf(text) },
);
const schema = having({
  rules: listOf(having({ name: text, definition: text, series: listOf(series) })),
  current: listOf(condition),
});

/** @throws Error if the file is damaged */
export function parseSavedConditions(content: string): SavedConditions {
  const saved: unknown = JSON.parse(content);
  if (!compileValidator(schema)(saved)) throw new Error('it is not a list of conditions');
  const { rules, current } = saved as SavedConditions;
  // Reject invalid times here, because one alert with such a time would make the whole published record unreadable.
  const conditions = [...current, ...rules.flatMap((rule) => rule.series.flatMap((one) => one.condition ?? []))];
  if (conditions.some(({ sinceMs }) => sinceMs < 0 || sinceMs > 8.64e15))
    throw new Error('it contains an invalid time');
  return { rules, current };
}
