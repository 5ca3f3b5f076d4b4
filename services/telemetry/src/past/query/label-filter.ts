/** Selects series by their labels, as in `service=shop/*,state="a,b"`. The braces of a metric's id have the same form. */
import { type LabelCondition, withoutTag } from '@starling/contract';
import { selectingValuesOf } from '../series.ts';

export { type LabelCondition, readFilter, splitMetricId } from '@starling/contract';

export type Labels = Readonly<Record<string, string>>;

/** A label that a series lacks has the empty value. */
export function valueOfLabel(labels: Labels, label: string): string {
  return Object.hasOwn(labels, label) ? (labels[label] as string) : '';
}

/** Returns true if each label of the filter meets at least one of its conditions. */
export function matchesFilter(labels: Labels, filter: readonly LabelCondition[]): boolean {
  const met = filter.filter(({ label, value, isPrefix }) =>
    selectingValuesOf(labels, label, valueOfLabel(labels, label)).some((own) =>
      isPrefix ? own.startsWith(value) : own === value || withoutTag(own) === value,
    ),
  );
  return filter.every(({ label }) => met.some((condition) => condition.label === label));
}
