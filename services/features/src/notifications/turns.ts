/** The order in which senders take turns for each cause, and how long a sender waits for another (PROTOCOL 8.11). */
import { createHash } from 'node:crypto';
import type { Finding } from '@starling/contract';
import type { NodeId } from '@starling/gossip';
import type { SenderState } from './record.js';

/** How long the next sender waits for the previous one. */
export const turnMs = 5_000;
/** How many senders retry a message and send reminders for a problem, in case one sender cannot reach the receiver. */
export const activeSenders = 3;
/** A sender claims a cause one tick before it sends, so that it notices a simultaneous claim of another sender. */
const claimAheadMs = 900;
/** A claim expires after this time, so that a sender that never finishes cannot block the other senders. */
const maxClaimMs = 90_000;
/** A sender ranked after the active senders delays a retry by this time for each sender ahead of it. */
const retryStepMs = 60_000;
/**
 * Senders that failed in the same moment retry in different slots of the clock, with a gap for their records to spread.
 */
const retrySlots = { count: 4, lengthMs: 3_000, openMs: 2_000 } as const;

/** The cause that decides whose turn it is. Old senders call every absence `missing`, even if its cause is known. */
export function turnCauseOf({ id, cause }: Finding): string {
  return id === 'missing' ? id : cause;
}

interface Claim {
  readonly sender: NodeId;
  readonly firstMs: number;
  readonly lastMs: number;
}

export class Turns {
  readonly #self: NodeId;
  #others: readonly NodeId[] = [];
  /** All senders in the order of their turns, by cause. */
  readonly #orders = new Map<string, readonly NodeId[]>();
  /** The causes about which other senders are sending, or were a short time ago. */
  readonly #claims = new Map<string, Claim>();
  /** For each cause that other senders claim now, the claimant whose turn comes first. */
  #claimants: ReadonlyMap<string, NodeId> = new Map();
  /** Since when this node has claimed each cause. */
  #ownClaims: ReadonlyMap<string, number> = new Map();

  constructor(self: NodeId) {
    this.#self = self;
  }

  get hasOtherSenders(): boolean {
    return this.#others.length > 0;
  }

  /** `others` are the other senders that are alive, and `states` their sender records. */
  update(others: readonly NodeId[], states: ReadonlyMap<NodeId, SenderState>, nowMs: number): void {
    if (others.length !== this.#others.length || others.some((id, i) => id !== this.#others[i])) this.#orders.clear();
    this.#others = others;
    const claimants = new Map<string, NodeId>();
    for (const [sender, { sending }] of states)
      for (const cause of sending) {
        const rival = claimants.get(cause);
        if (rival === undefined || this.rank(cause, sender) < this.rank(cause, rival)) claimants.set(cause, sender);
      }
    for (const [cause, sender] of claimants) {
      const firstMs = this.#claimants.has(cause) ? (this.#claims.get(cause)?.firstMs ?? nowMs) : nowMs;
      this.#claims.set(cause, { sender, firstMs, lastMs: Math.min(nowMs, firstMs + maxClaimMs) });
    }
    this.#claimants = claimants;
    for (const cause of this.#claims.keys())
      if (!claimants.has(cause) && !this.isWaiting(cause, nowMs)) this.#claims.delete(cause);
  }

  /** Replaces the causes that this node claims. */
  claim(causes: readonly string[], nowMs: number): void {
    this.#ownClaims = new Map(causes.map((cause) => [cause, this.#ownClaims.get(cause) ?? nowMs]));
  }

  /** Whether this node claims the cause, and no sender before it does. */
  holdsClaim(cause: string): boolean {
    const rival = this.#claimants.get(cause);
    return this.#ownClaims.has(cause) && (rival === undefined || this.rank(cause) <= this.rank(cause, rival));
  }

  /**
   * Returns true while a simultaneous claim of another sender may still be on its way. An earlier sender may claim the
   * cause until this node's claim reaches it, so a later sender also waits for `recordDelayMs` in both directions.
   */
  isClaimPending(cause: string, nowMs: number, recordDelayMs: number): boolean {
    const waitMs = claimAheadMs + (this.rank(cause) === 0 ? 0 : 2 * recordDelayMs);
    return this.hasOtherSenders && !isLocal(cause) && nowMs < (this.#ownClaims.get(cause) ?? nowMs) + waitMs;
  }

  /** Returns how many senders have their turn before `sender`, which defaults to this node. */
  rank(cause: string, sender = this.#self): number {
    if (isLocal(cause)) return 0;
    const order = this.#orders.get(cause) ?? orderOf([this.#self, ...this.#others], cause);
    this.#orders.set(cause, order);
    return Math.max(0, order.indexOf(sender));
  }

  /** How much longer than usual this node waits before it retries a message that others may also retry. */
  retryDelayMs(cause: string, wallMs: number): number {
    const { count, lengthMs, openMs } = retrySlots;
    const isOwnSlot = (wallMs + this.rank('') * lengthMs) % (count * lengthMs) < openMs;
    if (this.hasOtherSenders && !isOwnSlot) return Number.POSITIVE_INFINITY;
    return this.rank(cause) < activeSenders ? 0 : this.rank(cause) * retryStepMs;
  }

  /**
   * Returns true if this node must wait for another sender's claim. Half a turn after that claim ends, the turns
   * continue with the sender after the claimant.
   */
  isWaiting(cause: string, nowMs: number): boolean {
    const claim = this.#claims.get(cause);
    if (claim === undefined) return false;
    const count = this.#others.length + 1;
    const turns = (this.rank(cause) - this.rank(cause, claim.sender) + count) % count;
    return nowMs <= claim.lastMs + Math.max(0, turns - 0.5) * turnMs;
  }
}

function orderOf(senders: readonly NodeId[], cause: string): NodeId[] {
  const hashOf = (node: NodeId): string => createHash('sha256').update(`${cause}\0${node}`).digest('hex');
  const hashed = senders.map((node) => ({ node, hash: hashOf(node) }));
  return hashed.sort((a, b) => (a.hash < b.hash ? -1 : 1)).map(({ node }) => node);
}

/** Whether only the node itself knows of this cause. */
function isLocal(cause: string): boolean {
  return cause === 'cut-off';
}
