/**
 * Measures the packet loss of one link. Ordinary traffic has too few packets for an exact figure, so when it suggests
 * loss, the node sends bursts of pings. Two lossy bursts in a row mark the link as bad, and two clean bursts mark it as
 * good again.
 */
import type { LossReading, PacketCount } from '@starling/runtime';
import type { LinkFault } from './record.ts';

/**
 * How many pings are sent in each direction to measure packet loss once. Two measurements of this size are enough to
 * distinguish 5 % loss from 1 % loss.
 */
export const burstEchoes = 200;
/** The loss ratio is averaged over at most this many recent bursts of echo packets. */
const maxBursts = 4;
const noPackets: PacketCount = { packets: 0, lost: 0 };
const noLoss: LossReading = { traffic: noPackets, sent: noPackets, received: noPackets };

export function ratioOf({ packets, lost }: PacketCount): number {
  return packets <= 0 ? 0 : Math.min(1, Math.max(0, lost / packets));
}

export function sumOf(readings: readonly LossReading[]): LossReading {
  return readings.reduce(add, noLoss);
}

function add(a: LossReading, b: LossReading): LossReading {
  return {
    traffic: addCounts(a.traffic, b.traffic),
    sent: addCounts(a.sent, b.sent),
    received: addCounts(a.received, b.received),
  };
}

function addCounts(a: PacketCount, b: PacketCount): PacketCount {
  return b === noPackets ? a : { packets: a.packets + b.packets, lost: a.lost + b.lost };
}

/**
 * Returns true if a link may be losing packets: in one direction, at least `minLost` packets were lost, and the loss
 * ratio exceeds half of `threshold`.
 */
export function isSuspicious({ traffic, sent, received }: LossReading, threshold: number, minLost = 2): boolean {
  const isHigh = (count: PacketCount): boolean => count.lost >= minLost && ratioOf(count) > threshold / 2;
  return isHigh(traffic) || isHigh(sent) || isHigh(received);
}

/**
 * Returns true if the loss exceeds the threshold by more than 1.5 standard deviations, which is unlikely to be chance.
 */
function isSignificant({ packets, lost }: PacketCount, threshold: number): boolean {
  return lost > packets * threshold + 1.5 * Math.sqrt(packets * threshold);
}

export class LossWindow {
  readonly #windowMs: number;
  /** The packet and loss counts of the current and of the previous evaluation window. */
  #current = noLoss;
  #previous = noLoss;
  #currentUntilMs = Number.NEGATIVE_INFINITY;
  #burst: { counts: LossReading; readonly untilMs: number } | null = null;
  #nextBurstAtMs = Number.NEGATIVE_INFINITY;
  #lossyBursts: LossReading[] = [];
  #wasBurstClean = false;
  /**
   * The link counts as lossy until this time. Each measurement that confirms the packet loss extends the time. Null
   * while the link is good.
   */
  #badUntilMs: number | null = null;
  /** The packet and loss counts of the current and the previous evaluation window, added up. */
  recent = noLoss;

  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  get isBursting(): boolean {
    return this.#burst !== null;
  }

  get isBad(): boolean {
    return this.#badUntilMs !== null;
  }

  get fault(): Extract<LinkFault, { fault: 'loss' }> | null {
    if (!this.isBad) return null;
    const { sent, received } = sumOf(this.#lossyBursts);
    return { fault: 'loss', sentLossRatio: ratioOf(sent), receivedLossRatio: ratioOf(received) };
  }

  /**
   * Updates the link's packet loss with new packet counts. `reading` is null if loss cannot be measured. `threshold` is
   * null if the alert rule for packet loss is switched off.
   */
  update(reading: LossReading | null, threshold: number | null, nowMs: number): void {
    if (nowMs >= this.#currentUntilMs) {
      [this.#previous, this.#current] = [this.#current, noLoss];
      this.#currentUntilMs = nowMs + this.#windowMs;
    }
    if (reading !== null) this.#current = add(this.#current, reading);
    this.recent = add(this.#current, this.#previous);
    if (threshold === null || (this.#badUntilMs !== null && nowMs >= this.#badUntilMs)) this.#acquit(nowMs);
    if (reading === null || threshold === null) {
      this.#burst = null;
      return;
    }
    this.#continueBurst(reading, threshold, nowMs);
    if (this.#lossyBursts.length > 0 || isSuspicious(this.recent, threshold)) this.suspect(nowMs);
  }

  /** Starts a burst of echo packets to measure the link's loss, unless a burst ran recently. */
  suspect(nowMs: number): void {
    if (nowMs >= this.#nextBurstAtMs) this.#burst ??= { counts: noLoss, untilMs: nowMs + 2 * this.#windowMs };
  }

  #continueBurst(reading: LossReading, threshold: number, nowMs: number): void {
    const burst = this.#burst;
    if (burst === null) return;
    burst.counts = add(burst.counts, reading);
    const isComplete = Math.min(burst.counts.sent.packets, burst.counts.received.packets) >= burstEchoes;
    if (!isComplete && nowMs < burst.untilMs) return;
    this.#burst = null;
    if (isComplete) this.#judge({ ...burst.counts, traffic: noPackets }, threshold, nowMs);
    else this.#nextBurstAtMs = nowMs + this.#windowMs;
  }

  #judge(counts: LossReading, threshold: number, nowMs: number): void {
    const { isBad } = this;
    if (!isSuspicious(counts, threshold, 1)) {
      if (isBad && !this.#wasBurstClean) this.#wasBurstClean = true;
      else this.#acquit(nowMs);
      return;
    }
    this.#wasBurstClean = false;
    this.#lossyBursts = [...this.#lossyBursts, counts].slice(-maxBursts);
    if (this.#lossyBursts.length < 2) return;
    const { sent, received } = sumOf(this.#lossyBursts);
    if (isBad || isSignificant(sent, threshold) || isSignificant(received, threshold)) {
      this.#badUntilMs = nowMs + 3 * this.#windowMs;
      this.#nextBurstAtMs = nowMs + (2 / 3) * this.#windowMs;
    } else if (this.#lossyBursts.length === maxBursts) this.#acquit(nowMs);
  }

  #acquit(nowMs: number): void {
    this.#badUntilMs = null;
    this.#lossyBursts = [];
    this.#wasBurstClean = false;
    this.#nextBurstAtMs = nowMs + this.#windowMs;
  }
}
