/**
 * A member's part in a trace (PROTOCOL 4.27): it signs a mark on request, and reports when another member's mark arrives.
 * The mark is a broadcast, but the report goes only to the nodes that are read.
 * Nodes and programs both take part. A member marks and reports at most once in half an interval, so a member that sends
 * many requests causes little more traffic than an open web UI does.
 */
import {
  type Bundle,
  decodeTraceStep,
  type EngineEvent,
  type NodeId,
  type Random,
  traceKindNumber,
  traceNumbers,
  tracePrefixOf,
  type TraceStep,
} from '@starling/gossip';
import type { Scheduler } from '@starling/runtime';
import type { Clock } from '../clock.ts';
import { isReporter, traceIntervalMs } from './sample.ts';

export interface TraceParticipantOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly scheduler: Pick<Scheduler, 'after'>;
  readonly random: Random;
  readonly memberCount: () => number;
  /** Submits the step as a record with these options. */
  readonly publish: (step: TraceStep, delivery: { readonly isUrgent: true; readonly isLive: boolean }) => void;
  /** Gets each mark that begins a trace, and each arrival. */
  readonly onStep?: (origin: NodeId, step: TraceStep) => void;
}

/** A mark waits for the request to pass, and a report for the mark, so that neither delays the measured record. */
const markDelayMs = 100;
const reportDelayMs = 400;
/** An older step belongs to a trace that is over. */
const maxStepAgeMs = 10_000;

export class TraceParticipant {
  readonly #options: TraceParticipantOptions;
  #markedAtMs = Number.NEGATIVE_INFINITY;
  #reportedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: TraceParticipantOptions) {
    this.#options = options;
  }

  onEvent(event: EngineEvent): void {
    if (event.type === 'live-record-received') {
      const step = stepIn(event.bundle);
      if (step?.type === 'arrival') this.#options.onStep?.(event.origin, step);
    }
    if (event.type === 'bundle-merged' && event.kinds.includes(traceKindNumber) && event.path !== 'restored')
      this.#onMerged(event);
  }

  #onMerged(event: Extract<EngineEvent, { type: 'bundle-merged' }>): void {
    const { self, clock, random, memberCount, onStep } = this.#options;
    const { origin, bundle, via, hops, ageMs, uncappedAgeMs = ageMs } = event;
    const step = stepIn(bundle);
    if (step === null || Math.abs(bundle.timeMs - step.atMs) >= 1_000 || ageMs >= maxStepAgeMs) return;
    if (step.type === 'arrival') return onStep?.(origin, step);
    const nowMs = clock.now().monotonicMs;
    const pauseMs = traceIntervalMs(memberCount()) / 2;
    if (step.type === 'request') {
      if (step.node !== tracePrefixOf(self) || nowMs < this.#markedAtMs + pauseMs) return;
      this.#markedAtMs = nowMs;
      const trace = Math.floor(random() * traceNumbers);
      return this.#publishAfter(markDelayMs, { type: 'mark', trace, node: '', ageMs: 0, hops: 0 });
    }
    if (nowMs < this.#reportedAtMs + pauseMs) return;
    this.#reportedAtMs = nowMs;
    onStep?.(origin, step);
    if (via === null || !isReporter(self, step.trace, memberCount())) return;
    const node = tracePrefixOf(via);
    this.#publishAfter(reportDelayMs, { type: 'arrival', trace: step.trace, node, ageMs: uncappedAgeMs, hops });
  }

  #publishAfter(delayMs: number, step: Omit<TraceStep, 'atMs'>): void {
    const { clock, scheduler, publish } = this.#options;
    const delivery = { isUrgent: true, isLive: step.type === 'arrival' } as const;
    scheduler.after(delayMs, () => publish({ ...step, atMs: clock.now().wallMs }, delivery));
  }
}

function stepIn({ records }: Pick<Bundle, 'records'>): TraceStep | null {
  const record = records.find(({ kind }) => kind === traceKindNumber);
  return record === undefined ? null : decodeTraceStep(record.payload);
}
