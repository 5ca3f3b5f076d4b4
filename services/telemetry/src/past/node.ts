/**
 * Gives every service, site and custom metric a past, without a central store.
 *
 * The replicated history (signed/) has room for 16 series of a machine, because every node holds it. So each node
 * keeps a year of up to 2,000 of its own series in files of a fixed size (store/), and the question travels instead of the
 * data. The node whose API is read asks the machines over the gossip (asker.ts). Each machine answers with its largest lines
 * and the rest (own-answers.ts). The asker adds the answers up, names the machines that are missing, and fills them in from
 * the replicated history (values-chart.ts). It marks each step that lacks a machine or a series (incomplete.ts).
 * For a quantile or a share, the machines answer with numbers of events (events-chart.ts). Nothing is sent while nobody asks.
 * The signed month and year are an excerpt of the store (signed/long/).
 *
 *     starling history --metric starling.service.memory.usage --by service --since 24h
 */
import { bucketSuffix, formatCount } from '@starling/contract';
import type { NodeId, Result } from '@starling/gossip';
import { setting } from '@starling/runtime';
import { noteBlindSpot } from '../records/blind-spots.ts';
import type { FeatureContext, Provider } from '../feature/feature.ts';
import type { ListOffers } from '../feature/feature-list.ts';
import type { Needs } from '../feature/needs.ts';
import { decodePageQuestion } from '../replicated/handover-payloads.ts';
import type { StoredSeries } from './series.ts';
import { consumerSettings } from '../machine/settings.ts';
import { Asker } from './query/asker.ts';
import { seriesHandlers } from './query/handlers.ts';
import { OwnAnswers } from './query/own-answers.ts';
import { RemovedMachines, removedMachinesFile } from './query/removed-machines.ts';
import { longKinds, longSpans } from './format/long-recap.ts';
import { longHistoryFile } from './signed/long/long-file.ts';
import { LongHistory } from './signed/long/long-history.ts';
import { Losses, lossesFile } from './store/losses.ts';
import { withTimeAsAge } from './store/series-recorder.ts';
import { maxSeries, seriesFiles, SeriesStore } from './store/series-store.ts';

/** A plug-in answers the questions from this type on. */
const firstPlugInQuestionType = 128;

function readSeriesLimit(text: string): Result<number> {
  return /^\d{1,4}$/.test(text) && Number(text) <= maxSeries
    ? { ok: true, value: Number(text) }
    : { ok: false, reason: `expected a whole number from 0 to ${maxSeries}` };
}

const settings = {
  ...consumerSettings,
  seriesLimit: setting(
    'SERIES_LIMIT',
    '2000',
    readSeriesLimit,
    'How many series of its machine, services and sites the node keeps for a year, rounded up to a multiple of 200. Each 200 take 5.4 MB of the data directory. Every member can ask for them. `0` keeps only the signed series, and answers no question.',
  ),
} as const;

interface PastNeeds extends Needs<
  'handOver' | 'questions' | 'nodesWithout' | 'history' | 'storage' | 'blockStorage' | 'beginLongLoop'
> {
  /** Returns the users' metrics that get a signed month and year, if anybody has chosen some. */
  readonly customMetrics?: () => readonly string[] | undefined;
}

export const seriesFeature: Provider<
  typeof settings,
  PastNeeds,
  StoredSeries & Required<Pick<ListOffers, 'ownLongHistory'>>
> = {
  settings,
  fallbacks: {
    storedSeries: () => [],
    ownLongHistory: (span) => ({ endMs: 0, stepMs: longSpans[span].stepMs, series: [] }),
  },
  start: async (context) => {
    const { clock, questions, guard } = context;
    const { seriesLimit, consumers } = context.settings;
    const self = context.self.id;
    const removed = new RemovedMachines(await context.state(removedMachinesFile), () => context.network.statuses());
    const savedLosses = await context.state(lossesFile);
    const losses = new Losses(savedLosses.loaded, () => savedLosses.checkpoint?.());
    const store = new SeriesStore(context.blockStorage, seriesLimit, losses);
    savedLosses.track(() => store.losses.saved);
    guard(() => reportDamage(context, store));
    const hidesNames = consumers === 'false';
    const longHistory = await openLongHistory(context, store, hidesNames);
    context.handOver(removedMachinesFile, {
      current: () => removed.list,
      adopt: (copies) => {
        for (const copy of copies) removed.add(copy.filter(({ untilMs }) => untilMs <= clock.now().wallMs));
      },
    });
    const ownAnswers = new OwnAnswers({ ...context, self, store, hidesNames });
    const asker = new Asker({ ...context, self, ownAnswers });
    return {
      handlers: seriesHandlers({ ...context, self, asker, removedMachines: () => removed.list }),
      offers: {
        ownLongHistory: (span) => longHistory.recap(span),
        storedSeries: (metric) =>
          [...store.series].flatMap(({ entry: { name, attributes, unit } }) =>
            name === metric ? { name, attributes, unit, type: 'gauge' as const } : [],
          ),
      },
      onRecorded: (values, isComplete, gaps) => {
        const { wallMs, monotonicMs } = clock.now();
        const stored = values.map((value) => withTimeAsAge(value, wallMs));
        // All machines use the time of most nodes, so that a machine with a wrong clock fits into a chart.
        const now = { wallMs: wallMs - (clock.errorMs?.() ?? 0), monotonicMs };
        longHistory.update(stored, isComplete, now);
        store.record(stored, isComplete, now, gaps);
        if (isComplete) noteObstacles(context, store);
      },
      onEvent: (event, now) => {
        removed.onEvent(event, now.wallMs);
        if (event.type !== 'question-received') return asker.onEvent(event);
        const { question, payload } = event;
        // The handover answers the questions for a copy of a state.
        if (decodePageQuestion(payload) !== null || (payload[0] ?? 0) >= firstPlugInQuestionType) return;
        guard(async () => questions.answer(question, await ownAnswers.answer(question.asker, payload)));
      },
      stop: async () => void (await Promise.all([store.close(), longHistory.save()])),
    };
  },
};

type PastContext = FeatureContext & PastNeeds;

async function openLongHistory(context: PastContext, store: SeriesStore, hidesNames: boolean): Promise<LongHistory> {
  const { self, network } = context;
  let predecessor: NodeId | undefined;
  return LongHistory.open({
    store,
    file: context.storage(longHistoryFile),
    publish: context.publish,
    guard: context.guard,
    phase: Number.parseInt(self.id.slice(6, 10), 16) / 0x1_0000,
    openedAtMs: context.clock.now().wallMs,
    hidesNames,
    nodeCount: () => network.nodeCount(),
    customMetrics: () => context.customMetrics?.() ?? [],
    recapOfPredecessor: (span) => {
      predecessor ??= network.predecessor()?.nodeId;
      return predecessor === undefined ? undefined : network.record(longKinds[span], predecessor);
    },
  });
}

/** A damaged file stays in use, because each of its entries and rows has its own checksum. */
async function reportDamage({ log }: FeatureContext, store: SeriesStore): Promise<void> {
  await store.opened;
  const text = `The saved ${seriesFiles.content} cannot be read whole. Charts lack the damaged values. Check the disk.`;
  for (const name of store.damagedFiles) log.warn({ reason: `${name} is damaged` }, text);
}

/** The reason of a blind spot has 72 bytes, so the name of the histogram comes last. */
const histogramRefusals = {
  limit: 'STARLING_SERIES_LIMIT refuses',
  'no-room': 'the disk has no room for',
  'long-labels': 'the labels are too long in',
} as const;

function noteObstacles(context: FeatureContext, { obstacles, capacity }: SeriesStore): void {
  const { refusal, error, histograms } = obstacles;
  const what = 'the past of some series';
  if (error !== null) noteBlindSpot(context, what, `a file cannot be read or written: ${error}`);
  else if (refusal === 'no-room')
    noteBlindSpot(context, what, `the data directory has room for ${formatCount(capacity)} series`, 'series-room');
  else if (refusal === 'limit')
    noteBlindSpot(context, what, `the limit is ${formatCount(capacity)} series`, 'series-limit');
  else noteBlindSpot(context, what, refusal && 'a name and its labels have more than 400 bytes', 'series-limit');
  const [first] = histograms;
  const names = [...new Set(histograms.map(({ name }) => name.slice(0, -bucketSuffix.length)))].join(', ');
  const reason = first === undefined ? null : `${histogramRefusals[first.refusal]} ${names}`;
  noteBlindSpot(
    context,
    'the quantiles of some histograms',
    reason,
    first?.refusal === 'no-room' ? 'series-room' : 'series-limit',
  );
}
