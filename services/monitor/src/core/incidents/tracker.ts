/**
 * The tracker owns the life of every problem. Features only report what is wrong now, so the tracker compares each list
 * of findings with the problems that it knows. It decides whether a vanished finding is over (outcome.ts), keeps the
 * worst text, and remembers which incident a problem belongs to (victim-links.ts). The incident log, the notifier,
 * the events and Prometheus all read these decisions, and make none of their own.
 *
 * For example, `shop` goes down, and a few seconds later the closed port of its database is found. The port becomes the
 * cause, and takes over the id of the shop's incident. When the port is open again, the shop stays its victim for two
 * more minutes. If the shop is still down then, it becomes an incident of its own.
 */
import type { NodeStatus } from '@starling/contract';
import type { Now } from '@starling/gossip';
import { factsOf, type Finding, incidentIdOf, startMsOf } from '@starling/monitor/api';
import { isAbsence, kindOf } from '../findings/finding-kinds.ts';
import { allExceptions, type ExceptionSwitch, holds } from '../findings/exceptions.ts';
import { isOfMostMachines } from '../causes/most-machines.ts';
import { parseSubject } from '../causes/subject.ts';
import {
  isMuted,
  latenessExplainsNothing,
  muteOutlastsReboot,
  pausedVictimStaysQuiet,
  silenceOutlastsCause,
} from './exceptions.ts';
import { compareBadness } from './incident.ts';
import { isPortFault, type Observation, verdictsIn, workloadOf } from './outcome.ts';
import { PastEvents } from './past-events.ts';
import {
  type Problem,
  problemLimits,
  type Problems,
  rootOf,
  type SavedProblem,
  type Tracked,
  type Verdict,
} from './problem.ts';
import { Stopwatch } from './stopwatch.ts';
import { withQuietIf } from '../findings/quiet.ts';
import { VictimLinks } from './victim-links.ts';

/** Clocks and probers date the same start a little differently after a restart. */
const startToleranceMs = 30_000;

export class ProblemTracker implements Pick<Problems, 'open' | 'ended' | 'resume'> {
  /** Tells whether a start lies within an ended incident of the same finding, whose id must not be used again. */
  hasReturned: (key: string, startMs: number) => boolean = () => false;
  /** The problems that have not ended, by the key of their finding. */
  readonly #open = new Map<string, Tracked>();
  readonly #ruleWindowMs: (rule: string) => number;
  readonly #exceptions: ExceptionSwitch;
  readonly #stopwatch: Stopwatch;
  readonly #links: VictimLinks;
  readonly #pastEvents = new PastEvents();
  /** The resolved critical problems, oldest first, each with the time of its end on the monotonic clock. */
  readonly #ended = new Map<Problem, number>();
  /** The checksum changes when any node starts or stops. The time is on the monotonic clock. */
  #processes = { checksum: 0, changedAtMs: 0 };
  #now: Now;

  /** @param ruleWindowMs returns how long a rule must collect values before it can fire */
  constructor(start: Now, ruleWindowMs: (rule: string) => number, exceptions: ExceptionSwitch = allExceptions) {
    this.#now = start;
    this.#stopwatch = new Stopwatch(start);
    this.#exceptions = exceptions;
    this.#ruleWindowMs = ruleWindowMs;
    this.#links = new VictimLinks(this.#open, () => this.#now, exceptions);
  }

  open(): Iterable<Problem> {
    return this.#open.values();
  }

  ended(): Iterable<Problem> {
    return this.#ended.keys();
  }

  resume({ finding, worst = finding, incarnation, incidentId, end = null }: SavedProblem, cause?: Problem): Problem {
    const problem = this.#open.get(finding.key) ?? this.#add(finding, 'unknown');
    if (problem.state === 'firing') return problem;
    const root = rootOf((cause ?? problem) as Tracked);
    if (cause !== undefined && root !== problem) this.#links.link(problem, root);
    // A restart does not prolong the time that a victim gets to recover.
    if (root.end !== null) problem.linkedAtMs -= Math.max(0, this.#now.wallMs - root.end.atMs);
    if (end !== null) {
      problem.state = 'ended';
      this.#open.delete(finding.key);
    }
    return Object.assign(problem, { finding, worst, incarnation, end, incidentId: incidentId ?? problem.incidentId });
  }

  /**
   * Applies a new list of findings. Returns the open problems, and the problems that have just ended.
   * @param clockErrorMs how far the wall clock is ahead of the clocks of most nodes
   */
  update(observation: Observation, now: Now, clockErrorMs = 0): readonly Problem[] {
    const { findings, inhibited = [], ofAbsentNodes = [], nodes } = observation;
    this.#now = now;
    this.#stopwatch.update(now, clockErrorMs);
    this.#followProcesses(nodes);
    for (const [problem, atMs] of this.#ended)
      if (now.monotonicMs - atMs > problemLimits.endedMs || this.#ended.size > problemLimits.maxEnded)
        this.#ended.delete(problem);
    let nodesById: ReadonlyMap<string, NodeStatus> | undefined;
    const nodeOf = (id: string): NodeStatus | undefined =>
      (nodesById ??= new Map(nodes.map((node) => [node.id, node]))).get(id);
    const firing = new Set(findings.map((finding) => this.#onFinding(finding, nodeOf(finding.node))));
    // A node that has joined late knows these conditions although it has never seen them fire.
    for (const finding of inhibited)
      if (finding.isCondition && !this.#open.has(finding.key)) this.#add(finding, 'inhibited');
    for (const finding of ofAbsentNodes) if (!this.#open.has(finding.key)) this.#add(finding, 'unknown');
    const problems = [...this.#open.values()];
    const vanished = problems.filter((problem) => !firing.has(problem));
    if (vanished.length > 0) this.#onVanished(vanished, firing, observation, nodeOf);
    for (const problem of problems)
      if (holds(latenessExplainsNothing, problem, this.#exceptions)) this.#links.dissolve(problem, problems);
    this.#links.groupUnderCauses(problems);
    return problems;
  }

  /** Adds to a firing finding what only its history tells: the id of its incident, and a mute that outlasts its cause. */
  annotate(finding: Finding): Finding {
    const problem = this.#open.get(finding.key);
    if (problem === undefined) return finding;
    const incident = rootOf(problem).incidentId;
    if (problem.cause !== null || problem.hasVictims || problem.hasOutlastedCause)
      return { ...problem.finding, incident };
    // Readers derive the id of a lone finding from its start, which is unknown for some findings and moves for others.
    const isDerived =
      kindOf(finding.cause).isTransient === true || incident === incidentIdOf(finding.key, startMsOf(finding));
    return isDerived ? finding : { ...finding, incident };
  }

  /** Returns true if the finding is a victim that a planned reboot has muted so far. */
  wasExpected({ key }: Finding): boolean {
    const problem = this.#open.get(key);
    return problem?.cause?.finding.suspicion === 'planned' && isMuted(problem.finding);
  }

  #add(finding: Finding, state: Problem['state']): Tracked {
    const { wallMs, monotonicMs } = this.#now;
    const startMs = finding.since === null ? Math.floor(wallMs / 1_000) * 1_000 : startMsOf(finding);
    const problem: Tracked = {
      state,
      finding,
      worst: finding,
      startMs,
      start: this.#stopwatch.start(startMs),
      durationMs: null,
      end: null,
      wasSeen: false,
      cause: null,
      hasVictims: false,
      hasOutlastedCause: false,
      incidentId: incidentIdOf(finding.key, this.hasReturned(finding.key, startMs) ? wallMs : startMs),
      addedAtMs: monotonicMs,
      openedAtMs: monotonicMs,
      linkedAtMs: monotonicMs,
      textSinceMs: monotonicMs,
      worstForMs: 0,
      goodSinceMs: null,
    };
    this.#open.set(finding.key, problem);
    return problem;
  }

  #onFinding(finding: Finding, node: NodeStatus | undefined): Tracked {
    const nowMs = this.#now.monotonicMs;
    const problem = this.#open.get(finding.key) ?? this.#add(finding, 'firing');
    const startMs = finding.since === null ? problem.startMs : startMsOf(finding);
    // If a saved problem returns with a much later start, it has ended and begun again while this node did not run.
    if (!problem.wasSeen && startMs > problem.startMs + startToleranceMs) {
      problem.incidentId = incidentIdOf(finding.key, startMs);
      problem.worst = finding;
    }
    problem.startMs = startMs;
    problem.start = this.#stopwatch.start(startMs, problem.wasSeen ? problem.start : undefined);
    if (problem.state !== 'firing' || finding.text !== problem.finding.text) problem.textSinceMs = nowMs;
    // If two texts are equally bad by their values, the text that stood longer describes the problem. The other
    // text is usually from the seconds in which the problem began or recovered.
    const textForMs = nowMs - problem.textSinceMs;
    if ((compareBadness(finding, problem.worst) || textForMs - problem.worstForMs) >= 0) {
      problem.worst = finding;
      problem.worstForMs = textForMs;
    }
    problem.finding = this.#withMuteOfCause(problem, this.#pastEvents.review(problem, finding));
    // The incident log knows the id under which this problem was a cause before a restart.
    if (!problem.wasSeen && finding.incident !== undefined) {
      problem.incidentId = finding.incident;
      problem.hasVictims = true;
    }
    // A cause that was out of sight for a moment, as during a restart of its node, is no victim of its stand-in.
    const isCauseAgain = problem.wasAbsorbedUnseen === true && finding.role === 'cause';
    if (isCauseAgain && problem.cause?.finding.suspicion === undefined && problem.cause?.state === 'firing')
      this.#links.release(problem);
    problem.wasAbsorbedUnseen = false;
    problem.state = 'firing';
    problem.wasSeen = true;
    problem.incarnation = node?.incarnation;
    problem.goodSinceMs = null;
    return problem;
  }

  /** A victim that was muted through its cause stays muted while it recovers from that cause. */
  #withMuteOfCause({ cause, finding: before, hasOutlastedCause }: Tracked, finding: Finding): Finding {
    const wasVictim = cause !== null || (hasOutlastedCause && before.isQuiet === true);
    if (holds(pausedVictimStaysQuiet, { finding, wasVictim }, this.#exceptions))
      return withQuietIf(finding, { 'told-with-cause': true });
    if (cause === null || finding.causeKey === cause.finding.key) return finding;
    const victim = { before, cause: cause.finding };
    const keepsSilence = holds(silenceOutlastsCause, victim, this.#exceptions);
    const keepsMute =
      kindOf(finding.cause).keepsMuteOfCause === true && before.quietReasons?.includes('muted') === true;
    return {
      ...(before.silence && keepsSilence && { silence: before.silence }),
      ...withQuietIf(finding, {
        'recovering-from-stop': holds(muteOutlastsReboot, victim, this.#exceptions),
        muted: keepsSilence && keepsMute,
      }),
    };
  }

  // oxlint-disable-next-line complexity
  #onVanished(
    vanished: Tracked[],
    firing: ReadonlySet<Tracked>,
    observation: Observation,
    nodeOf: (id: string) => NodeStatus | undefined,
  ): void {
    const verdictOf = verdictsIn(observation, nodeOf);
    const hiddenByNode = new Map<string, number>();
    const harming = new Set([...firing].flatMap(({ cause }) => (cause === null ? [] : rootOf(cause))));
    const causesOfFailingSites = new Set(
      [...firing].filter(isOutageOfSite).map((site) => (site.cause === null ? site.formerRoot : rootOf(site))),
    );
    // The verdict on a fault of most machines depends on the verdicts on the faults of the single machines.
    const isCommon = ({ finding }: Tracked): number => Number(isOfMostMachines(finding));
    for (const problem of vanished.sort((a, b) => isCommon(a) - isCommon(b))) {
      const { node } = problem.finding;
      let verdict = this.#afterRestart(problem, verdictOf(problem.finding), nodeOf(node));
      if (isRecovery(verdict) && isOfMostMachines(problem.finding))
        verdict = this.#verdictOnMembers(problem) ?? verdict;
      if (isRecovery(verdict) && isUnprovenPort(problem, harming)) verdict = { state: 'unknown' };
      // A new pod can be ready and still fail every visit, so only a good answer of its site resolves a workload's fault.
      if (isRecovery(verdict) && causesOfFailingSites.has(problem) && workloadOf(problem.finding) !== undefined)
        verdict = { state: 'unknown' };
      if (verdict.state !== 'ended') {
        const hidden = (hiddenByNode.get(node) ?? 0) + 1;
        hiddenByNode.set(node, hidden);
        if (hidden > (node === '' ? problemLimits.maxHiddenOfNetwork : problemLimits.maxHiddenPerNode))
          verdict = { state: 'ended', outcome: 'unknown', withdrawal: 'unmeasured' };
      }
      // An inhibited problem does not become visible because its machine has gone missing.
      if (verdict.state !== 'unknown' || problem.state !== 'inhibited') problem.state = verdict.state;
      if (verdict.state === 'inhibited') this.#links.succeed(problem, this.#open.get(verdict.byKey ?? ''));
      if (verdict.state === 'ended') this.#end(problem, verdict);
    }
    const hidden = vanished.filter(({ state }) => state !== 'ended');
    const silenced = observation.withSilences?.(hidden.map(({ finding: { silence: _, ...finding } }) => finding));
    for (const [i, problem] of hidden.entries()) problem.finding = silenced?.[i] ?? problem.finding;
  }

  #end(problem: Tracked, { state: _, goodSinceMs = Infinity, ...end }: Extract<Verdict, { state: 'ended' }>): void {
    const { wallMs, monotonicMs } = this.#now;
    const seenMs = Math.min(problem.goodSinceMs ?? monotonicMs, monotonicMs - (wallMs - goodSinceMs));
    // A node needs several scans to be sure that a hang is over. A good probe of its victim has shown that earlier.
    const { harmEndedAtMs = seenMs, finding } = problem;
    const { isHang = false, isProbedOutage = false } = kindOf(finding.cause);
    const isShownEarlier = isHang && seenMs - harmEndedAtMs < problemLimits.recoveryMs;
    const endMs = isShownEarlier ? Math.min(seenMs, harmEndedAtMs) : seenMs;
    if (isProbedOutage && end.outcome === 'resolved') rootOf(problem).harmEndedAtMs = endMs;
    problem.end = { ...end, atMs: wallMs - (monotonicMs - endMs) };
    this.#open.delete(problem.finding.key);
    if (!problem.wasSeen) return;
    problem.durationMs = this.#stopwatch.durationMs(problem.start, endMs);
    if (end.outcome === 'resolved' && problem.worst.severity === 'critical') this.#ended.set(problem, monotonicMs);
  }

  /** After a restart of this node or of the finding's node, a missing finding is no good value yet. */
  #afterRestart(problem: Tracked, verdict: Verdict, node: NodeStatus | undefined): Verdict {
    const { finding, wasSeen, incarnation } = problem;
    const nowMs = this.#now.monotonicMs;
    problem.goodSinceMs = isRecovery(verdict) ? (problem.goodSinceMs ?? nowMs) : null;
    // Right after its start, this node does not know the other nodes yet, and must not take them for forgotten.
    if (!wasSeen && nowMs - problem.addedAtMs < problemLimits.restartMs) return { state: 'unknown' };
    if (this.#isAnyNodeRelearning(problem) || this.#awaitsReporter(problem, verdict)) return { state: 'unknown' };
    if (problem.goodSinceMs === null || node === undefined || node.incarnation === incarnation || isAbsence(finding))
      return verdict;
    const ruleMs = finding.isCondition ? this.#ruleWindowMs(finding.cause) : (kindOf(finding.cause).relearnMs ?? 0);
    const waitMs = problemLimits.restartMs + (ruleMs <= problemLimits.maxRuleWindowMs ? ruleMs : 0);
    return nowMs - problem.goodSinceMs < waitMs ? { state: 'unknown' } : verdict;
  }

  /** Any node may hold the evidence for a finding of the whole network, and loses that evidence when it restarts. */
  #isAnyNodeRelearning({ finding, goodSinceMs }: Tracked): boolean {
    if (finding.node !== '' || goodSinceMs === null) return false;
    const sinceMs = Math.min(goodSinceMs, this.#processes.changedAtMs);
    return this.#now.monotonicMs - sinceMs < (kindOf(finding.cause).relearnMs ?? 0);
  }

  /** A node that has reported a hang keeps its usual waits across a restart, and so finds a lasting hang again. */
  #awaitsReporter({ finding }: Tracked, verdict: Verdict): boolean {
    const isUnmeasured = verdict.state === 'ended' && verdict.withdrawal === 'unmeasured';
    const isRecent = this.#now.monotonicMs - this.#processes.changedAtMs < problemLimits.recoveryMs;
    return isUnmeasured && isRecent && factsOf(finding).reporter !== undefined;
  }

  #followProcesses(nodes: readonly NodeStatus[]): void {
    const checksum = nodes.reduce((sum, { state, incarnation }) => sum + (state === 'left' ? 0 : incarnation), 0);
    if (checksum !== this.#processes.checksum) this.#processes = { checksum, changedAtMs: this.#now.monotonicMs };
  }

  /** A fault of most machines is not over while two machines may still have it. Returns undefined if it is over. */
  #verdictOnMembers(common: Tracked): Verdict | undefined {
    const { id, subject } = common.finding;
    const members = subject.nodes.flatMap((node) => this.#open.get(`${node}/${id}`) ?? []);
    if (members.length < 2) return undefined;
    common.goodSinceMs = null;
    const byKey = members.find(({ state }) => state === 'firing')?.finding.causeKey;
    return byKey === undefined ? { state: 'unknown' } : { state: 'inhibited', byKey };
  }
}

/**
 * Returns true if a port listens again, but its victims still fail or its clients are still refused. The port may now fail
 * in another way, as on the loopback address, which takes longer to see.
 * @param harming the causes that have a firing victim
 */
function isUnprovenPort(problem: Problem, harming: ReadonlySet<Problem>): boolean {
  if (!isPortFault(problem.finding)) return false;
  const root = rootOf(problem);
  const { about = '' } = root.finding;
  const isOfItsClients =
    parseSubject(about).type === 'path' &&
    String(factsOf(root.finding).port) === parseSubject(problem.finding.about ?? '').name;
  return harming.has(root) && (root === problem || isOfItsClients);
}

function isOutageOfSite({ finding }: Problem): boolean {
  const { isProbedOutage = false } = kindOf(finding.cause);
  return isProbedOutage && finding.isQuiet !== true && factsOf(finding).declaredBy !== undefined;
}

function isRecovery(verdict: Verdict): boolean {
  return verdict.state === 'ended' && verdict.outcome === 'resolved';
}
