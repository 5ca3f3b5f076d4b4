/** Invariants of every run. Plans check more. */
import { type Bundle, type Channel, decodeBundle, equalBytes, type EngineEvent, limits } from '@starling/gossip';
import { exceededLimits } from './bounds.ts';
import type { DetectorStatistics } from './detector-statistics.ts';
import { maxDatagramBytes } from './link-faults.ts';
import { isRepair } from './message-builders.ts';
import type { SimulatedLink, SimulatedNode } from './simulated-node.ts';
import type { Views } from './views.ts';
import type { Watcher } from './watcher.ts';
import type { World } from './world.ts';

export interface Failure {
  readonly atMs: number;
  readonly what: string;
}

/** A run ends after so many failures. */
const maxFailures = 20;
const kindsInOrder = 5;
const bundleDomainBytes = 'starling/bundle/1'.length + 1;
const order = 2 ** 32;

export class Invariants implements Watcher {
  readonly #world: World;
  readonly #views: Views;
  readonly #health: DetectorStatistics;
  readonly failures: Failure[] = [];
  /** The longest time for which a running node may be judged failed, milliseconds. Plans that partition the network raise it. */
  longestFalseDeathMs = 30_000;
  /** All signed bundles, by number of the origin, then by incarnation and sequence. */
  readonly #ledger: Map<number, Uint8Array[]>[] = [];
  /** By number of the origin: the last bundle found genuine. Most nodes merge the same object next. */
  readonly #lastVerified: (Bundle | undefined)[] = [];
  /** By observer, then by origin and kind: the newest merged. */
  readonly #newest: Float64Array[] = [];
  /** By observer and origin: the incarnation that left. */
  readonly #left = new Map<string, number>();
  /** The pairs of observer and origin in which the observer has forgotten the origin. */
  readonly #forgotten = new Set<string>();
  readonly #repairedBytes: number[] = [];
  #repairSinceMs = 0;

  constructor(world: World, views: Views, health: DetectorStatistics) {
    this.#world = world;
    this.#views = views;
    this.#health = health;
  }

  get hasTooManyFailures(): boolean {
    return this.failures.length >= maxFailures;
  }

  fail(what: string): void {
    if (!this.hasTooManyFailures) this.failures.push({ atMs: this.#world.nowMs, what });
  }

  onLifecycle(node: SimulatedNode, change: 'started' | 'crashed' | 'leaving' | 'departed'): void {
    if (change === 'started') this.#newest[node.index] = new Float64Array(kindsInOrder * 64);
    if (change === 'started')
      for (const key of [...this.#left.keys()]) if (key.startsWith(`${node.index} `)) this.#left.delete(key);
  }

  onSigned(_node: SimulatedNode, message: Uint8Array, signature: Uint8Array): void {
    // 's', 't', ..., '/': bundles alone begin with "starling/b".
    if (message[9] !== 0x62) return;
    const bytes = new Uint8Array(message.length - bundleDomainBytes + signature.length);
    bytes.set(message.subarray(bundleDomainBytes));
    bytes.set(signature, message.length - bundleDomainBytes);
    this.record(bytes);
  }

  /** Records a bundle that its origin signed. */
  record(bytes: Uint8Array): void {
    const decoding = decodeBundle(bytes);
    if (!decoding.ok) return;
    const { origin, incarnation, sequence } = decoding.value;
    const ledger = (this.#ledger[this.#views.numberOf(origin)] ??= new Map<number, Uint8Array[]>());
    const key = incarnation * order + sequence;
    const known = ledger.get(key);
    if (known === undefined) ledger.set(key, [bytes]);
    else known.push(bytes);
  }

  onEvent(node: SimulatedNode, event: EngineEvent): void {
    if (node.attack !== null) return;
    if (event.type === 'bundle-merged') this.#checkMerge(node, event);
    else if (event.type === 'member-changed') this.#checkMember(node, event);
    else if (event.type === 'member-forgotten') this.#forgotten.add(`${node.index} ${event.origin}`);
  }

  #checkMerge(node: SimulatedNode, event: Extract<EngineEvent, { type: 'bundle-merged' }>): void {
    const { bundle } = event;
    const origin = this.#views.numberOf(event.origin);
    const key = bundle.incarnation * order + bundle.sequence;
    if (this.#lastVerified[origin] !== bundle) {
      if (this.#ledger[origin]?.get(key)?.some((bytes) => equalBytes(bytes, bundle.bytes)))
        this.#lastVerified[origin] = bundle;
      else
        this.fail(
          `node ${node.index} accepted a forged bundle of ${event.origin.slice(0, 8)}, sequence ${bundle.sequence}`,
        );
    }
    if (event.hops > limits.maxHops) this.fail(`node ${node.index} accepted a bundle over ${event.hops} hops`);
    let newest = this.#newest[node.index] as Float64Array;
    const at = origin * kindsInOrder;
    if (at + kindsInOrder > newest.length) {
      const grown = new Float64Array(Math.max(at + kindsInOrder, newest.length * 2));
      grown.set(newest);
      newest = grown;
      this.#newest[node.index] = grown;
    }
    // Only a newer bundle may bring a forgotten origin back. The observer then fetches the origin's other records again.
    const isReturn = this.#forgotten.size > 0 && this.#forgotten.delete(`${node.index} ${event.origin}`);
    if (isReturn && key > Math.max(...newest.subarray(at, at + kindsInOrder))) newest.fill(0, at, at + kindsInOrder);
    for (let i = 0; i < event.kinds.length; i++) {
      const kind = event.kinds[i] as number;
      if (kind >= kindsInOrder) continue;
      if (key <= (newest[at + kind] as number))
        this.fail(
          `node ${node.index} merged an older bundle: kind ${kind} of ${event.origin.slice(0, 8)} to sequence ${bundle.sequence}`,
        );
      newest[at + kind] = key;
    }
  }

  #checkMember(node: SimulatedNode, event: Extract<EngineEvent, { type: 'member-changed' }>): void {
    const key = `${node.index} ${event.origin}`;
    if (event.state === 'left') this.#left.set(key, event.incarnation);
    else if (event.state === 'alive' && event.incarnation <= (this.#left.get(key) ?? 0))
      this.fail(
        `node ${node.index} revived ${event.origin.slice(0, 8)}, which left in incarnation ${event.incarnation}`,
      );
  }

  onSend(node: SimulatedNode, _link: SimulatedLink, channel: Channel, bytes: Uint8Array): void {
    if (node.attack !== null) return;
    if (bytes.length > (channel === 'datagram' ? maxDatagramBytes : limits.maxMessageBytes))
      this.fail(`node ${node.index} sent ${bytes.length} bytes as one ${channel}`);
    if (isRepair(bytes)) this.#repairedBytes[node.index] = (this.#repairedBytes[node.index] ?? 0) + bytes.length;
  }

  /** Runs the checks of a round. */
  round(): void {
    for (const node of this.#world.nodes) if (node.attack === null) this.#checkLimits(node);
    const wrong = this.#health.longestFalseDeath();
    if (wrong !== null && wrong.ms > this.longestFalseDeathMs) {
      this.fail(
        `a running node was judged failed for ${Math.round(wrong.ms / 1_000)} s (observer and origin: ${wrong.pair.slice(0, 14)})`,
      );
      this.#health.restartFalseDeathTimers();
    }
    const seconds = (this.#world.nowMs - this.#repairSinceMs) / 1_000;
    // The bucket holds a second's worth, and one answer may overdraw it by a bundle.
    const maxBytes = limits.antiEntropyBytesPerSecond * (1 + seconds) + limits.maxBundleBytes;
    for (const [index, bytes] of this.#repairedBytes.entries())
      if (bytes > maxBytes) this.fail(`node ${index} repaired with ${bytes} bytes in ${seconds} s`);
    this.#repairedBytes.length = 0;
    this.#repairSinceMs = this.#world.nowMs;
  }

  #checkLimits(node: SimulatedNode): void {
    if (node.engine !== null)
      for (const excess of exceededLimits(node.engine.statistics(), node.dialling))
        this.fail(`node ${node.index} has ${excess}`);
  }
}
