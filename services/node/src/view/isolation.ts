import { describeRefusal } from '@starling/features';
import type { EngineEvent, Now } from '@starling/gossip';

/**
 * A node counts as cut off only after this long without peers, since it may have just started or be about to reconnect.
 */
export const isolationGraceMs = 10_000;
/**
 * How long seed names may fail to resolve before the node counts as cut off. A new Kubernetes Service needs time to
 * appear in DNS.
 */
const resolutionGraceMs = 90_000;

/**
 * Decides whether this node is cut off from the network: it has no peers, although other nodes should be running. A
 * node is not cut off if it is the only node, or if all others were shut down cleanly.
 */
export class Isolation {
  /** Since when this node has had no peers. */
  #aloneSince: Now;
  #hasHadPeers = false;
  #hasDialFailed = false;
  #cutOffSince: Now | null = null;
  /** When each present connection was opened, on the monotonic clock. */
  readonly #openedAtMs = new Map<number, number>();

  constructor(startedAt: Now) {
    this.#aloneSince = startedAt;
  }

  /** When this node was cut off; null while it is not cut off. */
  get cutOffSince(): Now | null {
    return this.#cutOffSince;
  }

  onEvent(event: EngineEvent, now: Now): void {
    if (event.type === 'peer-up') this.#openedAtMs.set(event.connection, now.monotonicMs);
    if (event.type !== 'dial-failed' && event.type !== 'peer-down') return;
    if (event.type === 'peer-down') {
      // If the closed connection had lasted a while, this node was not isolated until now. So restart the timer that
      // measures how long the node has been without peers.
      const openedAtMs = this.#openedAtMs.get(event.connection) ?? now.monotonicMs;
      this.#openedAtMs.delete(event.connection);
      if (now.monotonicMs - openedAtMs >= isolationGraceMs) this.#aloneSince = now;
    }
    // If the other end has rejected the connection, count a failed attempt to connect, even though the handshake seemed
    // to succeed.
    if (event.type === 'dial-failed' || describeRefusal(event.reason) !== null) {
      this.#hasDialFailed = true;
      return;
    }
    this.#hasHadPeers = true;
    this.#aloneSince = now;
  }

  /**
   * Re-evaluates whether this node is cut off from the network, and returns true if that has changed.
   * @param isOtherPresent true if some other node is still believed to be running
   * @param areSeedsUnresolved true if seed nodes are configured, but none of their names resolves
   */
  update(peers: number, isOtherPresent: boolean, now: Now, areSeedsUnresolved = false): boolean {
    const aloneMs = now.monotonicMs - this.#aloneSince.monotonicMs;
    const hasFailedToJoin = this.#hasDialFailed || (areSeedsUnresolved && aloneMs >= resolutionGraceMs);
    // Having no peers means "cut off" only if this node should have peers. It should if it knows of other running
    // nodes, or if it has tried to join a network and failed.
    const expectsPeers = isOtherPresent || (!this.#hasHadPeers && hasFailedToJoin);
    const isCutOff = peers === 0 && expectsPeers && aloneMs >= isolationGraceMs;
    if (isCutOff === (this.#cutOffSince !== null)) return false;
    this.#cutOffSince = isCutOff ? this.#aloneSince : null;
    return true;
  }
}
