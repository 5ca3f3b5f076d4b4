/** Parses the Prometheus text format, with the quoted names of Prometheus 3 and the additions of OpenMetrics, as a stream. */
import { isUtf8 } from 'node:buffer';

/** The lines TYPE and HELP under which version 0.0.4 of the text format has a series. */
export interface PrometheusFamily {
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'histogram' | 'summary' | 'untyped';
  readonly help: string | undefined;
}

export interface PrometheusSeries {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly type: 'counter' | 'gauge';
  /** NaN and infinity are valid. */
  readonly value: number;
  /** True if the page declares the gauge as `untyped`, so that it may be a counter. */
  readonly isUntyped?: true;
  readonly family: PrometheusFamily;
  /** Set if the series only adds a detail to a counter, or to a sum and a count. */
  readonly detail?: 'bucket' | 'quantile' | 'creation';
  /** As written: in seconds if the text is OpenMetrics, and otherwise in milliseconds. */
  readonly timestamp?: number;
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
const maxHelpCharacters = 1_000_000;
const minUnixSeconds = 1e9;
const types = ['counter', 'gauge', 'histogram', 'summary', 'untyped'] as const;
const openMetricsTypes = ['info', 'stateset', 'gaugehistogram'] as const;
type DeclaredType = (typeof types)[number] | (typeof openMetricsTypes)[number];
/** The series `x_sum` belongs to the histogram or summary `x`, and so on. */
const typesBySuffix: ReadonlyMap<string, readonly DeclaredType[]> = new Map([
  ['_total', ['counter']],
  ['_sum', ['histogram', 'summary']],
  ['_count', ['histogram', 'summary']],
  ['_bucket', ['histogram', 'gaugehistogram']],
  ['_gsum', ['gaugehistogram']],
  ['_gcount', ['gaugehistogram']],
  ['_info', ['info']],
]);

const quoted = String.raw`"((?:[^"\\]|\\[^])*)"`;
/** The name, or the opening brace and the quoted name. */
const sampleStart = new RegExp(String.raw`^(?:([a-zA-Z_:][\w:]*)|\{[ \t]*${quoted}[ \t]*(?:,|(?=\})))`);
const metadataLine = new RegExp(String.raw`^#\s*(TYPE|HELP)\s+(?:([a-zA-Z_:][\w:]*)|${quoted})(?:\s+(.*))?$`, 's');
const labelPair = new RegExp(
  String.raw`[ \t]*(?:([a-zA-Z_]\w*)|${quoted})[ \t]*=[ \t]*${quoted}[ \t]*(?:,|(?=\}))`,
  'y',
);
const labelsEnd = /[ \t]*\}/y;
const decimal = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/;
const notUtf8 = 'the line is not valid UTF-8';
const formOfSample = 'the line must be a name, optional labels in braces, and a number';

/** Yields one result for each line. `isSelected` receives the name of a series, or the name in its TYPE line. */
export class PrometheusParser {
  /** True after the line `# EOF`. */
  isOpenMetrics = false;
  /** The names of the selected families that lack series, because of an invalid line or because the text has broken off. */
  readonly cutFamilies = new Set<string>();
  readonly #isSelected: (name: string) => boolean;
  readonly #types = new Map<string, DeclaredType>();
  readonly #helps = new Map<string, string>();
  #helpCharacters = 0;
  /** The family of the previous series, which the next series mostly shares. */
  #family: PrometheusFamily | undefined;
  readonly #declaredUntyped = new Set<string>();
  /** The name of the family of the previous series, even if that series is not selected. */
  #openFamily = '';
  /** For each selected family, whether its series stand at several places, as when a script loops over its disks. */
  readonly #isScattered = new Map<string, boolean>();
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
    if (result === null || isComplete) return result;
    this.breakOff();
    return { line: result.line, reason: 'the last line has no line feed, so it may be incomplete' };
  }

  /** Call it if the rest of the text is not parsed. That rest may continue the last family and each scattered family. */
  breakOff(): void {
    for (const [name, isScattered] of this.#isScattered)
      if (isScattered || name === this.#openFamily) this.cutFamilies.add(name);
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
    if (text.startsWith('#')) return this.#parseComment(text);
    if (text === '' && bytes.length <= maxLineLength) return null;
    // UTF-16 without its mark is valid UTF-8 with zero bytes.
    if (text.slice(0, 2).includes('\0')) return notUtf8;
    const [start, plainName, quotedName] = sampleStart.exec(text) ?? [];
    if (start === undefined) return 'the line does not start with the name of a metric';
    const given = plainName ?? unescape(quotedName ?? '');
    const declared = declarationOf(given, this.#types);
    const familyName = familyNameOf(given, declared);
    const isSelected = this.#isSelected(given) || this.#isSelected(declared.name);
    // A line that ends within its name may belong to the open family.
    if (start !== text) this.#enterFamily(familyName, isSelected);
    if (!isSelected) return null;
    const sample = errorOfBytes(bytes) ?? parseSample(text.slice(start.length), plainName === undefined);
    const series = typeof sample === 'string' ? sample : this.#seriesOf(copyOf(given), declared, sample);
    if (typeof series === 'string') this.cutFamilies.add(copyOf(familyName));
    return series;
  }

  #enterFamily(name: string, isSelected: boolean): void {
    if (name === this.#openFamily) return;
    this.#openFamily = name;
    const isKnown = this.#isScattered.has(name);
    if (isKnown || (isSelected && this.#isScattered.size < maxFamilies)) this.#isScattered.set(copyOf(name), isKnown);
  }

  #seriesOf(name: string, declared: Declaration, sample: Sample): Omit<PrometheusSeries, 'line'> | string {
    if (declared.type === 'untyped' && this.#types.size < maxFamilies) this.#types.set(name, 'untyped');
    const detail = this.#isCreationTime(name, sample.value) ? 'creation' : detailOf(name, declared);
    const label = detail === 'bucket' ? 'le' : detail === 'quantile' ? 'quantile' : null;
    if (label !== null && parseValue(sample.labels[label] ?? '') === undefined)
      return `a ${detail} needs a number in the label ${label}`;
    if (declared.type === 'histogram' && name === declared.name)
      return 'the series of a histogram must end with _bucket, _sum or _count';
    const type = seriesTypeOf(name, declared);
    const isUntyped = type === 'gauge' && this.#declaredUntyped.has(name);
    const family = this.#familyOf(name, declared);
    return { name, type, family, ...sample, ...(detail && { detail }), ...(isUntyped && { isUntyped }) };
  }

  /** Version 0.0.4 lacks the types of OpenMetrics. */
  #familyOf(seriesName: string, declared: Declaration): PrometheusFamily {
    const type = types.find((known) => known === declared.type) ?? 'gauge';
    const name = familyNameOf(seriesName, declared);
    if (this.#family?.name !== name || this.#family.type !== type)
      this.#family = { name: copyOf(name), type, help: this.#helps.get(declared.name) };
    return this.#family;
  }

  /** Client libraries add `x_created`, the Unix time at which the counter, histogram or summary `x` began. */
  #isCreationTime(name: string, value: number): boolean {
    const parent = name.replace(/_created$/, '');
    if (parent === name || value < minUnixSeconds) return false;
    const type = this.#types.get(`${parent}_total`) ?? this.#types.get(parent);
    return type === 'counter' || type === 'histogram' || type === 'summary';
  }

  #parseComment(text: string): string | null {
    this.isOpenMetrics ||= text === '# EOF';
    const [, keyword, plainName, quotedName, rest = ''] = metadataLine.exec(text) ?? [];
    const name = plainName ?? (quotedName === undefined ? undefined : unescape(quotedName));
    if (name === undefined || !['', ...typesBySuffix.keys()].some((suffix) => this.#isSelected(name + suffix)))
      return null;
    if (keyword === 'HELP') {
      this.#describe(name, rest);
      return null;
    }
    const given = rest.toLowerCase().replace(/^unknown$/, 'untyped');
    const type = [...types, ...openMetricsTypes].find((known) => known === given);
    if (type === undefined) return `a TYPE must be one of ${types.join(', ')}`;
    // A script that loops over its disks repeats the line.
    if ((this.#types.get(name) ?? type) !== type) return 'a TYPE must come once, before the values';
    this.#declare(copyOf(name), type);
    return null;
  }

  #describe(name: string, help: string): void {
    if (help === '' || this.#helps.has(name) || this.#helps.size >= maxFamilies) return;
    this.#helpCharacters += name.length + help.length;
    if (this.#helpCharacters <= maxHelpCharacters) this.#helps.set(copyOf(name), copyOf(unescape(help)));
  }

  #declare(name: string, type: DeclaredType): void {
    if (this.#types.size >= maxFamilies) return;
    this.#types.set(name, type);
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

/** As in Prometheus, a backslash before any other character stays. */
function unescape(text: string): string {
  return text.replace(/\\(["\\n])/g, (_, escaped: string) => (escaped === 'n' ? '\n' : escaped));
}

function errorOfBytes(line: Buffer): string | undefined {
  if (line.length > maxLineLength) return `the line is longer than ${maxLineLength} bytes`;
  return isUtf8(line) ? undefined : notUtf8;
}

type Sample = Pick<PrometheusSeries, 'labels' | 'value' | 'timestamp'>;

/** Parses what follows the name. `isInBraces`: the name was the first item in the braces. */
function parseSample(text: string, isInBraces: boolean): Sample | string {
  const start = isInBraces ? 0 : /^[ \t]*\{/.exec(text)?.[0].length;
  if (text === '') return 'the value is missing';
  if (start === undefined ? !/^\s/.test(text) : !text.includes('}')) return formOfSample;
  const { labels, end } = start === undefined ? { labels: {}, end: 0 } : parseLabels(text, start);
  if (labels === null) return 'a label is invalid or appears twice; the form is name="text"';
  // An exemplar or a comment may follow.
  const [valueText = '', timestampText, ...rest] = (text.slice(end).split('#', 1)[0] ?? '').trim().split(/[ \t]+/);
  if (valueText === '') return 'the value is missing';
  if (/^[+-]?\d+,\d+$/.test(valueText)) return 'the value has a comma; write a number such as 1234.5';
  const value = parseValue(valueText);
  if (value === undefined || rest.length > 0) return formOfSample;
  if (timestampText === undefined) return { labels, value };
  return decimal.test(timestampText) ? { labels, value, timestamp: Number(timestampText) } : formOfSample;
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

/** What a TYPE line says. */
interface Declaration {
  readonly name: string;
  readonly type: DeclaredType;
}

function declarationOf(name: string, declaredTypes: ReadonlyMap<string, DeclaredType>): Declaration {
  const suffixStart = Math.max(0, name.lastIndexOf('_'));
  const parent = name.slice(0, suffixStart);
  const parentType = declaredTypes.get(parent);
  const isPart = parentType !== undefined && typesBySuffix.get(name.slice(suffixStart))?.includes(parentType) === true;
  return isPart ? { name: parent, type: parentType } : { name, type: declaredTypes.get(name) ?? 'untyped' };
}

/** Version 0.0.4 has families of several names only for histograms and summaries. */
function familyNameOf(seriesName: string, { name, type }: Declaration): string {
  return type === 'histogram' || type === 'summary' ? name : seriesName;
}

function detailOf(name: string, declared: Declaration): PrometheusSeries['detail'] {
  if (name === `${declared.name}_bucket`) return 'bucket';
  return declared.type === 'summary' && name === declared.name ? 'quantile' : undefined;
}

function seriesTypeOf(name: string, declared: Declaration): PrometheusSeries['type'] {
  if (declared.type === 'histogram' || declared.type === 'summary') return name === declared.name ? 'gauge' : 'counter';
  return declared.type === 'counter' || (declared.type === 'untyped' && name.endsWith('_total')) ? 'counter' : 'gauge';
}
