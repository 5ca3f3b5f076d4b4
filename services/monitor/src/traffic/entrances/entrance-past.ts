/**
 * Judges the answers of an entrance against its own past, because nobody has said what the right answer is. A steady page,
 * login, redirect or 404 is well, and so is a change to a login or to a redirect. An entrance fails with a status from 500
 * on, without an answer, and when it no longer leads to its page.
 *
 * The owner may have meant some failures. The entrance then gets one of these states, and causes only a warning:
 *
 *     changed        a new status below 500 on a path that is no front page     becomes the usual answer after 30 minutes
 *     maintenance    status 503 with `Retry-After`                              is harm after the last announced time, or an hour
 *     removed        any failure after the owner has removed the backend        is forgotten after 30 minutes
 */
import type { Declaration } from '../../records/entrances/declaration.ts';
import { type Entrance, isExcused, isFailing } from '../../records/entrances/record.ts';
import { expiringFromMs } from '../../platform/probes/certificate-dates.ts';
import { isConclusive, isFailure, isUnreached, type ProbeOutcome } from '../../platform/probes/outcomes.ts';
import type { ProbeResult } from '../../platform/probes/probes.ts';
import { allowedOutageMs } from './entrance-checks.ts';
import type { VisitResult } from './entrance-request.ts';

export type Learned = Pick<Entrance, 'usual' | 'hadValidCertificate'>;
type Answer = Exclude<Entrance['usual'], 'none'>;

export interface Circumstances extends Pick<Declaration, 'mayChangeStatus' | 'isBackendRemoved' | 'isWithdrawn'> {
  /** Lets only the second failure in a row change the state. */
  readonly needsConfirmation?: boolean;
}

export const learningMs = 30 * 60_000;
export const maxMaintenanceMs = 60 * 60_000;
/** A shorter `Retry-After` announces no maintenance. Programs send such a pause when they or their databases fail. */
const minMaintenanceMs = 60_000;
/** A router answers 404 until the first pod is ready, so that status must last much longer to count as usual. */
const steadyMs = { found: 50_000, notFound: 30 * 60_000 } as const;
/** An entrance stays among the listed ones for this time after a failure, so that its recovery is seen. */
const attentionMs = 15 * 60_000;
/** The pods of a deleted workload may still answer for this time. */
const terminationMs = 5 * 60_000;
/** A port that has never spoken HTTP may log each request as an error, so the pause between its requests grows. */
const backoff = { fromMs: 5 * 60_000, share: 0.25, maxMs: 15 * 60_000 } as const;

export class EntrancePast implements Learned {
  usual: Entrance['usual'];
  hadValidCertificate: boolean;
  state: Entrance['state'] = 'well';
  failuresInARow = 0;
  /** The number of answers in a row that prove nothing, while the entrance has never worked. */
  #unprovenCount = 0;
  #steady: { readonly kind: keyof typeof steadyMs; readonly sinceMs: number } | null = null;
  #failedAtMs = Number.NEGATIVE_INFINITY;
  #removedSinceMs: number | null = null;
  #hasOutlivedRemoval = false;
  // A good answer resets the following four times.
  #harmSinceMs: number | null = null;
  #excusedSinceMs: number | null = null;
  #maintenance: { readonly startMs: number; readonly endMs: number } | null = null;
  #muteSinceMs: number | null = null;

  constructor(earlier?: Learned & Partial<Pick<Entrance, 'state'>>, nowMs = 0) {
    const { usual = 'none', hadValidCertificate = false, state = 'well' } = earlier ?? {};
    this.usual = usual;
    this.hadValidCertificate = hadValidCertificate;
    if (state === 'well') return;
    // A restart of this node must turn neither a warning into a page, nor an outage into a warning.
    this.state = isExcused({ state }) ? state : 'needs-attention';
    if (isFailing({ state }) && !isExcused({ state })) this.#harmSinceMs = nowMs - allowedOutageMs;
    this.#failedAtMs = nowMs;
  }

  /** True if one more good answer in a minute will prove that the entrance works. */
  get isProvingItself(): boolean {
    return this.usual === 'none' && this.#steady?.kind === 'found';
  }

  /** True if the entrance has been requested several times, and has given no answer whose end would be harm. */
  get hasNeverWorked(): boolean {
    return this.usual === 'none' && this.#unprovenCount >= 2;
  }

  /** Lets the next good answer complete a proof that an earlier run of this node has begun. */
  resumeProof(nowMs: number): void {
    if (this.usual === 'none') this.#steady = { kind: 'found', sinceMs: nowMs - steadyMs.found };
  }

  /** Returns the shortest pause before the next request. */
  pauseMs(nowMs: number): number {
    const muteMs = this.usual === 'none' ? nowMs - (this.#muteSinceMs ?? nowMs) : 0;
    return muteMs < backoff.fromMs ? 0 : Math.min(backoff.maxMs, backoff.share * muteMs);
  }

  /** Returns true if the entrance has failed for longer than a restart may take. */
  hasOutage(nowMs: number): boolean {
    return nowMs - (this.#harmSinceMs ?? nowMs) >= allowedOutageMs;
  }

  /** Returns how a visit has failed, or null if the visit has not failed. The past learns nothing from the question. */
  failureOf(visit: VisitResult): ProbeOutcome | null {
    if (!isConclusive(visit.outcome)) return null;
    const probed = this.#withCertificateFailure(visit);
    const answer = answerOf(probed, this.usual);
    if (answer !== null && !isLoss(this.usual, answer)) return null;
    return isFailure(probed.outcome) ? probed.outcome : 'wrong-status';
  }

  /** Returns the result as a typed check would have got it. The probe has let every status below 500 pass. */
  // oxlint-disable-next-line complexity
  judge(visit: VisitResult, nowMs: number, circumstances: Circumstances = {}): ProbeResult {
    if (!isConclusive(visit.outcome)) return visit;
    this.hadValidCertificate ||= visit.certificateFailure === null;
    const probed = this.#withCertificateFailure(visit);
    const answer = answerOf(probed, this.usual);
    this.#endExcuse(answer, nowMs, circumstances);
    this.#observeRemoval(circumstances.isBackendRemoved === true, answer, nowMs);
    const outcome = this.failureOf(visit) ?? 'passed';
    const hasFailed = outcome !== 'passed';
    const result = { ...probed, outcome } as const;
    this.#learn(hasFailed ? null : answer, nowMs);
    this.failuresInARow = hasFailed ? this.failuresInARow + 1 : 0;
    this.#unprovenCount = hasFailed || answer === 'not-found' ? this.#unprovenCount + 1 : 0;
    this.#muteSinceMs = probed.status === 0 && !isUnreached(outcome) ? (this.#muteSinceMs ?? nowMs) : null;
    if (!hasFailed) this.#harmSinceMs = this.#excusedSinceMs = this.#maintenance = null;
    if (this.usual === 'none' || (circumstances.needsConfirmation === true && this.failuresInARow === 1)) return result;
    if (hasFailed) this.#failedAtMs = nowMs;
    const isExpiring = result.certificate !== null && nowMs > expiringFromMs(result.certificate);
    if (hasFailed) this.state = this.#stateAfterFailure(result, answer !== null, nowMs, circumstances);
    else this.state = isExpiring || Math.abs(nowMs - this.#failedAtMs) < attentionMs ? 'needs-attention' : 'well';
    return result;
  }

  #withCertificateFailure(probed: VisitResult): VisitResult {
    if (!this.hadValidCertificate) return { ...probed, certificate: null };
    return probed.certificateFailure ? { ...probed, outcome: probed.certificateFailure, status: 0 } : probed;
  }

  #stateAfterFailure(
    result: ProbeResult,
    hasAnswered: boolean,
    nowMs: number,
    { mayChangeStatus, isBackendRemoved, isWithdrawn }: Circumstances,
  ): Entrance['state'] {
    const isAnnounced = this.#isMaintenance(result, nowMs);
    let excuse: Entrance['state'] | undefined;
    const isRemoved = isBackendRemoved ?? this.state === 'removed';
    if (isRemoved && !this.#hasOutlivedRemoval) excuse = 'removed';
    else if (isWithdrawn === true) excuse = 'changed';
    // Only a good answer ends an outage, so neither a maintenance page nor another status turns an outage into a warning.
    else if (this.hasOutage(nowMs)) excuse = undefined;
    else if (isAnnounced) excuse = 'maintenance';
    else if (hasAnswered && mayChangeStatus === true) excuse = 'changed';
    if (excuse !== undefined) {
      if (excuse !== this.state) this.#excusedSinceMs = nowMs;
      this.#excusedSinceMs ??= nowMs;
      this.#harmSinceMs = null;
      return excuse;
    }
    this.#harmSinceMs ??= nowMs;
    // A server restarts during its maintenance, and gets the time for that which every restart has.
    if (isExcused(this) && !this.hasOutage(nowMs)) return this.state;
    return isUnreached(result.outcome) ? 'unreached' : 'failing';
  }

  /** Many programs send the same `Retry-After` for as long as they are in maintenance, so each answer renews the time. */
  #isMaintenance({ status, retryAfter }: ProbeResult, nowMs: number): boolean {
    if (status !== 503) return false;
    const { startMs = nowMs } = this.#maintenance ?? {};
    const delayMs = retryAfter === undefined ? 0 : delayOf(retryAfter, nowMs);
    if (delayMs >= minMaintenanceMs)
      this.#maintenance = { startMs, endMs: Math.min(startMs + maxMaintenanceMs, nowMs + delayMs) };
    return nowMs < (this.#maintenance?.endMs ?? nowMs);
  }

  /** A site that keeps serving its page has got a backend of an unknown kind, as when a Deployment becomes a DaemonSet. */
  #observeRemoval(isRemoved: boolean, answer: Answer | null, nowMs: number): void {
    this.#removedSinceMs = isRemoved ? (this.#removedSinceMs ?? nowMs) : null;
    const isServed = answer === 'page' && nowMs - (this.#removedSinceMs ?? nowMs) >= terminationMs;
    this.#hasOutlivedRemoval = isRemoved && (this.#hasOutlivedRemoval || isServed);
  }

  /** Takes a change that has lasted as the owner's intent. */
  #endExcuse(answer: Answer | null, nowMs: number, { isWithdrawn }: Circumstances): void {
    if (nowMs - (this.#excusedSinceMs ?? nowMs) < learningMs) return;
    if (this.state === 'changed' && answer !== null) this.usual = answer;
    if (this.state !== 'removed' && isWithdrawn !== true) return;
    this.usual = 'none';
    this.state = 'well';
    this.#excusedSinceMs = null;
  }

  #learn(answer: Answer | null, nowMs: number): void {
    const kind = answer && (answer === 'not-found' ? 'notFound' : 'found');
    if (kind !== this.#steady?.kind) this.#steady = kind && { kind, sinceMs: nowMs };
    const steady = this.#steady;
    if (answer !== null && steady !== null && Math.abs(nowMs - steady.sinceMs) >= steadyMs[steady.kind])
      this.usual = answer;
  }
}

/** Returns null if the server has failed. */
function answerOf(
  { outcome, status, isRedirected, turnsVisitorsAway }: VisitResult,
  usual: Entrance['usual'],
): Answer | null {
  if (turnsVisitorsAway === true) return null;
  // Some sites have always sent a client without scripts or a session in a circle, or to a page that does not exist.
  const isDeadEnd = outcome === 'bad-redirect' || (isRedirected === true && outcome === 'passed' && status >= 400);
  if (isDeadEnd && status !== 401 && (usual === 'served' || usual === 'none')) return 'served';
  if (isFailure(outcome)) return null;
  if (status < 300) return 'page';
  if (status < 400) return 'redirect';
  if (status === 401) return 'login';
  return status === 404 ? 'not-found' : 'served';
}

/** Returns true if visitors no longer get what they used to get. */
function isLoss(usual: Entrance['usual'], answer: Answer): boolean {
  if (answer === 'not-found') return usual !== 'none' && usual !== 'not-found';
  return usual === 'page' && answer === 'served';
}

/** Reads the header `Retry-After`, which has seconds or a date (RFC 9110, 10.2.3). */
function delayOf(retryAfter: string, nowMs: number): number {
  return /^\d+$/.test(retryAfter) ? 1_000 * Number(retryAfter) : Date.parse(retryAfter) - nowMs || 0;
}
