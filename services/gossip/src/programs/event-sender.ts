/**
 * The recent runs of one program. A run is passed on only after the earlier runs, so the events of a program keep their
 * order across its restarts (PROTOCOL 7.16).
 */
import type { NodeId } from '../format/bytes.ts';
import { eventsKind } from '../format/events.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import { type Batch, EventRun, type RunListener } from './event-run.ts';

export class EventSender implements RunListener {
  readonly id: NodeId;
  readonly prefix: Uint8Array;
  /** A forgotten origin stays here for a while, since a peer needs its credential to accept its events. Then it is null. */
  origin: Origin | null;
  /** In the order of their incarnations. */
  readonly runs: EventRun[] = [];
  readonly #context: Context;
  /** The highest incarnation that was removed from `runs`. Its events, and older events, are not delivered again. */
  #droppedIncarnation = 0;
  #passedIncarnation = 0;
  /** The run whose batches were last replaced by a gap, because they arrived after a later run. */
  #lateIncarnation = 0;

  constructor(origin: Origin, context: Context) {
    this.id = origin.id;
    this.prefix = origin.prefix;
    this.origin = origin;
    this.#context = context;
  }

  find(incarnation: number): EventRun | undefined {
    return this.runs.findLast((run) => run.incarnation === incarnation);
  }

  hasDropped(incarnation: number): boolean {
    return incarnation <= this.#droppedIncarnation;
  }

  /** Returns the run of this incarnation, and adds the run if it is new. Returns undefined if the run was dropped. */
  open(incarnation: number): EventRun | undefined {
    const known = this.find(incarnation);
    if (known !== undefined || this.hasDropped(incarnation)) return known;
    const index = this.runs.findLastIndex((run) => run.incarnation < incarnation) + 1;
    const isAnchored = this.runs[index - 1]?.isAnchored === true;
    this.runs.splice(index, 0, new EventRun(incarnation, isAnchored, this.#context.nowMs));
    if (this.runs.length > limits.maxEventRuns) this.#dropOldest();
    return this.find(incarnation);
  }

  passOn(): void {
    for (const run of this.runs) if (!run.passOn(this)) return;
  }

  /** Stops waiting for anything up to this run, and passes on what has waited. */
  giveUp(last = this.runs.at(-1)): void {
    for (const run of this.runs) if (run.incarnation <= (last?.incarnation ?? 0)) run.giveUp();
    this.passOn();
  }

  onBatch({ incarnation }: EventRun, { stored }: Batch): void {
    if (incarnation < this.#passedIncarnation) {
      if (incarnation !== this.#lateIncarnation) this.onGap();
      this.#lateIncarnation = incarnation;
      return;
    }
    this.#passedIncarnation = incarnation;
    const batch = stored.bundle.payload(eventsKind) as Uint8Array;
    this.#context.emit({ type: 'events-received', origin: this.id, batch });
  }

  onGap(): void {
    this.#context.emit({ type: 'events-missed', origin: this.id });
  }

  #dropOldest(): void {
    this.giveUp(this.runs[0]);
    this.#droppedIncarnation = this.runs.shift()?.incarnation ?? 0;
  }
}
