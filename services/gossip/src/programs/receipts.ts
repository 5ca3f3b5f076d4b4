/**
 * Answers the receipt requests of programs (PROTOCOL 7.21). A job ends as soon as it has its receipt, and a relay that is killed
 * at that moment would take the job's events with it unnoticed. So a relay does not confirm a fresh batch itself. The relay
 * forwards the request to another peer, and passes that peer's receipt on to the job.
 */
import type { Outbox } from '../dissemination/outbox.ts';
import { kinds } from '../format/bundle.ts';
import { type NodeId, toHex } from '../format/bytes.ts';
import { protocolCapabilities } from '../format/capabilities.ts';
import type { Receipt } from '../format/message.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { PeerConnection } from '../state/peers.ts';
import type { EventLog } from './event-log.ts';

type ReceiptListener = (peer: PeerConnection, receipt: Receipt) => void;

export class Receipts {
  readonly #context: Context;
  readonly #outbox: Outbox;
  readonly #log: EventLog;
  readonly #onOwnReceipt: ReceiptListener;
  #peerIndex = 0;

  constructor(context: Context, outbox: Outbox, log: EventLog, onOwnReceipt: ReceiptListener) {
    this.#context = context;
    this.#outbox = outbox;
    this.#log = log;
    this.#onOwnReceipt = onOwnReceipt;
  }

  onRequest(peer: PeerConnection, request: Receipt): void {
    if (hasPrefix(peer.id, request)) return this.#answerProgram(peer, request);
    // The program would take an incomplete receipt for a loss at the relay, and would send the bundles again.
    if (this.#heldOf(request).length === request.sequences.length)
      this.#outbox.send(peer, { ...request, type: 'receipt' });
  }

  onReceipt(peer: PeerConnection, receipt: Receipt): void {
    const { config, peers } = this.#context;
    if (hasPrefix(config.self, receipt)) return this.#onOwnReceipt(peer, receipt);
    const program = peers.connected().find(({ id }) => hasPrefix(id, receipt));
    const sequences = this.#heldOf(receipt);
    if (program !== undefined && sequences.length > 0)
      this.#outbox.send(program, { ...receipt, type: 'receipt', sequences });
  }

  #answerProgram(program: PeerConnection, request: Receipt): void {
    const { peers, capabilities, nowMs } = this.#context;
    const held = this.#heldOf(request);
    const others = peers
      .connected()
      .filter((peer) => peer !== program && capabilities.peerHas(peer, protocolCapabilities.keepsEvents));
    const logged = this.#log.findByPrefix(request.prefix)?.find(request.incarnation)?.batches ?? [];
    const asked = new Set(held);
    const batches = logged.filter(({ stored }) => asked.has(stored.bundle.sequence));
    // The other peers may be stalled, which must not make the job fail. So this member alone confirms an older batch.
    const fresh = batches.filter(({ arrivedAtMs }) => others.length > 0 && nowMs < arrivedAtMs + limits.freshBatchMs);
    if (fresh.length > 0) {
      const other = others[this.#peerIndex++ % others.length] as PeerConnection;
      this.#outbox.send(other, { ...request, type: 'receipt-request', sequences: held });
      if (fresh.length === batches.length && held.length === request.sequences.length) return;
    }
    for (const { stored } of fresh) asked.delete(stored.bundle.sequence);
    this.#outbox.send(program, { ...request, type: 'receipt', sequences: [...asked] });
  }

  /** Returns the sequences of the listed bundles that this member has. */
  #heldOf({ prefix, incarnation, sequences }: Receipt): number[] {
    const origin = this.#context.origins.findByPrefix(prefix);
    // This member may know the credential from an earlier incarnation, but could not pass a bundle on to a member that does not.
    if (origin?.currentBundle(kinds.credential) === undefined) return [];
    const held = this.#log.bundlesOf(origin.id, incarnation);
    return sequences.filter((sequence) => held.has(sequence));
  }
}

function hasPrefix(id: NodeId | null, { prefix }: Receipt): boolean {
  return id?.startsWith(toHex(prefix)) === true;
}
