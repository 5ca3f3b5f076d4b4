/** Answers questions from this node's store, one at a time, and within a quota of work for each asker. */
import { bucketSuffix } from '@starling/contract';
import { BoundedMap, limits, type NodeId, TokenBucket } from '@starling/gossip';
import type { Scheduler } from '@starling/runtime';
import type { KnownNetwork } from '../../feature/feature.ts';
import type { Needs } from '../../feature/needs.ts';
import { lackingStepsOf } from './incomplete.ts';
import { type Labels, matchesFilter } from './label-filter.ts';
import { commonestUnit, hashOfName, largestFirst, lineNameOf, LineTotals } from './lines.ts';
import { encodeListing } from './listing.ts';
import { answerAboutEvents } from './own-events.ts';
import {
  decodeQuestion,
  encodeRefusal,
  encodeValuesAnswer,
  type EventsQuestion,
  histogramUnit,
  type Line,
  storedNameOf,
  type ValuesAnswer,
  type ValuesQuestion,
} from './payloads.ts';
import { selectableLabels, shownLabels } from './programs.ts';
import {
  firstCoverageOf,
  type HistorySources,
  networkTimeMs,
  readReplicated,
  type ReplicatedSeries,
} from './replicated-series.ts';
import { isBucket } from '../series.ts';
import { tiers } from '../store/layout.ts';
import { levelOf, type StepRange } from '../store/series-file.ts';
import type { SeriesStore, StoredSeries } from '../store/series-store.ts';
import type { Beginning, StepValues } from '../store/step-totals.ts';

export interface OwnAnswersOptions extends HistorySources, Needs<'beginLongLoop'> {
  readonly self: NodeId;
  readonly network: Pick<KnownNetwork, 'metrics' | 'statuses'>;
  readonly store: SeriesStore;
  readonly scheduler: Pick<Scheduler, 'after'>;
  /** If true, the node shows only what it still measures, because older series may have names that are now private. */
  readonly hidesNames: boolean;
}

type LabelsOf = ReturnType<typeof selectableLabels>;

/** The work of one asker, in stored values read. A day of 200 series by the minute counts as 432,000 values. */
const workQuota = { perSecond: 1e6, burst: 2e7, askers: 64 } as const;
/** Reading and checking a row takes as long as decoding this many values. */
const valuesPerRow = 100;
const valuesPerListedSeries = 100;
/** A question with at least this much work, such as a day of 40 series, gets V8's compilers. */
const longLoopValues = 200_000;
const maxWaiting = 64;
const rankingSteps = 24;
const pauseMs = 2;

export class OwnAnswers {
  readonly #options: OwnAnswersOptions;
  readonly #quotas = new BoundedMap<NodeId, TokenBucket>(workQuota.askers);
  #last: Promise<unknown>;
  #waiting = 0;

  constructor(options: OwnAnswersOptions) {
    this.#options = options;
    this.#last = options.store.opened;
  }

  /** Resolves to the payload of the answer. */
  answer(asker: NodeId, payload: Uint8Array): Promise<Uint8Array> {
    if (this.#waiting >= maxWaiting) return Promise.resolve(encodeRefusal('busy'));
    this.#waiting += 1;
    const untilMs = this.#nowMs + limits.questionLifetimeMs;
    const answer = this.#last
      .then(() => (asker === this.#options.self ? undefined : this.#pause()))
      .then(() => (this.#nowMs > untilMs ? encodeRefusal('busy') : this.#compute(asker, payload)));
    this.#last = answer.catch(() => undefined).then(() => (this.#waiting -= 1));
    return answer;
  }

  /** Lets the node serve its peers. A listing reads no file, so a burst of listings would block the event loop as a whole. */
  #pause(): Promise<void> {
    return new Promise((resolve) => this.#options.scheduler.after(pauseMs, resolve));
  }

  get #nowMs(): number {
    return this.#options.clock.now().monotonicMs;
  }

  async #compute(asker: NodeId, payload: Uint8Array): Promise<Uint8Array> {
    const { store, hidesNames } = this.#options;
    const question = decodeQuestion(payload);
    if (question === null) return encodeRefusal('old-release');
    if (store.capacity === 0) return encodeRefusal('no-store');
    const labelsOf = selectableLabels(() => this.#options.network.statuses());
    const name = question.type === 'list' ? null : storedNameOf(question);
    const matching = [...store.series].filter(
      ({ entry, latest }) =>
        (name === null || entry.name === name) &&
        (!hidesNames || latest !== null) &&
        matchesFilter(labelsOf(entry), question.filter),
    );
    const work = question.type === 'list' ? valuesPerListedSeries * matching.length : workOf(question, matching.length);
    if (!this.#mayWork(asker, work)) return encodeRefusal('busy');
    if (question.type === 'list')
      return encodeListing(
        matching.map(({ entry }) => ({ ...entry, attributes: shownLabels(labelsOf(entry)) })),
        question,
      );
    const endLongLoop = work >= longLoopValues ? this.#options.beginLongLoop?.() : undefined;
    const answer =
      question.type === 'events'
        ? this.#eventsOf(question, matching, labelsOf)
        : this.#valuesOf(question, matching, labelsOf).then(encodeValuesAnswer);
    return answer.finally(endLongLoop).catch((error: NodeJS.ErrnoException) => {
      // Only an error of the file system has a system call. Any other error is a fault of this feature.
      if (error.syscall === undefined) throw error;
      return encodeRefusal('no-store');
    });
  }

  #mayWork(asker: NodeId, values: number): boolean {
    const quota = this.#quotas.get(asker) ?? new TokenBucket(workQuota.perSecond, workQuota.burst, this.#nowMs);
    this.#quotas.set(asker, quota);
    return quota.tryTake(values, this.#nowMs);
  }

  #eventsOf(question: EventsQuestion, matching: readonly StoredSeries[], labelsOf: LabelsOf): Promise<Uint8Array> {
    const { store, clock } = this.#options;
    const isShare = question.share.length > 0;
    const named = [...store.series].filter(({ entry }) => entry.name === question.metric);
    const unit = this.#histogramUnitOf(question) ?? presentUnitOf(named) ?? '';
    const series = matching.filter(({ entry }) => (isShare ? entry.unit.endsWith('/s') : isBucket(entry)));
    return answerAboutEvents(question, { store, series, labelsOf, unit, nowMs: networkTimeMs(clock) });
  }

  /** Returns `histogramUnit` if the store has the buckets of this metric, or has refused them. */
  #histogramUnitOf({ metric }: Pick<ValuesQuestion, 'metric'>): string | undefined {
    const { store } = this.#options;
    const name = metric + bucketSuffix;
    const isHistogram =
      store.losses.cutOf(name) !== undefined ||
      store.series.values().some(({ entry }) => entry.name === name && isBucket(entry));
    return isHistogram ? histogramUnit : undefined;
  }

  async #valuesOf(
    question: ValuesQuestion,
    matching: readonly StoredSeries[],
    labelsOf: LabelsOf,
  ): Promise<ValuesAnswer> {
    const storedUnit = presentUnitOf(matching);
    const series = matching.filter(({ entry }) => entry.unit === storedUnit);
    const isChosen = await this.#choose(question, series, labelsOf);
    const replicated = await readReplicated(this.#options, this.#options.self, question);
    const unit = storedUnit ?? replicated[0]?.unit ?? this.#histogramUnitOf(question) ?? '';
    const nowMs = networkTimeMs(this.#options.clock);
    const chosen = new LineTotals(question, unit, nowMs);
    const rest = new LineTotals(question, unit, nowMs);
    const names = new Set<string>();
    const add = (labels: Labels, steps: Pick<Line, 'values' | 'partial'>): void => {
      if (steps.values.every(Number.isNaN)) return;
      const name = lineNameOf(labels, question.grouping);
      if (names.size < question.limit && isChosen(name)) names.add(name);
      if (names.has(name)) chosen.add({ name, series: 1, ...steps });
      else rest.add({ name: '', series: 1, ...steps });
    };
    const earlier = new Map(replicated.map((found) => [found.id, found]));
    const unmeasured = new Uint8Array(question.range.steps);
    const filled: (Omit<ReplicatedSeries, 'unit'> & Pick<Line, 'partial'>)[] = [];
    let filledSteps = 0;
    let storeBeginning: Beginning | undefined;
    const visit = ({ id, entry }: StoredSeries, steps: StepValues, beginning: Beginning): void => {
      const past = valuesBefore(beginning, earlier.get(id)?.values);
      steps.values.set(past);
      filledSteps = Math.max(filledSteps, past.length);
      if (beginning.rowStep < (storeBeginning?.rowStep ?? Infinity)) storeBeginning = beginning;
      earlier.delete(id);
      if (past.length === 0) add(labelsOf(entry), steps);
      else filled.push({ id, labels: labelsOf(entry), ...steps });
    };
    const { store } = this.#options;
    await store.read(series, question.range, question.statistic, visit, unmeasured);
    // A series that the store lacks has ended before the store began, unless a limit has kept the series out.
    const end = store.losses.cutOf(question.metric) === undefined ? storeBeginning : undefined;
    for (const { id, labels, values } of earlier.values()) {
      const { length } = end === undefined ? values : valuesBefore(end, values);
      filled.push({ id, labels, values: values.fill(Number.NaN, length) });
    }
    for (const one of filled) {
      const first = await firstCoverageOf(this.#options, this.#options.self, question, one);
      add(one.labels, { values: one.values, partial: new Map([...first, ...(one.partial ?? [])]) });
    }
    for (const { values } of replicated)
      for (let step = 0; step < filledSteps; step++) if (!Number.isNaN(values[step])) unmeasured[step] = 0;
    const sourcesOfRates = series.flatMap(({ entry }) => (entry.unit.endsWith('/s') ? entry.source : []));
    store.losses.markInterruptions(unmeasured, new Set(sourcesOfRates), question.range, (step) =>
      chosen.shortestMsIn(step),
    );
    const lacking = lackingStepsOf(unmeasured, store.losses.cutOf(question.metric), question.range);
    return { unit, lines: chosen.lines, rest: rest.lines[0] ?? null, lacking };
  }

  /**
   * Returns the test for the names of the lines that stay apart from the rest. Many lines are first ranked in a read with
   * few steps, so that the values of 2,000 lines are never in memory together.
   */
  async #choose(
    question: ValuesQuestion,
    series: readonly StoredSeries[],
    labelsOf: LabelsOf,
  ): Promise<(name: string) => boolean> {
    const { chosen, grouping, limit, range, statistic } = question;
    if (chosen.length > 0) return (name) => chosen.includes(hashOfName(name));
    if (new Set(series.map(({ entry }) => lineNameOf(labelsOf(entry), grouping))).size <= limit) return () => true;
    const unit = series[0]?.entry.unit ?? '';
    const ranking = { ...question, range: rankingRangeOf(range) };
    const totals = new LineTotals(ranking, unit, networkTimeMs(this.#options.clock));
    await this.#options.store.read(series, ranking.range, statistic, ({ entry }, steps) =>
      totals.add({ name: lineNameOf(labelsOf(entry), grouping), series: 1, ...steps }),
    );
    const largest: readonly Line[] = largestFirst(totals.lines, question, unit).slice(0, limit);
    return (name) => largest.length < limit || largest.some((line) => line.name === name);
  }
}

/**
 * Returns the replicated values of a series from before the store began. Later values are left out, because the replicated
 * history is coarser, and would show a series in steps in which the node has seen no such series.
 */
function valuesBefore({ rowStep, valueStep }: Beginning, values: Float64Array = new Float64Array()): Float64Array {
  // A series that began with the store has all its values in the store. Its recent samples would expire, and so change a link.
  const isOlderThanStore = !values.subarray(0, valueStep).every(Number.isNaN);
  return values.subarray(0, isOlderThanStore ? rowStep : 0);
}

/** Widens a range of at least half a day to whole half hours, which have a thirtieth of the rows of minutes. */
function rankingRangeOf({ fromMs, stepMs, steps }: StepRange): StepRange {
  const halfHourMs = tiers[1].stepMs;
  const isWidened = stepMs < halfHourMs && steps * stepMs >= rankingSteps * halfHourMs;
  const unitMs = isWidened ? halfHourMs : stepMs;
  const startMs = isWidened ? fromMs - (fromMs % halfHourMs) : fromMs;
  const spanMs = fromMs + steps * stepMs - startMs;
  const coarseMs = unitMs * Math.max(1, Math.floor(spanMs / unitMs / rankingSteps));
  return { fromMs: startMs, stepMs: coarseMs, steps: Math.ceil(spanMs / coarseMs) };
}

/** Returns the unit of the newest series, because an application may turn a gauge into a counter while the node runs. */
function presentUnitOf(series: readonly StoredSeries[]): string | undefined {
  const idleMinutesOf = ({ file, entry }: StoredSeries): number => file.idleMinutesOf(entry);
  const leastMinutes = Math.min(...series.map(idleMinutesOf));
  return commonestUnit(series.flatMap((one) => (idleMinutesOf(one) <= leastMinutes + 1 ? one.entry.unit : [])));
}

function workOf({ range }: Pick<ValuesQuestion, 'range'>, series: number): number {
  const { stepMs, rows } = tiers[levelOf(range)];
  return Math.max(range.steps, Math.min(rows, (range.steps * range.stepMs) / stepMs)) * (series + valuesPerRow);
}
