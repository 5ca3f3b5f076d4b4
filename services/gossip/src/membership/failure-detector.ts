/**
 * Failure detector (PROTOCOL 8). An origin becomes suspect when its next bundle is overdue, or when two of its former peers
 * report that it no longer answers. Any new bundle refutes the suspicion, as in SWIM. Without one, the origin counts as failed.
 */
import type { MemberState } from '../output.ts';
import { kinds } from '../format/bundle.ts';
import type { NodeId } from '../format/bytes.ts';
import { protocolCapabilities } from '../format/capabilities.ts';
import { isRetirement } from '../format/farewell.ts';
import { aliveForMs, limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import type { StoredBundle } from '../state/stored-bundle.ts';
import { compareLossReport } from './lost-peers.ts';
import { earliestFailureAfterRefusalMs, failsEarly, noteRefusal } from './refusals.ts';
import { isGoneReplica, noteReplica } from './replicas.ts';
import { UnheardMembers } from './unheard-members.ts';

export interface FailureDetectorListener {
  /** These origins became suspect. Perhaps only their newest bundles are missing here. */
  onSuspected(origins: readonly Origin[]): void;
  /** This node has reported a new state of the origin. */
  onStateReported(origin: Origin): void;
  /** This node expects a sample from members that it has not heard yet. */
  onUnheard(): void;
  /** `retentionMs` have passed since the next bundle of a failed origin was due, or since a farewell: it is now kept only to be shown. */
  onArchived(origin: Origin): void;
  /** An origin must be forgotten. */
  onExpired(origin: Origin): void;
  /** Whether an absent origin need not be kept. */
  isDismissed(origin: Origin): boolean;
}

/** How a merged bundle arrived. */
interface Heartbeat {
  /** A historical bundle does not show that its origin is alive. */
  readonly isHistorical: boolean;
  /** The bundle came by eager push or from this node. */
  readonly isPushed: boolean;
  /** An earlier life of this node stored it. */
  readonly isRestored: boolean;
}

export class FailureDetector {
  readonly #context: Context;
  readonly #listener: FailureDetectorListener;
  readonly #unheard: UnheardMembers;
  /** Until then no member becomes suspect, since this node is catching up. */
  #graceUntilMs = 0;
  /** When this node was last without any peer. */
  #cutOffAtMs = Number.NEGATIVE_INFINITY;
  #startedAtMs = 0;
  #firstPeerAtMs = 0;
  /** The time from suspect to failed for the members of the last roll call. */
  #rollCallTimeoutMs: number = limits.rollCallTimeoutMs;
  /** The origins that had failed in an earlier life of this node, until their records are restored. */
  readonly #failedBefore = new Set<NodeId>();

  constructor(context: Context, listener: FailureDetectorListener) {
    this.#context = context;
    this.#listener = listener;
    this.#unheard = new UnheardMembers(context, {
      ask: () => listener.onUnheard(),
      examine: (origin, canAsk) => this.#examineUnheard(origin, canAsk),
      onReportedLost: (origin, reporter) => this.onReportedLost(origin, reporter),
    });
  }

  start(): void {
    this.#startedAtMs = this.#context.nowMs;
    this.#schedule();
  }

  /** An idle node checks rarely, so its last check may have been long before the end of its time without peers. */
  onFirstPeer(): void {
    this.#firstPeerAtMs = this.#context.nowMs;
    if (this.#context.isIdle) this.#cutOffAtMs = this.#context.nowMs;
  }

  /** Call it before the records of these origins are restored. */
  onFailedBefore(ids: readonly NodeId[]): void {
    for (const id of ids) this.#failedBefore.add(id);
  }

  /** Counts a merged bundle as a heartbeat if it is the newest. `previousState` is null when the origin was unknown. */
  reportHeartbeat(
    origin: Origin,
    stored: StoredBundle,
    previousState: MemberState | null,
    { isHistorical, isPushed, isRestored }: Heartbeat,
  ): void {
    const { nowMs, protocolPeriodMs } = this.#context;
    if (stored.currentKinds.includes(kinds.descriptor)) noteReplica(origin);
    if (stored.bundle.sequence !== origin.sequence) return;
    origin.heartbeatCreatedAtMs = stored.createdAtMs;
    origin.awaitsRollCallAnswer = false;
    origin.refusedAtMs = null;
    origin.excusedStallMs = 0;
    if (stored.bundle.has(kinds.farewell)) {
      origin.deadlineMs =
        origin.replica === null ? stored.createdAtMs + limits.retentionMs : nowMs + limits.leftReplicaMs;
      return this.#setState(origin, 'left', previousState);
    }
    if (isHistorical && (!origin.isPresent || origin.isArchived)) return this.#onHistorical(origin, stored, isRestored);
    // A relay may state a false age, but what is pushed is new.
    const maxAgeMs = limits.suspicionPeriods * protocolPeriodMs;
    if (isPushed) origin.heartbeatCreatedAtMs = Math.max(origin.heartbeatCreatedAtMs, nowMs - maxAgeMs);
    origin.deadlineMs = this.#suspectAt(origin, stored);
    // The first bundles of a new origin may be old, because it failed or because newer ones follow.
    const isUnheard = origin.reportedState === null && nowMs - stored.createdAtMs > maxAgeMs;
    this.#setState(origin, 'alive', previousState, isUnheard ? 'defer-first-report' : 'report');
    if (isUnheard) this.#unheard.add(origin);
    if (isUnheard && nowMs <= origin.deadlineMs + limits.failurePeriods * protocolPeriodMs)
      this.#context.emit({ type: 'member-unheard', origin: origin.id });
    // Peers may have reported it lost before this bundle arrived.
    this.#applyLossReports(origin);
  }

  /** The newest bundle of the origin has no farewell, and does not show that it is alive. */
  #onHistorical(origin: Origin, { bundle, createdAtMs }: StoredBundle, isRestored: boolean): void {
    const { nowMs, protocolPeriodMs } = this.#context;
    if (origin.state === 'suspect') return;
    if (origin.state !== null || (isRestored && this.#failedBefore.delete(origin.id))) {
      this.#setState(origin, 'failed', origin.state);
      origin.deadlineMs = this.#archiveAt(origin);
      return;
    }
    // Do not mark a new origin as failed yet: its farewell or a newer record may still arrive.
    const earliestMs = nowMs + limits.minSuspectPeriods * protocolPeriodMs;
    const deadlinesMs = [origin.deadlineMs, earliestMs];
    // A restored origin may be starting too, as after a power cut (PROTOCOL 8.14).
    if (isRestored)
      deadlinesMs.push(
        this.#startedAtMs + limits.restoreGracePeriods * protocolPeriodMs,
        Math.min(createdAtMs + aliveForMs(bundle, protocolPeriodMs), nowMs + limits.retentionMs),
      );
    origin.deadlineMs = Math.max(...deadlinesMs.filter(Number.isFinite));
    // A call would end the grace of a restored origin whenever a peer has a newer bundle from before the power cut.
    if (!isRestored && origin.deadlineMs === earliestMs) this.#unheard.add(origin);
  }

  /** Returns true if the origin must answer a request for samples. Otherwise its bundles decide (PROTOCOL 8.22). */
  #examineUnheard(origin: Origin, canAsk: boolean): boolean {
    const { nowMs, peers, slowdownDelayMs } = this.#context;
    const { answerMs, timeoutMs } = this.#rollCallTimes();
    const isOverdue = origin.state !== 'alive' || this.#suspectAt(origin, origin.bundles[0]) <= nowMs;
    const isSilent = isOverdue || (this.#answersRollCalls(origin) && peers.findConnected(origin.id) === undefined);
    if (canAsk && isSilent) {
      // An overdue member gets the time to answer too, since a peer may have stated a false age.
      const suspectAtMs = nowMs + answerMs + limits.lossReportGraceMs + slowdownDelayMs;
      origin.deadlineMs = suspectAtMs + (origin.state === 'alive' ? 0 : timeoutMs);
      origin.awaitsRollCallAnswer = true;
      this.#rollCallTimeoutMs = timeoutMs;
      return true;
    }
    if (!isOverdue && !this.isReportedLost(origin)) this.#setState(origin, 'alive', 'alive');
    return false;
  }

  /** Whether this node has fetched the members from all its peers, and each member has answered or has had the time. */
  hasHeardAll(): boolean {
    const { peers, catchUpPhase } = this.#context;
    const connected = peers.connected();
    const isFetched = catchUpPhase.isActive ? !catchUpPhase.wantsPresent : connected.every(({ catchUp }) => !catchUp);
    const answerMs = this.#rollCallTimes().answerMs + limits.lossReportGraceMs;
    return connected.length > 0 && isFetched && this.#unheard.haveAnswered(this.#firstPeerAtMs, answerMs);
  }

  /** The record of this reporter names the origin as a lost peer. */
  onReportedLost(origin: Origin, reporter: NodeId): void {
    if (!origin.lossReporters.includes(reporter))
      origin.lossReporters = [...origin.lossReporters, reporter].slice(-limits.maxLossReporters);
    noteRefusal(this.#context, origin, reporter);
    this.#applyLossReports(origin);
  }

  #applyLossReports(origin: Origin): void {
    if (!origin.isPresent || !this.isReportedLost(origin)) return;
    const { nowMs, timers, rest } = this.#context;
    rest.interrupt(nowMs);
    if (origin.isSelf) {
      // Pause after the last bundle, so that false reports cannot force frequent refutations.
      const earliestMs = origin.heartbeatCreatedAtMs + limits.refutationPauseMs;
      return timers.setNoLaterThan('refute', Math.max(earliestMs, nowMs + limits.refutationDelayMs));
    }
    // Most refutations arrive within this time, so the suspicion is never reported.
    const waitMs = origin.state === 'alive' ? limits.lossReportGraceMs : this.#suspicionMs(origin);
    origin.deadlineMs = Math.min(origin.deadlineMs, nowMs + waitMs);
  }

  /**
   * Whether at least `minLossReports` alive nodes report this origin lost as of its newest bundle (PROTOCOL 8.12).
   * Also drops outdated reporters.
   */
  isReportedLost(origin: Origin): boolean {
    if (origin.lossReporters.length === 0) return false;
    let current = 0;
    origin.lossReporters = origin.lossReporters.filter((id) => {
      const reporter = this.#context.origins.get(id);
      const difference = reporter?.state === 'alive' ? compareLossReport(reporter, origin) : null;
      if (difference === 0) current += 1;
      return difference !== null && difference >= 0;
    });
    return current >= limits.minLossReports;
  }

  /**
   * Expects a bundle within an interval from each idle node that has published nothing since `lossAtMs` (PROTOCOL 8.16).
   * This detects a dead node as quickly with one surviving peer, or none, as with two. Returns whether any node was called.
   */
  callRoll(lossAtMs: number): boolean {
    const { nowMs, origins, isSmallEnoughForRest, slowdownDelayMs } = this.#context;
    if (!isSmallEnoughForRest) return false;
    const { answerMs, timeoutMs } = this.#rollCallTimes();
    // A slowed node needs longer to read the answers of all members (PROTOCOL 8.19).
    const suspectAtMs = nowMs + answerMs + limits.lossReportGraceMs + slowdownDelayMs;
    let hasCalled = false;
    for (const origin of origins.all()) {
      if (origin.isSelf || !origin.isPresent || origin.awaitsRollCallAnswer) continue;
      if (origin.heartbeatCreatedAtMs > lossAtMs || !this.#answersRollCalls(origin)) continue;
      origin.awaitsRollCallAnswer = hasCalled = true;
      origin.excusedStallMs = 0;
      const atMs = suspectAtMs + (origin.state === 'alive' ? 0 : timeoutMs);
      origin.deadlineMs = Math.min(origin.deadlineMs, atMs);
    }
    if (hasCalled) this.#rollCallTimeoutMs = timeoutMs;
    return hasCalled;
  }

  #answersRollCalls(origin: Origin): boolean {
    const isIdle = (origin.currentBundle(kinds.sample)?.bundle.lifetimeMs ?? 0) >= this.#rollCallTimes().minLifetimeMs;
    return isIdle && this.#context.capabilities.originHas(origin, protocolCapabilities.idle);
  }

  /** The new credential may expire earlier. */
  onCredentialReplaced(origin: Origin): void {
    if (origin.state === 'alive') origin.deadlineMs = Math.min(origin.deadlineMs, this.#credentialDeadline(origin));
  }

  /**
   * Postpones the deadlines of present members, because this process could read no heartbeats during a stall. Each member
   * has a budget for such delays, so that a node that keeps stalling still detects a death (PROTOCOL 8.4).
   */
  onStalled(milliseconds: number): void {
    const earliestMs = this.#context.nowMs + limits.readAfterStallMs;
    for (const origin of this.#context.origins.all()) {
      if (!origin.isPresent || origin.excusedStallMs >= limits.stallBudgetMs) continue;
      origin.excusedStallMs += Math.ceil(milliseconds);
      origin.deadlineMs = Math.max(origin.deadlineMs + milliseconds, earliestMs);
    }
  }

  /** Keeps the deadlines of present members ahead, because their heartbeats may not have been merged yet (PROTOCOL 9.8). */
  onCatchingUp(): void {
    this.#graceUntilMs = this.#context.nowMs + limits.catchUpGracePeriods * this.#context.protocolPeriodMs;
    for (const origin of this.#context.origins.all())
      if (origin.isPresent) origin.deadlineMs = Math.max(origin.deadlineMs, this.#graceUntilMs);
  }

  /**
   * This node gets no samples while it has left the broadcast trees, so each alive member has its whole lifetime to be
   * heard afterwards (PROTOCOL 9.8). A member that its peers have lost gets no such time.
   */
  onTreesRejoined(): void {
    const { nowMs, origins, protocolPeriodMs } = this.#context;
    for (const origin of origins.all()) {
      const newest = origin.bundles[0]?.bundle;
      if (origin.state !== 'alive' || newest === undefined || this.isReportedLost(origin)) continue;
      const heardByMs = Math.min(nowMs + aliveForMs(newest, protocolPeriodMs), this.#credentialDeadline(origin));
      origin.deadlineMs = Math.max(origin.deadlineMs, heardByMs);
    }
  }

  forget(origin: Origin): void {
    if (origin.isPresent && !origin.isSelf) this.#context.presentCount -= 1;
  }

  checkDeadlines(): void {
    const { nowMs, origins, peers } = this.#context;
    if (peers.connected().length === 0) this.#cutOffAtMs = nowMs;
    this.#unheard.review();
    // One pass over all origins serves the three steps below, since each pass fetches every origin from memory.
    const unusual = origins.all().filter(({ state, deadlineMs }) => state !== 'alive' || deadlineMs <= nowMs);
    const isKnown = (origin: Origin): boolean => origins.get(origin.id) === origin;
    this.#forgetUnexpected(unusual);
    const readUntilMs = this.#readUntilMs;
    const due = unusual.filter((origin) => origin.deadlineMs <= readUntilMs && !origin.isSelf && isKnown(origin));
    for (const origin of due) if (!this.#unheard.isUnexamined(origin)) this.#onDeadline(origin);
    const suspects = due.filter(({ state, stateSinceMs }) => state === 'suspect' && stateSinceMs === nowMs);
    if (suspects.length > 0) this.#listener.onSuspected(suspects);
    this.#limitArchive(unusual.filter((origin) => origin.isArchived && isKnown(origin)));
    this.#schedule();
  }

  /** A node without peers considers nobody failed, so there a suspicion is enough (PROTOCOL 8.10, 8.23). */
  #forgetUnexpected(candidates: readonly Origin[]): void {
    const isAlone = this.#context.peers.connected().length === 0;
    const isAbsent = ({ state, isSelf }: Origin): boolean =>
      !isSelf && (state === 'failed' || state === 'left' || (isAlone && state !== 'alive'));
    const isUnexpected = (origin: Origin): boolean =>
      this.#listener.isDismissed(origin) || isGoneReplica(origin, this.#context.nowMs, isAlone);
    for (const origin of candidates.filter((one) => isAbsent(one) && isUnexpected(one)))
      this.#listener.onExpired(origin);
  }

  /** Forgets the members that failed longest ago beyond `maxFailedOrigins`. */
  #limitArchive(archived: Origin[]): void {
    if (archived.length <= limits.maxFailedOrigins) return;
    this.#context.reportLimitReached('maxFailedOrigins');
    archived.sort((a, b) => b.heartbeatCreatedAtMs - a.heartbeatCreatedAtMs);
    for (const origin of archived.slice(limits.maxFailedOrigins)) this.#listener.onExpired(origin);
  }

  /** Moves the origin to its next state (PROTOCOL 8.3). */
  #onDeadline(origin: Origin): void {
    const { nowMs, protocolPeriodMs } = this.#context;
    const earliestFailureMs = Math.max(
      this.#cutOffAtMs + limits.minSuspectPeriods * protocolPeriodMs,
      earliestFailureAfterRefusalMs(this.#context, origin),
    );
    switch (origin.state) {
      case 'alive':
        if (nowMs < this.#graceUntilMs) {
          origin.deadlineMs = this.#graceUntilMs;
          return;
        }
        if (this.#restoreSilenceDeadline(origin, 0)) return;
        this.#setState(origin, 'suspect', 'alive', 'defer-first-report');
        // Counted from the missed deadline, so that a heartbeat delayed on its way does not restart the time. But at least
        // `minSuspectPeriods` from now, since a peer may have given a false age.
        origin.deadlineMs = Math.max(
          origin.deadlineMs + this.#suspicionMs(origin),
          nowMs + (failsEarly(this.#context, origin) ? 0 : limits.minSuspectPeriods * protocolPeriodMs),
        );
        return;
      case null:
      case 'suspect':
        // Declare no failure while this node has no peers, or before a new peer could send the missed bundles.
        if (nowMs < earliestFailureMs) {
          this.#setState(origin, 'suspect', origin.state);
          origin.deadlineMs = earliestFailureMs;
          return;
        }
        if (origin.state === 'suspect' && this.#restoreSilenceDeadline(origin, limits.failurePeriods)) return;
        if (this.#listener.isDismissed(origin)) return this.#listener.onExpired(origin);
        this.#setState(origin, 'failed', origin.state);
        origin.deadlineMs = this.#archiveAt(origin);
        return;
      case 'failed':
        return this.#archive(origin);
      case 'left':
        return this.#onLeftDeadline(origin);
    }
  }

  /** From suspect to failed. */
  #suspicionMs(origin: Origin): number {
    if (failsEarly(this.#context, origin)) return limits.refusalTimeoutMs;
    if (this.isReportedLost(origin)) return limits.refutationTimeoutMs;
    return origin.awaitsRollCallAnswer
      ? this.#rollCallTimeoutMs
      : limits.failurePeriods * this.#context.protocolPeriodMs;
  }

  /** Returns the lifetime from which a member is called, its time to answer, and its time from suspect to failed. */
  #rollCallTimes(): { readonly minLifetimeMs: number; readonly answerMs: number; readonly timeoutMs: number } {
    const { isSmallEnoughForIdle, sampleRoundMs } = this.#context;
    // A resting member answers with its next turn, which may be a tenth late (PROTOCOL 8.20).
    if (!isSmallEnoughForIdle)
      return {
        minLifetimeMs: limits.calmIntervalMs,
        answerMs: 1.1 * sampleRoundMs,
        timeoutMs: limits.rollCallTimeoutMs,
      };
    const answerMs = Math.max(limits.maxProtocolPeriodMs, sampleRoundMs);
    // A suspect gets time to answer a second request. Above 100 members, the answers of all nodes take longer.
    const timeoutMs = limits.rollCallTimeoutMs + answerMs - limits.maxProtocolPeriodMs;
    return { minLifetimeMs: limits.idleIntervalMs, answerMs, timeoutMs };
  }

  /** An origin that is expected back is kept as long as a failed one (PROTOCOL 8.7). */
  #onLeftDeadline(origin: Origin): void {
    const farewell = origin.bundles[0];
    if (farewell === undefined || isRetirement(farewell.bundle)) this.#listener.onExpired(origin);
    else this.#archive(origin);
  }

  /** An archived origin has no deadline. It stays until it returns or is dismissed (PROTOCOL 8.9). */
  #archive(origin: Origin): void {
    origin.deadlineMs = Number.POSITIVE_INFINITY;
    this.#listener.onArchived(origin);
  }

  /**
   * Reports of a loss bring the deadline forward. If they no longer hold, this restores the deadline that silence alone
   * gives, plus `periods`, and returns true. Returns false if the reports still hold, or if that deadline has passed
   * too.
   */
  #restoreSilenceDeadline(origin: Origin, periods: number): boolean {
    if (origin.awaitsRollCallAnswer || this.isReportedLost(origin)) return false;
    const { nowMs, protocolPeriodMs } = this.#context;
    // Stalls do not count again: they postponed the deadline that has just passed.
    const overdueAtMs = this.#dueAt(origin, origin.bundles[0]) + limits.suspicionPeriods * protocolPeriodMs;
    const deadlineMs = Math.min(overdueAtMs, this.#credentialDeadline(origin)) + periods * protocolPeriodMs;
    if (deadlineMs <= nowMs) return false;
    origin.deadlineMs = deadlineMs;
    return true;
  }

  /** When the origin becomes suspect unless it publishes again (PROTOCOL 8.2). `newest` is its newest stored bundle. */
  #suspectAt(origin: Origin, newest: StoredBundle | undefined): number {
    const dueAtMs = Math.max(this.#dueAt(origin, newest), this.#graceUntilMs);
    const suspicionDelayMs = limits.suspicionPeriods * this.#context.protocolPeriodMs;
    return Math.min(dueAtMs + suspicionDelayMs, this.#credentialDeadline(origin));
  }

  /** By when the origin promised another bundle. */
  #dueAt(origin: Origin, newest: StoredBundle | undefined): number {
    const lifetimeMs = newest?.bundle.lifetimeMs ?? 0;
    return lifetimeMs === 0 ? Number.POSITIVE_INFINITY : origin.heartbeatCreatedAtMs + lifetimeMs;
  }

  /**
   * When a failed origin is archived. The time counts from when its next bundle was due, so that all nodes agree on it. After
   * a long time without peers, a live origin may fail for a moment, so the wait is at least `minFailedPeriods`.
   */
  #archiveAt(origin: Origin): number {
    const { nowMs, protocolPeriodMs } = this.#context;
    const aliveUntilMs = Math.min(this.#dueAt(origin, origin.bundles[0]), this.#credentialDeadline(origin));
    return Math.max(aliveUntilMs + limits.retentionMs, nowMs + limits.minFailedPeriods * protocolPeriodMs);
  }

  /** No deadline exceeds the expiry of the certificate, or the end of its trust: no later heartbeat is admitted. */
  #credentialDeadline(origin: Origin): number {
    if (origin.isSelf) return Number.POSITIVE_INFINITY;
    if (origin.untrustedSinceMs !== null) return origin.untrustedSinceMs;
    const { nowMs, now } = this.#context;
    return nowMs + origin.credential.facts.notAfterMs + limits.expiredCredentialGraceMs - now.wallMs;
  }

  /** `defer-first-report`: do not report the first state of an origin yet, since it may have failed long ago. */
  #setState(
    origin: Origin,
    state: MemberState,
    previous: MemberState | null,
    mode: 'report' | 'defer-first-report' = 'report',
  ): void {
    if (previous !== state) {
      const wasPresent = previous !== null && origin.isPresent;
      origin.state = state;
      origin.stateSinceMs = this.#context.nowMs;
      if (!origin.isSelf) this.#context.presentCount += Number(origin.isPresent) - Number(wasPresent);
    }
    const { id, incarnation, reportedState } = origin;
    if (state === reportedState || (reportedState === null && mode === 'defer-first-report')) return;
    origin.reportedState = state;
    this.#context.emit({ type: 'member-changed', origin: id, state, previous: reportedState, incarnation });
    this.#listener.onStateReported(origin);
  }

  /** Deadlines count up to this time, since a slowed node may not have read the latest heartbeats (PROTOCOL 8.19). */
  get #readUntilMs(): number {
    return this.#context.nowMs - this.#context.slowdownDelayMs;
  }

  #schedule(): void {
    const { timers, nowMs, isSavingWork, protocolPeriodMs } = this.#context;
    const intervalMs = isSavingWork ? this.#untilIdleCheckMs() : protocolPeriodMs / 2;
    timers.set('detect', nowMs + intervalMs);
  }

  /** An idle node checks rarely, but a vigilant node does not miss a deadline. */
  #untilIdleCheckMs(): number {
    const { origins, isVigilant, untilIdleCheckMs } = this.#context;
    const readUntilMs = this.#readUntilMs;
    let waitMs = untilIdleCheckMs;
    for (const { isSelf, deadlineMs } of isVigilant ? origins.all() : [])
      if (!isSelf) waitMs = Math.min(waitMs, Math.max(deadlineMs - readUntilMs, limits.reviewDelayMs));
    return waitMs;
  }
}
