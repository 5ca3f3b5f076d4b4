/**
 * Checks whether an address that once answered still answers. An address that never answered, as behind a NAT or a
 * firewall, does not count as cut.
 */
import type { Address } from '@starling/gossip';
import type { Links, ProbeResult } from './links.js';

/** A path is cut after this many failed probes in a row. Each probe has six packets. */
const minFailures = 3;
/** A margin for the error in a record's age, which does not include the time on the wire. */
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
    // A dead node may count as alive for a while, so require that the node has published since the probes began to
    // fail.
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

  /** Discards the failures so far, which say nothing about the path if the node is connected or absent. */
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

  /** Probes the address with TCP first, which takes a sixth of the bytes, and with UDP only if TCP fails. */
  probe(links: Links, address: Address, nowMs: number): void {
    const pending = (this.#pending = {});
    const finish = (result: ProbeResult): void => {
      if (this.#pending === pending) this.#onResult(result, nowMs);
    };
    links.probe(address, 'connect', (result) => {
      // A NAT may pass UDP only while a connection exists, so try UDP only for an address that has answered or was
      // discovered.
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
