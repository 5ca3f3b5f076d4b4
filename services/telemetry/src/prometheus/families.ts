/** Collects the series of a page by family, since the text format requires that all series of a family are together. */
import { isDistribution, type SnapshotMetric } from '@starling/gossip';
import { header } from './prometheus-names.ts';

export interface FamilyDefinition extends Pick<SnapshotMetric, 'name' | 'type'> {
  readonly help?: string | undefined;
}

/** The endings of the names of a histogram's or a summary's series. */
export const partSuffixes: readonly string[] = ['', '_sum', '_count', '_bucket'];

export interface Line {
  /** The formatted labels of the member. This text and `labels` may be empty. */
  readonly member: string;
  readonly labels: string;
  readonly value: number;
  /** One of `partSuffixes`. */
  readonly suffix?: string;
  readonly timestampMs?: number | undefined;
}

/** Each distinct text has a number, so that a series needs no reference. */
class Texts {
  readonly #texts: string[] = [];
  readonly #numbers = new Map<string, number>();

  numberOf(text: string): number {
    const known = this.#numbers.get(text);
    if (known !== undefined) return known;
    this.#numbers.set(text, this.#texts.length);
    return this.#texts.push(text) - 1;
  }

  textOf(number: number): string {
    return this.#texts[number] as string;
  }
}

/** The numbers of the member's labels and of the other labels, the value, and the number of the suffix. */
const seriesBytes = 17;
/** Each block has as many series as all before it, within these limits. */
const seriesPerBlock = { min: 4, max: 1_024 } as const;
const defaultHelp = 'Read from a program, a text file or an exporter';

/** The series of one name. They are stored as bytes, since a million of them in arrays would double the heap. */
export class Family {
  readonly name: string;
  /** `untyped` if the sources disagree. */
  type: FamilyDefinition['type'];
  help: string | undefined;
  size = 0;
  readonly #texts: Texts;
  readonly #blocks: DataView[] = [];
  /** The offset in the last block. */
  #offset = 0;
  /** By the position of the series. Few series have a timestamp. */
  readonly #timestampsMs = new Map<number, number>();

  constructor(texts: Texts, { name, type, help }: FamilyDefinition) {
    this.#texts = texts;
    this.name = name;
    this.type = type;
    this.help = help;
  }

  add({ member, labels, value, suffix = '', timestampMs }: Line): void {
    let block = this.#blocks.at(-1);
    if (block === undefined || this.#offset === block.byteLength) {
      const count = Math.min(Math.max(this.size, seriesPerBlock.min), seriesPerBlock.max);
      this.#blocks.push((block = new DataView(new ArrayBuffer(count * seriesBytes))));
      this.#offset = 0;
    }
    block.setUint32(this.#offset, this.#texts.numberOf(member));
    block.setUint32(this.#offset + 4, this.#texts.numberOf(labels));
    block.setFloat64(this.#offset + 8, value);
    block.setUint8(this.#offset + 16, partSuffixes.indexOf(suffix));
    if (timestampMs !== undefined) this.#timestampsMs.set(this.size, timestampMs);
    this.#offset += seriesBytes;
    this.size += 1;
  }

  *lines(): Generator<Line> {
    let position = 0;
    for (const block of this.#blocks)
      for (let at = 0; at < block.byteLength && position < this.size; at += seriesBytes, position++)
        yield {
          member: this.#texts.textOf(block.getUint32(at)),
          labels: this.#texts.textOf(block.getUint32(at + 4)),
          value: block.getFloat64(at + 8),
          suffix: partSuffixes[block.getUint8(at + 16)] ?? '',
          timestampMs: this.#timestampsMs.get(position),
        };
  }
}

export class Families {
  /** The number of series, including the series beyond the limit. */
  count = 0;
  readonly #texts = new Texts();
  readonly #families = new Map<string, Family>();
  readonly #maxSeries: number;

  constructor(maxSeries: number) {
    this.#maxSeries = maxSeries;
  }

  /** Returns the family of this name. The page has the families in the order in which they were first opened. */
  open(definition: FamilyDefinition): Family {
    const { name, type, help } = definition;
    const key = isDistribution(definition) ? `${type} ${name}` : name;
    const family = this.#families.get(key) ?? new Family(this.#texts, definition);
    this.#families.set(key, family);
    if (family.type !== type) family.type = 'untyped';
    family.help ??= help;
    return family;
  }

  /** Counts the series, and stores it unless the page is full. */
  add(family: Family, line: Line): void {
    if (++this.count <= this.#maxSeries) family.add(line);
  }

  /**
   * Yields the text of the page. The families that were opened first keep their series if the page is full.
   *
   * One source may have the histogram `x`, and another source the gauge `x_count`. A strict parser rejects a page with the line
   * TYPE for both. So the gauge's series follow the histogram's series without that line, and keep their names.
   */
  *text(): Generator<string> {
    const owners = yield* this.#assignNames();
    const ownerOf = (family: Family): Family => owners.get(family.name) ?? family;
    let left = this.#maxSeries;
    for (const [owner, families] of Map.groupBy(this.#families.values(), ownerOf)) {
      yield header(owner.name, owner.type, owner.help ?? defaultHelp);
      for (const family of new Set([owner, ...families])) {
        for (const line of family.lines().take(left)) yield formatLine(family.name, line);
        left = Math.max(0, left - family.size);
      }
    }
  }

  /**
   * Returns the histogram or summary that owns each of its names. If two such families need one name, the smaller family is
   * dissolved into untyped series. Yields empty pieces, so that the caller can return to the event loop.
   */
  *#assignNames(): Generator<string, ReadonlyMap<string, Family>> {
    const owners = new Map<string, Family>();
    const distributions = [...this.#families].filter(([, family]) => isDistribution(family));
    for (const [key, family] of distributions.sort(([, a], [, b]) => b.size - a.size)) {
      const names = partSuffixes.map((suffix) => family.name + suffix);
      if (!names.some((name) => owners.has(name))) {
        for (const name of names) owners.set(name, family);
        continue;
      }
      this.#families.delete(key);
      for (const { suffix = '', ...line } of family.lines()) {
        this.open({ name: family.name + suffix, type: 'untyped', help: family.help }).add(line);
        yield '';
      }
    }
    return owners;
  }
}

function formatLine(familyName: string, { member, labels, value, suffix = '', timestampMs }: Line): string {
  const allLabels = member === '' || labels === '' ? member + labels : `${member},${labels}`;
  const text = Math.abs(value) === Number.POSITIVE_INFINITY ? `${value > 0 ? '+' : '-'}Inf` : value;
  // The format allows a time before 1970, but Prometheus rejects the whole page for a minus sign in a timestamp.
  const time = timestampMs === undefined ? '' : ` ${Math.max(0, timestampMs)}`;
  return `${familyName}${suffix}{${allLabels}} ${text}${time}\n`;
}
