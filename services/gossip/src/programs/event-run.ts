/** The batches of events of one incarnation of an origin: which batch is next, and the recent batches (PROTOCOL 7.16). */
import type { PeerConnection } from '../state/peers.ts';
import type { StoredBundle } from '../state/stored-bundle.ts';

export interface Batch {
  readonly number: number;
  readonly stored: StoredBundle;
  readonly arrivedAtMs: number;
}

export interface RunListener {
  onBatch(run: EventRun, batch: Batch): void;
  onGap(): void;
}

export class EventRun {
  readonly incarnation: number;
  /** In the order of their numbers. The batches from `#next` on have not been passed on yet. */
  readonly batches: Batch[] = [];
  hasFarewell = false;
  farewell: StoredBundle | null = null;
  /** The number and the creation time of the newest bundle with a batch or a farewell; the sequence is 0 without one. */
  lastSequence = 0;
  lastAtMs: number;
  /** Whether this member knows from the network where its part of the run begins. */
  isAnchored: boolean;
  /** Whether the incarnation has run since this member's start, so that its crash may have cost this member an event. */
  isWitnessed = false;
  /** Whether this member has passed on any batch. No later batch can then precede its start, whatever age a relay states. */
  hasPassedAny = false;
  /** The sequence of the last bundle with a batch that this member has passed on or skipped. */
  passedSequence = 0;
  /** The batches up to this number, in bundles up to this sequence, precede the time of this member. */
  skipped = { number: 0, sequence: 0 };
  /** The requests for a missing batch since the last progress. */
  requests = 0;
  /** When this member last passed on a peer's request for skipped batches. */
  forwardedAtMs = Number.NEGATIVE_INFINITY;
  /** The peer that has delivered the newest bundle, and so most likely has the missing batches. */
  source: PeerConnection | null = null;
  #next = 1;
  /** The highest number that is known to exist. */
  #highest = 0;
  /** The missing batches up to this number are a gap. */
  #lostUpTo = 0;
  /** An incarnation that is over without a farewell has a `missing` end while peers are asked, and then a `lost` end. */
  #end: 'settled' | 'missing' | 'lost' = 'settled';

  constructor(incarnation: number, isAnchored: boolean, nowMs: number) {
    this.incarnation = incarnation;
    this.isAnchored = isAnchored;
    this.lastAtMs = nowMs;
  }

  get hasHole(): boolean {
    return Math.max(this.#next, this.#lostUpTo + 1) <= this.#highest;
  }

  get needsRepair(): boolean {
    return this.hasHole || this.#end === 'missing';
  }

  /** The first batch that waits to be passed on. */
  get firstWaiting(): Batch | undefined {
    return this.batches[this.#indexOf(this.#next)];
  }

  has(number: number): boolean {
    return this.batches[this.#indexOf(number)]?.number === number;
  }

  awaits(number: number): boolean {
    return number >= this.#next && !this.has(number);
  }

  add(batch: Batch): void {
    this.batches.splice(this.#indexOf(batch.number), 0, batch);
    this.#highest = Math.max(this.#highest, batch.number);
  }

  remove(batch: Batch): void {
    this.batches.splice(this.batches.indexOf(batch), 1);
  }

  setFarewell(farewell: StoredBundle, batchCount: number): void {
    this.hasFarewell = true;
    this.farewell = farewell;
    this.#highest = Math.max(this.#highest, batchCount);
    this.#end = 'settled';
  }

  /** Frees what only the peers need. */
  release(): void {
    this.farewell = null;
    this.source = null;
  }

  /** Passes over the batches up to this number without a gap, because they precede the time of this member. */
  skip(number: number, sequence: number): void {
    if (number < this.#next) return;
    this.#next = number + 1;
    this.passedSequence = sequence;
    this.skipped = { number, sequence };
    this.requests = 0;
  }

  /** Notes that the incarnation is over. Without a farewell, nobody can know its last batch. */
  close(end: 'missing' | 'lost'): void {
    if (!this.hasFarewell && this.isWitnessed && this.#end !== 'lost') this.#end = end;
  }

  /** Stops waiting for the missing batches up to this number. */
  giveUpTo(number: number): void {
    this.#lostUpTo = Math.max(this.#lostUpTo, number);
    this.requests = 0;
  }

  /** Stops waiting for any batch that is known to be missing, and for the farewell. */
  giveUp(): void {
    this.giveUpTo(this.#highest);
    if (this.#end === 'missing') this.#end = 'lost';
  }

  /** Passes on the batches and the gaps that are due. Returns false if the run still waits for a batch or for its end. */
  passOn(listener: RunListener): boolean {
    while (this.#next <= this.#highest) {
      const batch = this.firstWaiting;
      if (batch?.number === this.#next) {
        this.#next += 1;
        this.passedSequence = batch.stored.bundle.sequence;
        this.requests = 0;
        this.hasPassedAny = true;
        listener.onBatch(this, batch);
      } else if (this.#next <= this.#lostUpTo) {
        this.#next = Math.min(batch?.number ?? Number.POSITIVE_INFINITY, this.#lostUpTo + 1);
        listener.onGap();
      } else {
        return false;
      }
    }
    if (this.#end === 'missing') return false;
    if (this.#end === 'lost') listener.onGap();
    this.#end = 'settled';
    return true;
  }

  /** Returns the index of the first batch whose number is not below `number`. That batch is usually near the end. */
  #indexOf(number: number): number {
    let index = this.batches.length;
    while ((this.batches[index - 1]?.number ?? Number.NEGATIVE_INFINITY) >= number) index -= 1;
    return index;
  }
}
