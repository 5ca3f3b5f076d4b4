/**
 * Numbered datagrams with which both ends of a QUIC connection measure its round trip, and its loss in each direction
 * (spec/PROTOCOL.md 2.7). The library has only a smoothed round trip, and counts loss in one direction.
 */
import type { PacketCount } from '@starling/runtime';

const messageType = 255;
const echoBytes = 22;
const flags = { request: 1, answer: 2 } as const;
const at = { flags: 1, number: 2, seen: 6, lost: 10, time: 14, answeredTime: 18 } as const;
const timeUnitsPerMs = 100;
const noPackets: PacketCount = { packets: 0, lost: 0 };

export function isEcho(bytes: Uint8Array): boolean {
  return bytes[0] === messageType && bytes.length === echoBytes;
}

export function increaseOf(count: PacketCount, before: PacketCount): PacketCount {
  return { packets: count.packets - before.packets, lost: count.lost - before.lost };
}

export class Echo {
  readonly #hasSocketDropped: () => boolean;
  #number = 0;
  /** As the peer counted them. */
  #sent = noPackets;
  #received = noPackets;
  #previous = { sent: noPackets, received: noPackets };
  #roundTripMs: number | null = null;
  #isRequestDue = false;
  /** The time in the newest request that has no answer yet. */
  #answeredTime: number | null = null;

  /** @param hasSocketDropped whether the socket of this node has just dropped packets because its buffer was full */
  constructor(hasSocketDropped: () => boolean) {
    this.#hasSocketDropped = hasSocketDropped;
  }

  get isDue(): boolean {
    return this.#isRequestDue || this.#answeredTime !== null;
  }

  request(): void {
    this.#isRequestDue = true;
  }

  /** One echo for all that is due: several would share a packet, whose loss would then count several times. */
  take(nowMs: number): Uint8Array {
    const bytes = Buffer.alloc(echoBytes);
    this.#number += 1;
    bytes[0] = messageType;
    bytes[at.flags] = (this.#isRequestDue ? flags.request : 0) | (this.#answeredTime === null ? 0 : flags.answer);
    bytes.writeUInt32BE(this.#number >>> 0, at.number);
    bytes.writeUInt32BE(this.#received.packets, at.seen);
    bytes.writeUInt32BE(this.#received.lost, at.lost);
    bytes.writeUInt32BE(timeOf(nowMs), at.time);
    bytes.writeUInt32BE(this.#answeredTime ?? 0, at.answeredTime);
    this.#isRequestDue = false;
    this.#answeredTime = null;
    return bytes;
  }

  receive(bytes: Buffer, nowMs: number): void {
    const number = bytes.readUInt32BE(at.number);
    const { packets, lost } = this.#received;
    if (number <= packets) {
      // The echo was overtaken, not lost.
      this.#received = { packets, lost: Math.max(0, lost - 1) };
      return;
    }
    const gap = number - packets - 1;
    this.#received = { packets: number, lost: gap === 0 || this.#hasSocketDropped() ? lost : lost + gap };
    const seen = Math.min(bytes.readUInt32BE(at.seen), this.#number);
    this.#sent = { packets: seen, lost: Math.min(bytes.readUInt32BE(at.lost), seen) };
    const set = bytes.readUInt8(at.flags);
    if ((set & flags.request) !== 0) this.#answeredTime = bytes.readUInt32BE(at.time);
    if ((set & flags.answer) === 0) return;
    const roundTripMs = ((timeOf(nowMs) - bytes.readUInt32BE(at.answeredTime)) >>> 0) / timeUnitsPerMs;
    this.#roundTripMs = Math.min(this.#roundTripMs ?? roundTripMs, roundTripMs);
  }

  /** What was measured since the previous call. */
  read(): { readonly roundTripMs: number | null; readonly sent: PacketCount; readonly received: PacketCount } {
    const reading = {
      roundTripMs: this.#roundTripMs,
      sent: increaseOf(this.#sent, this.#previous.sent),
      received: increaseOf(this.#received, this.#previous.received),
    };
    this.#previous = { sent: this.#sent, received: this.#received };
    this.#roundTripMs = null;
    return reading;
  }
}

function timeOf(nowMs: number): number {
  return Math.floor(nowMs * timeUnitsPerMs) >>> 0;
}

/** The loss of a connection in about the last minute, from its totals. */
export class RecentLoss {
  static readonly windowMs = 60_000;
  /** Oldest first; the first one is where the window begins. */
  readonly #totals: (PacketCount & { readonly atMs: number })[] = [{ ...noPackets, atMs: Number.NEGATIVE_INFINITY }];

  /** Null if nothing was sent. The window is only as exact as the calls are frequent. */
  ratio(total: PacketCount, nowMs: number): number | null {
    const totals = this.#totals;
    if (nowMs - (totals.at(-1)?.atMs ?? 0) >= RecentLoss.windowMs / 15) totals.push({ ...total, atMs: nowMs });
    while ((totals[1]?.atMs ?? nowMs) <= nowMs - RecentLoss.windowMs) totals.shift();
    const { packets, lost } = increaseOf(total, totals[0] ?? noPackets);
    return packets === 0 ? null : Math.min(1, lost / packets);
  }
}
