/**
 * Translates names, units and attributes to the conventions of Prometheus, as the specification of OpenTelemetry
 * defines it.
 */
import { type MetricDefinition, reservedName } from '@starling/gossip';

export type MetricIdentity = Omit<MetricDefinition, 'exponent'>;

export type Labels = Readonly<Record<string, string>>;

const unitWords: Readonly<Record<string, string>> = {
  d: 'days',
  h: 'hours',
  min: 'minutes',
  s: 'seconds',
  ms: 'milliseconds',
  us: 'microseconds',
  ns: 'nanoseconds',
  By: 'bytes',
  KiBy: 'kibibytes',
  MiBy: 'mebibytes',
  GiBy: 'gibibytes',
  TiBy: 'tebibytes',
  kBy: 'kilobytes',
  MBy: 'megabytes',
  GBy: 'gigabytes',
  TBy: 'terabytes',
  m: 'meters',
  V: 'volts',
  A: 'amperes',
  J: 'joules',
  W: 'watts',
  g: 'grams',
  Cel: 'celsius',
  Hz: 'hertz',
  '%': 'percent',
};
const plainLabel = /^(?!__|\d)\w+$/;
const perWords: Readonly<Record<string, string>> = { s: 'second', min: 'minute', h: 'hour', d: 'day' };

/**
 * The name of the family: `system.disk.io` becomes `system_disk_io_bytes_total`. A name that a user has chosen stays as it
 * is if it is valid in Prometheus. Otherwise it gets underscores, and a counter gets `_total`: `orders.paid` becomes
 * `orders_paid_total`.
 */
export function familyName({ name, unit, type }: Omit<MetricIdentity, 'attributes'>): string {
  if (/^[A-Za-z_:][\w:]*$/.test(name)) return name;
  if (!reservedName.test(name)) {
    // A name that began with a digit would make Prometheus reject the whole scrape.
    const escaped = name.replaceAll(/[^\w:]/gu, '_').replace(/^(?=\d|$)/, '_');
    return type !== 'counter' || /(?:[._]total|_sum|_count|_bucket)$/.test(name) ? escaped : `${escaped}_total`;
  }
  const suffixes = new Set([...suffixesOf(unit, type), ...(type === 'counter' ? ['total'] : [])]);
  const words = name.split(/[^A-Za-z0-9:]+/).filter((word) => word !== '' && !suffixes.has(word));
  return [...words, ...suffixes].join('_');
}

/**
 * Returns true if a user's series would pose as a series of Starling or of Prometheus. Such a series gets the prefix
 * `exported_`. The series of `starling job` come from text files, and keep their names.
 * @param ownFamilies the other families of the page
 */
export function isTakenName(family: string, ownFamilies: ReadonlySet<string>): boolean {
  return ownFamilies.has(family) || /^(?:up$|ALERTS$|ALERTS_FOR_STATE$|scrape_|starling_(?!job_))/.test(family);
}

function suffixesOf(unit: string, type: MetricIdentity['type']): readonly string[] {
  if (unit === '1') return type === 'gauge' ? ['ratio'] : [];
  // What is in braces, as in {packet}, is a remark and no unit.
  const [main = '', per = ''] = unit.replaceAll(/\{[^}]*\}/g, '').split('/');
  return [wordOf(unitWords, main), ...(per === '' ? [] : ['per', wordOf(perWords, per)])].filter((word) => word !== '');
}

function wordOf(words: Readonly<Record<string, string>>, unit: string): string {
  return Object.hasOwn(words, unit) ? (words[unit] as string) : unit.replaceAll(/[^A-Za-z0-9]+/g, '');
}

/**
 * Attributes as labels. An attribute that is also in `reserved` gets the prefix `exported_`, as when Prometheus scrapes
 * such a label.
 */
export function toLabels(attributes: Labels, reserved: readonly string[]): Labels {
  // A scrape translates the labels of every series, and nearly all of them need no change.
  if (Object.keys(attributes).every((key) => plainLabel.test(key) && !reserved.includes(key))) return attributes;
  const labels = new Map<string, string>();
  for (const [key, value] of Object.entries(attributes)) {
    // Prometheus reserves the labels that begin with two underscores.
    const text = /^(?!__)\w+$/.test(key) ? key : key.replaceAll(/[\W_]+/g, '_');
    const valid = /^(?:\d|$)/.test(text) ? `key_${text}` : text;
    const label = reserved.includes(valid) ? `exported_${valid}` : valid;
    const other = labels.get(label);
    labels.set(label, other === undefined ? value : `${other};${value}`);
  }
  return Object.fromEntries(labels);
}

/** `a="1",b="2"`, with values escaped. */
export function formatLabels(labels: Labels): string {
  return Object.keys(labels)
    .map((label) => `${label}="${escape(labels[label] as string)}"`)
    .join(',');
}

/** `help` may contain the name and the unit of a metric of another node. */
export function header(name: string, type: string, help: string): string {
  return `# HELP ${name} ${help.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')}\n# TYPE ${name} ${type}\n`;
}

function escape(text: string): string {
  if (!/[\\"\n]/.test(text)) return text;
  return text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
}
