/**
 * Decides when this node sends a notification about a problem. Several nodes do this without a coordinator, and each
 * problem is still announced once (PROTOCOL 8.11).
 */
import { type Finding, printable } from '@starling/contract';
import type { MemberState, NodeId } from '@starling/gossip';
import { causeOf, isAbsence } from '../causes.js';
import { measuredValueOf, withWorstOf } from '../base/incidents/incident.js';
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
  /** Applies the current silences to findings that were seen earlier and are no longer listed. */
  readonly withSilences: (findings: readonly Finding[]) => readonly Finding[];
  /** Notifying nodes take turns. Returns how many nodes come before this node for the given kind of finding. */
  readonly rankOf: (cause: string) => number;
  /** Returns the evaluation window of the named rule: how long the rule must collect values before it can fire. */
  readonly ruleWindowMs: (rule: string) => number;
}

/** The news that one problem has fired or ended, ready to be queued for delivery. */
export interface Announcement extends MessageItem {
  /**
   * Nodes count the messages sent about each problem, and compare the counts to avoid duplicates. These are the counts
   * that this problem will have once this notification is delivered.
   */
  readonly counts: CountsByKey;
}

/** What a notifying node saves about a problem, so that it can still send the "resolved" message after a restart. */
export interface KnownProblem {
  /** The finding that describes this problem, as it was last seen. */
  readonly finding: Finding;
  /** The finding as it was when its measured value was worst. Absent if the current value is the worst so far. */
  readonly worst?: Finding | undefined;
  readonly zone?: string | undefined;
  /**
   * The affected node's incarnation (a counter of its starts) when the finding was last seen. If the incarnation
   * changes, the node has restarted.
   */
  readonly incarnation?: number | undefined;
  /** True if a silence covered the problem while its finding was not listed, for example while its node was down. */
  readonly wasSilenced?: boolean;
}

interface Problem {
  readonly keys: ProblemKeys;
  known: KnownProblem;
  /**
   * Whether the problem still exists. The state is `unknown` if the problem's finding has become non-alerting, is
   * hidden by another finding, or belongs to a node that is down.
   */
  state: 'active' | 'unknown' | 'over';
  changedAtMs: number;
  /**
   * The events that need a notification, each with the time at which it happened. There are three such events: the
   * problem fired, the problem became critical, and the problem's silence ended.
   */
  readonly wanted: Map<string, number>;
  /** The recent times at which this problem was announced as firing, for flap detection. */
  toldAtMs: readonly number[];
  wasTold: boolean;
  /**
   * True if this process has observed the problem. A problem that was only loaded from disk may have ended long ago.
   */
  wasSeen?: true;
}

export const notificationTimes = {
  /**
   * A node that has just started waits this long before it sends notifications. In that time it learns what other nodes
   * have already sent, and what is silenced. The value is deliberately not a multiple of the 5 s between the nodes'
   * turns, so that two nodes never send at the same moment.
   */
  startMs: 17_500,
  /**
   * Problems that begin within this time share one message. A problem that lasts less than this time causes no message.
   */
  settleMs: 3_000,
  /**
   * If one node is missing while other nodes are late with their reports, the notification is delayed by up to this
   * time. Nodes that failed together can then be named in one message.
   */
  maxSuspectWaitMs: 10_000,
  /**
   * After a node restarts, its alerts are called resolved only after this time plus the rule's window, since they may
   * fire again.
   */
  restartMs: 15_000,
  maxRuleWindowMs: 600_000,
  /** A problem counts as flapping if it fires for the third time within this period. */
  flapWindowMs: 1_800_000,
  /** A flapping problem is announced as resolved only after it has stayed away for this long. */
  stableMs: 600_000,
  /**
   * Another node may see a problem, and notify about it, earlier than this node. This is the largest lead that is
   * expected.
   */
  maxLagMs: 300_000,
} as const;
const flapCount = 3;

export class NotificationPlan {
  readonly #counts: ToldCounts;
  readonly #startedAtMs: number;
  /** The problems that are being tracked for notifications, by problem id. */
  readonly #problems = new Map<string, Problem>();
  /** The last time at which any node was overdue with its reports, but did not yet count as missing. */
  #lastSuspectAtMs = Number.NEGATIVE_INFINITY;
  /** When the next notification is due if nothing changes, on the monotonic clock. */
  nextDueMs = Number.POSITIVE_INFINITY;

  /** `stored` lists the problems for which a "firing" notification was sent before this node restarted. */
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

  /**
   * Compares the current findings with the tracked problems, and returns the notifications that this node must send
   * now. No notification is returned twice.
   */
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
    // When the notification for one problem is due, include all waiting problems of the same kind in that message.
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
    // If no node was running when this problem last ended, the problem is still marked as "already notified". Clear
    // that mark, or the new occurrence would never cause a notification.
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
    // Notify again when a warning becomes critical. For an alert from a threshold rule, always do so. For any other
    // finding, do so only if the warning was notified, as earlier releases do.
    const hasWorsened = finding.isCondition || (before?.severity === 'warning' && problem.wasTold);
    if (finding.severity === 'critical' && hasWorsened) want(keys.critical);
  }

  /**
   * Applies the current silences to problems whose state is unknown. For example, a host's alerts are no longer listed
   * once the host is down, but a silence that is added then must still cover them.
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

  /**
   * Records each time that the problem was announced as firing, by any node, so that all nodes agree on whether it
   * flaps.
   */
  #noteTold(problem: Problem, nowMs: number): void {
    const isTold = this.#counts.isTold(problem.keys.begun);
    if (isTold && !problem.wasTold) problem.toldAtMs = [...problem.toldAtMs, nowMs];
    // Flapping is detected from the times at which the problem fired. Drop old times only after the "resolved" message
    // was sent, so that the problem counts as flapping until then.
    if (!isTold)
      problem.toldAtMs = isFlapping(problem)
        ? []
        : problem.toldAtMs.filter((atMs) => nowMs - atMs < notificationTimes.flapWindowMs);
    problem.wasTold = isTold;
  }

  /** Returns the time from which a notification about this problem may be sent, or null if none is pending. */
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
  // The "resolved" message shows the text and values from the problem's worst moment. The severity, however, stays the
  // most recent severity, because notification services use it to find the alert to resolve.
  const { text, sentence, evidence } = worst;
  const isPeak = measuredValueOf(worst) !== measuredValueOf(finding);
  return {
    ...(isPeak && { finding: { ...finding, text, sentence, evidence }, isPeak }),
    ...(wasSeen && durationMs >= 0 && { durationSeconds: Math.round(durationMs / 1_000) }),
  };
}

/**
 * Returns the states of the nodes that a problem affects. Returns an empty list for a problem of a whole zone or the
 * whole network, because such a problem does not depend on the state of any single node.
 */
function nodesOf({ finding: { subject } }: KnownProblem, { nodeOf }: NetworkProblems): (SubjectNode | undefined)[] {
  return subject.type === 'node' || subject.type === 'pair' ? subject.nodes.map(nodeOf) : [];
}

/** Returns true if nobody can tell whether a problem persists, because the affected node is down or restarting. */
function isUnknown(known: KnownProblem, network: NetworkProblems): boolean {
  const isAbsent = (node: SubjectNode | undefined): boolean => node !== undefined && node.state !== 'alive';
  return !isRemoved(known, network) && nodesOf(known, network).some(isAbsent);
}

/**
 * Stands for "all nodes" in place of a node id. Used when one network-wide finding replaces the separate findings of
 * all nodes.
 */
const everyNode = '*';

/**
 * Returns the ids of the problems that the current findings inhibit, such as "missing" for the nodes of an unreachable
 * zone.
 */
function replacedCausesOf(findings: readonly Finding[]): ReadonlySet<string> {
  return new Set(
    findings.flatMap(({ cause, subject }) => [
      ...(causeOf(cause).replaces ?? []).flatMap((id) => subject.nodes.map((node) => problemIdOf({ node, id }))),
      ...(subject.type === 'network' ? [problemIdOf({ node: everyNode, id: cause })] : []),
    ]),
  );
}

/**
 * Returns true if a finding has vanished only because another finding hides it, so that it must not be announced as
 * resolved.
 */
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
  // After a node restarts, its alerts vanish until their rules have collected enough values. So normally wait for the
  // rule's window before sending "resolved". Do not wait for a very long window: such a rule reports a past event, and
  // will not fire again.
  const ruleMs = network.ruleWindowMs(finding.cause);
  const windowMs = ruleMs <= notificationTimes.maxRuleWindowMs ? ruleMs : 0;
  return Math.max(
    isFlapping(problem) ? notificationTimes.stableMs : 0,
    hasRestarted ? notificationTimes.restartMs + windowMs : 0,
  );
}

/**
 * Returns true if an ended problem can be forgotten. The problem is kept for a few minutes, because a slower node may
 * still send "firing" for it. This node may then have to send "resolved".
 */
function isObsolete({ state, wasTold, toldAtMs, changedAtMs }: Problem, nowMs: number): boolean {
  return state !== 'active' && !wasTold && toldAtMs.length === 0 && nowMs - changedAtMs > notificationTimes.maxLagMs;
}

/** Returns the zone of the nodes that a finding is about, or undefined unless they are all in one zone. */
function zoneOf({ subject }: Finding, { nodeOf }: NetworkProblems): string | undefined {
  const [zone, ...others] = new Set(subject.nodes.map((node) => nodeOf(node)?.zone));
  return zone === undefined || others.length > 0 ? undefined : printable(zone);
}
