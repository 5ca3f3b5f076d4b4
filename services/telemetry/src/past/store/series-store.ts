/** Keeps a year of this node's series in up to ten files. A file is added when the others are full and the disk has room. */
import { groupBy } from '@starling/contract';
import { metricId, metricIdOf, type Now } from '@starling/gossip';
import type { BlockStorage } from '../../feature/block-storage.ts';
import { isBucket, type MeasurementGaps, noGaps, type RecordedValue } from '../series.ts';
import { codeOf, FileSet, retryMs } from './file-set.ts';
import {
  encodeEntry,
  fileBytes,
  minFirstRowMs,
  minuteMs,
  type SeriesDefinition,
  slotsPerFile,
  storedSourceOf,
} from './layout.ts';
import { Losses } from './losses.ts';
import { chooseReplaced, endedMinutes, histogramKeyOf, type Occupant, replaceableByBuckets } from './room.ts';
import type { SeriesFile, SlotSeries, Statistic, StepRange } from './series-file.ts';
import type { Beginning, StepValues } from './step-totals.ts';

export const maxSeries = 2_000;
export const seriesFiles = { name: 'series-0', maxBytes: fileBytes, content: 'series of this machine' } as const;

/** A clock before this time has not been set yet, as on a machine without a battery. */
const earliestTimeMs = Date.UTC(2020, 0, 1);
/** A series that is measured less often than this keeps its value in the minutes between two measurements. */
const rareSeconds = { min: 45, max: 150 } as const;

/** After the start of the node, the sources of the series need this long for their first values. */
const startupMs = 60_000;

export interface StoredSeries {
  readonly id: string;
  readonly entry: SlotSeries;
  readonly file: SeriesFile;
  /** The latest value since the node's start, its time, and until when that value stands in for a missing measurement. */
  latest: { value: number; atMs: number; heldUntilMs: number } | null;
}

type Refusal = 'limit' | 'no-room' | 'long-labels';

interface RefusedHistogram {
  /** The name of the buckets. */
  readonly name: string;
  readonly refusal: Refusal;
  readonly retryAtMs: number;
}

/** Why some series have no past, or null. */
export interface StoreObstacles {
  readonly refusal: Refusal | null;
  /** The histograms of which no bucket is stored at present. */
  readonly histograms: readonly RefusedHistogram[];
  /** The error of the last failed access to a file, such as `ENOSPC`. */
  readonly error: string | null;
}

export class SeriesStore {
  /** Resolves when the existing files have been read. Never rejects. */
  readonly opened: Promise<void>;
  readonly losses: Losses;
  /** Returns true for the id of a signed series. Such a series always gets a slot and keeps it, even with the limit 0. */
  isReserved: (id: string) => boolean = () => false;
  readonly #hasOnlyReserved: boolean;
  readonly #fileSet: FileSet;
  readonly #files: ReadonlyMap<number, SeriesFile>;
  readonly #all = new Set<StoredSeries>();
  readonly #byKey = new Map<string, StoredSeries>();
  /** The recorder keeps one object for each series, so most values need no lookup by text. Null marks too long labels. */
  readonly #byValue = new WeakMap<RecordedValue, StoredSeries | null>();
  /** Until when each source that has found no slot does not search again. */
  readonly #refusedUntilMs = new Map<string, number>();
  /** By the key of the histogram. */
  readonly #refusedHistograms = new Map<string, RefusedHistogram>();
  /** The opening of files and the saves, one after the other. */
  #work: Promise<void>;
  /** The series of the last complete measurement that wait for a new file. */
  #waiting: RecordedValue[] = [];
  #isAddingFile = true;
  /** True from the creation of the first file until the first measurement. */
  #isBeginning = false;
  #minute = 0;
  #recordedAtMs: number | null = null;
  #startedAtMs: number | null = null;
  #surveyedAtMs: number | null = null;
  #surveyedSeconds = 0;
  /** The Unix time of the last measurement. */
  #wallMs = 0;
  #refusal: StoreObstacles['refusal'] = null;
  #saveError: string | null = null;

  /** @param limit the number of series, which is rounded up to whole files */
  constructor(storage: BlockStorage, limit: number = maxSeries, losses: Losses = new Losses()) {
    this.losses = losses;
    this.#hasOnlyReserved = limit === 0;
    const maxFiles = Math.max(1, Math.ceil(limit / slotsPerFile));
    this.#fileSet = new FileSet(storage, maxFiles, (file, isFirstOfStore) => this.#onFileAdded(file, isFirstOfStore));
    this.#files = this.#fileSet.byIndex;
    this.opened = this.#work = this.#openFiles();
  }

  /** The number of series for which members can ask. */
  get capacity(): number {
    return this.#hasOnlyReserved ? 0 : this.#files.size * slotsPerFile;
  }

  /** True if the disk has no room for a first file, or if that file cannot be read. */
  get hasNoFile(): boolean {
    return this.#files.size === 0 && !this.#isAddingFile;
  }

  /** The names of the opened files that have lost values. Read them after `opened`. */
  get damagedFiles(): string[] {
    return [...this.#files].flatMap(([index, { isDamaged }]) => (isDamaged ? `series-${index}` : []));
  }

  get obstacles(): StoreObstacles {
    const histograms = [...this.#refusedHistograms.values()];
    return { refusal: this.#refusal, histograms, error: this.#saveError ?? this.#fileSet.error };
  }

  get series(): ReadonlySet<StoredSeries> {
    return this.#all;
  }

  /**
   * Adds one measurement.
   * @param isComplete whether the values include all series, so that new series can get their slots
   */
  record(values: readonly RecordedValue[], isComplete: boolean, now: Now, gaps: MeasurementGaps = noGaps): void {
    const { wallMs, monotonicMs } = now;
    if (wallMs < earliestTimeMs) return;
    this.#wallMs = wallMs;
    if (this.#isBeginning) this.losses.noteBeginning(wallMs);
    this.#isBeginning = false;
    const elapsedMs = Math.min(Math.max(1, monotonicMs - (this.#recordedAtMs ?? monotonicMs - 1_000)), minuteMs);
    this.#recordedAtMs = monotonicMs;
    // A measurement describes the time since the previous measurement.
    const minute = Math.floor((wallMs - elapsedMs / 2) / minuteMs);
    if (minute !== this.#minute && !this.#isFirstRowShort(monotonicMs)) this.#closeMinute(monotonicMs);
    this.#minute = minute;
    const surveyedSeconds = isComplete ? this.#survey(monotonicMs) : 0;
    const offsetMs = wallMs - minute * minuteMs;
    for (const file of this.#files.values()) file.advance(minute, elapsedMs / 1_000, surveyedSeconds, offsetMs);
    if (isComplete) this.#noteGaps(gaps, surveyedSeconds, monotonicMs);
    if (isComplete) this.#beginAdmissions(monotonicMs);
    this.#addValues(values, isComplete, surveyedSeconds, monotonicMs);
  }

  /** The histograms come last, so that they get only the room that the other series leave. */
  #addValues(values: readonly RecordedValue[], mayAdmit: boolean, surveyedSeconds: number, nowMs: number): void {
    const add = (recorded: RecordedValue): void => {
      const series = this.#find(recorded, mayAdmit, nowMs);
      if (series !== undefined) addValue(series, recorded, surveyedSeconds, nowMs);
    };
    const { buckets = [], others = [] } = Object.groupBy(values, ({ metric }) =>
      isBucket(metric) && !this.#hasOnlyReserved ? 'buckets' : 'others',
    );
    others.forEach(add);
    for (const [key, histogram] of groupBy(buckets, ({ metric, source }) =>
      histogramKeyOf({ name: metric.name, source }),
    ))
      if (this.#admitHistogram(key, histogram, nowMs)) histogram.forEach(add);
  }

  /** Gives a slot to each new bucket, or to none of them. Returns true if all buckets have a slot. */
  #admitHistogram(key: string, buckets: readonly [RecordedValue, ...RecordedValue[]], nowMs: number): boolean {
    const missing = buckets.filter((bucket) => !this.#isStored(bucket));
    const isRefused = nowMs < (this.#refusedHistograms.get(key)?.retryAtMs ?? 0);
    if (missing.length > 0 && isRefused) return false;
    const outcome = missing.length === 0 ? 'room' : this.#makeRoom(missing, buckets, nowMs);
    if (outcome === 'waiting') this.#waiting.push(...buckets);
    else if (outcome === 'room') {
      this.#refusedHistograms.delete(key);
      for (const bucket of missing) this.#assignFreeSlot(bucket);
    } else {
      const { name } = buckets[0].metric;
      this.#refusedHistograms.set(key, { name, refusal: outcome, retryAtMs: nowMs + retryMs });
      this.losses.noteCut(name, this.#wallMs);
    }
    return outcome === 'room';
  }

  #isStored(recorded: RecordedValue): boolean {
    const cached = this.#byValue.get(recorded);
    return cached && this.#all.has(cached) ? true : this.#byKey.has(keyOf(recorded.id, recorded.unit));
  }

  /** Frees a slot for each missing bucket, or adds a file. Changes nothing if the histogram cannot fit. */
  #makeRoom(
    missing: readonly RecordedValue[],
    buckets: readonly RecordedValue[],
    nowMs: number,
  ): Refusal | 'room' | 'waiting' {
    if (this.#isAddingFile) return 'waiting';
    if (!missing.every(fitsEntry)) return 'long-labels';
    const lacking = missing.length - (this.#files.size * slotsPerFile - this.#all.size);
    if (lacking <= 0) return 'room';
    const ids = new Set(buckets.map(({ id }) => id));
    const replaceable = replaceableByBuckets(this.#occupants).filter(({ series }) => !ids.has(series.id));
    const addable = this.#fileSet.addableSlots(nowMs);
    if (lacking > addable + replaceable.length) return addable === 0 ? this.#fileSet.refusal : 'limit';
    if (addable > 0) {
      this.#beginFile(nowMs);
      return 'waiting';
    }
    for (const { series } of replaceable.slice(0, lacking)) this.#evict(series);
    return 'room';
  }

  #isFirstRowShort(nowMs: number): boolean {
    return this.#files.get(0)?.isNew === true && nowMs - (this.#startedAtMs ?? nowMs) < minFirstRowMs;
  }

  #beginAdmissions(nowMs: number): void {
    this.#waiting = [];
    // A histogram that still exists is refused again with its next values.
    for (const [key, { name, retryAtMs }] of this.#refusedHistograms)
      if (nowMs > retryAtMs + minuteMs) this.#refusedHistograms.delete(key);
      else this.losses.noteCut(name, this.#wallMs);
    if (!this.#isAddingFile) this.#refusal = null;
  }

  /** Returns the time for which a complete measurement tells which series exist. */
  #survey(nowMs: number): number {
    const elapsedMs = Math.min(nowMs - (this.#surveyedAtMs ?? nowMs), minuteMs);
    this.#surveyedAtMs = nowMs;
    this.#surveyedSeconds = elapsedMs / 1_000;
    return this.#surveyedSeconds;
  }

  #noteGaps(
    { unknown, cutMetrics, interruptedSources }: MeasurementGaps,
    surveyedSeconds: number,
    nowMs: number,
  ): void {
    for (const metric of cutMetrics) this.losses.noteCut(metric, this.#wallMs);
    for (const source of interruptedSources) this.losses.noteInterruption(source, this.#minute * minuteMs);
    const stored = unknown.flatMap(({ id, unit }) => this.#byKey.get(keyOf(id, unit)) ?? []);
    this.#noteStandIns(unknown, nowMs);
    this.#startedAtMs ??= nowMs;
    const isStarting = nowMs - this.#startedAtMs < startupMs;
    // The series that existed until a restart of the node have not ended, although their sources are not read yet.
    const awaited = isStarting
      ? [...this.#all].filter(({ latest, file, entry }) => latest === null && file.mayExist(entry))
      : [];
    // A histogram lacks the events until its first reading, and its last rate before the restart may be of a moment only.
    for (const source of new Set(awaited.flatMap(({ entry }) => (isBucket(entry) ? entry.source : []))))
      this.losses.noteInterruption(source, this.#minute * minuteMs);
    for (const { file, entry } of new Set([...stored, ...awaited])) file.addPresence(entry, surveyedSeconds);
  }

  /** The replicas of a program state their totals at different times, so a sum in the open minute would lack some. */
  #noteStandIns(unknown: readonly RecordedValue[], nowMs: number): void {
    for (const file of this.#files.values()) file.standIns.clear();
    for (const { id, unit, awaitsTotal } of unknown) {
      const series = awaitsTotal === true ? this.#byKey.get(keyOf(id, unit)) : undefined;
      if (series?.latest && nowMs - series.latest.atMs < 1_000 * rareSeconds.max)
        series.file.standIns.set(series.entry.slot, series.latest.value);
    }
  }

  /**
   * Calls `visit` with the values of each series. Rejects if a file cannot be read.
   * @param unmeasured gets a 1 for each step in which the node did not measure, or a wanted series had no value
   */
  async read(
    wanted: readonly StoredSeries[],
    range: StepRange,
    statistic: Statistic,
    visit: (series: StoredSeries, values: StepValues, beginning: Beginning) => void,
    unmeasured?: Uint8Array,
  ): Promise<void> {
    for (const [file, ofFile] of groupBy(wanted, (series) => series.file)) {
      // A series may have lost its slot while an earlier file was read.
      const present = ofFile.filter((series) => this.#all.has(series));
      const totals = await file.read(
        present.map(({ entry }) => entry),
        range,
        statistic,
        this.#wallMs,
      );
      if (file === this.#files.get(0)) totals.beganAtMs = this.losses.beganAtMs ?? Number.POSITIVE_INFINITY;
      present.forEach((series, i) => visit(series, totals.valuesOf(i), totals.beginning));
      if (unmeasured !== undefined) totals.markUnmeasured(unmeasured, this.#wallMs, file === this.#files.get(0));
    }
  }

  /** Saves everything, including the open minute. Never rejects. */
  close(): Promise<void> {
    this.#waiting = [];
    for (const file of this.#files.values()) file.closeMinute();
    return this.#save();
  }

  /** Resolves when no write is pending. */
  async settled(): Promise<void> {
    do await this.#work;
    while (this.#isAddingFile);
  }

  #closeMinute(nowMs: number): void {
    for (const { file, entry, latest } of this.#all)
      if (latest !== null && latest.heldUntilMs > nowMs && !file.hasValueInMinute(entry))
        file.add(entry, latest.value, 60);
    for (const file of this.#files.values()) file.closeMinute();
    this.losses.saveInterruptions();
    if (this.#minute !== 0) void this.#save();
  }

  #save(): Promise<void> {
    return (this.#work = this.#work.then(async () => {
      let saveError: string | null = null;
      for (const file of this.#files.values()) await file.save().catch((error: unknown) => (saveError = codeOf(error)));
      this.#saveError = saveError;
    }));
  }

  #find(recorded: RecordedValue, mayAdmit: boolean, nowMs: number): StoredSeries | undefined {
    if (recorded.isPrivate) return undefined;
    if (this.#hasOnlyReserved && !this.isReserved(recorded.id))
      return mayAdmit ? this.#refuse(recorded, 'limit') : undefined;
    const cached = this.#byValue.get(recorded);
    if (cached === null) return this.#refuse(recorded, this.#refusal ?? 'long-labels');
    if (cached !== undefined && this.#all.has(cached)) return cached;
    const series = this.#continueStored(recorded) ?? (mayAdmit ? this.#admit(recorded, nowMs) : undefined);
    if (series !== undefined) this.#byValue.set(recorded, series);
    return series;
  }

  /** Returns the stored series that a value continues, and gives that series the value's attributes and source. */
  #continueStored({
    id,
    unit,
    metric,
    source: wholeSource,
    formerAttributes,
  }: RecordedValue): StoredSeries | undefined {
    const source = storedSourceOf(wholeSource);
    const changes = { attributes: metric.attributes, source };
    const same = this.#byKey.get(keyOf(id, unit));
    if (same !== undefined) return same.entry.source === source ? same : (this.#redefine(same, changes) ?? same);
    const former = formerAttributes
      ?.map((attributes) => this.#byKey.get(keyOf(metricIdOf(metric.name, attributes), unit)))
      .find((series) => series?.entry.source === source);
    return former && this.#redefine(former, changes);
  }

  #redefine(series: StoredSeries, changes: Pick<SeriesDefinition, 'attributes' | 'source'>): StoredSeries | undefined {
    const entry = series.file.redefine(series.entry, changes);
    if (entry === null) return undefined;
    this.#all.delete(series);
    this.#byKey.delete(keyOf(series.id, entry.unit));
    return this.#register(series.file, entry);
  }

  #admit(recorded: RecordedValue, nowMs: number): StoredSeries | undefined {
    if (this.#isAddingFile) return void this.#waiting.push(recorded);
    const { refusal } = this.#fileSet;
    const isReserved = this.isReserved(recorded.id);
    if (!isReserved && (this.#refusedUntilMs.get(recorded.source) ?? 0) > nowMs) return this.#refuse(recorded, refusal);
    if (!fitsEntry(recorded)) {
      this.#byValue.set(recorded, null);
      return this.#refuse(recorded, this.#refusal ?? 'long-labels');
    }
    const admitted = this.#assignFreeSlot(recorded);
    if (admitted !== undefined) return admitted;
    if (this.#fileSet.addableSlots(nowMs) > 0) {
      this.#beginFile(nowMs);
      return void this.#waiting.push(recorded);
    }
    const definition = definitionOf(recorded);
    const replaced = this.#takeSlot(definition.source, isReserved);
    if (replaced !== undefined)
      return this.#register(replaced.file, replaced.file.assign(replaced.entry.slot, definition));
    for (const [other, untilMs] of this.#refusedUntilMs) if (untilMs <= nowMs) this.#refusedUntilMs.delete(other);
    this.#refusedUntilMs.set(recorded.source, nowMs + retryMs);
    return this.#refuse(recorded, refusal);
  }

  #beginFile(nowMs: number): void {
    this.#isAddingFile = true;
    this.#work = this.#work.then(async () => {
      await this.#fileSet.add(nowMs);
      this.#isAddingFile = false;
      this.#admitWaiting(nowMs);
    });
  }

  /** Returns undefined if no slot is free. */
  #assignFreeSlot(recorded: RecordedValue): StoredSeries | undefined {
    const file = this.#files.values().find(({ slots }) => slots.includes(undefined));
    if (file === undefined) return undefined;
    const entry = file.assign(file.slots.indexOf(undefined), definitionOf(recorded));
    if (recorded.isOlderThanNode === true) file.addPresence(entry, Number.POSITIVE_INFINITY);
    return this.#register(file, entry);
  }

  /** Stores the values that have waited for a file at once, because a sum without them would be too low. */
  #admitWaiting(nowMs: number): void {
    for (const file of this.#files.values()) if (file.isNew) file.joinMinute(this.#minute, this.#files.get(0) ?? file);
    this.#addValues(this.#waiting.splice(0), true, this.#surveyedSeconds, nowMs);
  }

  #refuse({ metric }: RecordedValue, refusal: StoreObstacles['refusal']): undefined {
    this.#refusal = refusal;
    this.losses.noteCut(metric.name, this.#wallMs);
    return undefined;
  }

  /** The series that may lose their slots. */
  get #occupants(): (Occupant & { readonly series: StoredSeries })[] {
    return [...this.#all]
      .filter(({ id }) => !this.isReserved(id))
      .map((series) => {
        const { entry, file } = series;
        const idleMinutes = file.idleMinutesOf(entry);
        const ageMinutes = idleMinutes + entry.lastSequence - entry.firstSequence;
        return { series, source: entry.source, idleMinutes, ageMinutes, isBucket: isBucket(entry) };
      });
  }

  /** Removes the series whose slot the source may take. */
  #takeSlot(source: string, isReserved: boolean): StoredSeries | undefined {
    const occupants = this.#occupants;
    // A reserved series counts as a source without any slot yet, so the largest source gives way.
    const chosen = isReserved ? (chooseReplaced(occupants, '') ?? occupants.at(-1)) : chooseReplaced(occupants, source);
    if (chosen === undefined) return undefined;
    const key = histogramKeyOf(chosen.series.entry);
    // Without one living bucket, the other buckets of its histogram are of no use.
    const takesHistogram = chosen.isBucket === true && chosen.idleMinutes < endedMinutes;
    const evicted = takesHistogram ? occupants.filter(({ series }) => histogramKeyOf(series.entry) === key) : [chosen];
    for (const { series } of evicted) this.#evict(series);
    return chosen.series;
  }

  /** The entry stays in the file until another series gets the slot. */
  #evict(series: StoredSeries): void {
    const { id, entry, file } = series;
    const endedAtMs = this.#wallMs - file.idleMinutesOf(entry) * minuteMs;
    this.losses.noteCut(entry.name, endedAtMs, 0);
    if (isBucket(entry)) this.losses.noteLostBucket(entry, endedAtMs + minuteMs);
    this.#all.delete(series);
    file.slots[entry.slot] = undefined;
    const key = keyOf(id, entry.unit);
    if (this.#byKey.get(key) === series) this.#byKey.delete(key);
  }

  #register(file: SeriesFile, entry: SlotSeries): StoredSeries {
    const series: StoredSeries = { id: metricId(entry), entry, file, latest: null };
    this.#all.add(series);
    this.#byKey.set(keyOf(series.id, entry.unit), series);
    return series;
  }

  async #openFiles(): Promise<void> {
    await this.#fileSet.open();
    this.#isAddingFile = false;
  }

  #onFileAdded(file: SeriesFile, isFirstOfStore: boolean): void {
    for (const entry of file.slots) if (entry !== undefined) this.#register(file, entry);
    this.#refusedUntilMs.clear();
    this.#isBeginning ||= isFirstOfStore;
  }
}

function addValue(series: StoredSeries, recorded: RecordedValue, surveyedSeconds: number, nowMs: number): void {
  const { value, seconds, metric } = recorded;
  const { file, entry } = series;
  file.add(entry, value, Math.min(seconds, 60));
  // The rate of a counter also covers the time in which its source has left it out.
  const coversGap = metric.type === 'counter' && surveyedSeconds > 0;
  file.addPresence(entry, coversGap ? Math.max(surveyedSeconds, seconds) : surveyedSeconds);
  series.latest ??= { value, atMs: nowMs, heldUntilMs: 0 };
  series.latest.atMs = nowMs;
  series.latest.value = value;
  series.latest.heldUntilMs = seconds > rareSeconds.min && seconds < rareSeconds.max ? nowMs + 1_200 * seconds : 0;
}

function definitionOf({ metric: { name, attributes }, unit, source }: RecordedValue): SeriesDefinition {
  return { name, attributes, unit, source: storedSourceOf(source) };
}

function fitsEntry(recorded: RecordedValue): boolean {
  return encodeEntry({ ...definitionOf(recorded), firstSequence: 0 }) !== null;
}

function keyOf(id: string, unit: string): string {
  return `${id} ${unit}`;
}
