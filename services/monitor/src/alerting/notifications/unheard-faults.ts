/**
 * Hands in the critical faults that began and ended behind a cut. Only the present state crosses a line that returns, so
 * a node that hears no sender publishes such faults (records/cut-record.ts). A sender treats them as missed faults
 * (missed-faults.ts), and sends "Began and ended".
 */
import { groupBy } from '@starling/contract';
import { describePredicate, factsOf, type Finding, incidentIdOf } from '@starling/monitor/api';
import { completeFinding, type FinderView } from '../../core/findings/finder.ts';
import { type Problem, rootOf } from '../../core/incidents/problem.ts';
import type { FindingResults } from '../../core/feature/needs.ts';
import type { PolicyInForce } from '../../core/policy/policy.ts';
import { isSelected } from '../../core/policy/selector.ts';
import { cutKind, maxUnheardFaults, type UnheardFault } from '../../records/cut-record.ts';
import { derived } from '../../platform/derived.ts';
import { notificationsKind } from '../../records/notification-records.ts';
import { isHeard } from '../../records/side.ts';
import { needsLine } from './broken-line.ts';
import { deservesMessage, isDoubtful, isUntold, minDurationMs, type MissedProblem } from './missed-faults.ts';
import { keyOf, type ToldCounts } from './told-counts.ts';

/** A fault that no sender has announced within this time of the end of the cut is dropped. */
const keptMs = 3_600_000;
/** Within this time of the end of a cut, a node has learned the silences that were made on the other side. */
const learningMs = 10_000;
/** A node that has just started hears no sender until it has joined, which is no cut. */
const joiningMs = 30_000;

const hearsNoSender = derived((view: FinderView): boolean => {
  const senders = view.nodes.filter(({ id }) => view.record(notificationsKind, id) !== undefined);
  return senders.length > 0 && !senders.some((sender) => isHeard(sender, view));
});

/** Collects the faults that this node publishes. All times are on the monotonic clock. */
export class UnheardFaults {
  readonly #counts: ToldCounts;
  readonly #withSilences: FindingResults['withSilences'];
  readonly #examined = new WeakSet<Problem>();
  #faults: readonly { readonly fault: UnheardFault; readonly finding: Finding }[] = [];
  #unheardAtMs = Number.NEGATIVE_INFINITY;
  /** A fault that began before this time is older than this process, and a sender has had the time to announce it. */
  #earliestStartMs = Number.NEGATIVE_INFINITY;
  #heardSinceMs: number | undefined;
  #startedAtMs: number | undefined;

  constructor(counts: ToldCounts, withSilences: FindingResults['withSilences']) {
    this.#counts = counts;
    this.#withSilences = withSilences;
  }

  /** Returns the faults to publish. This node applies the silences, because only its own finding has all that they select. */
  update(ended: Iterable<Problem>, view: FinderView, nowMs: number): readonly UnheardFault[] {
    this.#heardSinceMs = hearsNoSender(view) ? undefined : (this.#heardSinceMs ?? nowMs);
    this.#startedAtMs ??= nowMs;
    if (this.#heardSinceMs === undefined && nowMs - this.#startedAtMs >= joiningMs) {
      const ages = view.nodes.flatMap(({ id, ageSeconds }) => (view.record(notificationsKind, id) ? ageSeconds : []));
      this.#earliestStartMs = Math.min(this.#startedAtMs, nowMs - 1_000 * Math.min(...ages) - minDurationMs);
      this.#unheardAtMs = nowMs;
    }
    if (nowMs - this.#unheardAtMs > keptMs) return (this.#faults = []);
    for (const problem of ended) {
      if (!this.#examined.has(problem) && this.#isUnheard(problem, view)) {
        const fault = describeFault(problem, this.#counts.deliveredCount(keyOf(problem.finding)));
        const others = this.#faults.filter((other) => keyOf(other.fault) !== keyOf(fault));
        this.#faults = [{ fault, finding: problem.worst }, ...others].slice(0, maxUnheardFaults);
      }
      this.#examined.add(problem);
    }
    this.#faults = this.#faults.filter(
      ({ fault, finding }) => isOwed(fault, this.#counts) && !this.#withSilences([finding], view)[0]?.silence,
    );
    return nowMs - (this.#heardSinceMs ?? nowMs) < learningMs ? [] : this.#faults.map(({ fault }) => fault);
  }

  #isUnheard(problem: Problem, view: FinderView): boolean {
    const { finding, worst, start } = problem;
    const root = rootOf(problem);
    const isLeftToCause = root !== problem && (deservesMessage(root) || isDoubtful(root.finding));
    if (needsLine(root.finding) || start.atMs < this.#earliestStartMs) return false;
    // The cut itself may have kept the probes of a shared check from their target, unless the check recovered before the line.
    const hasEndedFirst = problem.end?.outcome === 'resolved' && hearsNoSender(view);
    const isShared = finding.node === '' && (hasEndedFirst || !['dns', 'connect'].includes(factsOf(worst).phase ?? ''));
    if (start.atMs > this.#unheardAtMs || isLeftToCause || !isUntold(problem, this.#counts)) return false;
    return deservesMessage(problem) && (isShared || finding.node === view.asOf.node);
  }
}

/** Returns true until a sender has sent a message about the fault. */
function isOwed(fault: UnheardFault, counts: ToldCounts): boolean {
  return counts.deliveredCount(keyOf(fault)) <= fault.messageCount;
}

function describeFault({ worst, startMs, durationMs }: Problem, messageCount: number): UnheardFault {
  const { node, id, cause, name, text, statement } = worst;
  const subject = statement?.subject ?? '';
  const predicate = statement === undefined ? '' : describePredicate(statement, 'past');
  return {
    node,
    id,
    cause,
    name,
    text,
    subject,
    predicate,
    startMs,
    durationMs: Math.round(durationMs ?? 0),
    messageCount,
  };
}

type Report = readonly [reporter: string, fault: UnheardFault];

const allReports = derived(({ nodes, record }: FinderView): readonly Report[] =>
  nodes.flatMap(({ id }) => (record(cutKind, id)?.faults ?? []).map((fault): Report => [id, fault])),
);

/**
 * A node speaks for its own machine, and for a check that the policy gives to that node alone. Any other fault needs two
 * reporters, so that one member cannot invent that fault.
 */
function confirmedReports(reports: readonly Report[], view: FinderView, policy: PolicyInForce | null): Report[] {
  const speaksAlone = ([reporter, fault]: Report): boolean => {
    if (fault.node !== '') return fault.node === reporter;
    const check = policy?.checks.find(({ name }) => `check:${name}` === fault.id);
    const probers = view.nodes.filter((node) => check && node.stopReason !== 'retired' && isSelected(check.on, node));
    return probers.length === 1 && probers[0]?.id === reporter;
  };
  return [...groupBy(reports, ([, fault]) => keyOf(fault)).values()].flatMap((alike) => {
    const reporters = new Set(alike.flatMap(([reporter, { node }]) => (node === '' ? reporter : [])));
    const entitled = alike.filter(speaksAlone);
    return (entitled.length === 0 && reporters.size > 1 ? alike : entitled).slice(0, 1);
  });
}

/** Turns the faults that other nodes have handed in into ended problems, for the notifier of this node. */
export class HandedInFaults {
  readonly #counts: ToldCounts;
  #problems: ReadonlyMap<string, MissedProblem> = new Map();

  constructor(counts: ToldCounts) {
    this.#counts = counts;
  }

  problems(view: FinderView, policy: PolicyInForce | null, nowMs: number): Iterable<MissedProblem> {
    // A report that a sender has announced confirms no other report, so that one member cannot repeat the fault.
    const owed = allReports(view).filter(([, fault]) => isOwed(fault, this.#counts));
    this.#problems = new Map(
      confirmedReports(owed, view, policy).map((report) => {
        const key = `${keyOf(report[1])} ${report[1].messageCount}`;
        return [key, this.#problems.get(key) ?? problemOf(report, view, nowMs)];
      }),
    );
    return this.#problems.values();
  }
}

function problemOf([reporter, fault]: Report, view: FinderView, nowMs: number): MissedProblem {
  const { node, id, cause, name, subject, durationMs } = fault;
  // The reporter chooses every word, and could write about any other machine, so the message names the reporter.
  const source = `(reported by ${view.nameOf(reporter)})`;
  const predicate = `${fault.predicate} ${source}`;
  const startMs = view.localTime(reporter, fault.startMs);
  const finding = completeFinding(
    {
      subject: node === '' ? { type: 'network', nodes: [], name } : node,
      id,
      cause,
      severity: 'critical',
      text: `${fault.text} ${source}`,
      statement: subject === '' ? undefined : { subject, present: predicate, past: predicate, end: 'has recovered' },
      since: new Date(startMs).toISOString(),
    },
    view,
  );
  return {
    isHandedIn: true,
    state: 'ended',
    finding,
    worst: finding,
    startMs,
    // The record has settled that earlier messages were about earlier faults, so only a later message counts.
    start: { atMs: nowMs, stepCount: 0, skippedMs: 0, isDoubtful: false },
    durationMs,
    end: { outcome: 'resolved', atMs: view.localTime(reporter, fault.startMs + durationMs) },
    wasSeen: false,
    cause: null,
    hasVictims: false,
    hasOutlastedCause: false,
    incidentId: incidentIdOf(finding.key, startMs),
  };
}
