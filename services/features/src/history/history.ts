/** Publishes the past of this machine, and keeps it in a file for the next start. */
import { mainMetrics } from '@starling/contract';
import { limits, type NodeId, type Now } from '@starling/gossip';
import type { Recap } from './record.js';
import { ClockSteps } from '../clock-steps.js';
import type { Condition } from '../conditions/record.js';
import type { Reading } from '../feature.js';
import { type HistoryFiles, HistoryStore } from './history-store.js';
import { HistoryPublisher, type PublisherInput, type PublisherOptions } from './history-publisher.js';
import { IncidentLog } from './incident-log.js';
import { Recorder } from './recorder.js';
import { chooseSeries, fullestFileSystems } from './series-choice.js';

export interface HistoryOptions extends Pick<PublisherOptions, 'publish' | 'phase' | 'roomBytes'> {
  readonly files: HistoryFiles;
  readonly clock: { now(): Now };
  /** The last recap of the node that this one replaces, dated by the clock of this node; null if none is known. */
  readonly predecessor: () => Predecessor | null;
  /** Of this node. */
  readonly version: string;
  readonly nodeCount: () => number;
  /** The members that have not announced that they read increments. */
  readonly oldNodes: () => readonly NodeId[];
}

export interface Predecessor {
  readonly nodeId: NodeId;
  readonly recap: Recap;
}

export interface History {
  /** Call it with each reading. */
  readonly record: (readings: readonly Reading[]) => void;
  /** Call it whenever the conditions of this node change. */
  readonly onConditions: (conditions: readonly Condition[]) => void;
  /** Saves once more. Never rejects. */
  readonly close: () => Promise<void>;
}

/** After the start, a node learns within this time of the one that it replaces. Later, that one is forgotten. */
const maxSearchMs = limits.retentionMs;

/** Never rejects: without the file and a predecessor, the past begins now. */
export async function openHistory(options: HistoryOptions): Promise<History> {
  const { clock, predecessor, version, publish, phase, roomBytes } = options;
  const store = new HistoryStore(options.files);
  const saved = await store.read();
  const start = clock.now();
  let recorder = new Recorder(mainMetrics, saved, start);
  let log = new IncidentLog(saved, version, start.wallMs);
  let publisher = new HistoryPublisher({ publish, phase, roomBytes });
  /** The last step that publisher and store have seen. A restart supersedes the last recap, so a past goes out at once. */
  let step = saved === null ? 0 : -1;
  let oldNodes = new Set<NodeId>();
  let hasOldNodes = false;
  let conditionIds: readonly string[] = [];
  let searchesUntilMs = saved === null ? start.monotonicMs + maxSearchMs : start.monotonicMs;
  let judged: readonly string[] = [];
  /** The recorded series that a condition has judged since the start. */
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
    hasOldNodes,
  });
  const clockSteps = new ClockSteps(start);
  /** Returns the time, after the incidents have followed any step of the clock. */
  const readClock = (): Now => {
    const now = clock.now();
    const stepMs = clockSteps.take(now);
    if (stepMs !== 0) log.onClockStep(stepMs);
    return now;
  };
  const checkMembers = (): void => {
    // A node that has just connected has announced nothing yet, so it counts only at the second check.
    const present = options.oldNodes();
    hasOldNodes = present.some((id) => oldNodes.has(id));
    oldNodes = new Set(present);
  };
  selectSeries([]);
  const continuePredecessor = (now: Now) => {
    const found = now.monotonicMs < searchesUntilMs ? predecessor() : null;
    if (found === null) return;
    searchesUntilMs = now.monotonicMs;
    const { nodeId, recap } = found;
    recorder = new Recorder(mainMetrics, { ...recap, predecessor: { nodeId, ownSteps: 0 } }, now);
    log = new IncidentLog(recap, version, Math.round(now.wallMs - now.monotonicMs + start.monotonicMs));
    publisher = new HistoryPublisher({ publish, phase, roomBytes });
    step = -1;
    selectSeries([]);
  };
  return {
    record: (readings) => {
      const now = readClock();
      continuePredecessor(now);
      // Only some readings have the file systems.
      const fileSystems = fullestFileSystems(readings);
      if (fileSystems.length > 0) selectSeries(fileSystems);
      recorder.update(readings, now);
      if (recorder.steps === step) return;
      step = recorder.steps;
      checkMembers();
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
