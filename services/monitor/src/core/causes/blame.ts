/**
 * Finds the cause of each fault in the graph.
 *
 * A fault can be explained from below, by a fault of something that its subject needs (spread.ts and objections.ts), or
 * from beside, by a stronger fault of the same resource (beside.ts). Because a victim picks only the cause with the
 * least doubt, two unrelated faults stay apart even if they have a victim in common.
 */
import type { Finding } from '@starling/monitor/api';
import type { KindOf } from '../findings/finding-kind.ts';
import { allExceptions, type Exception, type ExceptionSwitch, holds } from '../findings/exceptions.ts';
import { compareLeads, explanationsFromBeside } from './beside.ts';
import { faultsWithLateEvidence } from './broad-faults.ts';
import { type Blame, datingLagOf, harmDeadlineOf, hasKilled } from './evidence.ts';
import { type Fault, faultsOf, type GroupingContext, isPlanned, isSuspicion, noHistory } from './fault.ts';
import type { Graph } from './graph.ts';
import { type Candidate, type Objection, objectionTo } from './objections.ts';
import { spreadFaults } from './spread.ts';

/** A fault below a victim, with the entry that has ruled the fault out as the cause of that victim. */
export interface Dismissal extends Candidate {
  readonly objection: Objection;
}

export interface Blames {
  /** The deepest cause of each fault that has a cause. */
  readonly causes: ReadonlyMap<Fault, Blame>;
  /** For each fault, the faults below it that do not explain it. */
  readonly dismissed: ReadonlyMap<Fault, readonly Dismissal[]>;
}

const clearedCauseStaysCleared: Exception<{ readonly cause: Fault; readonly areItsCausesCleared: boolean }> = {
  name: 'cleared-cause-stays-cleared',
  reason:
    'The shop has outlived the dead Redis, so neither the failed path to Redis nor a restart above Redis makes Redis the cause of the shop.',
  mends: 'Seeds: 2 of the 589 seeds from 300001 get a wrong answer without it.',
  applies: ({ cause, areItsCausesCleared }) =>
    areItsCausesCleared && (['check', 'path'].includes(cause.subject.type) || isSuspicion(cause)),
};

const preferUnsilenced: Exception<{
  readonly preferred: Fault;
  readonly other: Fault;
  readonly context: GroupingContext;
}> = {
  name: 'prefer-unsilenced',
  reason:
    'Both servers of the shop log errors, and app-1 is silenced, so app-2 is the cause and the silence hides no outage.',
  mends:
    'Hidden harm: a bad release on both servers was filed under the silenced server, and nobody was told (e1aa592b).',
  applies: ({ preferred, other, context }) =>
    context.isSilenced(other.finding) && !context.isSilenced(preferred.finding),
};

export const blameExceptions = [clearedCauseStaysCleared, preferUnsilenced] as const;

/** The result does not depend on the order of `faults`. */
export function findCauses(faults: readonly Fault[], context: GroupingContext): Blames {
  const { exceptions } = context;
  const placed = faults.filter(({ subject }) => subject.id !== '').sort(compareLeads);
  const dismissed = new Map<Fault, Dismissal[]>();
  if (placed.length < 2) return { causes: new Map(), dismissed };
  const tops = placed.map(({ subject }) => subject.id);
  const linksAt = spreadFaults(placed, tops, context);
  const besideOf = explanationsFromBeside(placed);
  const late = faultsWithLateEvidence(placed);
  const explanations = new Map<Fault, Blame[]>();
  for (const victim of placed) {
    const explaining = besideOf(victim);
    const ruledOut: Dismissal[] = [];
    for (const link of linksAt.get(victim.subject.id) ?? []) {
      if (link.cause.subject.id === victim.subject.id || link.isFailedProbe === true) continue;
      if (hasKilled(link.cause, victim) || isExpectedFailure(link.cause, victim, context)) continue;
      const candidate = { ...link, victim, context, hasLateEvidence: late.has(link.cause) };
      const objection = objectionTo(candidate);
      if (objection === undefined) explaining.push(link);
      else ruledOut.push({ ...candidate, objection });
    }
    explanations.set(victim, explaining);
    dismissed.set(victim, ruledOut);
  }
  const order = new Map(placed.map((fault, i) => [fault, i]));
  const isPreferred = (a: Blame, b: Blame): boolean =>
    holds(preferUnsilenced, { preferred: a.cause, other: b.cause, context }, exceptions);
  const parents = new Map<Fault, Blame>();
  for (const [victim, explaining] of explanations) {
    const isCleared = ({ cause }: Blame): boolean => has(dismissed.get(victim), cause) && !has(explaining, cause);
    const showsClearedCause = ({ cause }: Blame): boolean => {
      const ownCauses = leastDoubtful(explanations.get(cause) ?? []);
      const areItsCausesCleared = ownCauses.length > 0 && ownCauses.every(isCleared);
      return holds(clearedCauseStaysCleared, { cause, areItsCausesCleared }, exceptions);
    };
    // An old fault can harm late, as behind a cache, but a fault that began together with the harm is the likelier cause.
    const workedAtMs =
      victim.facts.workedAtMs ?? context.graph.workedAtMs(victim.subject.id) ?? victim.startMs - datingLagOf(victim);
    const isOutlived = ({ cause }: Blame): boolean => workedAtMs > harmDeadlineOf(cause, context);
    const isOld = (blamed: Blame): boolean =>
      isOutlived(blamed) ||
      (blamed.cause.subject.type === 'path' && leastDoubtful(explanations.get(blamed.cause) ?? []).some(isOutlived));
    const [best] = explaining
      .filter((explanation) => !showsClearedCause(explanation))
      .sort(
        (a, b) =>
          a.doubt - b.doubt ||
          Number(isPreferred(b, a)) - Number(isPreferred(a, b)) ||
          Number(isOld(a)) - Number(isOld(b)) ||
          Number(isPlannedElsewhere(a)) - Number(isPlannedElsewhere(b)) ||
          (order.get(a.cause) ?? 0) - (order.get(b.cause) ?? 0),
      );
    if (best !== undefined) parents.set(victim, best);
  }
  breakCycles(placed, parents, order);
  return { causes: rootsOf(placed, parents), dismissed };
}

/** Returns the cause of each finding that has a cause, as a node without a history and without silences sees it. */
export function blame(
  findings: readonly Finding[],
  graph: Graph,
  kindOf: KindOf,
  exceptions: ExceptionSwitch = allExceptions,
): { readonly causes: ReadonlyMap<Finding, Blame<Finding>> } {
  const context = { graph, history: noHistory, isSilenced: (): boolean => false, exceptions };
  const causes = new Map<Finding, Blame<Finding>>();
  for (const [victim, blamed] of findCauses(faultsOf(findings, kindOf), context).causes)
    causes.set(victim.finding, { ...blamed, cause: blamed.cause.finding });
  return { causes };
}

/** A check that is expected to fail around a planned stop sends no message, so it must not lead a fault that alerts. */
function isExpectedFailure({ subject, finding }: Fault, victim: Fault, { history }: GroupingContext): boolean {
  return subject.type === 'check' && history.wasExpected(finding) && !history.wasExpected(victim.finding);
}

function leastDoubtful(blames: readonly Blame[]): Blame[] {
  const leastDoubt = Math.min(...blames.map(({ doubt }) => doubt));
  return blames.filter(({ doubt }) => doubt === leastDoubt);
}

/** Returns true for a planned stop of another service. Its clients can usually spare that service, so it ranks last. */
function isPlannedElsewhere({ cause, isRemote }: Blame): boolean {
  return isRemote && isPlanned(cause);
}

function has(blames: readonly Blame[] | undefined, fault: Fault): boolean {
  return blames?.some(({ cause }) => cause === fault) === true;
}

/** In a cycle of causes, the fault that comes first in `order` loses its parent, and so becomes the cause. */
function breakCycles(faults: readonly Fault[], parents: Map<Fault, Blame>, order: ReadonlyMap<Fault, number>): void {
  const visited = new Set<Fault>();
  for (const start of faults) {
    const chain: Fault[] = [];
    let next: Fault | undefined = start;
    for (; next !== undefined && !visited.has(next); next = parents.get(next)?.cause) {
      visited.add(next);
      chain.push(next);
    }
    const cycle = next !== undefined && chain.includes(next) ? chain.slice(chain.indexOf(next)) : [];
    const [first] = cycle.sort((a, b) => (order.get(a) ?? 0) - (order.get(b) ?? 0));
    if (first !== undefined) parents.delete(first);
  }
}

/** Follows each fault's chain of causes to its end. */
function rootsOf(faults: readonly Fault[], parents: ReadonlyMap<Fault, Blame>): Map<Fault, Blame> {
  const roots = new Map<Fault, Blame>();
  for (const start of faults) {
    const chain: [Fault, Blame][] = [];
    for (let next = start, parent; !roots.has(next) && (parent = parents.get(next)); next = parent.cause)
      chain.push([next, parent]);
    for (const [fault, parent] of chain.reverse()) {
      const { cause, doubt, isRemote } = roots.get(parent.cause) ?? parent;
      roots.set(fault, { cause, doubt: Math.max(doubt, parent.doubt), isRemote: isRemote || parent.isRemote });
    }
  }
  return roots;
}
