/** Records and publishes the history of this machine, and saves the history for the next start. */
import { mainMetrics } from '@starling/contract';
import { limits, type NodeId, type Now } from '@starling/gossip';
import { type Recap, type RecapSeries, recapSteps, type RecapValues } from '../format/recap.ts';
import { ClockSteps } from '../../machine/clock-steps.ts';
import type { Condition } from '../../records/conditions.ts';
import type { MeasuredValue } from '../series.ts';
import { type HistoryFiles, HistoryStore } from './history-store.ts';
import { HistoryPublisher, type PublisherInput, type PublisherOptions } from './history-publisher.ts';
import { MachineLog } from './machine-log.ts';
import { Recorder } from './recorder.ts';
import { chooseSeries, fullestFileSystems } from './series-choice.ts';

export interface HistoryOptions extends Pick<PublisherOptions, 'publish' | 'phase'> {
  readonly files: HistoryFiles;
  readonly clock: { now(): Now };
  /**
   * If this node replaces an earlier node of the same name, returns that node's last 24-hour history, converted to this
   * node's clock. Otherwise returns null.
   */
  readonly predecessor: () => Predecessor | null;
  /** Returns the Unix time at which the peers last heard the previous run of this node, once they have said so. */
  readonly lastHeardMs?: (() => number | undefined) | undefined;
  /** The Starling version of this node. */
  readonly version: string;
  readonly nodeCount: () => number;
}

export interface Predecessor {
  readonly nodeId: NodeId;
  readonly recap: Recap;
}

export interface History {
  /** Records one measurement of this machine. */
  readonly record: (readings: readonly MeasuredValue[]) => void;
  /** Records this machine's firing conditions in the history. Call this whenever the conditions change. */
  readonly onConditions: (conditions: readonly Condition[]) => void;
  /** Saves the history a last time. Never rejects. */
  readonly close: () => Promise<void>;
}

/**
 * A new node inherits the history of an earlier node with the same name. The new node searches for such a node for this
 * long, which is how long the network remembers a node that is gone.
 */
const maxSearchMs = limits.retentionMs;

/**
 * Returns true if a node with this saved history should search for a predecessor. The first run of a reinstalled node
 * may end before it reaches a peer, for example because of a wrong seed. So the search continues at the next start until
 * the node has measured for as long as the search may take.
 */
function mayInherit(saved: Recap | null): boolean {
  if (saved === null) return true;
  const durationMs = (values: RecapValues, { seconds }: { readonly seconds: number }): number =>
    1_000 * seconds * values.filter((value) => value !== undefined).length;
  const isShort = ({ hour, day }: RecapSeries): boolean =>
    durationMs(hour, recapSteps.hour) < maxSearchMs && durationMs(day, recapSteps.day) < maxSearchMs;
  return saved.predecessor === undefined && saved.series.every(isShort);
}

/**
 * Opens this machine's history. Never rejects: without a saved file or an inherited history, the history starts empty.
 */
export async function openHistory(options: HistoryOptions): Promise<History> {
  const { clock, predecessor, version, publish, phase } = options;
  const store = new HistoryStore(options.files);
  const saved = await store.read();
  const start = clock.now();
  let recorder = new Recorder(mainMetrics, saved, start);
  let log = new MachineLog(saved, version, start.wallMs);
  let publisher = new HistoryPublisher({ publish, phase });
  /**
   * The number of the last 30-second interval for which the history was updated. If a saved history was loaded, the
   * initial -1 forces that history to be published at once. Other nodes drop a node's records when that node restarts.
   */
  let step = saved === null ? 0 : -1;
  let conditionIds: readonly string[] = [];
  let searchesUntilMs = start.monotonicMs + (mayInherit(saved) ? maxSearchMs : 0);
  let judged: readonly string[] = [];
  /** The ids of the series in the history that have fired a condition at any time since this node started. */
  let everJudged: readonly string[] = [];
  const selectSeries = (fileSystems: readonly string[]): void => {
    const chosen = chooseSeries({ judged, recorded: recorder.recorded, fileSystems });
    everJudged = chosen.filter((id) => judged.includes(id) || everJudged.includes(id));
    recorder.select(chosen);
  };
  const presentAt = (now: Now): PublisherInput => ({
    step: recorder.steps,
    recap: recorder.recap(now, log.incidents),
    essential: new Set([...mainMetrics, ...everJudged]),
    nodeCount: options.nodeCount(),
  });
  const clockSteps = new ClockSteps(start);
  /** Returns the current time. If the system clock has jumped, the recorded incident times are corrected first. */
  const readClock = (): Now => {
    const now = clock.now();
    const stepMs = clockSteps.take(now);
    if (stepMs !== 0) log.onClockStep(stepMs);
    return now;
  };
  selectSeries([]);
  const continuePredecessor = (now: Now) => {
    const found = now.monotonicMs < searchesUntilMs ? predecessor() : null;
    if (found === null) return;
    searchesUntilMs = now.monotonicMs;
    const { nodeId, recap } = found;
    recorder = new Recorder(mainMetrics, { ...recap, predecessor: { nodeId, ownSteps: 0 } }, now);
    log = new MachineLog(recap, version, Math.round(now.wallMs - now.monotonicMs + start.monotonicMs));
    publisher = new HistoryPublisher({ publish, phase });
    step = -1;
    selectSeries([]);
  };
  return {
    record: (readings) => {
      const now = readClock();
      continuePredecessor(now);
      // Not every measurement includes the file systems. Choose the series for the history again only if this
      // measurement does.
      const fileSystems = fullestFileSystems(readings);
      if (fileSystems.length > 0) selectSeries(fileSystems);
      recorder.update(readings, now);
      if (recorder.steps === step) return;
      step = recorder.steps;
      log.dateCrash(options.lastHeardMs?.() ?? 0);
      const present = presentAt(now);
      publisher.update(present);
      store.update(present.recap, step);
    },
    onConditions: (conditions) => {
      log.update(conditions, readClock().wallMs);
      judged = conditions.map(({ metric }) => metric);
      const before = conditionIds;
      conditionIds = conditions.map(({ id }) => id);
      if (conditionIds.some((id) => !before.includes(id))) publisher.flush(presentAt(clock.now()));
      selectSeries([]);
    },
    close: () => {
      const now = readClock();
      log.stop(now.wallMs);
      return store.write(recorder.recap(now, log.incidents), recorder.steps);
    },
  };
}
