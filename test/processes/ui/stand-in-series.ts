/** The real routes of the series on a made-up node. Only the files of the machines are made up, and no question travels. */
import { bucketLabel, type RouteHandlers } from '@starling/contract';
import { metricId } from '@starling/gossip';
import { seriesHandlers } from '../../../services/telemetry/src/past/query/handlers.ts';
import { OwnAnswers } from '../../../services/telemetry/src/past/query/own-answers.ts';
import { encodeQuestion } from '../../../services/telemetry/src/past/query/payloads.ts';
import type { StepRange } from '../../../services/telemetry/src/past/store/series-file.ts';
import { Losses } from '../../../services/telemetry/src/past/store/losses.ts';
import type { SeriesStore } from '../../../services/telemetry/src/past/store/series-store.ts';
import type { StepValues } from '../../../services/telemetry/src/past/store/step-totals.ts';
import type { MadeUpSystem } from './made-up-shop.ts';
import type { MadeUpView } from './made-up-view.ts';

interface MadeUpSeries {
  readonly entry: { readonly name: string; readonly attributes: Record<string, string>; readonly unit: string };
  /** NaN stands for a time without a value. */
  readonly valueAt: (atMs: number) => number;
}

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
/** The made-up machines have kept their series for this long. */
const keptMs = 10 * dayMs;
/** This machine of the shop never answers. */
export const muteMachine = 'mail-1';

const waveAt = (atMs: number, phase: number): number =>
  1 + 0.2 * Math.sin(atMs / 4e5 + phase) * Math.sin(atMs / 3e6 + phase) + 0.2 * Math.sin((2 * Math.PI * atMs) / dayMs);

/** The requests were slow and failed from 20 to 10 minutes before this time. */
const startedAtMs = Math.floor(Date.now() / 60_000) * 60_000;

/** A service answers 10 requests a second. In its ten bad minutes, a fifth of them fail after 1 to 2.5 s. */
function requestsOf(service: string): MadeUpSeries[] {
  const isBad = (atMs: number): boolean => Math.abs(startedAtMs - 15 * 60_000 - atMs) < 5 * 60_000;
  const parts = [
    { route: '/products', status: '200', bucket: '0.01:0.025', usual: 7, bad: 7 },
    { route: '/checkout', status: '200', bucket: '0.05:0.1', usual: 3, bad: 1 },
    { route: '/checkout', status: '503', bucket: '1:2.5', usual: 0, bad: 2 },
  ];
  return parts.flatMap(({ route, status, bucket, usual, bad }) => {
    const attributes = { service, route, status };
    const valueAt = (atMs: number): number => (isBad(atMs) ? bad : usual);
    const name = 'http_request_duration_seconds';
    return [
      { entry: { name: `${name}_count`, attributes, unit: '1/s' }, valueAt },
      { entry: { name: `${name}_bucket`, attributes: { ...attributes, [bucketLabel]: bucket }, unit: '1/s' }, valueAt },
    ];
  });
}

/**
 * `photos/server` has grown by 300 MiB since yesterday, `shop/app` takes two CPUs from 02:30 to 03:30 UTC, and the machines
 * that run `checkout` have a queue and a histogram of requests.
 */
function seriesOf(system: MadeUpSystem | null, node: string): MadeUpSeries[] {
  const nowMs = Date.now();
  const services = system?.hostServices().find((machine) => machine.node === node)?.services ?? [];
  const ofServices = services.flatMap(({ unit, cpuCores, memoryBytes }, i): MadeUpSeries[] => {
    const attributes = { service: unit.replace(/^container |\.service$/, '') };
    const isBusy = (atMs: number): boolean =>
      attributes.service === 'shop/app' && Math.abs((atMs % dayMs) - 3 * hourMs) < hourMs / 2;
    const growth = attributes.service === 'photos/server' ? 300 * 2 ** 20 : 0;
    const cpu: MadeUpSeries = {
      entry: { name: 'starling.service.cpu.time', attributes, unit: 's/s' },
      valueAt: (atMs) => (isBusy(atMs) ? 2 : (cpuCores ?? 0) * waveAt(atMs, i)),
    };
    const memory: MadeUpSeries = {
      entry: { name: 'starling.service.memory.usage', attributes, unit: 'By' },
      valueAt: (atMs) => (memoryBytes ?? 0) - growth * Math.min(1, (nowMs - atMs) / dayMs),
    };
    const queue: MadeUpSeries = {
      entry: { name: 'queue_length', attributes: { queue: 'orders' }, unit: '' },
      valueAt: (atMs) => Math.round(30 * waveAt(atMs, node.charCodeAt(0))),
    };
    return attributes.service === 'checkout' ? [cpu, memory, queue, ...requestsOf('checkout')] : [cpu, memory];
  });
  const probed = [...(system?.assignment ?? [])].filter(([, { regular }]) => regular.includes(node));
  const ofChecks = probed.flatMap(([{ name: check }]): MadeUpSeries[] => [
    { entry: { name: 'starling.check.up', attributes: { check }, unit: '1' }, valueAt: () => 1 },
    {
      entry: { name: 'starling.check.duration', attributes: { check }, unit: 's' },
      valueAt: (atMs) => 0.084 * waveAt(atMs, node.charCodeAt(0)),
    },
  ]);
  return [...ofServices, ...ofChecks];
}

function storeOf(all: readonly MadeUpSeries[]): SeriesStore {
  const read = (
    wanted: readonly MadeUpSeries[],
    { fromMs, stepMs, steps, lastStepMs = stepMs }: StepRange,
    _statistic: string,
    visit: (series: MadeUpSeries, values: StepValues, firstMeasuredStep: number) => void,
  ): Promise<void> => {
    const timesMs = Float64Array.from(
      { length: steps },
      (_, step) => fromMs + step * stepMs + (step === steps - 1 ? lastStepMs : stepMs) / 2,
    );
    for (const series of wanted) {
      const values = timesMs.map((atMs) => (atMs < Date.now() - keptMs ? Number.NaN : series.valueAt(atMs)));
      visit(series, { values, partial: new Map(), measuredSeconds: new Float32Array(steps).fill(stepMs / 1_000) }, 0);
    }
    return Promise.resolve();
  };
  const file = { idleMinutesOf: () => 0 };
  const series = new Set(
    all.map((one) => ({
      ...one,
      entry: { ...one.entry, source: 'made-up' },
      id: metricId(one.entry),
      latest: {},
      file,
    })),
  );
  return { opened: Promise.resolve(), capacity: 200, series, read, losses: new Losses() } as unknown as SeriesStore;
}

export function seriesHandlersOf(
  system: MadeUpSystem | null,
  { self, state }: Pick<MadeUpView, 'self' | 'state'>,
): Pick<RouteHandlers, 'listSeries' | 'getSeries'> {
  const clock = { now: () => ({ wallMs: Date.now(), monotonicMs: performance.now() }) };
  const scheduler = {
    after: (delayMs: number, work: () => unknown) => {
      const timer = setTimeout(work, delayMs);
      return { cancel: () => clearTimeout(timer) };
    },
  };
  const sources = {
    clock,
    network: state,
    history: async (...args: Parameters<typeof state.history>) => state.history(...args),
  };
  return seriesHandlers({
    ...sources,
    self: self.id,
    nodesWithout: () => [],
    asker: {
      ask: async (nodes, question) => {
        const mute = state.statuses().find(({ name }) => name === muteMachine)?.id;
        const payloads = new Map<string, Uint8Array>();
        for (const node of nodes.filter((id) => id !== mute)) {
          const store = storeOf(seriesOf(system, node));
          const answers = new OwnAnswers({ ...sources, scheduler, self: node, store, hidesNames: false });
          payloads.set(node, await answers.answer(self.id, encodeQuestion(question)));
        }
        return payloads;
      },
    },
  });
}
