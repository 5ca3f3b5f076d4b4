/**
 * Signs a month and a year of this machine's main series (PROTOCOL 4.20), so that a node that joins today can draw the year
 * of a machine that died yesterday:
 *
 *     starling history db-1 --since 1y --csv
 *
 * Both records are an excerpt of the store, which is read every two hours. The file `history-long` keeps the excerpt. It also
 * keeps the values that the store lacks, because they come from a predecessor or are older than the store. In a network of more
 * than 200 nodes, the copies would take too much memory, so each node then keeps only its own records.
 */
import { dayMs, hourMs, minuteMs } from '@starling/contract';
import { limits, type Now } from '@starling/gossip';
import type { StoredFile } from '@starling/runtime';
import type { FeatureContext } from '../../../feature/feature.ts';
import { longKinds, type LongRecap, type LongSpan, longSpans } from '../../format/long-recap.ts';
import type { RecordedValue } from '../../series.ts';
import type { SeriesStore, StoredSeries } from '../../store/series-store.ts';
import {
  dayOfMonth,
  joinReaders,
  rangeOf,
  recapOfSteps,
  sourceOfRecap,
  sourceOfStore,
  startsOf,
  type StepReader,
} from './excerpt.ts';
import { formatLongHistory, parseLongHistory, type SavedHistory } from './long-file.ts';
import { isWanted, signedIdOf, withinQuotas } from './series-groups.ts';
import { SpareStore } from './spare-store.ts';
import { emptyRings, type SeriesRings } from './step-ring.ts';

export interface LongHistoryOptions extends Pick<FeatureContext, 'publish' | 'guard'> {
  readonly store: SeriesStore;
  readonly file: StoredFile;
  /** This node's offset in the publishing period, from 0 to 1, so that the nodes do not all publish at once. */
  readonly phase: number;
  /** The Unix time of the node's start. */
  readonly openedAtMs: number;
  /** If true, no stored series is signed before it is measured again, because its name may now be private. */
  readonly hidesNames: boolean;
  readonly nodeCount: () => number;
  /** Returns the users' metrics that are signed beside the main metrics. */
  readonly customMetrics: () => readonly string[];
  /** Returns a record of the earlier node with this node's name, once the gossip has delivered that record. */
  readonly recapOfPredecessor: (span: LongSpan) => LongRecap | undefined;
}

/** Charts fill the time since the last publication from the shorter, more recent histories. */
const publishPeriodsMs: Readonly<Record<LongSpan, number>> = { month: 4 * hourMs, year: 7 * dayMs };
/** Publishing starts below one node count and stops above a higher count, so that it does not flap. */
const maxNodes = { toBegin: 200, toContinue: 220 } as const;
/** A node that has just started waits this long before it counts the nodes, because it is still discovering them. */
const settleMs = 60_000;
/** A series keeps its place in the records until it has had no value for this long. */
const keepPlaceMinutes = dayMs / minuteMs;
/** Time between two copies from the spare store. The file gets the newest copy once a minute. */
const spareCopyMs = 10_000;
const spans = ['month', 'year'] as const;

export class LongHistory {
  readonly #options: LongHistoryOptions;
  /** The steps of the signed series, in the order of the records. */
  #series: Map<string, SeriesRings>;
  /** The records as of the last read of the store, and the Unix time of that read. */
  #excerpt: { readonly untilMs: number } & Partial<Record<LongSpan, LongRecap>>;
  #spare: SpareStore | null = null;
  #spareCopiedAtMs = Number.NEGATIVE_INFINITY;
  #chosenAtMs = Number.NEGATIVE_INFINITY;
  #startedAtMs: number | undefined;
  /** The end of the month at the last read of the store; null if a read is due. */
  #readUntilMs: number | null = null;
  #reading: Promise<unknown> = Promise.resolve();
  /** A record is published only once for each period, so it waits for the reads that will change it. */
  #pendingReads = 0;
  readonly #awaitedSpans: Set<LongSpan>;
  #isShared: boolean;
  /** The number of the period in which each record was last published. */
  readonly #publishedPeriods = new Map<LongSpan, number>();
  /** The content of the file; null if that content is outdated. */
  #text: string | null = null;

  /** Never rejects: without a readable file, the history has only the values of the store. */
  static async open(options: LongHistoryOptions): Promise<LongHistory> {
    const saved = await options.file.read(parseLongHistory);
    return new LongHistory(options, saved ?? { isShared: false, series: new Map() });
  }

  private constructor(options: LongHistoryOptions, { isShared, series }: SavedHistory) {
    this.#options = options;
    this.#series = series;
    this.#excerpt = { untilMs: options.openedAtMs };
    this.#isShared = isShared;
    // The first run may have reached no peer, so each start searches for a predecessor until the node has two days.
    this.#awaitedSpans = new Set(this.recap('year').series.every(({ means }) => means.length < 2) ? spans : []);
    options.file.keepSaved?.(() => this.#format());
  }

  /**
   * Call it before the store records the same measurement, so that a new signed series finds its room reserved.
   * @param now has the Unix time of the store
   */
  update(values: readonly RecordedValue[], isComplete: boolean, now: Now): void {
    const { store, guard } = this.#options;
    this.#startedAtMs ??= now.monotonicMs;
    const uptimeMs = now.monotonicMs - this.#startedAtMs;
    if (isComplete && (uptimeMs < settleMs || now.monotonicMs >= this.#chosenAtMs + minuteMs)) {
      this.#chosenAtMs = now.monotonicMs;
      const reserved = new Set(this.#chooseSigned(values));
      store.isReserved = (id) => reserved.has(signedIdOf(id));
    }
    if (store.hasNoFile) this.#recordInSpare(values, isComplete, now);
    if (uptimeMs <= limits.retentionMs) this.#continuePredecessor();
    if (uptimeMs >= settleMs) this.#countNodes();
    // The first measurement of a step may still belong to the step before.
    const untilMs = endOfLastStep('month', now.wallMs - minuteMs);
    if (untilMs !== this.#readUntilMs) {
      this.#readUntilMs = untilMs;
      this.#pendingReads += 1;
      const reading = this.#enqueue(() => this.#readStore(untilMs)).finally(() => (this.#pendingReads -= 1));
      guard(() => reading.then(() => this.#publishIfDue(now)));
    } else this.#publishIfDue(now);
  }

  /** Returns the month or the year of all signed series, whether or not they are published. */
  recap(span: LongSpan): LongRecap {
    const endMs = endOfLastStep(span, this.#excerpt.untilMs);
    const readerOf = (metric: string): StepReader | undefined => this.#series.get(metric)?.[span].stepAt;
    return (this.#excerpt[span] ??= recapOfSteps(span, endMs, [...this.#series.keys()], readerOf));
  }

  /** Call it when the node stops. Never rejects. */
  async save(): Promise<void> {
    if (this.#options.store.hasNoFile) await this.#enqueue(() => this.#copySpare());
    await this.#options.file.write(this.#format());
  }

  /** The reads change the same series, so they run one after the other. */
  #enqueue(read: () => Promise<void>): Promise<void> {
    const reading = this.#reading.then(read);
    this.#reading = reading.catch(() => undefined);
    return reading;
  }

  #recordInSpare(values: readonly RecordedValue[], isComplete: boolean, now: Now): void {
    const { store, guard } = this.#options;
    this.#spare ??= new SpareStore();
    this.#spare.store.isReserved = store.isReserved;
    this.#spare.record(values, isComplete, now, this.#series);
    if (now.monotonicMs < this.#spareCopiedAtMs + spareCopyMs) return;
    this.#spareCopiedAtMs = now.monotonicMs;
    guard(() => this.#enqueue(() => this.#copySpare()));
  }

  async #copySpare(): Promise<void> {
    const signed = this.#chooseSigned([]);
    await this.#spare?.copyInto(this.#series, signed, (series) => this.#isSigned(series, signed));
    this.#text = null;
  }

  #isSigned(series: StoredSeries, signed: readonly string[]): boolean {
    return signed.includes(signedIdOf(series.id)) && this.#isWanted(series);
  }

  #isWanted({ id, entry, latest }: StoredSeries): boolean {
    const { hidesNames, customMetrics } = this.#options;
    const metric = signedIdOf(id);
    const mayBePrivate = hidesNames && latest === null && !this.#series.has(metric);
    return !mayBePrivate && isWanted(metric, entry.source, customMetrics());
  }

  /** A living series keeps its place. Then come new series, signed series that have ended, and other ended series. */
  #chooseSigned(values: readonly RecordedValue[]): string[] {
    const custom = this.#options.customMetrics();
    const stored = [...this.#options.store.series, ...(this.#spare?.store.series ?? [])]
      .filter((series) => this.#isWanted(series))
      .sort((a, b) => a.entry.firstSequence - b.entry.firstSequence);
    const isLiving = ({ file, entry }: StoredSeries): boolean => file.idleMinutesOf(entry) < keepPlaceMinutes;
    const measured = values.filter(
      ({ id, source, isPrivate }) => !isPrivate && isWanted(signedIdOf(id), source, custom),
    );
    const living = new Set([...stored.filter(isLiving), ...measured].map(({ id }) => signedIdOf(id)));
    const signed = [...this.#series.keys()];
    const ended = stored.map(({ id }) => signedIdOf(id));
    return withinQuotas([...signed.filter((metric) => living.has(metric)), ...living, ...signed, ...ended]);
  }

  /** A series that is no longer wanted keeps its signed steps, and gets no new ones. */
  async #readStore(untilMs: number): Promise<void> {
    const { store } = this.#options;
    await store.opened;
    const signed = this.#chooseSigned([]);
    const isSigned = (series: StoredSeries): boolean => this.#isSigned(series, signed);
    const read = async (span: LongSpan): Promise<(metric: string) => StepReader> => {
      const range = rangeOf(span, endOfLastStep(span, untilMs));
      const source = await sourceOfStore(store, range, isSigned).catch(unlessFileError);
      return (metric) => (startMs) => source?.(metric)?.(startMs);
    };
    const [month, year] = [await read('month'), await read('year')];
    for (const metric of signed)
      keepSteps(this.#series.getOrInsertComputed(metric, emptyRings), untilMs, month(metric), year(metric));
    // A predecessor that has appeared during the read keeps its series, as far as the quotas allow.
    const kept = withinQuotas([...signed, ...this.#series.keys()]);
    this.#series = new Map(kept.map((metric) => [metric, this.#series.get(metric) ?? emptyRings()]));
    this.#excerpt = { untilMs };
    this.#text = null;
  }

  /** The gossip may deliver the month and the year at different times. */
  #continuePredecessor(): void {
    for (const span of this.#awaitedSpans) {
      const recap = this.#options.recapOfPredecessor(span);
      if (recap === undefined) continue;
      this.#awaitedSpans.delete(span);
      for (const { metric } of recap.series)
        inherit(this.#series.getOrInsertComputed(metric, emptyRings), span, recap, metric);
      // Publish the record again before the other nodes delete the old copy. The predecessor has checked the network's size.
      this.#isShared ||= recap.series.length > 0;
      this.#publishedPeriods.delete(span);
      this.#readUntilMs = null;
    }
  }

  #countNodes(): void {
    const isShared = this.#options.nodeCount() <= (this.#isShared ? maxNodes.toContinue : maxNodes.toBegin);
    if (isShared === this.#isShared) return;
    this.#isShared = isShared;
    this.#text = null;
    this.#publishedPeriods.clear();
    if (!isShared)
      for (const span of spans) this.#options.publish(longKinds[span], { ...this.recap(span), series: [] });
  }

  /** Both records are also due after a start, because a restart invalidates everything that the node has published. */
  #publishIfDue({ wallMs }: Now): void {
    if (!this.#isShared || this.#pendingReads > 0) return;
    for (const span of spans) {
      const period = Math.floor(wallMs / publishPeriodsMs[span] + this.#options.phase);
      if (period === this.#publishedPeriods.get(span)) continue;
      this.#publishedPeriods.set(span, period);
      this.#options.publish(longKinds[span], this.recap(span));
    }
  }

  #format(): string {
    return (this.#text ??= formatLongHistory({ isShared: this.#isShared, series: this.#series }));
  }
}

/** Copies the stored steps of a series into its rings. */
function keepSteps(
  { month, year }: SeriesRings,
  untilMs: number,
  storedMonth: StepReader,
  storedYear: StepReader,
): void {
  const monthStartsMs = startsOf('month', untilMs);
  for (const startMs of monthStartsMs) {
    const step = joinReaders([storedMonth, month.stepAt])(startMs);
    if (step !== undefined) month.set(startMs, step);
  }
  for (const startMs of startsOf('year', endOfLastStep('year', untilMs))) {
    const isIncomplete = storedYear(startMs)?.isPartial ?? year.stepAt(startMs) === undefined;
    const isInMonth = monthStartsMs.includes(startMs);
    const completed = isIncomplete && isInMonth ? dayOfMonth(startMs, month.stepAt, storedMonth) : undefined;
    const step = joinReaders([storedYear, () => completed, year.stepAt])(startMs);
    if (step !== undefined) year.set(startMs, step);
  }
}

function inherit(rings: SeriesRings, span: LongSpan, recap: LongRecap, metric: string): void {
  const read = sourceOfRecap(recap)(metric);
  for (const startMs of startsOf(span, endOfLastStep(span, recap.endMs))) {
    const step = read?.(startMs);
    if (step !== undefined) rings[span].fill(startMs, step);
  }
}

function endOfLastStep(span: LongSpan, wallMs: number): number {
  return Math.max(0, wallMs - (wallMs % longSpans[span].stepMs));
}

/** While a file cannot be read, the records keep the values that they have. The store reports the error. */
function unlessFileError(error: NodeJS.ErrnoException): null {
  if (error.syscall === undefined) throw error;
  return null;
}
