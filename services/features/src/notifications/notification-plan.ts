/**
 * Decides when this node sends a notification about a problem, without a central server (PROTOCOL 8.11). The caller
 * passes the time and sends the messages.
 */
import { type Finding, printable } from '@starling/contract';
import type { MemberState, NodeId } from '@starling/gossip';
import { causeOf, isAbsence } from '../causes.js';
import { measuredValueOf, withWorstOf } from '../incidents/incident.js';
import type { MessageItem } from './message.js';
import {
  type CountsByKey,
  keysOf,
  maxProblems,
  problemIdOf,
  type ProblemKeys,
  type ToldCounts,
} from './told-counts.js';
import { turnCauseOf, turnMs } from './turns.js';

export interface SubjectNode {
  readonly state: MemberState;
  readonly incarnation: number;
  readonly zone?: string | undefined;
}

export interface NetworkProblems {
  readonly findings: readonly Finding[];
  /** The present Unix time. */
  readonly wallMs: number;
  /** Looks up a node. Returns undefined for an unknown node. */
  readonly nodeOf: (node: NodeId) => SubjectNode | undefined;
  /** Adds the present silences to remembered findings. */
  readonly withSilences: (findings: readonly Finding[]) => readonly Finding[];
  /** Returns how many senders have their turn before this node. */
  readonly rankOf: (cause: string) => number;
  /** Returns how long the rule of this name must collect values before it has a result. */
  readonly ruleWindowMs: (rule: string) => number;
}

/** A notification about one problem. */
export interface Announcement extends MessageItem {
  /** The counts of the problem after the delivery. */
  readonly counts: CountsByKey;
}

/** What a sender stores of a problem, to announce its end after a restart. */
export interface KnownProblem {
  /** The newest finding of the problem. */
  readonly finding: Finding;
  /** The finding with its worst value; absent while the newest value is the worst. */
  readonly worst?: Finding | undefined;
  readonly zone?: string | undefined;
  /** The incarnation of its node when the finding was last seen. */
  readonly incarnation?: number | undefined;
  /** True if the problem has been silenced at some time since its finding was last seen. */
  readonly wasSilenced?: boolean;
}

interface Problem {
  readonly keys: ProblemKeys;
  known: KnownProblem;
  /** `unknown`: the finding is hidden or non-alerting, but the problem may still exist. */
  state: 'active' | 'unknown' | 'over';
  changedAtMs: number;
  /** The keys that need a notification, each with the time since which it has been needed. */
  readonly wanted: Map<string, number>;
  /** When the problem's recent starts were notified. These times are used to detect flapping. */
  toldAtMs: readonly number[];
  wasTold: boolean;
  /** Whether this process has seen the finding. Otherwise the problem may have ended long ago. */
  wasSeen?: true;
}

export const notificationTimes = {
  /**
   * A node that has just started delays messages by this time, to learn what other senders have sent and what is
   * silenced. The delay is 3.5 turns, so that the node never sends at the same moment as a node that started earlier.
   */
  startMs: 17_500,
  /**
   * Problems that begin within this time share one message. A problem that lasts less than this time causes no message.
   */
  settleMs: 3_000,
  /**
   * A message about missing nodes waits up to this long for silent nodes, so that it names all nodes that failed
   * together.
   */
  maxSuspectWaitMs: 10_000,
  /** After its node has restarted, a condition has this long, plus the window of its rule, to return. */
  restartMs: 15_000,
  maxRuleWindowMs: 600_000,
  /** A problem flaps if it is announced for the third time within this time. */
  flapWindowMs: 1_800_000,
  /** A problem that flaps ends when it has stayed away for this time. */
  stableMs: 600_000,
  /** Another sender may have announced a problem at most this long before this sender sees the problem. */
  maxLagMs: 300_000,
} as const;
const flapCount = 3;

export class NotificationPlan {
  readonly #counts: ToldCounts;
  readonly #startedAtMs: number;
  /** The problems by `problemIdOf`. */
  readonly #problems = new Map<string, Problem>();
  /** When a `silent` finding about any node was last seen. */
  #lastSuspectAtMs = Number.NEGATIVE_INFINITY;
  /** When the next announcement is due if nothing changes. */
  nextDueMs = Number.POSITIVE_INFINITY;

  /** `stored` is what `announced` returned before a restart. */
  constructor(counts: ToldCounts, nowMs: number, stored: readonly KnownProblem[] = []) {
    this.#counts = counts;
    this.#startedAtMs = nowMs;
    for (const known of stored) this.#add(known, nowMs);
  }

  /** The problems that have been notified as firing, and not yet as resolved. */
  get announced(): KnownProblem[] {
    return [...this.#problems.values()].filter(({ keys }) => this.#counts.isTold(keys.begun)).map(({ known }) => known);
  }

  isSilenced(finding: Finding): boolean {
    return this.#problems.get(problemIdOf(finding))?.known.finding.silence !== undefined;
  }

  /** Returns what this node has to send now. Each announcement is returned once. */
  update(network: NetworkProblems, nowMs: number): Announcement[] {
    if (network.findings.some(({ cause }) => cause === 'silent')) this.#lastSuspectAtMs = nowMs;
    const findings = new Map(network.findings.map((finding) => [problemIdOf(finding), finding]));
    for (const finding of findings.values()) if (finding.isQuiet !== true) this.#onFinding(finding, network, nowMs);
    const replaced = replacedCausesOf(network.findings);
    const waiting: { readonly problem: Problem; readonly group: string; readonly dueMs: number }[] = [];
    for (const [id, problem] of this.#problems) {
      const finding = findings.get(id);
      if (finding?.isQuiet === true) this.#setState(problem, 'unknown', nowMs);
      if (finding === undefined) {
        const isHidden = isCovered(problem.known.finding, findings, replaced) || isUnknown(problem.known, network);
        this.#setState(problem, isHidden ? 'unknown' : 'over', nowMs);
      }
      this.#noteTold(problem, nowMs);
      const readyMs = this.#readyAt(problem, network, nowMs);
      const cause = turnCauseOf(problem.known.finding);
      if (readyMs !== null && readyMs <= Math.max(nowMs, problem.changedAtMs + notificationTimes.maxSuspectWaitMs)) {
        const learnMs = readyMs < this.#startedAtMs + notificationTimes.startMs ? notificationTimes.startMs : 0;
        const dueMs = readyMs + notificationTimes.settleMs + network.rankOf(cause) * turnMs + learnMs;
        waiting.push({ problem, group: `${cause} ${problem.state}`, dueMs });
      } else if (isObsolete(problem, nowMs)) this.#problems.delete(id);
    }
    this.#updateSilences(network, nowMs);
    // The problems of one cause share a message, although they are not all found in the same moment.
    const dueGroups = new Set(waiting.filter(({ dueMs }) => dueMs <= nowMs).map(({ group }) => group));
    const later = waiting.filter(({ group }) => !dueGroups.has(group));
    this.nextDueMs = later.reduce((soonest, { dueMs }) => Math.min(soonest, dueMs), Number.POSITIVE_INFINITY);
    return waiting
      .filter(({ group }) => dueGroups.has(group))
      .map(({ problem }) => this.#announce(problem, network, nowMs));
  }

  #add(known: KnownProblem, nowMs: number): Problem {
    const keys = keysOf(known.finding);
    const problem: Problem = {
      ...{ keys, known, changedAtMs: nowMs, wanted: new Map(), toldAtMs: [], wasTold: false },
      state: 'unknown',
    };
    this.#problems.set(problemIdOf(known.finding), problem);
    return problem;
  }

  #onFinding(finding: Finding, network: NetworkProblems, nowMs: number): void {
    const existing = this.#problems.get(problemIdOf(finding));
    if (existing === undefined && this.#problems.size >= maxProblems) return;
    const known = { finding, zone: zoneOf(finding, network), incarnation: network.nodeOf(finding.node)?.incarnation };
    const problem = existing ?? this.#add(known, nowMs);
    const { keys, wanted } = problem;
    // Reset stale counts. If all senders left before the last occurrence ended, the counts would suppress the new
    // occurrence.
    if (existing === undefined)
      for (const key of [keys.begun, keys.critical]) this.#counts.reset(key, nowMs, nowMs - notificationTimes.maxLagMs);
    const before = existing?.known.finding;
    const wasSilenced = before?.silence !== undefined || existing?.known.wasSilenced === true;
    const want = (key: string): void => void wanted.set(key, wanted.get(key) ?? nowMs);
    const isNewOccurrence = problem.state === 'over' && !problem.wasTold;
    const worst = isNewOccurrence ? finding : withWorstOf(problem.known.worst ?? problem.known.finding, finding);
    problem.known = worst === finding ? known : { ...known, worst };
    problem.wasSeen = true;
    this.#setState(problem, 'active', nowMs);
    if (finding.silence !== undefined) {
      if (before?.silence === undefined) this.#counts.reset(keys.unsilenced, nowMs);
      return wanted.clear();
    }
    want(keys.begun);
    if (wasSilenced) want(keys.unsilenced);
    // Senders of earlier releases count the `critical` key only for conditions.
    const hasWorsened = finding.isCondition || (before?.severity === 'warning' && problem.wasTold);
    if (finding.severity === 'critical' && hasWorsened) want(keys.critical);
  }

  /**
   * Applies the present silences to problems in the state `unknown`. A host may be silenced after it has gone, when it
   * has no finding that could show the silence.
   */
  #updateSilences({ withSilences }: NetworkProblems, nowMs: number): void {
    const hidden = [...this.#problems.values()].filter(({ state }) => state === 'unknown');
    if (hidden.length === 0) return;
    const findings = withSilences(
      hidden.map(
        ({
          known: {
            finding: { silence: _, ...finding },
          },
        }) => finding,
      ),
    );
    for (const [i, problem] of hidden.entries()) {
      const { keys, known } = problem;
      const finding = findings[i] ?? known.finding;
      if (finding.silence !== undefined && known.finding.silence === undefined)
        this.#counts.reset(keys.unsilenced, nowMs);
      problem.known = { ...known, finding, ...(known.finding.silence !== undefined && { wasSilenced: true }) };
    }
  }

  #setState(problem: Problem, state: Problem['state'], nowMs: number): void {
    if (problem.state === state) return;
    problem.state = state;
    problem.changedAtMs = nowMs;
    problem.wanted.clear();
  }

  /** Records each notified start, whichever sender sent it, so that all senders agree on whether the problem flaps. */
  #noteTold(problem: Problem, nowMs: number): void {
    const isTold = this.#counts.isTold(problem.keys.begun);
    if (isTold && !problem.wasTold) problem.toldAtMs = [...problem.toldAtMs, nowMs];
    // Expire old starts only after the end has been notified, so that a problem stays flapping however long that takes.
    if (!isTold)
      problem.toldAtMs = isFlapping(problem)
        ? []
        : problem.toldAtMs.filter((atMs) => nowMs - atMs < notificationTimes.flapWindowMs);
    problem.wasTold = isTold;
  }

  /** When the turn of the first sender begins; null if no notification is pending. */
  #readyAt(problem: Problem, network: NetworkProblems, nowMs: number): number | null {
    const { state, changedAtMs, known } = problem;
    if (state === 'over') return problem.wasTold ? changedAtMs + endDelayMs(problem, network) : null;
    const untold = [...problem.wanted].filter(([key]) => !this.#counts.isTold(key));
    if (untold.length === 0) return null;
    const sinceMs = Math.min(nowMs, ...untold.map(([, atMs]) => atMs));
    if (!isAbsence(known.finding)) return sinceMs;
    return Math.min(Math.max(sinceMs, this.#lastSuspectAtMs), sinceMs + notificationTimes.maxSuspectWaitMs);
  }

  #announce(problem: Problem, network: NetworkProblems, nowMs: number): Announcement {
    const { keys, wanted, known } = problem;
    const { finding, zone } = known;
    if (problem.state === 'over') {
      const told = [keys.begun, keys.critical].filter((key) => this.#counts.isTold(key));
      const note = isRemoved(known, network) ? 'removed' : undefined;
      const summary = note === undefined ? summaryOf(problem, network.wallMs - (nowMs - problem.changedAtMs)) : {};
      return { finding, zone, note, status: 'ended', counts: this.#counts.queue(told, 'ended'), ...summary };
    }
    const isUnsilenced = wanted.has(keys.unsilenced) && !this.#counts.isTold(keys.unsilenced);
    const flaps = !problem.wasTold && problem.toldAtMs.length === flapCount - 1;
    const note = isUnsilenced ? 'silence-ended' : flaps ? 'flapping' : undefined;
    const counts = this.#counts.queue([...wanted.keys()], 'begun');
    return { finding, zone, note, status: 'begun', counts, ...(problem.wasTold && { isUpdate: true }) };
  }
}

/** Returns the worst value and the duration of a problem that ended at this Unix time. */
function summaryOf({ known: { finding, worst = finding }, wasSeen }: Problem, endMs: number): Partial<MessageItem> {
  const durationMs = endMs - Date.parse(finding.since ?? '');
  // Take only the text and evidence from the worst finding. Receivers match an alert's end to its start by the last
  // severity.
  const { text, sentence, evidence } = worst;
  const isPeak = measuredValueOf(worst) !== measuredValueOf(finding);
  return {
    ...(isPeak && { finding: { ...finding, text, sentence, evidence }, isPeak }),
    ...(wasSeen && durationMs >= 0 && { durationSeconds: Math.round(durationMs / 1_000) }),
  };
}

/** A finding about a zone or the network does not depend on the state of single nodes. */
function nodesOf({ finding: { subject } }: KnownProblem, { nodeOf }: NetworkProblems): (SubjectNode | undefined)[] {
  return subject.type === 'node' || subject.type === 'pair' ? subject.nodes.map(nodeOf) : [];
}

/**
 * Returns true if the problem's state is unknown because a node of its subject is absent. A node that left may be
 * restarting.
 */
function isUnknown(known: KnownProblem, network: NetworkProblems): boolean {
  const isAbsent = (node: SubjectNode | undefined): boolean => node !== undefined && node.state !== 'alive';
  return !isRemoved(known, network) && nodesOf(known, network).some(isAbsent);
}

/** A finding about the whole network replaces the findings of the same cause on every node. */
const everyNode = '*';

/** Returns the keys of the causes that present findings replace, in the form of `problemIdOf`. */
function replacedCausesOf(findings: readonly Finding[]): ReadonlySet<string> {
  return new Set(
    findings.flatMap(({ cause, subject }) => [
      ...(causeOf(cause).replaces ?? []).flatMap((id) => subject.nodes.map((node) => problemIdOf({ node, id }))),
      ...(subject.type === 'network' ? [problemIdOf({ node: everyNode, id: cause })] : []),
    ]),
  );
}

/** Whether `more-conditions`, or a finding that replaces the cause, hides the finding, so that it is not resolved. */
function isCovered(finding: Finding, present: ReadonlyMap<string, Finding>, replaced: ReadonlySet<string>): boolean {
  if (finding.isCondition && present.has(problemIdOf({ node: finding.node, id: 'more-conditions' }))) return true;
  const nodes = finding.subject.type === 'pair' ? finding.subject.nodes : [finding.node];
  if (finding.subject.type !== 'network' && replaced.has(problemIdOf({ node: everyNode, id: finding.cause })))
    return true;
  return nodes.some((node) => replaced.has(problemIdOf({ node, id: finding.cause })));
}

function isRemoved(known: KnownProblem, network: NetworkProblems): boolean {
  const isMissing = known.finding.id === 'missing';
  return nodesOf(known, network).some((node) => node === undefined || (isMissing && node.state === 'left'));
}

function isFlapping({ toldAtMs }: Problem): boolean {
  return toldAtMs.length >= flapCount;
}

function endDelayMs(problem: Problem, network: NetworkProblems): number {
  const { finding, incarnation } = problem.known;
  if (isRemoved(problem.known, network)) return 0;
  const hasRestarted = finding.isCondition && network.nodeOf(finding.node)?.incarnation !== incarnation;
  // Do not wait for a rule with a very long window. Such a rule looks for a change, which does not reappear after a
  // restart.
  const ruleMs = network.ruleWindowMs(finding.cause);
  const windowMs = ruleMs <= notificationTimes.maxRuleWindowMs ? ruleMs : 0;
  return Math.max(
    isFlapping(problem) ? notificationTimes.stableMs : 0,
    hasRestarted ? notificationTimes.restartMs + windowMs : 0,
  );
}

/**
 * Returns true if an inactive problem can be forgotten. It is kept for `maxLagMs` first, since another sender may still
 * announce it, and this sender may then have to resolve it.
 */
function isObsolete({ state, wasTold, toldAtMs, changedAtMs }: Problem, nowMs: number): boolean {
  return state !== 'active' && !wasTold && toldAtMs.length === 0 && nowMs - changedAtMs > notificationTimes.maxLagMs;
}

/** The zone that all nodes of the subject share. */
function zoneOf({ subject }: Finding, { nodeOf }: NetworkProblems): string | undefined {
  const [zone, ...others] = new Set(subject.nodes.map((node) => nodeOf(node)?.zone));
  return zone === undefined || others.length > 0 ? undefined : printable(zone);
}
