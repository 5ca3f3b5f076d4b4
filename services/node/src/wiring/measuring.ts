/** Connects the collectors of the machine to the sampler. */
import type { NodeSummary } from '@starling/contract';
import type { Reading } from '@starling/telemetry/feature';
import {
  askMountHelper,
  askOwnMounts,
  MachineSnapshot,
  type NoteUnread,
  openTelemetry,
  replicaCollectors,
  Sampler,
  type Telemetry,
  userMetricCollector,
  watchTextFiles,
} from '@starling/telemetry/machine';
import { fromMultiple, isReplica, metricId, toMultiple } from '@starling/gossip';
import { labelMaskOf } from '@starling/network';
import type { Settings } from '../own-settings.ts';
import type { NodeBase } from './base.ts';

export interface Measuring {
  readonly sampler: Sampler;
  readonly snapshot: MachineSnapshot;
  readonly sources: Telemetry['sources'];
  /** Replaces this node's published values, which may be a minute old, with the newest values. It publishes nothing. */
  refresh(published: NodeSummary['values']): NodeSummary['values'];
  stop(): void;
}

interface Publishing {
  /** Names the metrics on which a rule fires, which a sample carries first. */
  readonly idsWithCondition: () => readonly string[];
  readonly requestSnapshot: () => void;
}

/** In one line of the log. */
const maxLoggedMetrics = 10;

export function startMeasuring(
  {
    settings,
    identity,
    log,
    version,
    clock,
    scheduler,
    machine,
    kubernetesApi,
    noteUnread,
  }: NodeBase & { readonly noteUnread?: NoteUnread },
  labels: () => Settings['labels'],
  features: {
    readings(): readonly Reading[];
    onReadings(readings: readonly Reading[], isComplete: boolean, monotonicMs: number): void;
  },
  unsaved: { readings(): Promise<readonly Reading[]> },
  { idsWithCondition, requestSnapshot }: Publishing,
): Measuring {
  const { userMetrics, collectorsOff, mountHelper, isHostRootPartial } = settings.telemetry;
  const askWithoutHelper = isHostRootPartial ? askOwnMounts(machine, noteUnread) : undefined;
  const mounts = {
    measuredRemotes: settings.telemetry.remoteMounts,
    ask: mountHelper === null ? askWithoutHelper : askMountHelper(mountHelper),
    claimOf: settings.machine === null ? undefined : kubernetesApi?.volumeClaims(() => clock.now().monotonicMs),
  };
  const collect = userMetricCollector(userMetrics, machine, labelMaskOf(identity));
  const snapshot = new MachineSnapshot({ collect, scheduler, onGrown: requestSnapshot });
  const readUserMetrics = snapshot.collect;
  const ofReplica = isReplica({ labels: labels() }) && { collectors: replicaCollectors };
  const telemetry = openTelemetry(machine, { readUserMetrics, collectorsOff, log, mounts, ...ofReplica });
  const sampler = new Sampler({
    read: telemetry.read,
    readSlow: async () => [...(await telemetry.readSlow()), ...(await unsaved.readings()), ...features.readings()],
    judge: (readings, isComplete) => features.onReadings(readings, isComplete, clock.now().monotonicMs),
    idsWithCondition,
    intervalMs: settings.sampleIntervalMs,
    nowMs: () => clock.now().monotonicMs,
    scheduler,
    // Zone and pool may arrive after the start.
    get identity() {
      return { name: settings.name, version, labels: labels() };
    },
    onOmitted: (metrics) => {
      const omitted = Object.entries(metrics);
      const reasons = Object.fromEntries(omitted.slice(0, maxLoggedMetrics));
      if (omitted.length === 0) log.info('All metrics can be published again');
      else log.warn({ omitted: omitted.length, reasons }, 'Some metrics cannot be published');
    },
  });
  // Not awaited: an exporter may take seconds to answer.
  void sampler.readSlow();
  if (userMetrics.directory !== null)
    watchTextFiles(machine.host, userMetrics.directory, () => sampler.requestSlowReading());
  return {
    sampler,
    snapshot,
    sources: telemetry.sources,
    refresh: (published) => withReadings(published, [...sampler.lastReadings, ...telemetry.peek()]),
    stop: () => {
      sampler.close();
      telemetry.close();
    },
  };
}

/** Rounds each reading as a sample does. A later reading of a metric replaces an earlier reading. */
function withReadings(published: NodeSummary['values'], readings: readonly Reading[]): NodeSummary['values'] {
  const values = { ...published };
  for (const { metric, value } of readings) {
    const id = metricId(metric);
    const multiple = toMultiple(value, metric);
    if (Object.hasOwn(values, id)) values[id] = multiple === undefined ? null : fromMultiple(multiple, metric);
  }
  return values;
}
