/** Words the conditions of a rule whose series have lost their values. */
import { formatTimestamp } from '@starling/contract';
import type { Condition } from '@starling/telemetry/records';

export function withoutValueSince(condition: Condition, sinceMs: number): Condition {
  const remark = `no value since ${formatTimestamp(sinceMs / 1_000)}`;
  const { text, facts } = condition;
  return { ...condition, text: `${text} (${remark})`, ...(facts && { facts: { ...facts, remark } }) };
}
