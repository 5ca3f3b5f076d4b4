/**
 * The timeline of one site: when the site was good, partly failing, down or unknown. Evidence arrives late, because a verdict
 * needs several probes and an alarm several steps. So a source may correct the past, and the uptime gets each correction.
 */
import type { SiteSpan } from '@starling/monitor/api';
import { confirmedEntries } from '../../core/replicated/confirmed-entries.ts';
import { sumOf } from '../../records/request-counts.ts';

/** What one counter of a router says about a time. */
export interface RequestHarm {
  /** The share of all requests to the site that got a bad answer, beyond the usual share. */
  readonly share: number;
  readonly isSlow: boolean;
  /** True if the counter has the requests of other sites too, so that the harm may not be this site's harm. */
  readonly isShared: boolean;
}

export interface Evidence {
  /** The share of the site that its probes and its machines show to fail; null if they show nothing. */
  readonly probedShare: number | null;
  /** By the node and the name of each counter with an alarm. */
  readonly harms: ReadonlyMap<string, RequestHarm>;
}

/** The times are Unix times. */
export interface Period {
  readonly fromMs: number;
  readonly untilMs: number;
}

export type Span = Evidence & Period;

/** Tells that the failing share of a period has changed. A share of null is unknown. */
export type ShareListener = (period: Period, before: number | null, after: number | null) => void;

/** This limit also bounds what one wrong time of a prober can take from an uptime. */
const keptMs = 3_600_000;
export const maxSpans = 240;
/** The wall clock and the monotonic clock may differ this much within one step. */
const toleranceMs = 1_000;

export class Timeline {
  readonly #onChange: ShareListener;
  #spans: Span[] = [];

  constructor(onChange: ShareListener) {
    this.#onChange = onChange;
  }

  get spans(): readonly Span[] {
    return this.#spans;
  }

  /** Fills the time about which this node knows nothing. The uptime is handed on by itself, so that time is not counted again. */
  inherit(spans: readonly Span[]): void {
    this.#spans = filled(this.#spans, spans);
  }

  /** Replaces the evidence of this node. The uptime is merged by itself, so the change is not counted. */
  overrule(spans: readonly Span[]): void {
    this.#spans = filled(spans, this.#spans);
  }

  append(period: Period, evidence: Evidence): void {
    this.#onChange(period, null, failingShareOf(evidence));
    const lastMs = this.#spans.at(-1)?.untilMs ?? 0;
    const fromMs = Math.abs(period.fromMs - lastMs) < toleranceMs ? lastMs : period.fromMs;
    const oldestMs = period.untilMs - keptMs;
    // After the wall clock has stepped back, the spans that lie in the future are dropped.
    const kept = this.#spans.flatMap((span) => within(span, { fromMs: oldestMs, untilMs: fromMs }));
    this.#spans = joined([...kept, { ...evidence, fromMs, untilMs: period.untilMs }]);
  }

  /** Replaces the evidence about a period. The time without a span stays unknown. */
  correct(period: Period, edit: (evidence: Evidence) => Partial<Evidence>): void {
    if (period.fromMs >= period.untilMs) return;
    const corrected = (span: Span): Span => {
      const next = { ...span, ...edit(span) };
      this.#onChange(span, failingShareOf(span), failingShareOf(next));
      return next;
    };
    this.#spans = joined(
      this.#spans.flatMap((span) => [
        ...within(span, { fromMs: 0, untilMs: period.fromMs }),
        ...within(span, period).map(corrected),
        ...within(span, { fromMs: period.untilMs, untilMs: Number.POSITIVE_INFINITY }),
      ]),
    );
  }

  /** Returns the spans, oldest first. The last span has the present evidence. */
  describe(present: Evidence, nowMs: number): SiteSpan[] {
    const fromMs = Math.min(nowMs, this.#spans.at(-1)?.untilMs ?? nowMs);
    return joined([...this.#spans, { ...present, fromMs, untilMs: nowMs }]).map((span) => ({
      start: new Date(span.fromMs).toISOString(),
      end: new Date(span.untilMs).toISOString(),
      state: stateOf(span),
      failedRequestsRatio: requestShareOf(span, ({ isSlow }) => !isSlow),
      slowRequestsRatio: requestShareOf(span, ({ isSlow }) => isSlow),
    }));
  }
}

/** Returns the evidence of the last hour that the copies of one timeline confirm. */
export function confirmedSpans(copies: readonly (readonly Span[])[], nowMs: number): Span[] {
  const lastHour = { fromMs: nowMs - keptMs, untilMs: nowMs };
  const recent = copies.map((copy) => copy.filter(hasEvidence).flatMap((span) => within(span, lastHour)));
  const pieces = confirmedEntries(
    cutAlike(recent),
    ({ fromMs }) => String(fromMs),
    (span) => (span.probedShare ?? 0) + requestShareOf(span, () => true),
  );
  return joined(pieces.sort((a, b) => a.fromMs - b.fromMs));
}

/** Returns the known spans, and the parts of the other spans for which the known spans have no evidence. */
export function filled(known: readonly Span[], others: readonly Span[]): Span[] {
  // A later piece replaces an earlier piece of the same time.
  const pieces = cutAlike([known, others, known.filter(hasEvidence)]).flat();
  const byStart = new Map(pieces.map((piece) => [piece.fromMs, piece]));
  return joined([...byStart.values()].sort((a, b) => a.fromMs - b.fromMs));
}

/** Cuts several timelines at the same times, so that two pieces have either the same period or no common time. */
function cutAlike(timelines: readonly (readonly Span[])[]): Span[][] {
  const endsMs = timelines.flat().flatMap(({ fromMs, untilMs }) => [fromMs, untilMs]);
  const cutsMs = [...new Set(endsMs)].sort((a, b) => a - b);
  return timelines.map((spans) =>
    cutsMs.flatMap((fromMs, index) => {
      const covering = spans.find((span) => span.fromMs <= fromMs && fromMs < span.untilMs);
      return covering === undefined ? [] : { ...covering, fromMs, untilMs: cutsMs[index + 1] ?? fromMs };
    }),
  );
}

function hasEvidence({ probedShare, harms }: Evidence): boolean {
  return probedShare !== null || harms.size > 0;
}

function requestShareOf({ harms }: Evidence, counts: (harm: RequestHarm) => boolean): number {
  return Math.min(
    1,
    sumOf([...harms.values()].filter(counts), ({ share }) => share),
  );
}

/** Returns the share of the visitors who get no answer or an error, or null if it is unknown. A slow answer is an answer. */
function failingShareOf(evidence: Evidence): number | null {
  const counted = requestShareOf(evidence, ({ isSlow, isShared }) => !isSlow && !isShared);
  const share = Math.max(evidence.probedShare ?? 0, counted);
  if (share > 0) return share;
  return requestShareOf(evidence, ({ isSlow }) => !isSlow) > 0 ? null : evidence.probedShare;
}

function stateOf(evidence: Evidence): SiteSpan['state'] {
  const share = failingShareOf(evidence);
  if (share === null) return 'unknown';
  if (share === 1) return 'down';
  return share > 0 || requestShareOf(evidence, ({ isShared }) => !isShared) > 0 ? 'partly-failing' : 'good';
}

export function within(span: Span, period: Period): Span[] {
  const fromMs = Math.max(span.fromMs, period.fromMs);
  const untilMs = Math.min(span.untilMs, period.untilMs);
  return fromMs < untilMs ? [{ ...span, fromMs, untilMs }] : [];
}

/** Joins the neighbouring spans that have the same evidence. */
function joined(spans: readonly Span[]): Span[] {
  const result: Span[] = [];
  for (const span of spans) {
    const last = result.at(-1);
    if (last?.untilMs === span.fromMs && isSameEvidence(last, span))
      result[result.length - 1] = { ...last, untilMs: span.untilMs };
    else result.push(span);
  }
  return result.slice(-maxSpans);
}

function isSameEvidence(a: Evidence, b: Evidence): boolean {
  if (a.probedShare !== b.probedShare || a.harms.size !== b.harms.size) return false;
  return [...a.harms].every(([counter, harm]) => isSameHarm(harm, b.harms.get(counter)));
}

function isSameHarm(harm: RequestHarm, other: RequestHarm | undefined): boolean {
  return harm.share === other?.share && harm.isSlow === other.isSlow && harm.isShared === other.isShared;
}
