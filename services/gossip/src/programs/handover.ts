/**
 * Makes sure that another member has this program's events, values and farewell (PROTOCOL 7.21). The transport does not
 * confirm delivery, so the program asks its peers for a receipt, and retransmits each bundle that the receipt does not list.
 */
import type { Outbox } from '../dissemination/outbox.ts';
import type { Unconfirmed } from '../engine-interface.ts';
import { type BundleRecord, kinds } from '../format/bundle.ts';
import { fromHex } from '../format/bytes.ts';
import { protocolCapabilities } from '../format/capabilities.ts';
import { prefixBytes } from '../format/codec.ts';
import type { Receipt } from '../format/message.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { PeerConnection } from '../state/peers.ts';
import type { StoredBundle } from '../state/stored-bundle.ts';
import type { EventLog } from './event-log.ts';

interface OwnBundle {
  readonly incarnation: number;
  readonly sequence: number;
  readonly kinds: readonly number[];
  readonly eventCount: number;
  readonly atMs: number;
  readonly hadPeers: boolean;
}

export interface HandoverListener {
  /** Sends these bundles of this member again. */
  resend(peer: PeerConnection, bundles: readonly StoredBundle[]): void;
  /** Sends a small digest once the peer's queue is empty. Returns false if the peer is busy. */
  ping(peer: PeerConnection): boolean;
}

export class BundleHandover {
  readonly #context: Context;
  readonly #outbox: Outbox;
  readonly #log: EventLog;
  readonly #listener: HandoverListener;
  /** The oldest bundle comes first. */
  #unconfirmed: OwnBundle[] = [];
  /** The bundles that were sent before the open digest of each peer that gives no receipts. */
  readonly #pinged = new WeakMap<PeerConnection, readonly OwnBundle[]>();
  #expiredEvents = 0;
  #isUrgent = false;
  #peerIndex = 0;

  constructor(context: Context, outbox: Outbox, log: EventLog, listener: HandoverListener) {
    this.#context = context;
    this.#outbox = outbox;
    this.#log = log;
    this.#listener = listener;
  }

  status(): Unconfirmed {
    return {
      events: this.#unconfirmed.reduce((sum, { eventCount }) => sum + eventCount, 0),
      hasValues: this.#unconfirmed.some(({ eventCount }) => eventCount === 0),
      wasAlone: this.#unconfirmed.some(({ hadPeers }) => !hadPeers),
      expiredEvents: this.#expiredEvents,
    };
  }

  get awaitsFarewellReceipt(): boolean {
    return (
      this.#unconfirmed.at(-1)?.kinds.includes(kinds.farewell) === true && this.#context.peers.connected().length > 0
    );
  }

  /** Call this method when the records have got their sequence. Newer values replace the unconfirmed values of their kinds. */
  add(records: readonly Pick<BundleRecord, 'kind'>[], eventCount = 0): void {
    const { incarnation, sequence, nowMs, peers } = this.#context;
    const added = records.map(({ kind }) => kind);
    const isReplaced = (older: OwnBundle): boolean =>
      older.eventCount === 0 && older.kinds.every((kind) => added.includes(kind));
    if (eventCount === 0) this.#unconfirmed = this.#unconfirmed.filter((older) => !isReplaced(older));
    this.#unconfirmed.push({
      incarnation,
      sequence,
      kinds: added,
      eventCount,
      atMs: nowMs,
      hadPeers: peers.connected().length > 0,
    });
    this.plan();
  }

  /** The program is about to stop, so it asks at once, and asks more often. */
  hurry(): void {
    this.#isUrgent = true;
    this.plan();
  }

  /** Nobody is there to get the unconfirmed bundles. */
  clear(): void {
    this.#unconfirmed = [];
  }

  /** Call this method when a peer has connected. */
  plan(): void {
    if (this.#unconfirmed.length === 0) return;
    // The request follows the bundle, which may wait for `batchMs` in the outbox.
    const waitMs = this.#isUrgent ? 2 * limits.batchMs : limits.receiptIntervalMs;
    this.#context.timers.setNoLaterThan('handover', this.#context.nowMs + waitMs);
  }

  /** Call this method when the timer `handover` is due. */
  review(): void {
    const { nowMs, timers, peers, incarnation } = this.#context;
    const hasExpired = ({ eventCount, atMs }: OwnBundle): boolean =>
      eventCount > 0 && atMs + limits.eventLogMs <= nowMs;
    for (const { eventCount } of this.#unconfirmed.filter(hasExpired)) this.#expiredEvents += eventCount;
    this.#unconfirmed = this.#unconfirmed.filter((own) => !hasExpired(own));
    const connected = peers.connected();
    const needsTimer = this.#unconfirmed.some(({ eventCount }) => eventCount > 0 || connected.length > 0);
    if (needsTimer) timers.set('handover', nowMs + (this.#isUrgent ? limits.graftDelayMs : limits.receiptIntervalMs));
    // A newer bundle may still be on its way to the peer.
    const dueAtMs = this.#isUrgent ? nowMs : nowMs - limits.receiptIntervalMs / 2;
    const due = this.#unconfirmed.filter((own) => own.incarnation === incarnation && own.atMs <= dueAtMs);
    const count = due.length === 0 ? 0 : Math.min(connected.length, this.#isUrgent ? limits.maxAnnouncers : 1);
    for (let asked = 0; asked < count; asked++)
      this.#ask(connected[this.#peerIndex++ % connected.length] as PeerConnection, due);
  }

  onReceipt(peer: PeerConnection, { incarnation, sequences }: Receipt): void {
    const { config, origins, nowMs } = this.#context;
    const confirmed = new Set(sequences);
    this.#unconfirmed = this.#unconfirmed.filter(
      (own) => own.incarnation !== incarnation || !confirmed.has(own.sequence),
    );
    const overdue = this.#unconfirmed.filter(
      (own) => own.incarnation === incarnation && own.atMs + limits.graftDelayMs <= nowMs,
    );
    if (overdue.length === 0) return;
    const held = this.#log.bundlesOf(config.self, incarnation);
    // A peer confirms nothing while it lacks the bundle with the credential.
    const credential = sequences.length === 0 ? origins.get(config.self)?.currentBundle(kinds.credential) : undefined;
    const bundles = overdue.flatMap(({ sequence }) => held.get(sequence) ?? []);
    this.#listener.resend(peer, credential === undefined ? bundles : [credential, ...bundles]);
  }

  onDigestReply(peer: PeerConnection): void {
    const pinged = this.#pinged.get(peer);
    if (pinged === undefined) return;
    this.#pinged.delete(peer);
    this.#unconfirmed = this.#unconfirmed.filter((own) => !pinged.includes(own));
  }

  #ask(peer: PeerConnection, due: readonly OwnBundle[]): void {
    const { capabilities, config, incarnation, nowMs } = this.#context;
    if (capabilities.peerHas(peer, protocolCapabilities.keepsEvents)) {
      const sequences = due.slice(0, limits.maxReceiptSequences).map(({ sequence }) => sequence);
      const prefix = (fromHex(config.self) as Uint8Array).subarray(0, prefixBytes);
      return this.#outbox.send(peer, { type: 'receipt-request', prefix, incarnation, sequences });
    }
    // A peer of an earlier release can only show that it still answers. A new connection needs time for the earlier bundles.
    const isSettled =
      nowMs >= peer.openedAtMs + limits.receiptIntervalMs && capabilities.peerHas(peer, kinds.capabilities);
    if (isSettled && this.#listener.ping(peer)) this.#pinged.set(peer, due);
  }
}
