/**
 * Decides whether a container's port has closed because the container keeps crashing, or because somebody stopped it.
 * Only a crashing container is started again and again. Some containers restart by design, so a closed port is blamed
 * on a container only if it closed when the restarts began.
 */
import { togetherMs } from '../../core/findings/began-together.ts';
import { findRestartLoop } from '../../core/findings/restart-loop.ts';

interface Series {
  readonly firstMs: number;
  /** The times of the container's latest starts and exits. */
  readonly changedAtMs: readonly number[];
  /** The listening ports that closed at about the time of the container's first restart. */
  readonly ports: Set<string>;
}

/** Matches the systemd scope that Docker and Podman create each time a container starts. */
const containerScope = /^(?:docker|libpod)-[0-9a-f]{64}\.scope$/;
/**
 * A crash loop has eight starts and exits, which make four runs. Docker restarts a crashing container four times within
 * seconds, and later at least once a minute, whereas a person rarely restarts a container so often.
 */
const loopOptions = { count: 8, windowMs: 20 * 60_000, holdMs: 150_000 };
export const maxContainers = 256;

export class ContainerLoops {
  /** The recent restarts of each container, by the name of its systemd scope. */
  readonly #series = new Map<string, Series>();
  /** When each closed port was first found closed. */
  #closedAtMs: ReadonlyMap<string, number> = new Map();

  get isFull(): boolean {
    return this.#series.size >= maxContainers;
  }

  /** Call this method whenever a systemd unit starts or ends. */
  onRunChange(unit: string, nowMs: number): void {
    if (!containerScope.test(unit) || (!this.#series.has(unit) && this.#series.size >= maxContainers)) return;
    const series = this.#series.get(unit) ?? { firstMs: nowMs, changedAtMs: [], ports: new Set<string>() };
    this.#series.set(unit, { ...series, changedAtMs: [...series.changedAtMs, nowMs].slice(-loopOptions.count) });
  }

  update(closedPorts: readonly string[], nowMs: number): void {
    this.#closedAtMs = new Map(closedPorts.map((port) => [port, this.#closedAtMs.get(port) ?? nowMs]));
    for (const [unit, series] of this.#series) {
      if (nowMs - (series.changedAtMs.at(-1) ?? 0) > loopOptions.holdMs) this.#series.delete(unit);
      for (const [port, closedAtMs] of this.#closedAtMs)
        if (Math.abs(closedAtMs - series.firstMs) <= togetherMs.containerAndPort) series.ports.add(port);
    }
  }

  /**
   * Returns true if a crash-looping container explains this closed port: the port closed when the crash loop began, and
   * the loop is still going on.
   */
  explains(port: string, nowMs: number): boolean {
    return [...this.#series.values()].some(
      ({ changedAtMs, ports }) => ports.has(port) && findRestartLoop(changedAtMs, nowMs, loopOptions) !== null,
    );
  }
}
