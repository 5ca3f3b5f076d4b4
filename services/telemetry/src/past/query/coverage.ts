/**
 * The part of a row or of a step in which a series existed. A value is the mean of that part alone, so an absence never counts
 * as zero. A sum needs the parts: two pods that follow each other add up to one pod, and two pods side by side to two pods.
 */

/** A span within an interval, in units of which the whole interval has `wholeSpan`. */
export type CoveredSpan = readonly [from: number, to: number];
/** Sorted spans that do not touch each other. */
export type Coverage = readonly CoveredSpan[];

export const wholeSpan = 60_000;
export const whole: Coverage = [[0, wholeSpan]];
export const maxSpans = 8;

/** A stretch of time, such as a row within a step. */
export interface Window {
  readonly from: number;
  readonly to: number;
}

/** A window, and for how many seconds the node has measured in that window. */
export interface MeasuredWindow extends Window {
  readonly seconds: number;
}

export function isWhole(coverage: Coverage): boolean {
  return coverage[0]?.[0] === 0 && coverage[0][1] === wholeSpan;
}

/** Returns the covered share of the interval, counting only the units before `until`. */
export function shareOf(coverage: Coverage, until: number = wholeSpan): number {
  return coverage.reduce((sum, [from, to]) => sum + Math.max(0, Math.min(to, until) - from), 0) / wholeSpan;
}

export function unionOf(spans: Coverage): Coverage {
  const union: [number, number][] = [];
  for (const [from, to] of [...spans].sort(([a], [b]) => a - b)) {
    const last = union.at(-1);
    if (last === undefined || from > last[1]) union.push([from, to]);
    else last[1] = Math.max(last[1], to);
  }
  return union;
}

/** A value that counts only within its coverage. */
export interface CoveredValue {
  readonly value: number;
  readonly coverage: Coverage;
}

/** Returns the highest sum of the values that count at the same time. */
export function highestSumOf(values: readonly CoveredValue[]): number {
  const edges = values
    .flatMap(({ value, coverage }) =>
      coverage.flatMap(([from, to]) => [
        { at: from, change: value, count: 1 },
        { at: to, change: -value, count: -1 },
      ]),
    )
    .sort((a, b) => a.at - b.at);
  let highest = Number.NEGATIVE_INFINITY;
  let sum = 0;
  let present = 0;
  for (const [index, { at, change, count }] of edges.entries()) {
    sum += change;
    present += count;
    if (present > 0 && edges[index + 1]?.at !== at) highest = Math.max(highest, sum);
  }
  return highest;
}

/** Closes the narrowest gaps by moving the span after each gap. The covered share stays the same. */
export function withinSpanLimit(coverage: Coverage): Coverage {
  if (coverage.length <= maxSpans) return coverage;
  const gapBefore = (index: number): number => (coverage[index]?.[0] ?? 0) - (coverage[index - 1]?.[1] ?? -Infinity);
  const kept = new Set([...coverage.keys()].sort((a, b) => gapBefore(b) - gapBefore(a)).slice(0, maxSpans));
  const spans: [number, number][] = [];
  for (const [index, [from, to]] of coverage.entries()) {
    const last = spans.at(-1);
    if (last === undefined || kept.has(index)) spans.push([from, to]);
    else last[1] += to - from;
  }
  return spans;
}

/**
 * Puts parts that share a window one after the other, such as the two rows of a minute with a restart. Each part gets its
 * measured time, and the last part gets the rest of the window.
 */
function consecutiveWindowsOf(parts: readonly MeasuredWindow[]): Window[] {
  let previousTo = 0;
  return parts.map((part, index) => {
    const from = parts[index - 1]?.from === part.from ? previousTo : part.from;
    const to = parts[index + 1]?.from === part.from ? Math.min(part.to, from + 1_000 * part.seconds) : part.to;
    previousTo = Math.max(from, to);
    return { from, to: previousTo };
  });
}

/**
 * Joins the coverages of consecutive parts into the coverage of their window. The time between two parts was not measured, and
 * counts like the start of the later part. The time after the last part counts like the end of that part.
 * @param parts sorted by time; a part in which the series did not exist has no coverage
 * @param isFirst true if nothing existed before the first part, as on a new machine
 */
export function joinCoverages<Part extends MeasuredWindow>(
  window: Window,
  parts: readonly Part[],
  coverageIn: (part: Part) => Coverage | undefined,
  isFirst: boolean,
): Coverage {
  const unitsOf = (time: number): number =>
    Math.min(wholeSpan, Math.max(0, Math.round((wholeSpan * (time - window.from)) / (window.to - window.from))));
  const windows = consecutiveWindowsOf(parts);
  const spans = windows.flatMap((part, index) => {
    const timeOf = (units: number): number => part.from + ((part.to - part.from) * units) / wholeSpan;
    const start = Math.min(part.from, windows[index - 1]?.to ?? (isFirst ? part.from : window.from));
    const end = index === parts.length - 1 ? window.to : part.to;
    return (coverageIn(parts[index] as Part) ?? []).map(([from, to]): CoveredSpan => {
      const first = Math.min(wholeSpan - 1, unitsOf(from === 0 ? start : timeOf(from)));
      return [first, Math.max(first + 1, unitsOf(to === wholeSpan ? end : timeOf(to)))];
    });
  });
  return withinSpanLimit(unionOf(spans));
}
