/**
 * Tells a restart of the container engine from a person's `docker stop`. An engine that shuts down stops its containers with
 * the same events as a person does, and no request of the node returns the engine's start time. But a restarted engine has
 * forgotten its events, and none of its containers has run for long.
 */
import type { ContainerRun } from './container-runs.ts';
import { endingOfContainer } from './endings.ts';
import type { EngineEvent, ListedContainer } from './engine-api.ts';

/** A time in which the node got no events, because the stream had ended or the node did not run. */
export interface EventGap {
  /** The ids of the containers that a shutdown of the engine at the start of the gap would have ended. */
  readonly containerIds: readonly string[];
  /** The Unix time of the last event before the gap. Null if the node did not run during the gap. */
  readonly lastEventMs: number | null;
}

/** The engine waits for its slowest container before it exits, and systemd allows it 90 s by default. */
const shutdownMs = 120_000;

/** Returns the ids of the containers that run, or whose stop is so recent that the engine may be shutting down. */
export function exposedToShutdown(runs: readonly ContainerRun[], nowMs: number): string[] {
  const isExposed = (run: ContainerRun): boolean =>
    run.exit === null || (endingOfContainer(run) === 'on-request' && nowMs - run.exit.atMs < shutdownMs);
  return runs.filter((run) => !run.isRemoved && isExposed(run)).map(({ id }) => id);
}

/** @param replayed the events that the engine has sent since the gap, which begin with the past events that it remembers */
export function hasEngineRestarted(
  { containerIds, lastEventMs }: EventGap,
  replayed: readonly EngineEvent[],
  listed: readonly ListedContainer[],
): boolean {
  // Docker keeps only 256 events, so a busy engine forgets events without a restart. With `live-restore`, it stops nothing.
  if (listed.some(({ hasRunLong }) => hasRunLong)) return false;
  const provesContinuity = ({ atMs, action, id }: EngineEvent): boolean =>
    lastEventMs === null ? action === 'die' && containerIds.includes(id) : atMs <= lastEventMs;
  return !replayed.some(provesContinuity);
}
