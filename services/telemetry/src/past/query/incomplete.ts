/** Says for which steps a chart lacks a machine or a series: on the answering machine, and for the answers of all machines. */
import type { IncompleteSpan } from '@starling/contract';
import { type LackingSteps, questionLimits, type ValuesQuestion } from './payloads.ts';
import type { Cut } from '../store/losses.ts';

type Range = ValuesQuestion['range'];

/** A time in which the values of a machine are lacking. */
export interface Lack {
  readonly name: string;
  readonly reason: string;
  readonly fromMs: number;
  readonly toMs: number;
}

export const maxSpans = 256;

/**
 * Returns what the answer of this machine lacks.
 * @param unmeasured has a 1 for each step that was not measured
 */
export function lackingStepsOf(
  unmeasured: Uint8Array,
  cut: Cut | undefined,
  { fromMs, stepMs, steps }: Range,
): LackingSteps[] {
  const spans: LackingSteps[] = [];
  for (const [step, isLacking] of unmeasured.entries()) {
    if (isLacking === 0) continue;
    const last = spans.at(-1);
    // When the list is full, its last span also covers the good steps in between.
    const continuesLast =
      last !== undefined && (last.first + last.count === step || spans.length === questionLimits.lackingSpans - 1);
    if (continuesLast) spans[spans.length - 1] = { ...last, count: step + 1 - last.first };
    else spans.push({ reason: 'not-measured', first: step, count: 1 });
  }
  if (cut === undefined) return spans;
  const first = Math.max(0, Math.floor((cut.fromMs - fromMs) / stepMs));
  const count = Math.min(steps, Math.ceil((cut.untilMs - fromMs) / stepMs)) - first;
  return count > 0 ? [...spans, { reason: 'limit', first, count }] : spans;
}

export function lackOfSteps(name: string, { reason, first, count }: LackingSteps, { fromMs, stepMs }: Range): Lack {
  return { name, reason, fromMs: fromMs + first * stepMs, toMs: fromMs + (first + count) * stepMs };
}

/**
 * Widens each lack to whole steps, and cuts off the steps at its ends in which the chart has no value that could mislead.
 * The longest spans come first.
 */
export function incompleteSpansOf(
  lacks: readonly Lack[],
  lines: readonly Float64Array[],
  range: Range,
): IncompleteSpan[] {
  const { fromMs, stepMs, steps } = range;
  const hasValue = Array.from({ length: steps }, (_, step) => lines.some((values) => !Number.isNaN(values[step])));
  const timeOf = (step: number): string => new Date(fromMs + step * stepMs).toISOString();
  return lacks
    .flatMap(({ name, reason, ...lack }) => {
      const first = hasValue.indexOf(true, Math.max(0, Math.floor((lack.fromMs - fromMs) / stepMs)));
      const endStep = Math.ceil((lack.toMs - fromMs) / stepMs);
      const last = endStep > 0 ? hasValue.lastIndexOf(true, endStep - 1) : -1;
      return first === -1 || last < first ? [] : { name, reason, first, last };
    })
    .sort((a, b) => b.last - b.first - (a.last - a.first))
    .slice(0, maxSpans)
    .map(({ name, reason, first, last }) => ({ name, reason, from: timeOf(first), to: timeOf(last + 1) }));
}
