/**
 * One file with 200 series. Minutes roll up into half hours, and half hours into days. Only the three open intervals are in
 * memory. A start rebuilds the open half hour and day from the finer rows, so they need no writes of their own.
 */
import type { BlockFile } from '../../feature/block-storage.ts';
import { shareOf, whole, wholeSpan, type Window } from '../query/coverage.ts';
import { endOfRange } from '../query/query-time.ts';
import { decodeValue } from './value-code.ts';
import {
  decodeEntry,
  encodeEntry,
  type Entry,
  entryBytes,
  hasValue,
  isUnknown,
  isWritten,
  maximumCodeAt,
  meanCodeAt,
  type SeriesDefinition,
  slotsPerFile,
  tiers,
} from './layout.ts';
import { coveredSecondsOf, OpenInterval, type Row } from './open-interval.ts';
import { Ring } from './ring.ts';
import { type Statistic, type StepRange, StepTotals } from './step-totals.ts';

export interface SlotSeries extends Entry {
  readonly slot: number;
  /** The sequence of the newest row with a value of the series. */
  lastSequence: number;
  /** True if the series existed at the end of the newest closed minute. */
  isOngoing: boolean;
}

export type { Statistic, StepRange };

interface Tier {
  readonly ring: Ring;
  readonly open: OpenInterval;
}

export class SeriesFile {
  readonly slots = new Array<SlotSeries | undefined>(slotsPerFile).fill(undefined);
  /** True if `load` has found that the file has lost values. */
  isDamaged = false;
  /** By slot: the value that a read shows while the open minute has none. It is never saved. */
  readonly standIns = new Map<number, number>();
  readonly #file: BlockFile;
  readonly #tiers: readonly [Tier, Tier, Tier];
  readonly #unsavedEntries = new Map<number, Uint8Array>();
  /** The sequence of the open minute. */
  #sequence = 1;
  /** The time of the open minute before the node started. Null until the first measurement. */
  #leadMs: number | null = null;

  constructor(file: BlockFile) {
    this.#file = file;
    const tier = (level: 0 | 1 | 2): Tier => ({ ring: new Ring(file, level), open: new OpenInterval() });
    this.#tiers = [tier(0), tier(1), tier(2)];
  }

  /** Gives a new file an entry without values, so that a start can tell the file from a file that a fault has zeroed. */
  static async begin(blocks: BlockFile): Promise<SeriesFile> {
    const file = new SeriesFile(blocks);
    const entry = encodeEntry({ name: '', attributes: {}, unit: '', source: '', firstSequence: 0 });
    if (entry !== null) file.#unsavedEntries.set(0, entry);
    // The save of the first minute tries again, and reports the error.
    await file.save().catch(() => undefined);
    return file;
  }

  /** Reads an existing file. Rejects if the file cannot be read, because a write could then replace good values. */
  async load(): Promise<void> {
    const entries = new Uint8Array(slotsPerFile * entryBytes);
    await this.#file.read(0, entries);
    const all = this.slots.flatMap((_, slot): SlotSeries[] => {
      const entry = decodeEntry(entries.subarray(slot * entryBytes, (slot + 1) * entryBytes));
      return entry === null ? [] : [{ ...entry, slot, lastSequence: 0, isOngoing: false }];
    });
    for (const series of all) this.slots[series.slot] = series;
    for (const level of [2, 1, 0] as const) await this.#loadTier(level, all);
    const writtenEntries = this.slots.filter((_, slot) => isWritten(entries, slot * entryBytes)).length;
    this.isDamaged =
      writtenEntries === 0 || writtenEntries > all.length || this.#tiers.some(({ ring }) => ring.hasDamagedRow);
    const sequences = [...this.#tiers.map(({ ring }) => ring.sequence), ...all.map((series) => series.firstSequence)];
    this.#sequence = Math.max(...sequences) + 1;
    for (const { slot, lastSequence } of all) if (lastSequence === 0) this.slots[slot] = undefined;
  }

  async #loadTier(level: 0 | 1 | 2, all: readonly SlotSeries[]): Promise<void> {
    const rolledUpTo = this.#tiers[level + 1]?.ring.sequence ?? Number.POSITIVE_INFINITY;
    const unrolled: Row[] = [];
    const newest = await this.#tiers[level].ring.load((row) => {
      const { bytes, header } = row;
      if (header.sequence > rolledUpTo) unrolled.push({ ...row, bytes: bytes.slice() });
      for (const series of all)
        if (header.sequence > series.lastSequence && hasValue(bytes, header, series))
          series.lastSequence = header.sequence;
    });
    if (level === 0 && newest !== null) this.#noteOngoing(newest);
    unrolled.sort((a, b) => a.header.sequence - b.header.sequence);
    for (const row of unrolled) this.#rollUp(level, row);
  }

  /** Returns for how many minutes of recording the series has had no value. The wall clock has no part in this. */
  idleMinutesOf(series: SlotSeries): number {
    return this.#sequence - series.lastSequence;
  }

  /** Returns true if the series existed when the file last knew, and has had a value so recently that it may still exist. */
  mayExist(series: SlotSeries): boolean {
    return series.isOngoing && this.idleMinutesOf(series) <= 2;
  }

  #noteOngoing({ bytes, header, partial }: Row): void {
    for (const series of this.slots) {
      if (series === undefined) continue;
      const isPresent = hasValue(bytes, header, series) || isUnknown(bytes, header, series);
      series.isOngoing = isPresent && (partial.get(series.slot) ?? whole).at(-1)?.[1] === wholeSpan;
    }
  }

  /** True until the first minute of the file is closed. */
  get isNew(): boolean {
    return this.#sequence === 1;
  }

  /** Gives a slot to a new series, whose definition must fit into an entry. The values of the slot's earlier series are gone. */
  assign(slot: number, definition: SeriesDefinition): SlotSeries {
    const series = {
      ...definition,
      firstSequence: this.#sequence,
      lastSequence: this.#sequence,
      slot,
      isOngoing: true,
    };
    this.slots[slot] = series;
    this.#unsavedEntries.set(slot, encodeEntry(series) ?? new Uint8Array(entryBytes));
    for (const { open } of this.#tiers) open.clearSlot(slot);
    return series;
  }

  /** Gives a series other attributes or another source, and keeps its values. Returns null if the definition does not fit. */
  redefine(series: SlotSeries, changes: Pick<SeriesDefinition, 'attributes' | 'source'>): SlotSeries | null {
    const redefined = { ...series, ...changes };
    const entry = encodeEntry(redefined);
    if (entry === null) return null;
    this.slots[series.slot] = redefined;
    this.#unsavedEntries.set(series.slot, entry);
    return redefined;
  }

  /**
   * Counts `seconds` of measuring in the given minute, which is a Unix time divided by a minute.
   * @param surveyedSeconds the time for which this measurement tells which series exist
   * @param offsetMs the time from the start of the minute to this measurement
   */
  advance(minute: number, seconds: number, surveyedSeconds: number, offsetMs: number = 0): void {
    const { open, ring } = this.#tiers[0];
    // The time before a start counts like the first survey. Otherwise all surveys would be stretched over the minute, and a
    // new series would begin too early. Two rows of one minute are laid out by their measured times instead (coverage.ts).
    this.#leadMs ??= this.isNew || ring.has(minute) ? 0 : Math.max(0, offsetMs - 1_000 * surveyedSeconds);
    open.sequence = this.#sequence;
    open.interval = minute;
    open.seconds += seconds;
    if (surveyedSeconds === 0) return;
    const from = open.partsEndMs;
    open.addPart({ from, to: from + this.#leadMs + 1_000 * surveyedSeconds }, surveyedSeconds);
    this.#leadMs = 0;
  }

  /** Lets a new file join the open minute of the first file, so that its series do not count from that minute's start. */
  joinMinute(minute: number, first: SeriesFile): void {
    this.advance(minute, 0.001, 0);
    this.#tiers[0].open.adoptParts(first.#tiers[0].open);
  }

  addPresence({ slot }: SlotSeries, seconds: number): void {
    this.#tiers[0].open.addPresence(slot, seconds);
  }

  hasValueInMinute({ slot }: SlotSeries): boolean {
    return this.#tiers[0].open.has(slot);
  }

  add(series: SlotSeries, value: number, seconds: number): void {
    series.lastSequence = this.#sequence;
    this.#tiers[0].open.add(series.slot, value, value, seconds);
  }

  closeMinute(): void {
    if (this.#tiers[0].open.seconds === 0) return;
    this.standIns.clear();
    this.#close(0);
    this.#sequence += 1;
    this.#leadMs = 0;
  }

  /** @param window the Unix times that the row stands for */
  #rowOf(level: number, window: Window): Row {
    const { ring, open } = this.#tiers[level] as Tier;
    const mayExist = (slot: number): boolean => this.slots[slot] !== undefined && this.mayExist(this.slots[slot]);
    // The complete measurements of a minute stand for that whole minute.
    return level === 0
      ? open.toRow({ from: 0, to: open.partsEndMs }, false, mayExist, this.standIns)
      : open.toRow(window, ring.sequence === 0, mayExist);
  }

  #close(level: number): void {
    const { ring, open } = this.#tiers[level] as Tier;
    const row = this.#rowOf(level, windowOf(open.interval, ring));
    const { seconds, interval } = row.header;
    open.clear();
    if (level === 0) this.#noteOngoing(row);
    // Each step of the clock ends an interval. If every short piece got a row, a clock that keeps jumping between two days
    // would replace the whole year within hours.
    const isSplinter = level > 0 && 1_000 * seconds < ring.stepMs / 4 && ring.has(interval);
    if (!isSplinter) ring.append(row);
    this.#rollUp(level, row);
  }

  /** Adds a row to the open interval of the next coarser tier. */
  #rollUp(level: number, { bytes, header, partial }: Row): void {
    const coarser = this.#tiers[level + 1];
    if (coarser === undefined) return;
    const { open, ring } = coarser;
    const window = windowOf(header.interval, (this.#tiers[level] as Tier).ring);
    const interval = Math.floor(window.from / ring.stepMs);
    if (open.seconds > 0 && open.interval !== interval) this.#close(level + 1);
    open.sequence = header.sequence;
    open.interval = interval;
    open.seconds += header.seconds;
    open.addPart(window, header.seconds, partial);
    for (const series of this.slots) {
      if (series === undefined) continue;
      const { slot } = series;
      const isKnown = hasValue(bytes, header, series);
      if (isKnown || isUnknown(bytes, header, series)) open.addPresence(slot);
      if (!isKnown) continue;
      const seconds = coveredSecondsOf(header.seconds, window, shareOf(partial.get(slot) ?? whole));
      open.add(slot, decodeValue(meanCodeAt(bytes, slot)), decodeValue(maximumCodeAt(bytes, slot)), seconds);
    }
  }

  /** Writes the new entries and the closed rows. After a rejection, the next call tries again. Calls must not overlap. */
  async save(): Promise<void> {
    const entries = [...this.#unsavedEntries];
    const rows = this.#tiers.map(({ ring }) => ring.takeWrites());
    // The entries reach the disk first. Otherwise a power cut could leave new values under the name of an old series.
    if (entries.length > 0)
      await this.#file.write(entries.map(([slot, bytes]) => ({ position: slot * entryBytes, bytes })));
    for (const [slot, bytes] of entries)
      if (this.#unsavedEntries.get(slot) === bytes) this.#unsavedEntries.delete(slot);
    const writes = rows.flatMap((tier) => tier.writes);
    if (writes.length > 0) await this.#file.write(writes);
    for (const { onSaved } of rows) onSaved();
  }

  /**
   * Adds up the rows of the range.
   * @param measuredAtMs the Unix time of the last measurement
   */
  async read(
    wanted: readonly SlotSeries[],
    range: StepRange,
    statistic: Statistic,
    measuredAtMs: number,
  ): Promise<StepTotals> {
    const totals = new StepTotals(wanted, range, statistic);
    const coarsest = levelOf(range);
    const endMs = endOfRange(range);
    let from = range.fromMs;
    // If the range ends within a row, finer rows give the rest of the last step.
    for (let level: number = coarsest; level >= 0 && from < endMs; level--) {
      const to = endMs - (endMs % (this.#tiers[level] as Tier).ring.stepMs);
      await this.#addRows(totals, level, { from, to }, measuredAtMs);
      from = to;
    }
    totals.hasEarlierRows = this.#tiers[coarsest].ring.hasRowBefore(range.fromMs);
    return totals;
  }

  /** Adds the rows of one tier within a period, and the open intervals that have not reached that tier yet. */
  #addRows(totals: StepTotals, level: number, period: Window, measuredAtMs: number): Promise<void> {
    for (const [finer, { open, ring }] of this.#tiers.slice(0, level + 1).entries()) {
      const { from, to } = windowOf(open.interval, ring);
      if (open.seconds === 0 || from < period.from || from >= period.to) continue;
      // An open half hour or day ends where the open interval of the finer tier begins.
      const window = { from, to: finer > 0 ? open.partsEndMs : Math.min(to, Math.max(from + 1, measuredAtMs)) };
      totals.addRow(this.#rowOf(finer, window), window);
    }
    const { ring } = this.#tiers[level] as Tier;
    return ring.read(period.from, period.to, (row) => totals.addRow(row, windowOf(row.header.interval, ring)));
  }
}

function windowOf(interval: number, { stepMs }: Ring): Window {
  return { from: interval * stepMs, to: (interval + 1) * stepMs };
}

/** Returns the coarsest tier whose rows each lie within one step of the range. */
export function levelOf({ fromMs, stepMs }: StepRange): 0 | 1 | 2 {
  return (
    ([2, 1] as const).find((level) => fromMs % tiers[level].stepMs === 0 && stepMs % tiers[level].stepMs === 0) ?? 0
  );
}
