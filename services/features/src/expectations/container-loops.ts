/**
 * Tells a container that keeps crashing from a container that somebody stopped. Both close their ports without a trace,
 * but only after a crash does the runtime start the same container again and again. A worker that restarts by design
 * explains no closed port, unless its restarts began when that port closed.
 */

interface Series {
  /** The number of starts and ends of the container. */
  changes: number;
  /** The times of the first and the last update that found a start or an end; null until that update. */
  firstMs: number | null;
  lastMs: number | null;
  /** The ports that closed when the series began. */
  readonly ports: Set<string>;
}

/** Docker and Podman ask systemd for a scope with this name at each start of a container. */
const containerScope = /^(?:docker|libpod)-[0-9a-f]{64}\.scope$/;
/** Four runs are a loop. Docker needs two seconds for four restarts, and a person rarely restarts so often. */
const minLoopChanges = 8;
/** Docker waits at most a minute before a restart, so a longer pause ends a series. */
const maxPauseMs = 150_000;
/** A port may be open for the first runs of a loop, and a deployment may start a container after it closed the port. */
const togetherMs = 90_000;
const maxContainers = 256;

export class ContainerLoops {
  /** By the name of the scope. */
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

  /** Returns true if the port closed when a container began to restart, and that container still restarts. */
  explains(port: string): boolean {
    return [...this.#series.values()].some(({ changes, ports }) => changes >= minLoopChanges && ports.has(port));
  }
}
