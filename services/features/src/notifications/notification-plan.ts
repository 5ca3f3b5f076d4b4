/**
 * Decides when this node tells people of a problem, without a hub (PROTOCOL 8.11). Knows no clock and no network: the caller
 * passes the time, and sends the messages.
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
  /** Undefined for an unknown node. */
  readonly nodeOf: (node: NodeId) => SubjectNode | undefined;
  /** Adds the present silences to remembered findings. */
  readonly withSilences: (findings: readonly Finding[]) => readonly Finding[];
  /** How many senders come before this one. */
  readonly rankOf: (cause: string) => number;
  /** For how long the rule of this name must measure before it has a result. */
  readonly ruleWindowMs: (rule: string) => number;
}

/** A notification about one problem. */
export interface Announcement extends MessageItem {
  /** The counts of the problem after the delivery. */
  readonly counts: CountsByKey;
}

/** What a sender stores of a problem, to announce its end after a restart. */
export interface KnownProblem {
  /** The newest one. */
  readonly finding: Finding;
  /** The finding with its worst value; absent while the newest value is the worst. */
  readonly worst?: Finding | undefined;
  readonly zone?: string | undefined;
  /** The incarnation of its node when the finding was last seen. */
  readonly incarnation?: number | undefined;
  /** It has had a silence since the finding was last seen. */
  readonly wasSilenced?: boolean;
}

interface Problem {
  readonly keys: ProblemKeys;
  known: KnownProblem;
  /** `unknown`: the finding is gone or quiet, but that does not mean that the problem is over. */
  state: 'active' | 'unknown' | 'over';
  changedAtMs: number;
  /** The keys that people have to be told of, and since when. */
  readonly wanted: Map<string, number>;
  /** When people were told of its last beginnings. */
  toldAtMs: readonly number[];
  wasTold: boolean;
  /** Whether this process has seen the finding. Otherwise the problem may have ended long ago. */
  wasSeen?: true;
}

export const notificationTimes = {
  /**
   * A node that has just started delays messages by this time, to learn which ones others have sent, and what is silenced. It is
   * 3.5 turns, so that it never sends at the same moment as a node that started earlier.
   */
  startMs: 17_500,
  /** Problems that begin within this time share one message. Shorter ones cause none. */
  settleMs: 3_000,
  /** A message about missing nodes waits up to this long for silent ones, so that it names all that failed together. */
  maxSuspectWaitMs: 10_000,
  /** After its node has restarted, a condition has this long, plus the window of its rule, to return. */
  restartMs: 15_000,
  maxRuleWindowMs: 600_000,
  /** A problem flaps if it is announced for the third time within this time. */
  flapWindowMs: 1_800_000,
  /** A problem that flaps ends when it has stayed away for this time. */
  stableMs: 600_000,
  /** Another sender may have announced a problem at most this long before this one sees it. */
  maxLagMs: 300_000,
} as const;
const flapCount = 3;

export class NotificationPlan {
  readonly #counts: ToldCounts;
  readonly #startedAtMs: number;
  /** By `problemIdOf`. */
  readonly #problems = new Map<string, Problem>();
  /** When a node was last silent. */
  #lastSuspectAtMs = Number.NEGATIVE_INFINITY;
  /** When the next announcement is due if nothing changes. */
  nextDueMs = Number.POSITIVE_INFINITY;

  /** `stored` is what `announced` returned before a restart. */
  constructor(counts: ToldCounts, nowMs: number, stored: readonly KnownProblem[] = []) {
    this.#counts = counts;
    this.#startedAtMs = nowMs;
    for (const known of stored) this.#add(known, nowMs);
  }

  /** The problems whose beginning people were told, and not yet their end. */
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
    // Reset stale counts: if all senders left before the last occurrence ended, they would suppress this one.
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
    // Old senders count the second key only for conditions.
    const hasWorsened = finding.isCondition || (before?.severity === 'warning' && problem.wasTold);
    if (finding.severity === 'critical' && hasWorsened) want(keys.critical);
  }

  /** A host may be silenced after it has gone, when its findings can no longer show that. */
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

  /** Every sender notes the messages of all, so that all agree whether a problem flaps. */
  #noteTold(problem: Problem, nowMs: number): void {
    const isTold = this.#counts.isTold(problem.keys.begun);
    if (isTold && !problem.wasTold) problem.toldAtMs = [...problem.toldAtMs, nowMs];
    // The third beginning counts until the end has been told, however long that takes.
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
  // Receivers match the end of an alert with its start by the severity, so the severity stays the last one.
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

/** Whether the disk of an absent machine is still full is unknown. One that has left may be restarting. */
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
  // A rule over a longer time looks for a change, which a restart does not bring back.
  const ruleMs = network.ruleWindowMs(finding.cause);
  const windowMs = ruleMs <= notificationTimes.maxRuleWindowMs ? ruleMs : 0;
  return Math.max(
    isFlapping(problem) ? notificationTimes.stableMs : 0,
    hasRestarted ? notificationTimes.restartMs + windowMs : 0,
  );
}

/** It is kept for a while, since another sender may yet announce it, and this one may have to end it. */
function isObsolete({ state, wasTold, toldAtMs, changedAtMs }: Problem, nowMs: number): boolean {
  return state !== 'active' && !wasTold && toldAtMs.length === 0 && nowMs - changedAtMs > notificationTimes.maxLagMs;
}

/** The zone that all nodes of the subject share. */
function zoneOf({ subject }: Finding, { nodeOf }: NetworkProblems): string | undefined {
  const [zone, ...others] = new Set(subject.nodes.map((node) => nodeOf(node)?.zone));
  return zone === undefined || others.length > 0 ? undefined : printable(zone);
}
