/** Formats numbers with three significant digits and a unit, for page, terminal and messages. */

export interface Quantity {
  readonly number: string;
  /** May be empty. */
  readonly unit: string;
}

export const unknownQuantity: Quantity = { number: '–', unit: '' };
const decimalPrefixes = ['', 'k', 'M', 'G', 'T', 'P'];
const binaryPrefixes = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi'];
const minute = 60;
const hour = 60 * minute;
const day = 24 * hour;

/** Three significant digits without an exponent: 0.0123, 1.23, 12.3, 123. For absolute values below 1,000. */
export function threeDigits(value: number): string {
  if (value === 0) return '0';
  const magnitude = Math.floor(Math.log10(Math.abs(Number(value.toPrecision(3)))));
  // A value below a billionth is mostly the rounding error of a sum.
  return magnitude < -9 ? '0' : value.toFixed(Math.max(0, 2 - magnitude));
}

/** Whole numbers are usually counts: decimals would suggest a precision that they do not have. */
function wholeOrThreeDigits(value: number): string {
  return Number.isInteger(value) ? String(value) : threeDigits(value);
}

function scaled(value: number, base: 1_000 | 1_024, unit: string): Quantity {
  const prefixes = base === 1_024 ? binaryPrefixes : decimalPrefixes;
  let step = 0;
  let rest = value;
  while (Math.max(Math.abs(rest), Math.abs(Number(rest.toPrecision(3)))) >= base && step < prefixes.length - 1) {
    rest /= base;
    step++;
  }
  return { number: step === 0 ? wholeOrThreeDigits(rest) : threeDigits(rest), unit: `${prefixes[step]}${unit}` };
}

function seconds(value: number): Quantity {
  const size = Math.abs(value);
  if (size === 0) return { number: '0', unit: 's' };
  if (size < 1e-3) return { number: threeDigits(value * 1e6), unit: 'µs' };
  if (size < 1) return { number: threeDigits(value * 1e3), unit: 'ms' };
  if (size < 2 * minute) return { number: wholeOrThreeDigits(value), unit: 's' };
  return { number: `${value < 0 ? '-' : ''}${formatSpan(size)}`, unit: '' };
}

/** Whether values of this metric are ratios from 0 to 1, which are shown in percent. */
export function isRatio(name: string, unit: string): boolean {
  return unit === '1' && /(utilization|ratio(?!n)|pressure|iowait)/.test(name);
}

/** The rate of CPU time, in seconds per second, is given as `top` does: 200 % are two CPUs at work. */
function isCpuTime(name: string, unit: string): boolean {
  return unit === 's/s' && name.endsWith('cpu.time');
}

/** Other seconds per second are a share of the time. */
function isPercentage(name: string, unit: string): boolean {
  return isRatio(name, unit) || unit === 's/s';
}

const printedUnits: ReadonlyMap<string, string> = new Map([
  ['1', ''],
  ['By', 'B'],
  ['Cel', '°C'],
]);

/**
 * The UCUM unit of a metric as it is displayed, without a prefix. Counted things in braces, as in `{process}` or `{error}/s`,
 * are left out because the title names them.
 */
export function printedUnit(unit: string, name: string): string {
  if (isCpuTime(name, unit)) return '% of a CPU';
  if (isPercentage(name, unit)) return '%';
  const [head = '', ...rest] = unit.split('/');
  const tail = rest.length > 0 ? `/${rest.join('/').replace(/[{}]/g, '')}` : '';
  return `${head.startsWith('{') ? '' : (printedUnits.get(head) ?? head)}${tail}`;
}

function percentOf(share: number, unit: string): string {
  if (unit === 's/s' && share > 0 && share < 1e-2)
    return share < 1e-4 ? '<0.01' : String(Number((share * 100).toFixed(2)));
  // Shares travel rounded to a thousandth, so `0.100 %` would suggest a precision that they do not have.
  return threeDigits(share * 100).replace(/^(0\.\d+?)0+$/, '$1');
}

/** Bytes (`By`) get binary prefixes, other units decimal ones. */
export function formatMetric(value: number | null | undefined, unit: string, name: string): Quantity {
  if (value === null || value === undefined || !Number.isFinite(value)) return unknownQuantity;
  if (isTimestamp(value, unit, name)) return { number: formatTimestamp(value), unit: '' };
  const printed = printedUnit(unit, name);
  // The kernel updates these totals in steps, so a rate over a second can exceed the time that passed.
  if (unit === 's/s' && name.startsWith('starling.pressure.')) return formatMetric(Math.min(1, value), '1', name);
  if (isPercentage(name, unit)) return { number: percentOf(value, unit), unit: printed };
  if (unit === 's') return seconds(value);
  if (unit === 'ms') return seconds(value / 1_000);
  if (printed === '%' || printed === '°C') return { number: threeDigits(value), unit: printed };
  return scaled(value, /^By(\/|$)/.test(unit) ? 1_024 : 1_000, printed);
}

const timestampName = /timestamp|unixtime|(?:_time_seconds|last_\w+_seconds|last_success|not_after|expiry)$/;
/** The series store keeps the age of a Unix time, under the name of the time with this suffix. */
export const ageSuffix = ':age';

export function isAgeOfTimestamp(name: string): boolean {
  return name.endsWith(ageSuffix) && timestampName.test(name.slice(0, -ageSuffix.length));
}

/** Only the name and the size tell a Unix time from a duration: this range is from 2001 to 2128. */
export function isTimestamp(value: number, unit: string, name: string): boolean {
  const isNamed = timestampName.test(name) && !name.endsWith(ageSuffix);
  const asSeconds = name.includes('timestamp') ? unixSecondsOf(value) : value;
  return isNamed && (unit === 's' || unit === '1') && asSeconds >= 1e9 && asSeconds < 5e9;
}

/** Programs also write Unix times in milliseconds, microseconds or nanoseconds. */
export function unixSecondsOf(timestamp: number): number {
  const divisor = [1, 1e3, 1e6].find((one) => timestamp / one < 1e11) ?? 1e9;
  return timestamp / divisor;
}

/** A Unix time as `2026-12-22 14:05 UTC`. */
export function formatTimestamp(timestamp: number): string {
  const date = new Date(unixSecondsOf(timestamp) * 1_000);
  return Number.isNaN(date.getTime()) ? String(timestamp) : `${date.toISOString().slice(0, -8).replace('T', ' ')} UTC`;
}

/** A duration in seconds as `1.2 s`, `42 s`, `4 min 10 s`, `2 h 05 min` or `3 d 4 h`. */
export function formatSpan(value: number): string {
  const whole = Math.floor(value);
  if (value < 9.95) return `${Math.max(0, value).toFixed(1)} s`;
  if (value < minute) return `${whole} s`;
  if (value < hour) return `${Math.floor(whole / minute)} min ${two(whole % minute)} s`;
  if (value < day) return `${Math.floor(whole / hour)} h ${two(Math.floor((whole % hour) / minute))} min`;
  return `${Math.floor(whole / day)} d ${Math.floor((whole % day) / hour)} h`;
}

/** A duration for a sentence, such as `3 min 01 s`, `10 min` or `2 h`. From ten minutes on, it leaves out the seconds. */
export function formatRoundSpan(value: number): string {
  const whole = Math.floor(value);
  if (whole >= hour && whole < day && whole % hour < minute) return `${Math.floor(whole / hour)} h`;
  const isInMinutes = whole >= minute && whole < hour && (whole >= 10 * minute || whole % minute === 0);
  return isInMinutes ? `${Math.floor(whole / minute)} min` : formatSpan(value);
}

const two = (value: number) => String(value).padStart(2, '0');

/** 12,345 */
export function formatCount(value: number): string {
  return value.toLocaleString('en-US');
}

/** Formats the duration of a request, such as `85 ms` or `1.2 s`. */
export function formatMs(durationMs: number): string {
  return durationMs < 1_000 ? `${Math.round(durationMs)} ms` : `${(durationMs / 1_000).toFixed(1)} s`;
}
