/**
 * Lets a finder run only when its records change or its next deadline comes.
 *
 * The tracker makes views that note what a `derived` function reads. The function's result stays valid until a record
 * of a kind that it has read changes, until the status of a node changes, or until a time comes for which it has asked
 * with `isReached`. A function that reads the present time or an age runs again for each view. So a function declares
 * no inputs, and cannot forget one.
 */
import type { AsOf, NodeStatus } from '@starling/contract';
import { setEvaluator } from '../../platform/derived.ts';
import { type FinderView, finderViewOf } from './finder.ts';
import { StableStatuses } from './stable-statuses.ts';

interface Inputs {
  /** The revision of each kind of record at its first read, by the number of the kind. */
  readonly revisions: Map<number, number>;
  /** The Unix time from which the result may differ although no record has changed. */
  deadlineMs: number;
}

interface Result extends Inputs {
  readonly value: unknown;
  /** The number of the latest view that has used the result. */
  viewNumber: number;
}

export class ViewTracker {
  readonly #revisionOf: (kind: number) => number;
  readonly #statuses = new StableStatuses(() => this.#noteDeadline(this.#nowMs));
  #results = new WeakMap<object, Result>();
  /** What the innermost running function has read so far. */
  #inputs: Inputs | null = null;
  #view: FinderView | null = null;
  #viewNumber = 0;
  #nowMs = Number.NEGATIVE_INFINITY;
  /** The fields of the latest `asOf` other than the time, as JSON. */
  #ownState = '';

  /** @param revisionOf returns a number that grows whenever any node's record of the given kind changes */
  constructor(revisionOf: (kind: number) => number) {
    this.#revisionOf = revisionOf;
  }

  /** Returns a view with the same content, which reuses the derived values of the earlier views. */
  track({ asOf, nodes: latest, record }: FinderView): FinderView {
    const nodes = this.#statuses.update(latest);
    this.#dropResultsIfChanged(asOf, nodes);
    const noteTimeRead = (): void => this.#noteDeadline(this.#nowMs);
    const view = finderViewOf(
      {
        asOf: {
          ...asOf,
          get time(): string {
            noteTimeRead();
            return asOf.time;
          },
        },
        nodes,
        record: (kind, node) => {
          const revisions = this.#inputs?.revisions;
          if (revisions?.has(kind.number) === false) revisions.set(kind.number, this.#revisionOf(kind.number));
          return record(kind, node);
        },
      },
      (deadlineMs) => this.#noteDeadline(deadlineMs),
    );
    // The graph of the previous computation may still read its view, which must not leave outdated results here.
    if (this.#view !== null) setEvaluator(this.#view, null);
    setEvaluator(view, (compute) => this.#evaluate(compute));
    this.#view = view;
    this.#viewNumber += 1;
    return view;
  }

  /** Every result depends on the statuses, on this node's own state, and on a clock that does not step back. */
  #dropResultsIfChanged({ time, ...ownFields }: AsOf, nodes: readonly NodeStatus[]): void {
    const nowMs = Date.parse(time);
    const ownState = JSON.stringify(ownFields);
    if (nodes !== this.#view?.nodes || ownState !== this.#ownState || nowMs < this.#nowMs)
      this.#results = new WeakMap();
    this.#nowMs = nowMs;
    this.#ownState = ownState;
  }

  #evaluate<Value>(compute: (view: never) => Value): Value {
    const known = this.#results.get(compute);
    const result = known !== undefined && this.#isValid(known) ? known : this.#run(compute);
    result.viewNumber = this.#viewNumber;
    // The calling function depends on all inputs of this result.
    this.#noteDeadline(result.deadlineMs);
    const revisions = this.#inputs?.revisions;
    if (revisions !== undefined)
      for (const [kind, revision] of result.revisions)
        revisions.set(kind, Math.min(revision, revisions.get(kind) ?? revision));
    return result.value as Value;
  }

  #isValid({ viewNumber, deadlineMs, revisions }: Result): boolean {
    if (viewNumber === this.#viewNumber) return true;
    for (const [kind, revision] of revisions) if (revision !== this.#revisionOf(kind)) return false;
    return this.#nowMs < deadlineMs;
  }

  #run(compute: (view: never) => unknown): Result {
    const callerInputs = this.#inputs;
    const inputs: Inputs = { revisions: new Map(), deadlineMs: Number.POSITIVE_INFINITY };
    this.#inputs = inputs;
    try {
      const value = compute(this.#view as never);
      const result = { ...inputs, value, viewNumber: this.#viewNumber };
      this.#results.set(compute, result);
      return result;
    } finally {
      this.#inputs = callerInputs;
    }
  }

  #noteDeadline(deadlineMs: number): void {
    if (this.#inputs !== null) this.#inputs.deadlineMs = Math.min(this.#inputs.deadlineMs, deadlineMs);
  }
}
