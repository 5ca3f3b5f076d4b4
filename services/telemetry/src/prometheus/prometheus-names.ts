/**
 * Translates names, units and attributes to the conventions of Prometheus, as the specification of OpenTelemetry
 * defines it.
 */
import type { MetricDefinition } from '@starling/gossip';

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
const perWords: Readonly<Record<string, string>> = { s: 'second', min: 'minute', h: 'hour', d: 'day' };

/**
 * The name of the family: `system.disk.io` becomes `system_disk_io_bytes_total`. A name that is valid in Prometheus, such as
 * `backup_age_seconds`, comes from there and stays as it is: names of OpenTelemetry contain dots.
 */
export function familyName({ name, unit, type }: Omit<MetricIdentity, 'attributes'>): string {
  if (/^[A-Za-z_:][\w:]*$/.test(name)) return name;
  const suffixes = new Set([...suffixesOf(unit, type), ...(type === 'counter' ? ['total'] : [])]);
  const words = name.split(/[^A-Za-z0-9:]+/).filter((word) => word !== '' && !suffixes.has(word));
  // A name that began with a digit would make Prometheus reject the whole scrape.
  return [...words, ...suffixes].join('_').replace(/^(?=\d)/, '_');
}

/** Whether Prometheus itself writes series with this name, for each target or alert. */
export function isWrittenByPrometheus(family: string): boolean {
  return /^(?:up$|ALERTS$|ALERTS_FOR_STATE$|scrape_)/.test(family);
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
  const labels = new Map<string, string>();
  for (const [key, value] of Object.entries(attributes)) {
    const text = key.replaceAll(/\W+/g, '_').replaceAll(/__+/g, '_');
    const valid = /^\d/.test(text) ? `key_${text}` : text;
    const label = reserved.includes(valid) ? `exported_${valid}` : valid;
    const other = labels.get(label);
    labels.set(label, other === undefined ? value : `${other};${value}`);
  }
  return Object.fromEntries(labels);
}

/** `a="1",b="2"`, with values escaped. */
export function formatLabels(labels: Labels): string {
  return Object.entries(labels)
    .map(([label, value]) => `${label}="${escape(value)}"`)
    .join(',');
}

function escape(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
}
