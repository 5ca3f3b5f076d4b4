/**
 * Decides whether a container's port has closed because the container keeps crashing, or because somebody stopped it.
 * Only a crashing container is started again and again. Some containers restart by design, so a closed port is blamed
 * on a container only if it closed when the restarts began.
 */

interface Series {
  /** The number of starts plus the number of exits that were seen for the container. */
  changes: number;
  /**
   * The times of the first and the latest scan that noticed the container restarting. A start or exit is dated by the
   * scan that follows it, so a time is null until that scan.
   */
  firstMs: number | null;
  lastMs: number | null;
  /** The listening ports that closed at about the time of the container's first restart. */
  readonly ports: Set<string>;
}

/** Matches the systemd scope that Docker and Podman create each time a container starts. */
const containerScope = /^(?:docker|libpod)-[0-9a-f]{64}\.scope$/;
/**
 * A container is in a crash loop after this many starts and exits, which make four runs. Docker restarts a crashing
 * container four times within seconds, whereas a person rarely restarts a container so often.
 */
const minLoopChanges = 8;
/**
 * A container's restarts are forgotten after this long without a further restart. Docker waits at most a minute before
 * it restarts a crashed container.
 */
const maxPauseMs = 150_000;
/**
 * A closed port is blamed on a crashing container only if the port closed at most this long before or after the
 * container's restarts began.
 */
const togetherMs = 90_000;
const maxContainers = 256;

export class ContainerLoops {
  /** The recent restarts of each container, by the name of its systemd scope. */
  readonly #series = new Map<string, Series>();
  /** When each closed port was first found closed. */
  #closedAtMs: ReadonlyMap<string, number> = new Map();

  /** Call this method whenever a systemd unit starts or ends. */
  onRunChange(unit: string): void {
    const series = this.#series.get(unit) ?? { changes: 0, firstMs: null, lastMs: null, ports: new Set<string>() };
    if (!containerScope.test(unit) || (series.changes === 0 && this.#series.size >= maxContainers)) return;
    this.#series.set(unit, { ...series, changes: series.changes + 1, lastMs: null });
  }

  update(closedPorts: readonly string[], nowMs: number): void {
    this.#closedAtMs = new Map(closedPorts.map((port) => [port, this.#closedAtMs.get(port) ?? nowMs]));
    for (const [unit, series] of this.#series) {
      series.firstMs ??= nowMs;
      series.lastMs ??= nowMs;
      if (nowMs - series.lastMs > maxPauseMs) this.#series.delete(unit);
      for (const [port, closedAtMs] of this.#closedAtMs)
        if (Math.abs(closedAtMs - series.firstMs) <= togetherMs) series.ports.add(port);
    }
  }

  /**
   * Returns true if a crash-looping container explains this closed port: the port closed when the crash loop began, and
   * the loop is still going on.
   */
  explains(port: string): boolean {
    return [...this.#series.values()].some(({ changes, ports }) => changes >= minLoopChanges && ports.has(port));
  }
}
