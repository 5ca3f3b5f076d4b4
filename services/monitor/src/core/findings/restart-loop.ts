/** Recognizes repeated restarts of a node, a systemd unit, a container or a pod. */

export interface RestartLoopOptions {
  /** This many restarts within `windowMs` are a loop. */
  readonly count: number;
  readonly windowMs: number;
  /** A loop is over when no restart has happened for this time. */
  readonly holdMs: number;
}

/**
 * Returns the times of the restarts that form a loop which is still going on, or null.
 * @param restartedAtMs the times of the latest restarts, oldest first
 */
export function findRestartLoop(
  restartedAtMs: readonly number[],
  nowMs: number,
  { count, windowMs, holdMs }: RestartLoopOptions,
): readonly number[] | null {
  const lastMs = restartedAtMs.at(-1);
  // A restart in the far future comes from a wrong clock, and must not hold the loop open for ever.
  if (lastMs === undefined || Math.abs(nowMs - lastMs) >= holdMs) return null;
  const loop = restartedAtMs.filter((atMs) => atMs >= lastMs - windowMs && atMs <= lastMs);
  return loop.length >= count ? loop : null;
}
