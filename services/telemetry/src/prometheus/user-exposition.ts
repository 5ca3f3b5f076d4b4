/** The series of a machine's text files and exporters in the Prometheus text format, as they were read. */
import { groupBy } from '@starling/contract';
import type { PrometheusFamily } from '../measuring/prometheus-text.ts';
import type { OriginalSeries } from '../measuring/reading.ts';
import { familyName, header, isTakenName, type Labels } from './prometheus-names.ts';

/** A series with the names that it has on the page. */
interface NamedSeries {
  readonly series: OriginalSeries;
  readonly name: string;
  readonly family: string;
  readonly type: PrometheusFamily['type'];
}

const partSuffixes = ['', '_sum', '_count', '_bucket'] as const;
const defaultHelp = 'Read from a text file or an exporter';

/**
 * Yields each family once, whichever sources have its series.
 * @param formatLabels adds the labels of the node
 * @param ownFamilies the other families of the page
 */
export function* userExposition(
  series: readonly OriginalSeries[],
  formatLabels: (labels: Labels) => string,
  ownFamilies: ReadonlySet<string>,
): Generator<string> {
  const named = withoutConflicts(series.map((one) => nameSeries(one, ownFamilies)));
  for (const [family, members] of groupBy(named, (one) => one.family)) {
    const type = members.every((one) => one.type === members[0].type) ? members[0].type : 'untyped';
    const described = members.find((one) => one.series.family.help !== undefined);
    yield header(family, type, described?.series.family.help ?? defaultHelp);
    // Different names, such as `a.b` and `a_b`, may become one name. Of two equal series, Prometheus takes the first.
    const seen = new Set<string>();
    for (const {
      name,
      series: { labels, value, timestampMs },
    } of members) {
      const key = `${name}{${formatLabels(labels)}}`;
      if (!seen.has(key)) yield `${key} ${formatValue(value)}${formatTimestamp(timestampMs)}\n`;
      seen.add(key);
    }
  }
}

function nameSeries(series: OriginalSeries, ownFamilies: ReadonlySet<string>): NamedSeries {
  const { type } = series.family;
  const name = familyName({ name: series.name, unit: '', type: series.type });
  const family = hasParts(type) ? familyName({ name: series.family.name, unit: '', type: 'gauge' }) : name;
  const isTaken = hasParts(type)
    ? partSuffixes.some((suffix) => isTakenName(family + suffix, ownFamilies))
    : isTakenName(name, ownFamilies);
  const prefix = isTaken ? 'exported_' : '';
  return { series, name: prefix + name, family: prefix + family, type };
}

/**
 * Dissolves a histogram or summary into untyped series if another family uses one of its names, as when one file has the
 * summary `x` and another file the gauge `x_count`. A strict parser would otherwise reject the whole page.
 */
function withoutConflicts(named: readonly NamedSeries[]): readonly NamedSeries[] {
  const namesOf = ({ family, type }: NamedSeries): string[] =>
    hasParts(type) ? partSuffixes.map((suffix) => family + suffix) : [family];
  const keyOf = ({ family, type }: NamedSeries): string => `${type} ${family}`;
  // Most series follow a series of their own family, so the first test spares most of the work.
  const starts = named.filter(({ family, type }, i) => family !== named[i - 1]?.family || type !== named[i - 1]?.type);
  const families = [...new Map(starts.map((one) => [keyOf(one), one])).values()];
  const claims = groupBy(families.flatMap(namesOf), (name) => name);
  const isContested = (one: NamedSeries): boolean => namesOf(one).some((name) => claims.get(name)?.length !== 1);
  const dissolved = new Set(families.filter((one) => hasParts(one.type) && isContested(one)).map(keyOf));
  if (dissolved.size === 0) return named;
  return named.map((one) => (dissolved.has(keyOf(one)) ? { ...one, family: one.name, type: 'untyped' } : one));
}

function hasParts(type: PrometheusFamily['type']): boolean {
  return type === 'histogram' || type === 'summary';
}

function formatValue(value: number): string {
  if (Math.abs(value) === Number.POSITIVE_INFINITY) return value > 0 ? '+Inf' : '-Inf';
  return String(value);
}

/** The format allows a time before 1970, but Prometheus rejects the whole page for a minus sign in a timestamp. */
function formatTimestamp(timestampMs: number | undefined): string {
  return timestampMs === undefined ? '' : ` ${Math.max(0, timestampMs)}`;
}
