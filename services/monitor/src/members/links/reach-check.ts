/**
 * Checks whether a peer's address that once answered still answers. An address that never answered, as behind a NAT or
 * a firewall, is not reported as unreachable.
 */
import type { Address } from '@starling/gossip';
import type { ProbeResult } from '@starling/runtime';
import type { Links } from '../../core/feature/links.ts';

/** A peer counts as unreachable after this many failed probes in a row. Each probe sends six packets. */
const minFailures = 3;
/**
 * The time at which a peer published a record is only an estimate, which ignores network delay. This margin allows for
 * the error.
 */
const ageErrorMs = 2_000;

export class ReachCheck {
  readonly #windowMs: number;
  #hasAnswered = false;
  #failures = 0;
  #failingSinceMs = 0;
  #publishedAtMs = Number.NEGATIVE_INFINITY;
  #probedAtMs = Number.NEGATIVE_INFINITY;
  /** Identifies the probe in progress. If this field is cleared, the result of that probe is ignored. */
  #pending: object | null = null;

  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  get isCut(): boolean {
    // Probes also fail if the peer is dead. So blame the network path only if the peer is known to be alive: it has
    // published a record since the probes began to fail, and other nodes have relayed that record.
    return (
      this.#hasAnswered && this.#failures >= minFailures && this.#publishedAtMs > this.#failingSinceMs + ageErrorMs
    );
  }

  /** Returns true if the current run of failed probes began before `atMs`. */
  wasFailingBefore(atMs: number): boolean {
    return this.#failures > 0 && this.#failingSinceMs < atMs;
  }

  /** Notes that the peer was alive at this time, because a record that it published has arrived by some route. */
  onPublished(atMs: number): void {
    this.#publishedAtMs = Math.max(this.#publishedAtMs, atMs);
  }

  /** Forgets the failed probes. They say nothing about the path if the peer is connected again, or is itself down. */
  forgive(): void {
    this.#failures = 0;
    this.#pending = null;
  }

  /**
   * Returns true if the peer's address should be probed now. `intervalMs` is the time between probes for a peer that
   * answers probes but is not connected.
   */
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
      // If the TCP probe fails, try UDP. Do so only if the address has answered before or was found by peer discovery.
      // Any other address may belong to a NAT gateway, which would drop the UDP probe.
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
