import { describeRefusal } from '@starling/features';
import type { EngineEvent, Now } from '@starling/gossip';

/** How long a node may be without peers: it may have just started, or be about to reconnect. */
export const isolationGraceMs = 10_000;

/**
 * Whether this node is cut off: it has no peers, although it knows of nodes that should be there. A network of one node is
 * not cut off, nor is a node that all others have left gracefully.
 */
export class Isolation {
  /** Since when this node has had no peers. */
  #aloneSince: Now;
  #hasHadPeers = false;
  #hasDialFailed = false;
  #cutOffSince: Now | null = null;

  constructor(startedAt: Now) {
    this.#aloneSince = startedAt;
  }

  /** Null while this node is not cut off. */
  get cutOffSince(): Now | null {
    return this.#cutOffSince;
  }

  onEvent(event: EngineEvent, now: Now): void {
    if (event.type !== 'dial-failed' && event.type !== 'peer-down') return;
    // This end may complete a handshake just before the other end rejects this node.
    if (event.type === 'dial-failed' || describeRefusal(event.reason) !== null) {
      this.#hasDialFailed = true;
      return;
    }
    this.#hasHadPeers = true;
    this.#aloneSince = now;
  }

  /** `isOtherPresent`: whether this node has another one as alive or suspect. Returns whether `cutOffSince` changed. */
  update(peers: number, isOtherPresent: boolean, now: Now): boolean {
    // Before its first connection, a node knows others only by the addresses that it dials.
    const expectsPeers = isOtherPresent || (!this.#hasHadPeers && this.#hasDialFailed);
    const isCutOff = peers === 0 && expectsPeers && now.monotonicMs - this.#aloneSince.monotonicMs >= isolationGraceMs;
    if (isCutOff === (this.#cutOffSince !== null)) return false;
    this.#cutOffSince = isCutOff ? this.#aloneSince : null;
    return true;
  }
}
