/** Formats values, times and names for the page. */
import {
  knownTitle,
  formatCount,
  formatMetric,
  offsetIfAmbiguous,
  printable,
  type Quantity,
  unknownQuantity,
} from '@starling/contract';

export {
  formatCount,
  formatMetric,
  formatSpan,
  isRatio,
  printedUnit,
  type Quantity,
  threeDigits,
} from '@starling/contract';

const day = 24 * 60 * 60;

/** `formatMetric` as one text, such as `12.7 MiB/s`. */
export function formatQuantity(value: number | null | undefined, unit: string, name: string): string {
  const quantity = formatMetric(value, unit, name);
  return `${quantity.number} ${quantity.unit}`.trim();
}

/** Round trips are measured in whole milliseconds, so 0 means less than one. Null: not measured. */
export function formatRoundTrip(seconds: number | null): Quantity {
  if (seconds === null || !Number.isFinite(seconds)) return unknownQuantity;
  const milliseconds = Math.round(seconds * 1_000);
  return { number: milliseconds < 1 ? '< 1' : formatCount(milliseconds), unit: 'ms' };
}

const two = (value: number) => String(value).padStart(2, '0');

/** `14:10:05`, in the time zone of the browser. */
export function formatTimeOfDay(atMs: number): string {
  const time = new Date(atMs);
  return `${two(time.getHours())}:${two(time.getMinutes())}:${two(time.getSeconds())}${offsetIfAmbiguous(atMs)}`;
}

/** `2026-11-24 14:10`, in the time zone of the browser. */
export function formatDateTime(iso: string): string {
  const time = new Date(iso);
  if (Number.isNaN(time.getTime())) return iso;
  return `${time.getFullYear()}-${two(time.getMonth() + 1)}-${two(time.getDate())} ${two(time.getHours())}:${two(time.getMinutes())}${offsetIfAmbiguous(time.getTime())}`;
}

/** `14:10`, or with the date if that was more than a day ago. */
export function formatSince(atMs: number, nowMs: number): string {
  const text = formatDateTime(new Date(atMs).toISOString());
  return nowMs - atMs < day * 1_000 ? text.slice('2026-11-24 '.length) : text;
}

/** `14:10 to 14:25`. If the period began more than a day ago, both ends have their dates. */
export function formatPeriod(fromMs: number, toMs: number, nowMs: number): string {
  return `${formatSince(fromMs, nowMs)} to ${formatSince(toMs, nowMs + toMs - fromMs)}`;
}

/** Cuts out the middle of a long name, because nodes often differ only at its end. */
export function cutMiddle(name: string, maxLength: number): string {
  if (name.length <= maxLength) return name;
  const end = Math.floor(maxLength / 2);
  return `${name.slice(0, maxLength - 1 - end)}…${name.slice(-end)}`;
}

/** Groups of four digits, which makes fingerprints easier to compare. */
export function inGroups(hex: string): string {
  return hex.replace(/(.{4})(?=.)/g, '$1 ');
}

const spelling: ReadonlyMap<string, string> = new Map([
  ...['CPU', 'PSI', 'OOM', 'TCP', 'UDP', 'GC'].map((word) => [word.toLowerCase(), word] as const),
  ['io', 'I/O'],
]);

/**
 * A metric without a known title is spelled out: `backup_age` becomes `Backup age`, and the values of its attributes follow.
 * Nodes choose them, so they are made printable.
 */
export function metricTitle(name: string, attributes: Readonly<Record<string, string>> = {}): string {
  const known = knownTitle(name, attributes);
  if (known !== null) return printable(known);
  const words = name.replace(/^(?:system|starling)\./, '').split(/[._]/);
  const title = words.map((word) => spelling.get(word) ?? word).join(' ');
  const text = [title.charAt(0).toUpperCase() + title.slice(1), ...Object.values(attributes)].join(' ');
  return printable(text);
}
