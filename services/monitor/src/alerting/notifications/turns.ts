/**
 * Several nodes can send the same notification, so they take turns. This file decides their order for each kind of
 * finding, and how long a node waits for another (PROTOCOL 8.11).
 *
 * @clause 8.11 Claims and turns
 * Among the members alive that publish notifications (4.10), the problems of one cause are sent by the node with the
 * lowest SHA-256 over the cause, a zero byte and its node id as text. While other members are suspect, each sender
 * waits up to 10 s before it announces failed members, so that one message names them all. Only a node itself knows
 * that it is cut off, so it sends that at once. If no record shows within 5 s that people were notified, the next
 * sender sends, and so on. People count as notified when the first receiver has taken the message.
 *
 * From 1 s before the request until a receiver has taken the message, the sender _claims_ the cause in its sender
 * record. Of two senders that claim a cause, the later in the order withdraws. While the records of other senders
 * arrive late, every sender but the first claims earlier by twice that delay, at most by 30 s. The other senders wait
 * for a claim, at most 90 s; 2.5 s after it, the turns continue with the next sender. The claim of a suspect or failed
 * sender holds until that sender has been silent for 45 s. A sender that has stalled repeats its wait of 1 s. For five
 * minutes after a stall of a sender (kind 83), that sender and the later senders wait longer by twice the longest such
 * stall, at most by 40 s in all. In these five minutes, the stalled sender keeps its place in the order during 120 s of
 * silence.
 *
 * So a message is never lost while one sender lives. A message is sent twice only
 *
 * - if a sender dies or stalls for 45 s before its record spreads;
 * - on both sides of a partition;
 * - if two claims cross, and take half a second longer to spread than recent records did.
 *
 * A critical problem of at least 30 s that has ended without a notification while a sender stalled is announced
 * afterwards, which raises its number by two. The word `incident` takes the place of every cause except `cut-off`, and
 * victims are announced with their cause.
 */
import { createHash } from 'node:crypto';
import type { NodeId } from '@starling/gossip';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import type { SenderState } from '../../records/notification-records.ts';

/** The time that a node gets to send a notification, before the next node in line sends it instead. */
export const turnMs = 5_000;
/**
 * If this node or a sender before it stalls, this node waits two stalls longer, in which a message is sent and reported.
 * This limit holds for all turns together.
 */
const maxExtraTurnMs = 40_000;
/** After a stall of this length, a claim of this node may not have reached the other senders yet. */
const minStallMs = 1_500;
/**
 * How many nodes retry a failed notification and repeat alerts to Alertmanager, in case one node cannot reach the
 * service.
 */
export const activeSenders = 3;
/**
 * A node tells the others this long in advance that it will send a notification, so that two nodes do not both send it.
 */
const claimAheadMs = 900;
/**
 * Other nodes wait at most this long for a node that says it is sending, so that a stuck node cannot block
 * notifications.
 */
const maxClaimMs = 90_000;
/**
 * The first three nodes in the sending order retry a failed notification without an extra delay. Any later node waits
 * this long, multiplied by its position in the order.
 */
const retryStepMs = 60_000;
/**
 * Each node retries failed notifications in its own time slot. Otherwise, when the service comes back, several nodes
 * would deliver the same message at once. The slots are this far apart, so that the others hear of a delivery before
 * their turn.
 */
const retrySlots = { count: 4, lengthMs: 3_000, openMs: 2_000 } as const;

interface Claim {
  readonly sender: NodeId;
  readonly firstMs: number;
  readonly lastMs: number;
}

export class Turns {
  readonly #self: NodeId;
  #others: readonly NodeId[] = [];
  /** For each kind of finding, the order in which the notifying nodes take their turns. */
  readonly #orders = new Map<string, readonly NodeId[]>();
  /** The kinds of findings about which another node is sending a notification, or was a moment ago. */
  readonly #claims = new Map<string, Claim>();
  /**
   * Maps a kind of finding to the other node that says it is sending notifications for that kind. If several nodes say
   * so, the map holds the node that comes first in the sending order.
   */
  #claimants: ReadonlyMap<string, NodeId> = new Map();
  /**
   * The kinds of findings for which this node has told the others that it is sending notifications. Each value has the
   * time at which it first told them.
   */
  #ownClaims: ReadonlyMap<string, { atMs: number; wasRenewed: boolean }> = new Map();

  constructor(self: NodeId) {
    this.#self = self;
  }

  get hasOtherSenders(): boolean {
    return this.#others.length > 0;
  }

  /**
   * Records which other nodes are sending notifications, and for which kinds of findings. `others` lists the other live
   * notifying nodes, and `states` holds what each of them has published.
   */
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

  /**
   * Repeats the wait after each claim, so that this node first reads what has arrived during a stall. The wait is repeated
   * only once, because a node that always stalls must still send.
   */
  onStalled(stallMs: number, nowMs: number): void {
    if (stallMs < minStallMs) return;
    for (const claim of this.#ownClaims.values())
      if (!claim.wasRenewed) Object.assign(claim, { atMs: nowMs, wasRenewed: true });
  }

  /** Sets the kinds of findings about which this node is sending notifications now. */
  claim(causes: readonly string[], nowMs: number): void {
    this.#ownClaims = new Map(
      causes.map((cause) => [cause, this.#ownClaims.get(cause) ?? { atMs: nowMs, wasRenewed: false }]),
    );
  }

  /**
   * Returns true if this node has the right to notify about this kind of finding. It has that right if it has told the
   * other nodes that it is sending, and no node earlier in the sending order has done so too.
   */
  holdsClaim(cause: string): boolean {
    const rival = this.#claimants.get(cause);
    return this.#ownClaims.has(cause) && (rival === undefined || this.rank(cause) <= this.rank(cause, rival));
  }

  /**
   * Before sending a notification, a node tells the other nodes and waits briefly, in case another node is about to
   * send it too. Returns true during that wait.
   */
  isClaimPending(cause: string, nowMs: number, recordDelayMs: number): boolean {
    const waitMs = claimAheadMs + (this.rank(cause) === 0 ? 0 : 2 * recordDelayMs);
    return this.hasOtherSenders && !isLocal(cause) && nowMs < (this.#ownClaims.get(cause)?.atMs ?? nowMs) + waitMs;
  }

  /**
   * Returns a node's position in the line for notifying about this kind of finding; 0 is first. The default is this
   * node.
   */
  rank(cause: string, sender = this.#self): number {
    if (isLocal(cause)) return 0;
    const order = this.#orders.get(cause) ?? orderOf([this.#self, ...this.#others], cause);
    this.#orders.set(cause, order);
    return Math.max(0, order.indexOf(sender));
  }

  /** Returns how long this node waits for the senders before it. */
  delayMs(cause: string, stallMsOf: (sender: NodeId) => number): number {
    const rank = this.rank(cause);
    const involved = rank === 0 ? [] : (this.#orders.get(cause) ?? []).slice(0, rank + 1);
    return rank * turnMs + extraTurnMsOf(involved.map(stallMsOf));
  }

  /** Returns the longest time that stalls add to the turn of any sender. */
  longestExtraMs(stallMsOf: (sender: NodeId) => number): number {
    return this.hasOtherSenders ? extraTurnMsOf([this.#self, ...this.#others].map(stallMsOf)) : 0;
  }

  /**
   * Returns the extra delay before this node retries a failed notification, so that several nodes do not retry at once.
   */
  retryDelayMs(cause: string, wallMs: number): number {
    const { count, lengthMs, openMs } = retrySlots;
    const isOwnSlot = (wallMs + this.rank('') * lengthMs) % (count * lengthMs) < openMs;
    if (this.hasOtherSenders && !isOwnSlot) return Number.POSITIVE_INFINITY;
    return this.rank(cause) < activeSenders ? 0 : this.rank(cause) * retryStepMs;
  }

  /**
   * Returns true if this node must wait, because another node is sending the notifications for this kind of finding. If
   * that node gives up, the following nodes in the sending order take over one by one. A claim that ended
   * well before the notification was queued concerned another notification.
   */
  isWaiting(cause: string, nowMs: number, queuedAtMs = Number.NEGATIVE_INFINITY): boolean {
    const claim = this.#claims.get(cause);
    if (claim === undefined || queuedAtMs > claim.lastMs + turnMs) return false;
    const count = this.#others.length + 1;
    const turns = (this.rank(cause) - this.rank(cause, claim.sender) + count) % count;
    return nowMs <= claim.lastMs + Math.max(0, turns - 0.5) * turnMs;
  }
}

function extraTurnMsOf(stallsMs: readonly number[]): number {
  return Math.min(maxExtraTurnMs, 2 * Math.max(0, ...stallsMs));
}

function orderOf(senders: readonly NodeId[], cause: string): NodeId[] {
  const hashOf = (node: NodeId): string => createHash('sha256').update(`${cause}\0${node}`).digest('hex');
  const hashed = senders.map((node) => ({ node, hash: hashOf(node) }));
  return hashed.sort((a, b) => (a.hash < b.hash ? -1 : 1)).map(({ node }) => node);
}

/**
 * Returns true for a finding that only this node can know, so that it need not wait for other nodes before notifying.
 */
function isLocal(cause: string): boolean {
  return kindOf(cause).isLocal === true;
}
