/** Reads a threshold that is written with a unit, such as "25h" or "10GB", in the unit of the rule's metric. */
import { unitOfHistogram } from '@starling/gossip/format';
import { parseDuration, parseSize } from '@starling/runtime';
import type { Rule } from './rules.ts';

export interface Threshold {
  readonly value: number;
  /** A warning, if the threshold's unit may not mean what the rule's author intended. */
  readonly doubt?: string;
}

/**
 * Matches metrics that are measured in bytes. Rules are parsed before anything is measured, so the unit is guessed from
 * the name.
 */
const bytesName =
  /(?:^|[._])bytes(?:$|[._])|^(?:system|process|container|starling)\..*(?:\.(?:usage|limit|working_set)|(?:disk|network)\.io)$/;
const timeName = /time|duration|latency|delay|round_trip|seconds|(?:^|[._])(?:age|lag|ttl)(?:$|[._])/;
/** Matches the names of metrics whose values are neither a time nor a size. */
const otherUnitName = /(?:utilization|ratio|percent|celsius|temperature|load_average[._]\w+|cores|count)$/;
const unitsPerSecond: Readonly<Record<string, number>> = {
  ns: 1e9,
  nanoseconds: 1e9,
  microseconds: 1e6,
  ms: 1e3,
  millis: 1e3,
  milliseconds: 1e3,
  minutes: 1 / 60,
  hours: 1 / 3_600,
  days: 1 / 86_400,
};

/** Parses a threshold such as "25h" or "10GB". Returns null if the text is neither a duration nor a size. */
// oxlint-disable-next-line complexity
export function readThreshold(
  text: string,
  { metric, measure, quantile }: Pick<Rule, 'metric' | 'measure' | 'quantile'>,
): Threshold | null {
  const sign = text.startsWith('-') ? -1 : 1;
  const quantity = text.replace(/^-/, '');
  const durationMs = parseDuration(quantity);
  // A size must have a unit. Drop a trailing "/s", so that "10MB/s" works as the threshold of a rate.
  const bytes = /[a-z]/i.test(quantity) ? parseSize(quantity.replace(/\/s$/, '')) : null;
  const isAge = measure === 'age';
  const isBytes = !isAge && bytesName.test(metric);
  const timeScale = isAge ? 1 : unitsPerSecondOf(metric, quantile !== undefined);
  const isTime = !isBytes && (timeScale !== undefined || timeName.test(metric));
  const hasOtherUnit = !isAge && !isBytes && !isTime && otherUnitName.test(metric);
  const isAmbiguous = durationMs !== null && bytes !== null;
  if (bytes !== null && (isBytes || durationMs === null)) {
    const value = sign * bytes;
    if (isAmbiguous)
      return { value, doubt: `is read as a size, not as minutes. To confirm that, write "${text.slice(0, -1)}MiB"` };
    if (isTime || hasOtherUnit) return { value, doubt: `is a size, but ${metric} is not measured in bytes` };
    if (!isBytes && /[._](?:[kmgt]i?b|(?:kilo|mega|giga)bytes|bits)$/.test(metric))
      return { value, doubt: `is read as ${value} bytes, but ${metric} has another unit. Write a number` };
    return { value };
  }
  if (durationMs === null) return null;
  const value = Number((((sign * durationMs) / 1_000) * (timeScale ?? 1)).toPrecision(15));
  if (isBytes || hasOtherUnit) return { value, doubt: `is a duration, but ${metric} is not measured in seconds` };
  if (isAmbiguous && !isTime)
    return { value, doubt: `is read as minutes. To confirm that, write "${text}in"; otherwise write a number` };
  return { value };
}

/**
 * Returns how many of a metric's time units make one second, judging by the metric's name: 1,000 for a name that ends
 * in `_ms`. Returns undefined if the unit is seconds or unknown.
 */
function unitsPerSecondOf(metric: string, isHistogram: boolean): number | undefined {
  if (isHistogram && unitOfHistogram(metric) === 'ms') return 1e3;
  const lastWord = /[._]([a-z]+)(?:_total|_sum)?$/.exec(metric)?.[1] ?? '';
  return Object.hasOwn(unitsPerSecond, lastWord) ? unitsPerSecond[lastWord] : undefined;
}
