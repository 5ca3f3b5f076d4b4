/** The batches of events of one incarnation of an origin: which batch is next, and the recent batches (PROTOCOL 7.16). */
import type { NodeId } from '../format/bytes.ts';
import { eventsKind } from '../format/events.ts';
import type { EngineEvent } from '../output.ts';
import type { StoredBundle } from '../state/stored-bundle.ts';

export interface Batch {
  readonly number: number;
  readonly stored: StoredBundle;
  /** The sequence of the bundle with the previous batch; infinite while this batch waits, and after a gap. */
  previousSequence: number;
}

export class EventRun {
  readonly origin: NodeId;
  readonly incarnation: number;
  /** In the order of their numbers. The batches from `#next` on wait for a missing batch. */
  readonly batches: Batch[] = [];
  /** Whether this member knows from the network where its part of the run begins. */
  isAnchored: boolean;
  hasFarewell = false;
  /** Whether this member has passed on any batch. No later batch can then precede its start, whatever age a relay states. */
  hasPassedAny = false;
  /** The sequence of the last bundle with a batch that this member has passed on or skipped. */
  passedSequence = 0;
  /** The requests for a missing batch since the last progress. */
  requests = 0;
  readonly #emit: (event: EngineEvent) => void;
  #next = 1;
  /** The highest number that is known to exist. */
  #highest = 0;

  constructor(origin: NodeId, incarnation: number, isAnchored: boolean, emit: (event: EngineEvent) => void) {
    this.origin = origin;
    this.incarnation = incarnation;
    this.isAnchored = isAnchored;
    this.#emit = emit;
  }

  get hasHole(): boolean {
    return this.#next <= this.#highest;
  }

  lacks(number: number): boolean {
    return number >= this.#next && this.batches[this.#indexOf(number)]?.number !== number;
  }

  /** Notes that the batches up to this number exist. */
  expect(number: number): void {
    this.#highest = Math.max(this.#highest, number);
  }

  /** Gives up the batches up to this number without a gap, because they precede the time of this member. */
  skip(number: number, sequence: number): void {
    if (number < this.#next) return;
    this.#next = number + 1;
    this.passedSequence = sequence;
    this.#passOn();
  }

  add(batch: Batch): void {
    this.batches.splice(this.#indexOf(batch.number), 0, batch);
    this.expect(batch.number);
    this.#passOn();
  }

  /** Removes a batch from the log. A batch that still waits is passed on first. */
  remove(batch: Batch): void {
    if (batch.number >= this.#next) this.giveUp();
    this.batches.splice(this.batches.indexOf(batch), 1);
  }

  /** Reports a gap for each run of missing batches, and passes on the batches that wait behind them. */
  giveUp(): void {
    while (this.hasHole) {
      this.reportGap();
      this.#next = this.batches[this.#indexOf(this.#next)]?.number ?? this.#highest + 1;
      this.#passOn(this.#next);
    }
  }

  /** Returns the batches that follow a bundle without a gap. A peer may well have the batches behind a gap. */
  *following(sequence: number): Generator<StoredBundle> {
    let last = sequence;
    for (const { stored, previousSequence } of this.batches) {
      if (stored.bundle.sequence <= sequence) continue;
      if (previousSequence > last) return;
      last = stored.bundle.sequence;
      yield stored;
    }
  }

  reportGap(): void {
    this.#emit({ type: 'events-missed', origin: this.origin });
  }

  /** @param afterGap the number of the batch that follows a gap */
  #passOn(afterGap = 0): void {
    for (let index = this.#indexOf(this.#next); this.batches[index]?.number === this.#next; index++) {
      const batch = this.batches[index] as Batch;
      const { bundle } = batch.stored;
      if (batch.number !== afterGap) batch.previousSequence = this.passedSequence;
      this.#next += 1;
      this.passedSequence = bundle.sequence;
      this.requests = 0;
      this.hasPassedAny = true;
      this.#emit({ type: 'events-received', origin: this.origin, batch: bundle.payload(eventsKind) as Uint8Array });
    }
  }

  /** Returns the index of the first batch whose number is not below `number`. That batch is usually near the end. */
  #indexOf(number: number): number {
    let index = this.batches.length;
    while ((this.batches[index - 1]?.number ?? Number.NEGATIVE_INFINITY) >= number) index -= 1;
    return index;
  }
}
