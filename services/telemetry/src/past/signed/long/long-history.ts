/**
 * Signs a month and a year of this machine's main series (PROTOCOL 4.20), so that a node that joins today can draw the year
 * of a machine that died yesterday:
 *
 *     starling history db-1 --since 1y --csv
 *
 * Both records are an excerpt of the store, which is read every two hours. The file `history-long` keeps the excerpt, and with
 * it the values that the store lacks: those of a predecessor, and those from before the store. In a network of more than 200
 * nodes, the copies would take too much memory, so each node then keeps only its own records.
 */
import { dayMs, hourMs, minuteMs } from '@starling/contract';
import { limits, type Now } from '@starling/gossip';
import type { StoredFile } from '@starling/runtime';
import { blocksInMemory } from '../../../feature/block-storage.ts';
import type { FeatureContext } from '../../../feature/feature.ts';
import { longKinds, type LongRecap, type LongSpan, longSpans } from '../../format/long-recap.ts';
import type { RecordedValue } from '../../series.ts';
import { SeriesStore, type StoredSeries } from '../../store/series-store.ts';
import { joinReaders, recapOfSteps, sourceOfRecap, sourceOfStore } from './excerpt.ts';
import { formatLongHistory, parseLongHistory, type SavedHistory } from './long-file.ts';
import { isWanted, signedIdOf, withinQuotas } from './series-groups.ts';

export interface LongHistoryOptions extends Pick<FeatureContext, 'publish' | 'guard'> {
  readonly store: SeriesStore;
  readonly file: StoredFile;
  /** This node's offset in the publishing period, from 0 to 1, so that the nodes do not all publish at once. */
  readonly phase: number;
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
const spans = ['month', 'year'] as const;

function emptyRecap(span: LongSpan): LongRecap {
  return { endMs: 0, stepMs: longSpans[span].stepMs, series: [] };
}

export class LongHistory {
  readonly #options: LongHistoryOptions;
  /** The saved records, and the records of a predecessor. They stay as they are, so that a wrong clock cannot erase them. */
  readonly #earlier: Readonly<Record<LongSpan, [LongRecap, ...LongRecap[]]>>;
  readonly #excerpt: Record<LongSpan, LongRecap>;
  /** Records the signed series while the disk has no room for a file of the store. */
  #spareStore: SeriesStore | null = null;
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
    return new LongHistory(options, saved ?? { isShared: false, month: emptyRecap('month'), year: emptyRecap('year') });
  }

  private constructor(options: LongHistoryOptions, { isShared, month, year }: SavedHistory) {
    this.#options = options;
    this.#earlier = { month: [month], year: [year] };
    this.#excerpt = { month, year };
    this.#isShared = isShared;
    // The first run may have reached no peer, so each start searches for a predecessor until the node has two days.
    this.#awaitedSpans = new Set(year.series.every(({ means }) => means.length < 2) ? spans : []);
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
    if (store.hasNoFile) {
      this.#spareStore ??= new SeriesStore(blocksInMemory, 0);
      this.#spareStore.isReserved = store.isReserved;
      this.#spareStore.record(values, isComplete, now);
    }
    if (uptimeMs <= limits.retentionMs) this.#continuePredecessor();
    if (uptimeMs >= settleMs) this.#countNodes();
    // The first measurement of a step may still belong to the step before.
    const untilMs = endOfLastStep('month', now.wallMs - minuteMs);
    if (untilMs !== this.#readUntilMs) {
      this.#readUntilMs = untilMs;
      this.#pendingReads += 1;
      const reading = this.#reading.then(() => this.#readStores(untilMs)).finally(() => (this.#pendingReads -= 1));
      this.#reading = reading.catch(() => undefined);
      guard(() => reading.then(() => this.#publishIfDue(now)));
    } else this.#publishIfDue(now);
  }

  /** Returns the month or the year of all signed series, whether or not they are published. */
  recap(span: LongSpan): LongRecap {
    return this.#excerpt[span];
  }

  /** Never rejects. */
  save(): Promise<void> {
    return this.#options.file.write(this.#format());
  }

  /** A living series keeps its place. Then come new series, ended series, and the series that only the records still have. */
  #chooseSigned(values: readonly RecordedValue[]): string[] {
    const { store, customMetrics } = this.#options;
    const custom = customMetrics();
    const isSigned = (id: string, source: string): boolean => isWanted(signedIdOf(id), source, custom);
    const stored = [...store.series, ...(this.#spareStore?.series ?? [])]
      .filter(({ id, entry }) => isSigned(id, entry.source))
      .sort((a, b) => a.entry.firstSequence - b.entry.firstSequence);
    const isLiving = ({ file, entry }: StoredSeries): boolean => file.idleMinutesOf(entry) < keepPlaceMinutes;
    const measured = values.filter(({ id, source, isPrivate }) => !isPrivate && isSigned(id, source));
    return withinQuotas([
      ...[...stored.filter(isLiving), ...measured, ...stored].map(({ id }) => signedIdOf(id)),
      ...spans.flatMap((span) => this.#earlier[span]).flatMap(({ series }) => series.map(({ metric }) => metric)),
    ]);
  }

  async #readStores(untilMs: number): Promise<void> {
    const stores = [this.#options.store, ...(this.#spareStore === null ? [] : [this.#spareStore])];
    await this.#options.store.opened;
    const signed = this.#chooseSigned([]);
    for (const span of spans) {
      const endMs = endOfLastStep(span, untilMs);
      const reads = stores.map((store) => sourceOfStore(store, span, endMs, signed).catch(unlessFileError));
      const recaps = [...this.#earlier[span], this.#excerpt[span]];
      const sources = [...(await Promise.all(reads)), ...recaps.map(sourceOfRecap)];
      this.#excerpt[span] = recapOfSteps(span, endMs, signed, (metric) =>
        joinReaders(sources.flatMap((source) => source?.(metric) ?? [])),
      );
    }
    this.#text = null;
  }

  /** The gossip may deliver the month and the year at different times. */
  #continuePredecessor(): void {
    for (const span of this.#awaitedSpans) {
      const recap = this.#options.recapOfPredecessor(span);
      if (recap === undefined) continue;
      this.#awaitedSpans.delete(span);
      this.#earlier[span].push(recap);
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

  /** The file keeps a record that ends after the excerpt, because the clock may be behind, as before it is set. */
  #format(): string {
    const newest = (span: LongSpan): LongRecap => {
      const [saved] = this.#earlier[span];
      return saved.endMs > this.#excerpt[span].endMs ? saved : this.#excerpt[span];
    };
    return (this.#text ??= formatLongHistory({
      isShared: this.#isShared,
      month: newest('month'),
      year: newest('year'),
    }));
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
