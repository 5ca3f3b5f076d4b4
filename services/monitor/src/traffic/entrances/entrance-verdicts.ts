/**
 * Evaluates the entrances. A verdict on which all probers agree stays the same object until a record with that entrance
 * is replaced, so the work follows the changes, also while hundreds of entrances are down.
 */
import { zoneOf } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { FinderView } from '../../core/findings/finder.ts';
import { consentingNodes } from '../../core/policy/outside-probers.ts';
import { agreedEntrances } from '../../records/entrances/agreed.ts';
import { nodeById } from '../../platform/node-by-id.ts';
import { slotMs } from '../../platform/probes/strip.ts';
import type { Assignment } from '../checks/assignment.ts';
import { assignmentOfEntrances } from './entrance-checks.ts';
import { derived } from '../../platform/derived.ts';
import { publicCheckOf } from './outside-witnesses.ts';
import { isFailure } from '../../platform/probes/outcomes.ts';
import { sideOf } from '../../records/side.ts';
import { checkQualityKind, errorPagesKind, steadyVotesKind, votesKind } from '../checks/record.ts';
import { areVotesFresh, type CheckVerdict, verdictsOf } from '../checks/verdicts.ts';

type Entries = readonly { readonly check: number }[] | undefined;

export class EntranceVerdicts {
  #assignment: Assignment = new Map();
  #probers: readonly NodeId[] = [];
  /** The inputs on which all verdicts depend. */
  #commonInputs: readonly unknown[] = [];
  /** The entries of the probers' records. Each entry concerns one verdict. */
  #records: readonly Entries[] = [];
  #evaluatedAtMs = 0;
  /** The reusable verdicts, by the ids of their checks. */
  readonly #settled = new Map<number, CheckVerdict>();
  /** The last result for the present assignment. */
  #verdicts: readonly CheckVerdict[] | null = null;

  evaluate(view: FinderView): readonly CheckVerdict[] {
    const nowMs = Date.parse(view.asOf.time);
    const assignment = assignmentOfEntrances(agreedEntrances(view).shown);
    if (assignment !== this.#assignment) this.#setAssignment(assignment);
    this.#dropOutdated(view, nowMs);
    if (this.#verdicts !== null && this.#settled.size === assignment.size) return this.#verdicts;
    const checks = [...assignment.keys()];
    const outdated = new Map(assignment);
    this.#settled.forEach(({ check }) => outdated.delete(check));
    const evaluated = new Map(verdictsOf(outdated, view).map((verdict) => [verdict.check, verdict]));
    const verdicts = checks.map((check) => (evaluated.get(check) ?? this.#settled.get(check.id)) as CheckVerdict);
    for (const verdict of evaluated.values())
      if (isSettled(verdict, nowMs)) this.#settled.set(verdict.check.id, verdict);
    return (this.#verdicts = verdicts);
  }

  #setAssignment(assignment: Assignment): void {
    this.#assignment = assignment;
    this.#verdicts = null;
    this.#probers = [...new Set([...assignment.values()].flatMap(({ regular }) => regular))].sort();
    for (const { check } of this.#settled.values()) if (!assignment.has(check)) this.#settled.delete(check.id);
  }

  #dropOutdated(view: FinderView, nowMs: number): void {
    const inputs: unknown[] = [Math.floor(nowMs / slotMs), view.asOf.cutOffSince, this.#probers.join()];
    inputs.push(sideOf(view)?.line, sideOf(view)?.isAlone);
    const records: Entries[] = [];
    for (const id of this.#probers) {
      const { state, name, labels = {} } = nodeById(view.nodes, id) ?? {};
      const regular = view.record(votesKind, id);
      const clockOffsetMs = view.ageMs(id, nowMs);
      inputs.push(state, name, zoneOf(labels), clockOffsetMs, areVotesFresh(regular, id, view));
      records.push(regular?.votes, view.record(steadyVotesKind, id)?.votes);
      records.push(view.record(checkQualityKind, id), view.record(errorPagesKind, id));
    }
    if (nowMs < this.#evaluatedAtMs || inputs.some((input, index) => input !== this.#commonInputs[index]))
      this.#settled.clear();
    records.forEach((entries, index) => {
      const previous = this.#records[index];
      if (entries === previous) return;
      for (const { check } of [...(previous ?? []), ...(entries ?? [])]) this.#settled.delete(check);
    });
    // A failure outside the cluster becomes a warning only after some time, so its verdict is never reused.
    const failingIds = checksFailingOutside(view);
    for (const { check } of failingIds.size > 0 ? this.#settled.values() : [])
      if (check.entrance?.isOfCluster === true && failingIds.has(publicCheckOf(check.entrance).id))
        this.#settled.delete(check.id);
    this.#commonInputs = inputs;
    this.#records = records;
    this.#evaluatedAtMs = nowMs;
  }
}

const checksFailingOutside = derived((view: FinderView): ReadonlySet<number> => {
  const votes = consentingNodes(view).flatMap((id) => view.record(votesKind, id)?.votes ?? []);
  return new Set(votes.filter(({ outcome }) => isFailure(outcome)).map(({ check }) => check));
});

/** Returns true if the passing of time cannot change a verdict. A machine's own outage depends on its uptime. */
function isSettled({ check, state, places }: CheckVerdict, nowMs: number): boolean {
  if (state !== 'up' && (state !== 'down' || check.isOnEachNode)) return false;
  return (
    places.length === check.entrance?.probers.size &&
    !check.entrance.isLost &&
    places.every(
      (place) =>
        place.state === state && place.sinceMs < nowMs && (place.quality.slow ?? place.quality.unreliable) === null,
    )
  );
}
