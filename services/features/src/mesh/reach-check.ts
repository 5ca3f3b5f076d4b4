/** Whether an address that once answered still does. What never answered, behind a NAT or a firewall, is not cut. */
import type { Address } from '@starling/gossip';
import type { Links, ProbeResult } from './links.js';

/** Probes in a row, of six packets each. */
const minFailures = 3;
/** The age of a record lacks the time on the wire. */
const ageErrorMs = 2_000;

export class ReachCheck {
  readonly #windowMs: number;
  #hasAnswered = false;
  #failures = 0;
  #failingSinceMs = 0;
  #publishedAtMs = Number.NEGATIVE_INFINITY;
  #probedAtMs = Number.NEGATIVE_INFINITY;
  /** Identifies the probe under way, so that its result can be ignored. */
  #pending: object | null = null;

  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  get isCut(): boolean {
    // A node that has died may count as alive for a while, so it must have published since.
    return (
      this.#hasAnswered && this.#failures >= minFailures && this.#publishedAtMs > this.#failingSinceMs + ageErrorMs
    );
  }

  /** Whether the address stopped answering before this time, and has not answered since. */
  wasFailingBefore(atMs: number): boolean {
    return this.#failures > 0 && this.#failingSinceMs < atMs;
  }

  /** A record of the node has arrived, by whatever route. */
  onPublished(atMs: number): void {
    this.#publishedAtMs = Math.max(this.#publishedAtMs, atMs);
  }

  /** The failures so far say nothing about the path: the node is connected, or absent. */
  forgive(): void {
    this.#failures = 0;
    this.#pending = null;
  }

  /** `intervalMs` is the time between two probes of a good path without a connection. */
  isDue(isConnected: boolean, intervalMs: number, nowMs: number): boolean {
    if (this.#pending !== null || (isConnected && this.#hasAnswered)) return false;
    const retryMs = this.#windowMs / 6;
    const idleMs = nowMs - this.#probedAtMs;
    if (!this.#hasAnswered) return idleMs >= Math.min(retryMs * 2 ** this.#failures, 20 * this.#windowMs);
    return idleMs >= (this.#failures === 0 ? intervalMs : retryMs * (this.isCut ? 3 : 1));
  }

  /** TCP first, because it takes a sixth of the bytes. */
  probe(links: Links, address: Address, nowMs: number): void {
    const pending = (this.#pending = {});
    const finish = (result: ProbeResult): void => {
      if (this.#pending === pending) this.#onResult(result, nowMs);
    };
    links.probe(address, 'connect', (result) => {
      // A NAT may pass UDP only while there is a connection, so UDP alone proves only an address that is meant to be dialled.
      const canUseUdp = this.#hasAnswered || links.isDiscovered(address);
      if (result === 'lost' && canUseUdp) links.probe(address, 'packet', finish);
      else finish(result);
    });
  }

  #onResult(result: ProbeResult, startedAtMs: number): void {
    this.#pending = null;
    this.#probedAtMs = startedAtMs;
    if (result === 'passed') [this.#hasAnswered, this.#failures] = [true, 0];
    if (result !== 'lost') return;
    if (this.#failures === 0) this.#failingSinceMs = startedAtMs;
    this.#failures += 1;
  }
}
