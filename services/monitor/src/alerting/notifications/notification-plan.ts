/**
 * Decides when this node sends a notification. The tracker says what fires and what has ended, and the message counters
 * say what people have been told by any node. This file turns the difference into announcements, and delays them so that
 * an incident causes one message and the nodes take turns (PROTOCOL 8.11).
 */
import { groupBy, printable } from '@starling/contract';
import type { NodeId } from '@starling/gossip';
import type { Finding } from '@starling/monitor/api';
import { causeWaitMs } from '../../core/causes/grouping.ts';
import { type Problem, type Problems, rootOf } from '../../core/incidents/problem.ts';
import { isAbsence, isHarm, isLateness, isTransient } from '../../core/findings/finding-kinds.ts';
import { allExceptions, type ExceptionSwitch, holds } from '../../core/findings/exceptions.ts';
import type { OwedReceipt, Receipt } from '../common/receipts-record.ts';
import { receiverNameOf } from './addresses.ts';
import {
  absenceAwaitsLateNodes,
  lostPlaceAwaitsItsChecks,
  victimEndsWithKnownCause,
  warningAwaitsConfirmation,
} from './exceptions.ts';
import { affectedLinesOf, itemOf, lateItemOf } from './item.ts';
import { type IncidentSummary, type MessageItem, readNote } from './message.ts';
import { MissedFaults } from './missed-faults.ts';
import type { KnownProblem } from './known-problem.ts';
import { maxLagMs, ProblemNews } from './problem-news.ts';
import { announcedHarmOf, replacedCausesOf } from './replaced-leads.ts';
import { followUps, type Reason } from './reason.ts';
import type { Addressee } from './recipients.ts';
import type { Routing } from './routing.ts';
import { Spacing } from './spacing.ts';
import { addedKeyOf, type CountsByKey, type KeyChange, keyOf, maxProblems, type ToldCounts } from './told-counts.ts';

export interface Senders {
  readonly routing: Routing;
  readonly zoneOf: (node: NodeId) => string | undefined;
  /** Senders take turns. Returns how long this node waits for the senders that come before it for the given finding. */
  readonly turnDelayMsOf: (finding: Finding) => number;
  /** By how much slow senders can lengthen the turns. */
  readonly extraTurnMs?: number;
  /** Returns true if stalls of any sender may have delayed a message since this time of the monotonic clock. */
  readonly hasStalledSince: (sinceMs: number) => boolean;
  /** Returns false for a finding that none of this node's receivers may get. */
  readonly accepts: (finding: Finding) => boolean;
}

/** The news that one problem has fired or ended, ready to be queued for delivery. */
export interface Announcement extends MessageItem {
  /**
   * Nodes count the messages sent about each problem, and compare the counts to avoid duplicates. These are the counts
   * that this problem will have once this notification is delivered.
   */
  readonly counts: CountsByKey;
}

/** A message that a receiver is still owed, in the words of this node. */
export interface Restatement {
  readonly announcement: Announcement;
  readonly receipt: Receipt;
}

export const notificationTimes = {
  /**
   * A node that has just started waits this long before it sends notifications. In that time it learns what other nodes
   * have already sent, and what is silenced. The value is deliberately not a multiple of the 5 s between the nodes'
   * turns, so that two nodes never send at the same moment.
   */
  startMs: 17_500,
  /** For this time after a start, an alert from before the restart waits until a fresh result confirms its problem. */
  confirmationMs: 90_000,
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
   * The machines below a failing site need this long to scan for changes and to publish them. Until then, the site's
   * first alert does not join the message of another incident, because no later message would add the changes.
   */
  firstLeadsMs: 6_000,
  /** The longest wait for evidence of a deeper cause. One second of the promised limit is left for the timer. */
  maxCauseWaitMs: causeWaitMs - 1_000,
  /**
   * The longest wait of a warning whose cause is still a suspicion. Most suspicions are critical once confirmed, so a
   * warning that did not wait would be followed by a second message seconds later.
   */
  maxConfirmationWaitMs: 60_000,
  /** A node that takes over the checks of a lost place confirms their failure within this time. */
  maxTakeoverWaitMs: 20_000,
  /** An update about new victims waits this long, so that checks that fail one after another share the update. */
  newHarmMs: 10_000,
  /** The end of a victim waits this long for the end of its cause, so that programs get both in one request. */
  victimEndMs: 30_000,
} as const;

/** A cause with its victims, or a problem that stands alone. */
interface Incident {
  readonly cause: ProblemNews;
  readonly victims: ProblemNews[];
}

interface Waiting {
  readonly incident: Incident;
  /** When the announcements of the incident may be sent at the earliest, on the monotonic clock. */
  readonly readyMs: number;
}

export class NotificationPlan {
  readonly #counts: ToldCounts;
  readonly #problems: Pick<Problems, 'open' | 'ended' | 'resume'>;
  readonly #missed = new MissedFaults();
  readonly #exceptions: ExceptionSwitch;
  readonly #startedAtMs: number;
  /** What people know about each problem, by the key of its finding. */
  readonly #news = new Map<string, ProblemNews>();
  /** The problems that this node has taken over from another sender. They have probably ended. */
  readonly #adopted = new WeakSet<Problem>();
  /** When the next notification is due if nothing changes, on the monotonic clock. */
  nextDueMs = Number.POSITIVE_INFINITY;

  /** `stored` lists the problems for which a "firing" notification was sent before this node restarted. */
  constructor(
    counts: ToldCounts,
    problems: Pick<Problems, 'open' | 'ended' | 'resume'>,
    nowMs: number,
    stored: readonly KnownProblem[] = [],
    exceptions: ExceptionSwitch = allExceptions,
  ) {
    this.#exceptions = exceptions;
    this.#counts = counts;
    this.#problems = problems;
    this.#startedAtMs = nowMs;
    const causesFirst = [...stored].sort((a, b) => Number(a.causeKey !== undefined) - Number(b.causeKey !== undefined));
    for (const known of causesFirst) this.#resume(known, nowMs);
  }

  /** Follows a problem that another sender has announced and this node has never seen, so that its end is sent. */
  adopt(known: KnownProblem, nowMs: number): void {
    const followed = this.#news.get(known.finding.key)?.problem;
    // A new node lacks the results of a check for a moment. The end must name the outage, and not that moment.
    const wasStandIn = followed?.state === 'ended' && isTransient(followed.worst) && !isTransient(known.finding);
    if ((followed === undefined || wasStandIn) && this.#counts.isTold(keyOf(known.finding)))
      this.#adopted.add(this.#resume(known, nowMs));
  }

  /** The problems that have been notified as firing, and not yet as resolved. */
  get announced(): KnownProblem[] {
    return [...this.#news.values()].flatMap(({ problem, zone, wasSilenced, flapping, isTold, toldTitle }) => {
      if (!isTold) return [];
      const { finding, worst, incarnation, incidentId, end, cause } = problem;
      const causeKey = cause === null ? undefined : rootOf(cause).finding.key;
      return {
        finding,
        worst,
        zone,
        incarnation,
        incidentId,
        end,
        causeKey,
        wasSilenced,
        isFlapping: flapping.isActive,
        title: toldTitle,
      };
    });
  }

  /** The announced problems as they are now, for receivers that need repetitions. */
  firingItems(receivers: readonly string[]): MessageItem[] {
    return [...this.#incidents()].flatMap((incident) => {
      const told = [incident.cause, ...incident.victims].filter(({ isTold }) => isTold);
      const summaryOf = summariesIn(incident);
      const except = incident.cause.leftOut(receivers);
      return told.map((news) => ({ ...itemOf(news, 'begun', undefined), incident: summaryOf(news), except }));
    });
  }

  /** Returns the open incidents for a new destination, unless another sender has already sent them there. */
  catchUp(sink: Addressee, sinkId: string, routing: Routing, nowMs: number): Announcement[] {
    // A victim that the other destinations know by a message of its own gets no further message if it outlasts its cause.
    return [...this.#incidents(({ hasOwnMessage }) => hasOwnMessage)].flatMap((incident) => {
      const { cause, victims } = incident;
      const isOpen = ({ problem, isRestored }: ProblemNews): boolean =>
        problem.state !== 'ended' && !(isRestored ? this.#adopted.has(problem) : isTransient(problem.worst));
      const told = [cause, ...victims].filter((news) => news.isTold && isOpen(news));
      const isSelected = routing
        .select(
          told.map(({ finding }) => finding),
          cause.severity,
        )
        .has(receiverNameOf(sink.name));
      return (isSelected ? told : []).flatMap((news): Announcement | [] => {
        const { occurrence } = news;
        const key = addedKeyOf(news, sinkId);
        if (this.#counts.isTold(key)) return [];
        // A pager opens an alert for a cause, so no sender may go on treating that cause as a mere victim.
        const asCause: KeyChange[] = news === cause ? [[keyOf(news.finding, 'affected'), 'even']] : [];
        const counts = this.#counts.queue([[key, 'odd'], ...asCause], nowMs);
        return { ...lateItemOf(news, 'begun', undefined), counts, occurrence, incident: summariesIn(incident)(news) };
      });
    });
  }

  /** Returns the messages that a destination is owed, as far as this node follows their problems. */
  restate(sink: Addressee, owed: OwedReceipt): Restatement[] {
    const due = new Map(
      [...this.#news.values()].flatMap((news) => news.debtTo(sink, owed).map((one) => [news, one] as const)),
    );
    if (due.size === 0) return [];
    // A receiver for people is owed only messages about causes, even if the problem has since become a victim.
    const standsAlone = (news: ProblemNews): boolean => due.has(news) && sink.receiver.getsEveryFinding !== true;
    return [...this.#incidents(standsAlone)].flatMap((incident) =>
      [incident.cause, ...incident.victims].flatMap((news): Restatement | [] => {
        const receipt = due.get(news);
        if (receipt === undefined) return [];
        const { status, occurrence, isUpdate } = receipt;
        const note = readNote(receipt.note);
        const item = lateItemOf(news, status, note, this.#news.get(news.toldHarm?.key ?? '')?.problem);
        const summary = summariesIn(incident, status === 'ended', note === 'new-harm' || note === 'new-cause')(news);
        return { announcement: { ...item, note, counts: {}, occurrence, isUpdate, incident: summary }, receipt };
      }),
    );
  }

  follows({ key }: Finding): boolean {
    return this.#news.has(key);
  }

  isSilenced({ key }: Finding): boolean {
    return this.#news.get(key)?.isSilenced === true;
  }

  /** Returns true if the problem may have ended while this node did not run, and the next results will tell. */
  isUnconfirmed({ key }: Finding, nowMs: number): boolean {
    return this.#news.get(key)?.isRestored === true && nowMs - this.#startedAtMs < notificationTimes.confirmationMs;
  }

  /** Returns true if the problem is over, and the next message about the problem will say so. */
  isEnding({ key }: Finding): boolean {
    return this.#news.get(key)?.pending?.status === 'ended';
  }

  /** Returns the notifications that this node must send now. No notification is returned twice. */
  update(senders: Senders, nowMs: number): Announcement[] {
    const open = [...this.#problems.open()];
    this.#followMissed(senders, nowMs);
    this.#follow(open, senders, nowMs);
    const hasLateNodes = open.some(({ state, finding }) => state === 'firing' && isLateness(finding));
    const ready: Waiting[] = [];
    for (const incident of this.#incidents()) {
      const { cause, victims } = incident;
      shareSpacing(incident);
      cause.plan.asCause(victims, senders.routing, nowMs);
      for (const victim of victims) victim.plan.asVictim(cause, nowMs);
      const awaitsCause = cause.finding.awaitsCause === true;
      const awaitsOthers = holds(absenceAwaitsLateNodes, { cause: cause.finding, hasLateNodes }, this.#exceptions);
      const awaitsHarm = [warningAwaitsConfirmation, lostPlaceAwaitsItsChecks].some((exception) =>
        holds(exception, incident, this.#exceptions),
      );
      if (awaitsCause || awaitsOthers || awaitsHarm) cause.heldAtMs = nowMs;
      const readyMs = readyAt(incident, this.#exceptions);
      if (Number.isFinite(readyMs)) ready.push({ incident, readyMs });
    }
    const waiting = [...groupBy(ready, ({ incident }) => incident.cause.spacing)].flatMap(([spacing, items]) =>
      spaced(items, spacing, senders, nowMs),
    );
    for (const [key, news] of this.#news) if (news.isObsolete(nowMs)) this.#news.delete(key);

    // When the notification for one incident is due, include all waiting incidents of the same kind in that message.
    const kindOf = ({ incident: { cause } }: Waiting): string => `${cause.finding.cause} ${cause.pending?.status}`;
    const dueKinds = new Set(waiting.filter((item) => this.#dueAt(item, senders) <= nowMs).map(kindOf));
    const awaitsFirstLeads = ({ incident: { cause } }: Waiting): boolean =>
      !cause.isTold &&
      cause.finding.awaitsCause === true &&
      nowMs - (cause.pending?.sinceMs ?? Number.NEGATIVE_INFINITY) < notificationTimes.firstLeadsMs;
    const mayJoin = (item: Waiting): boolean =>
      dueKinds.has(kindOf(item)) && item.readyMs <= nowMs + notificationTimes.settleMs && !awaitsFirstLeads(item);
    const isDue = (item: Waiting): boolean => this.#dueAt(item, senders) <= nowMs || mayJoin(item);
    this.nextDueMs = waiting
      .filter((item) => !isDue(item))
      .reduce((soonest, item) => Math.min(soonest, this.#dueAt(item, senders)), Number.POSITIVE_INFINITY);
    return waiting.filter(isDue).flatMap(({ incident }) => this.#announce(incident, senders.routing, nowMs));
  }

  #resume(known: KnownProblem, nowMs: number): Problem {
    const problem = this.#problems.resume(known, this.#news.get(known.causeKey ?? '')?.problem);
    this.#news.set(known.finding.key, new ProblemNews(problem, this.#counts, this.#exceptions, nowMs, known));
    return problem;
  }

  #followMissed({ accepts, hasStalledSince }: Senders, nowMs: number): void {
    for (const problem of this.#missed.take(this.#problems.ended(), hasStalledSince, this.#counts)) {
      const { finding } = problem;
      const known = this.#news.get(finding.key);
      if (known === undefined ? !accepts(finding) || this.#news.size >= maxProblems : known.problem.state !== 'ended')
        continue;
      const news = known ?? new ProblemNews(problem, this.#counts, this.#exceptions, nowMs);
      news.onMissed(problem);
      this.#news.set(finding.key, news);
    }
  }

  /** Follows the alerting problems, their causes, and the problems that another sender has just announced. */
  #follow(open: readonly Problem[], { accepts, zoneOf }: Senders, nowMs: number): void {
    const alerting = open.filter(({ state, finding }) => state === 'firing' && finding.isQuiet !== true);
    const followed = new Set([...alerting, ...alerting.map((problem) => rootOf(problem))]);
    for (const problem of open) {
      const { key, subject } = problem.finding;
      const isNew = !this.#news.has(key);
      if (isNew && !followed.has(problem) && !this.#counts.wasToldSince(keyOf(problem.finding), nowMs - maxLagMs))
        continue;
      if (isNew && (!accepts(problem.finding) || this.#news.size >= maxProblems)) continue;
      const news = this.#news.get(key) ?? new ProblemNews(problem, this.#counts, this.#exceptions, nowMs);
      this.#news.set(key, news);
      if (problem.state !== 'firing') continue;
      news.problem = problem;
      const [zone, ...others] = new Set(subject.nodes.map(zoneOf));
      news.zone = zone === undefined || others.length > 0 ? undefined : printable(zone);
    }
    for (const news of this.#news.values()) news.observe(nowMs);
  }

  #incidents(standsAlone = (_: ProblemNews): boolean => false): Iterable<Incident> {
    const incidents = new Map<ProblemNews, Incident>();
    for (const news of this.#news.values()) {
      const direct = standsAlone(news) ? news : this.#causeOf(news);
      const cause = direct !== news && this.#causeOf(direct) === direct ? direct : news;
      const incident = incidents.get(cause) ?? { cause, victims: [] };
      incidents.set(cause, incident);
      if (cause !== news) incident.victims.push(news);
    }
    return incidents.values();
  }

  /** Returns the problem whose message speaks for the given problem. A cause that people do not hear of mutes nothing. */
  #causeOf(news: ProblemNews): ProblemNews {
    if (news.problem.cause === null) return news;
    const root = this.#news.get(rootOf(news.problem).finding.key);
    const direct = this.#news.get(news.finding.causeKey ?? '');
    if (news.problem.state === 'ended') {
      if (news.hasOwnMessage || news.isMissed) return news;
      const told = { isRootTold: root?.isTold === true, isCauseTold: direct?.isTold === true };
      return (holds(victimEndsWithKnownCause, told, this.#exceptions) ? direct : root) ?? news;
    }
    const speaks = (cause: ProblemNews | undefined): boolean =>
      cause !== undefined &&
      (cause.problem.state === 'firing' || cause.isTold) &&
      (!cause.isSilenced || news.isSilenced);
    const cause = [root, direct].find(speaks) ?? replacedCausesOf(news, this.#news.values()).find(speaks);
    return cause ?? announcedHarmOf(news, this.#news.values()).find(speaks) ?? news;
  }

  #dueAt({ incident, readyMs }: Waiting, { turnDelayMsOf }: Senders): number {
    const learnMs = readyMs < this.#startedAtMs + notificationTimes.startMs ? notificationTimes.startMs : 0;
    return readyMs + notificationTimes.settleMs + turnDelayMsOf(incident.cause.finding) + learnMs;
  }

  #announce(incident: Incident, routing: Routing, nowMs: number): Announcement[] {
    const { cause, victims } = incident;
    const summaryOf = summariesIn(incident);
    const isCauseDue = causeReadyAt(incident, this.#exceptions) <= nowMs + notificationTimes.settleMs;
    // A receiver gets the victims of the incidents whose cause it knows. The end of the cause clears that knowledge.
    const leftOutOfEnd = cause.pending?.status === 'ended' ? cause.pending.except : undefined;
    return (isCauseDue ? [cause, ...victims] : victims).flatMap((news): Announcement | [] => {
      if (news.pending === null) return [];
      const { reason, status, keys, isUpdate } = news.pending;
      const except = news === cause ? news.pending.except : (leftOutOfEnd ?? cause.leftOut(routing.receivers));
      const note =
        news === cause || reason === 'superseded' || reason === 'replaced' ? noteOf(reason, news) : undefined;
      news.pending = null;
      if (status === 'begun' && note !== 'superseded' && note !== 'acknowledged') news.onAlert();
      return {
        ...itemOf(news, status, note, this.#news.get(news.toldHarm?.key ?? '')?.problem),
        // After a partition, another sender may have listed the problem under a cause that this node has never seen.
        ...(status === 'ended' && news.isListed && { wasOnlyListed: true }),
        counts: this.#counts.queue(keys, nowMs),
        occurrence: news.occurrence,
        incident: summaryOf(news),
        ...(isUpdate && { isUpdate }),
        ...(except.length > 0 && reason !== 'superseded' && { except }),
      };
    });
  }
}

/** Returns the remark that tells people why they get the message. */
function noteOf(reason: Reason, { flapping, plan: { formerCauseState } }: ProblemNews): MessageItem['note'] {
  if (reason === 'outlasted' && (formerCauseState === 'unknown' || formerCauseState === 'inhibited'))
    return 'cause-unseen';
  if (reason === 'outlasted' && formerCauseState === 'firing') return 'cause-ruled-out';
  if (flapping.beginsWithNextMessage && (reason === 'first' || reason === 'new-cause')) return 'flapping';
  // Only a pager gets an item with this note, and closes its alert. A chat still gets the end of the muted problem.
  if (reason === 'muted') return 'superseded';
  if (reason === 'unmuted') return undefined;
  return reason === 'first' || reason === 'worse' || reason === 'selected' || reason === 'ended' ? undefined : reason;
}

/** Returns a function that describes the incident for one of its problems. */
function summariesIn(
  { cause, victims }: Incident,
  isEnd = cause.pending?.status === 'ended',
  namesAll = isAboutNewVictims(cause),
): (news: ProblemNews) => IncidentSummary {
  const { key: causeKey, cause: kind } = cause.finding;
  const summary = { id: cause.problem.incidentId, causeKey, kind, severity: cause.severity };
  const lines = affectedLinesOf(cause, victims, isEnd, namesAll);
  return (news) => (news === cause ? { ...summary, ...lines } : summary);
}

/** Gives all members of an incident one spacing, and counts the latest message about the incident there. */
function shareSpacing({ cause, victims }: Incident): void {
  const spacing = Spacing.widest(
    cause.spacing,
    victims.map((victim) => victim.spacing),
  );
  for (const news of [cause, ...victims]) news.spacing = spacing;
  if (cause.alertedAtMs === null) return;
  spacing.onMessage(cause.alertedAtMs);
  for (const victim of victims) victim.wasHeldBack = false;
}

/**
 * Delays the incidents that share a spacing, which are several if victims have moved. They wait together: if the shop has
 * moved from Redis to PostgreSQL, "Resolved: Redis" must not come before the message about PostgreSQL.
 */
function spaced(items: readonly Waiting[], spacing: Spacing, senders: Senders, nowMs: number): readonly Waiting[] {
  const withNews = items.filter(
    ({ incident: { cause } }) =>
      cause.pending !== null && !followUps.some((reason) => reason === cause.pending?.reason),
  );
  if (!withNews.some(({ incident }) => incident.cause.pending?.status === 'begun')) return items;
  const readyMs = spacing.readyAtMs(
    withNews.some(({ incident }) => isUrgent(incident)),
    senders.extraTurnMs,
  );
  const heldBack = nowMs < readyMs ? withNews.filter((item) => item.readyMs <= nowMs) : [];
  for (const victim of heldBack.flatMap(({ incident }) => incident.victims))
    victim.wasHeldBack ||= victim.pending?.status === 'begun' && !victim.isTold && isHarm(victim.finding);
  return items.map((item) => (withNews.includes(item) ? { ...item, readyMs: Math.max(item.readyMs, readyMs) } : item));
}

/** Returns false for an update that only adds or moves mere warnings, or says that an acknowledgement has ended. */
function isUrgent({ cause, victims }: Incident): boolean {
  const isGrave = ({ finding }: ProblemNews): boolean => isHarm(finding) || finding.severity === 'critical';
  if (
    !cause.isTold ||
    victims.some((victim) => victim.wasHeldBack || (victim.pending?.status === 'begun' && isGrave(victim)))
  )
    return true;
  const reason = cause.pending?.reason;
  if (reason === 'outlasted' || reason === 'first') return [cause, ...victims].some(isGrave);
  return reason !== 'new-harm' && reason !== 'unacknowledged';
}

/** Returns the time from which some announcement of the incident may be sent; infinity if none is pending. */
function readyAt(incident: Incident, exceptions: ExceptionSwitch): number {
  const { cause, victims } = incident;
  // Nobody hears of a victim before its cause.
  if (cause.pending?.status === 'begun') return causeReadyAt(incident, exceptions);
  let readyMs = causeReadyAt(incident, exceptions);
  for (const victim of victims) {
    if (victim.pending === null) continue;
    const { status, sinceMs } = victim.pending;
    const delayMs = status === 'ended' ? Math.max(notificationTimes.victimEndMs, victim.endDelayMs) : 0;
    readyMs = Math.min(readyMs, sinceMs + delayMs);
  }
  return readyMs;
}

function causeReadyAt({ cause, victims }: Incident, exceptions: ExceptionSwitch): number {
  if (cause.pending === null) return Number.POSITIVE_INFINITY;
  const { status, sinceMs } = cause.pending;
  if (status === 'ended') return sinceMs + cause.endDelayMs;
  if (isAboutNewVictims(cause)) return sinceMs + notificationTimes.newHarmMs;
  if (cause.isTold) return sinceMs;
  // The hold counts from the first victim that fails, so that a chain of ever deeper causes cannot prolong the hold.
  const firstMs = victims.reduce(
    (first, { pending }) => (pending?.status === 'begun' ? Math.min(first, pending.sinceMs) : first),
    sinceMs,
  );
  return Math.min(Math.max(sinceMs, cause.heldAtMs), firstMs + maxWaitOf({ cause, victims }, exceptions));
}

function isAboutNewVictims({ pending }: ProblemNews): boolean {
  return pending?.isUpdate === true && (pending.reason === 'new-harm' || pending.reason === 'new-cause');
}

function maxWaitOf({ cause, victims }: Incident, exceptions: ExceptionSwitch): number {
  if (holds(warningAwaitsConfirmation, { cause, victims }, exceptions)) return notificationTimes.maxConfirmationWaitMs;
  if (holds(lostPlaceAwaitsItsChecks, { cause, victims }, exceptions)) return notificationTimes.maxTakeoverWaitMs;
  const waitsForSuspects = isAbsence(cause.finding) && victims.length === 0;
  return waitsForSuspects ? notificationTimes.maxSuspectWaitMs : notificationTimes.maxCauseWaitMs;
}
