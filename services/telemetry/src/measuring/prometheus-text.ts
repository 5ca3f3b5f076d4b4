/** Parses the Prometheus text format, with the quoted names of Prometheus 3 and the additions of OpenMetrics, as a stream. */
import { isUtf8 } from 'node:buffer';

export interface PrometheusSeries {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly type: 'counter' | 'gauge';
  /** NaN and infinity are valid. */
  readonly value: number;
  /** True if the page declares the gauge as `untyped`, so that it may be a counter. */
  readonly isUntyped?: true;
  /** From 1. */
  readonly line: number;
}

export interface LineError {
  readonly line: number;
  readonly reason: string;
}

/** Null for a line without a selected series, so that the caller can return to the event loop. */
export type ParsedLine = PrometheusSeries | LineError | null;

const maxLineLength = 16_384;
/** Bounds the memory for a text that consists of TYPE lines. */
const maxFamilies = 20_000;
const minUnixSeconds = 1e9;
const types = ['counter', 'gauge', 'histogram', 'summary', 'untyped'] as const;
type FamilyType = (typeof types)[number];
const openMetricsTypes: ReadonlyMap<string, FamilyType> = new Map([
  ['unknown', 'untyped'],
  ['info', 'gauge'],
  ['stateset', 'gauge'],
  ['gaugehistogram', 'histogram'],
]);

const quoted = String.raw`"((?:[^"\\]|\\["\\n])*)"`;
/** The name, or the opening brace and the quoted name. */
const sampleStart = new RegExp(String.raw`^(?:([a-zA-Z_:][\w:]*)|\{[ \t]*${quoted}[ \t]*(?:,|(?=\})))`);
const typeLine = new RegExp(String.raw`^#[ \t]*TYPE[ \t]+(?:([a-zA-Z_:][\w:]*)|${quoted})(?:[ \t]+(.*))?$`);
const labelPair = new RegExp(
  String.raw`[ \t]*(?:([a-zA-Z_]\w*)|${quoted})[ \t]*=[ \t]*${quoted}[ \t]*(?:,|(?=\}))`,
  'y',
);
const labelsEnd = /[ \t]*\}/y;
const decimal = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/;
/** In milliseconds, or in seconds as OpenMetrics has it. Three digits are more likely the rest of a value, as in `1 234`. */
const timestamp = /^(?!\d{3}(?:\.|$))-?\d+(?:\.\d+)?(?:e\+?\d+)?$/;
const notUtf8 = 'the line is not valid UTF-8';
const formOfSample = 'the line must be a name, optional labels in braces, and a number';

/**
 * Yields one result for each line. Of a histogram or summary, only the sum and the count are series, which are counters.
 * `isSelected` receives the name of a series, or of its histogram or summary.
 */
export class PrometheusParser {
  readonly #isSelected: (name: string) => boolean;
  readonly #families = new Map<string, FamilyType>();
  readonly #declaredUntyped = new Set<string>();
  /** The start of a line whose end has not arrived, with one character for each byte. */
  #rest = '';
  #endsWithCarriageReturn = false;
  #line = 0;

  constructor(isSelected: (name: string) => boolean) {
    this.#isSelected = isSelected;
  }

  /** Each line is decoded alone, so that a line with invalid bytes costs no other line. */
  *write(bytes: Uint8Array): Generator<ParsedLine> {
    const part = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
    const text = part.replaceAll(/\r\n?/g, '\n');
    let start = this.#endsWithCarriageReturn && part.startsWith('\n') ? 1 : 0;
    this.#endsWithCarriageReturn = part.endsWith('\r');
    while (start < text.length) {
      const lineFeed = text.indexOf('\n', start);
      const end = lineFeed === -1 ? text.length : lineFeed;
      this.#rest += text.slice(start, Math.min(end, start + maxLineLength + 1 - this.#rest.length));
      if (lineFeed === -1) return;
      yield this.#takeLine();
      start = end + 1;
    }
  }

  /** `isComplete`: the text is known to be whole. Otherwise a last value may be the start of a longer one. */
  end(isComplete: boolean): ParsedLine {
    const result = this.#takeLine();
    const reason = 'the last line has no line feed, so it may be incomplete';
    return result === null || isComplete ? result : { line: result.line, reason };
  }

  #takeLine(): ParsedLine {
    const bytes = Buffer.from(this.#rest, 'latin1');
    this.#rest = '';
    const line = ++this.#line;
    const result = this.#parseLine(bytes);
    return typeof result === 'string' ? { line, reason: result } : result && { ...result, line };
  }

  /** Returns a series, null for a line without a selected one, or the reason why the line is invalid. */
  #parseLine(bytes: Buffer): Omit<PrometheusSeries, 'line'> | string | null {
    // `trim` also removes a byte order mark.
    const text = bytes.toString().trim();
    const isCut = bytes.length > maxLineLength;
    if (text.startsWith('#')) return this.#parseComment(text);
    if (text === '' && !isCut) return null;
    // UTF-16 without its mark is valid UTF-8 with zero bytes.
    if (text.slice(0, 2).includes('\0')) return notUtf8;
    const [start, plainName, quotedName] = sampleStart.exec(text) ?? [];
    if (start === undefined) return 'the line does not start with the name of a metric';
    const given = plainName ?? unescape(quotedName ?? '');
    const family = familyOf(given, this.#families);
    if (!this.#isSelected(given) && !this.#isSelected(family.name)) return null;
    if (isCut) return `the line is longer than ${maxLineLength} bytes`;
    if (!isUtf8(bytes)) return notUtf8;
    const sample = parseSample(text.slice(start.length), plainName === undefined);
    if (typeof sample === 'string') return sample;
    const name = copyOf(given);
    if (family.type === 'untyped' && this.#families.size < maxFamilies) this.#families.set(name, 'untyped');
    const type = seriesType(name, family);
    return type === null ? null : this.#seriesOf({ name, type, ...sample });
  }

  #seriesOf(series: Omit<PrometheusSeries, 'line'>): Omit<PrometheusSeries, 'line'> | null {
    if (this.#isCreationTime(series.name, series.value)) return null;
    return series.type === 'gauge' && this.#declaredUntyped.has(series.name) ? { ...series, isUntyped: true } : series;
  }

  /** Client libraries add `x_created`, the Unix time at which the counter, histogram or summary `x` began. */
  #isCreationTime(name: string, value: number): boolean {
    const parent = name.replace(/_created$/, '');
    if (parent === name || value < minUnixSeconds) return false;
    const type = this.#families.get(`${parent}_total`) ?? this.#families.get(parent);
    return type === 'counter' || type === 'histogram' || type === 'summary';
  }

  #parseComment(text: string): string | null {
    const [, plainName, quotedName, typeName = ''] = typeLine.exec(text) ?? [];
    const name = plainName ?? (quotedName === undefined ? undefined : unescape(quotedName));
    if (name === undefined || !['', '_sum', '_count', '_bucket'].some((suffix) => this.#isSelected(name + suffix)))
      return null;
    const given = typeName.toLowerCase();
    const type = types.find((known) => known === given) ?? openMetricsTypes.get(given);
    if (type === undefined) return `a TYPE must be one of ${types.join(', ')}`;
    // A script that loops over its disks repeats the line.
    if ((this.#families.get(name) ?? type) !== type) return 'a TYPE must come once, before the values';
    this.#declare(copyOf(name), type);
    return null;
  }

  #declare(name: string, type: FamilyType): void {
    if (this.#families.size >= maxFamilies) return;
    this.#families.set(name, type);
    if (type === 'untyped') this.#declaredUntyped.add(name);
  }
}

/** Parses a whole file. */
export function* parsePrometheusText(text: string, isSelected: (name: string) => boolean): Generator<ParsedLine> {
  const parser = new PrometheusParser(isSelected);
  yield* parser.write(Buffer.from(text));
  yield parser.end(false);
}

/** A slice of a string keeps the whole string in memory. */
function copyOf(text: string): string {
  return Buffer.from(text).toString();
}

function unescape(text: string): string {
  return text.replace(/\\(.)/g, (_, escaped: string) => (escaped === 'n' ? '\n' : escaped));
}

/** Parses what follows the name. `isInBraces`: the name was the first item in the braces. */
function parseSample(text: string, isInBraces: boolean): Pick<PrometheusSeries, 'labels' | 'value'> | string {
  const start = isInBraces ? 0 : /^[ \t]*\{/.exec(text)?.[0].length;
  if (text === '') return 'the value is missing';
  if (start === undefined ? !/^\s/.test(text) : !text.includes('}')) return formOfSample;
  const { labels, end } = start === undefined ? { labels: {}, end: 0 } : parseLabels(text, start);
  if (labels === null) return 'a label is invalid or appears twice; the form is name="text"';
  // An exemplar or a comment may follow.
  const [valueText = '', ...rest] = (text.slice(end).split('#', 1)[0] ?? '').trim().split(/[ \t]+/);
  if (valueText === '') return 'the value is missing';
  if (/^[+-]?\d+,\d+$/.test(valueText)) return 'the value has a comma; write a number such as 1234.5';
  const value = parseValue(valueText);
  const hasValidEnd = rest.length <= 1 && rest.every((word) => timestamp.test(word));
  return value === undefined || !hasValidEnd ? formOfSample : { labels, value };
}

function parseValue(text: string): number | undefined {
  if (decimal.test(text)) return Number(text);
  if (/^[+-]?nan$/i.test(text)) return Number.NaN;
  if (!/^[+-]?inf(?:inity)?$/i.test(text)) return undefined;
  return text.startsWith('-') ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
}

/** `labels` is null when one is invalid or appears twice; `end` is the position after the closing brace. */
function parseLabels(
  text: string,
  start: number,
): { readonly labels: PrometheusSeries['labels'] | null; readonly end: number } {
  const labels = new Map<string, string>();
  labelPair.lastIndex = labelsEnd.lastIndex = start;
  while (!labelsEnd.test(text)) {
    const [, plainName, quotedName = '', value] = labelPair.exec(text) ?? [];
    const name = plainName ?? unescape(quotedName);
    if (value === undefined || labels.has(name)) return { labels: null, end: start };
    labels.set(name, unescape(value));
    labelsEnd.lastIndex = labelPair.lastIndex;
  }
  // In Prometheus, an empty label is no label. `fromEntries` defines own properties, so the name "__proto__" is harmless.
  return { labels: Object.fromEntries([...labels].filter(([, value]) => value !== '')), end: labelsEnd.lastIndex };
}

interface Family {
  readonly name: string;
  readonly type: FamilyType;
}

/** The series `x_sum`, `x_count` and `x_bucket` belong to the histogram or summary `x`, and `x_total` to the counter `x`. */
function familyOf(name: string, families: ReadonlyMap<string, FamilyType>): Family {
  const parent = name.replace(/_(?:sum|count|bucket|total)$/, '');
  const parentType = families.get(parent);
  const parentTypes: readonly FamilyType[] = name.endsWith('_total') ? ['counter'] : ['histogram', 'summary'];
  const isPart = parent !== name && parentType !== undefined && parentTypes.includes(parentType);
  return isPart ? { name: parent, type: parentType } : { name, type: families.get(name) ?? 'untyped' };
}

/** Null for buckets and quantiles. */
function seriesType(name: string, family: Family): PrometheusSeries['type'] | null {
  if (family.type === 'histogram' || family.type === 'summary')
    return name !== family.name && !name.endsWith('_bucket') ? 'counter' : null;
  return family.type === 'counter' || (family.type === 'untyped' && name.endsWith('_total')) ? 'counter' : 'gauge';
}
