/** Suspicions and failures, right and wrong, and how long detection took. */
import type { EngineEvent } from '@starling/gossip';
import { Histogram } from './histogram.ts';
import type { SimulatedNode } from './simulated-node.ts';
import type { Watcher } from './watcher.ts';
import type { World } from './world.ts';

export class DetectorStatistics implements Watcher {
  readonly #world: World;
  /** Processes that run under each identity. */
  readonly #running = new Map<string, Set<SimulatedNode>>();
  /** Members that always live, although no process runs here. */
  readonly #distant = new Set<string>();
  /** When the process of an identity ended without farewell. */
  readonly #crashedAtMs = new Map<string, number>();
  /** Running nodes that are judged failed, by observer and origin: since when. */
  readonly #wrongSinceMs = new Map<string, number>();
  readonly suspectedAfterMs = new Histogram(120_000);
  readonly failedAfterMs = new Histogram(120_000);
  readonly refutedAfterMs = new Histogram(600_000);
  falseSuspicions = 0;
  falseDeaths = 0;
  #counting = false;

  constructor(world: World) {
    this.#world = world;
  }

  addDistant(id: string): void {
    this.#distant.add(id);
  }

  begin(): void {
    this.#counting = true;
  }

  onLifecycle(node: SimulatedNode, change: 'started' | 'crashed' | 'leaving' | 'departed'): void {
    const { id } = node.key;
    const running = this.#running.get(id) ?? new Set();
    this.#running.set(id, running);
    if (change === 'started') running.add(node);
    else running.delete(node);
    if (change === 'started') this.#crashedAtMs.delete(id);
    else if (change === 'crashed' && running.size === 0) this.#crashedAtMs.set(id, this.#world.nowMs);
    for (const pair of [...this.#wrongSinceMs.keys()])
      if (pair.startsWith(`${node.index} `) || (change !== 'started' && pair.endsWith(id)))
        this.#wrongSinceMs.delete(pair);
  }

  onEvent(node: SimulatedNode, event: EngineEvent): void {
    if (event.type !== 'member-changed' || node.attack !== null) return;
    const pair = `${node.index} ${event.origin}`;
    if (event.state === 'alive') {
      const sinceMs = this.#wrongSinceMs.get(pair);
      if (sinceMs === undefined) return;
      this.#wrongSinceMs.delete(pair);
      this.refutedAfterMs.add(this.#world.nowMs - sinceMs);
      return;
    }
    if (event.state === 'left') return;
    const running = [...(this.#running.get(event.origin) ?? [])];
    if (running.some((origin) => origin.attack !== null)) return;
    if (running.length > 0 || this.#distant.has(event.origin)) this.#onFalseSuspicion(pair, event.state);
    else this.#onDetected(event.origin, event.state);
  }

  #onFalseSuspicion(pair: string, state: 'suspect' | 'failed'): void {
    if (state === 'failed') this.#wrongSinceMs.set(pair, this.#world.nowMs);
    if (!this.#counting) return;
    if (state === 'suspect') this.falseSuspicions += 1;
    else this.falseDeaths += 1;
  }

  #onDetected(id: string, state: 'suspect' | 'failed'): void {
    const crashedAtMs = this.#crashedAtMs.get(id);
    if (crashedAtMs === undefined || !this.#counting) return;
    (state === 'suspect' ? this.suspectedAfterMs : this.failedAfterMs).add(this.#world.nowMs - crashedAtMs);
  }

  /** The pair with the longest current false death, and its duration in milliseconds. */
  longestFalseDeath(): { readonly pair: string; readonly ms: number } | null {
    const first = this.#wrongSinceMs.entries().next();
    return first.done ? null : { pair: first.value[0], ms: this.#world.nowMs - first.value[1] };
  }

  /** Excuses the false deaths so far, which a partition caused. */
  restartFalseDeathTimers(): void {
    for (const pair of this.#wrongSinceMs.keys()) this.#wrongSinceMs.set(pair, this.#world.nowMs);
  }
}
