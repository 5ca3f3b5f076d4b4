import { describeRefusal, isRefusedHere } from '../members/refusals.ts';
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

export interface Situation {
  readonly peers: number;
  /** Some other node is still believed to be running. */
  readonly isOtherPresent: boolean;
  /** Some other node is known, in whatever state. */
  readonly isOtherKnown: boolean;
  /** Seed nodes are configured, but none of their names resolves. */
  readonly areSeedsUnresolved: boolean;
  /** Seed nodes are configured, but none of them is a running member. */
  readonly lacksRunningSeed: boolean;
}

/**
 * Decides whether this node is cut off from the network: it has no peers, although other nodes should be running. A
 * node is not cut off if it is the only node, or if all others were shut down cleanly. A host that knows no other node
 * and gets no answer from its seeds is only waiting, because the other hosts may not have been invited yet.
 */
export class Isolation {
  readonly #areSeedsRunningNodes: boolean;
  /** Since when this node has had no peers. */
  #aloneSince: Now;
  #hasHadPeers = false;
  #hasDialFailed = false;
  #wasRefused = false;
  #cutOffSince: Now | null = null;
  #waitingSince: Now | null = null;
  #noSeedSince: Now | null = null;
  /** When each present connection was opened, on the monotonic clock. */
  readonly #openedAtMs = new Map<number, number>();

  constructor(startedAt: Now, areSeedsRunningNodes = false) {
    this.#areSeedsRunningNodes = areSeedsRunningNodes;
    this.#aloneSince = startedAt;
  }

  /** When this node was cut off; null while it is not cut off. */
  get cutOffSince(): Now | null {
    return this.#cutOffSince;
  }

  /** Since when this node has waited for its first peer; null while it does not wait. */
  get waitingSince(): Now | null {
    return this.#waitingSince;
  }

  /** Since when none of the seeds has been a running member; null while one is, and while this node has no peer. */
  get noSeedSince(): Now | null {
    return this.#noSeedSince;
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
      this.#wasRefused ||= describeRefusal(event.reason) !== null || isRefusedHere(event.reason);
      return;
    }
    this.#hasHadPeers = true;
    this.#aloneSince = now;
  }

  /** Re-evaluates the state of this node, and returns true if the node has become cut off or is no longer cut off. */
  update({ peers, isOtherPresent, isOtherKnown, areSeedsUnresolved, lacksRunningSeed }: Situation, now: Now): boolean {
    const aloneMs = now.monotonicMs - this.#aloneSince.monotonicMs;
    const isAlone = peers === 0 && aloneMs >= isolationGraceMs;
    const hasFailedToJoin =
      !this.#hasHadPeers && (this.#hasDialFailed || (areSeedsUnresolved && aloneMs >= resolutionGraceMs));
    // Having no peers means "cut off" only if this node should have peers. It should if it knows of other running
    // nodes, or if it has failed to join a network that certainly runs.
    const expectsPeers = isOtherPresent || (hasFailedToJoin && (this.#wasRefused || this.#areSeedsRunningNodes));
    const isCutOff = isAlone && expectsPeers;
    this.#waitingSince = isAlone && hasFailedToJoin && !expectsPeers && !isOtherKnown ? this.#aloneSince : null;
    this.#noSeedSince = peers > 0 && lacksRunningSeed ? (this.#noSeedSince ?? now) : null;
    if (isCutOff === (this.#cutOffSince !== null)) return false;
    this.#cutOffSince = isCutOff ? this.#aloneSince : null;
    return true;
  }
}

/** Words the start and the end of a time without peers. If certificates have expired, the line may be intact. */
export function describeIsolation(
  self: string,
  members: readonly { readonly id: string; readonly isExpired: boolean }[],
): { readonly start: string; readonly end: string } {
  const others = members.filter(({ id }) => id !== self);
  const alone = 'has no connection to any other node';
  const end = 'is no longer alone';
  if (members.some(({ id, isExpired }) => id === self && isExpired))
    return { start: `${alone}, because its certificate has expired`, end };
  if (others.length > 0 && others.every(({ isExpired }) => isExpired))
    return { start: `${alone}, because their certificates have expired`, end };
  return { start: `is cut off: it ${alone}`, end: 'is no longer cut off' };
}
