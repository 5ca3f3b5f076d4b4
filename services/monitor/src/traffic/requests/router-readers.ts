/**
 * Keeps a source open for each router, reads all sources in each step, and lists the routers that give no counts. An owner
 * may edit a configuration long before the router loads it. So a source that still works stays in use until the source of
 * the edited configuration works too.
 */
import { isDeepStrictEqual } from 'node:util';
import { groupBy } from '@starling/contract';
import { gapReasonOf } from '@starling/monitor/api';
import { withDeadline } from '@starling/runtime';
import { noteBlindSpot, notePartialRead, noteRead } from '@starling/telemetry/records';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { type CounterLabel, type CountGap, type CountSource, type SourceReading, stepMs } from './counts.ts';
import type { RouterCounts } from './own-counters.ts';
import type { Router } from './router.ts';
import { openSource, type SourcePlan } from './sources.ts';

type Context = FeatureContext & Needs<'probes'>;

interface OpenSource {
  readonly plan: SourcePlan;
  readonly source: CountSource;
  /** The monotonic time up to which the requests have been counted. */
  countedUntilMs: number;
  isBusy: boolean;
  /** The monotonic times at which the source was opened, and at which a read last confirmed it. */
  readonly openedAtMs: number;
  confirmedAtMs: number;
  /** The source of an edited configuration. */
  successor?: OpenSource | undefined;
}

type ProbeTest = (router: Router, label: CounterLabel) => boolean;

export interface RouterReading extends RouterCounts {
  readonly gap: CountGap | undefined;
  readonly isUndecided: boolean;
}

const deadlineMs = 25_000;
/** A source that no read has confirmed for this time no longer works. Two probes fall into this time. */
const confirmedForMs = 3.5 * stepMs;
/** A configuration may be loaded although its source cannot be read, and that gap must not stay hidden for longer. */
const maxUnloadedMs = 3_600_000;
const stalled: SourceReading = {
  counters: [],
  gap: { reason: 'requests-unreadable', text: 'its log does not answer', isFault: true },
};

export class RouterReaders {
  readonly #context: Context;
  #sources = new Map<string, OpenSource>();
  #subjects: readonly string[] = [];

  constructor(context: Context) {
    this.#context = context;
  }

  read(routers: readonly Router[], isProbed: ProbeTest): Promise<RouterReading[]> {
    const known = this.#sources;
    this.#sources = new Map();
    return Promise.all(
      routers.map(async (router) => {
        const key = `${router.name} ${router.instance}`;
        const open = known.get(key) ?? this.#open(router.plan);
        this.#sources.set(key, open);
        if (isDeepStrictEqual(open.plan, router.plan)) open.successor = undefined;
        else if (!isDeepStrictEqual(open.successor?.plan, router.plan)) open.successor = this.#open(router.plan);
        const { successor } = open;
        if (successor === undefined) return this.#read(router, open, isProbed);
        const [present, next] = await Promise.all([
          this.#read(router, open, isProbed),
          this.#read(router, successor, isProbed),
        ]);
        const nowMs = this.#context.clock.now().monotonicMs;
        const works = nowMs - open.confirmedAtMs < confirmedForMs;
        const isLoaded = Number.isFinite(successor.confirmedAtMs) || nowMs - successor.openedAtMs > maxUnloadedMs;
        if (!works || isLoaded) this.#sources.set(key, successor);
        return works && !(isLoaded && next.counters.length > 0) ? present : next;
      }),
    );
  }

  #open(plan: SourcePlan): OpenSource {
    return {
      plan,
      source: openSource(plan, this.#context),
      countedUntilMs: Number.NaN,
      isBusy: false,
      openedAtMs: this.#context.clock.now().monotonicMs,
      confirmedAtMs: Number.NEGATIVE_INFINITY,
    };
  }

  /** @param isInOutage true while a failing probe tells of a fault, so that lost counts send no second warning */
  noteGaps(readings: readonly RouterReading[], isInOutage: boolean): void {
    const context = this.#context;
    const bySubject = groupBy(readings, ({ router }) => `real requests of ${router.name}`);
    for (const subject of this.#subjects) if (!bySubject.has(subject)) noteBlindSpot(context, subject, null);
    this.#subjects = [...bySubject.keys()];
    for (const [subject, instances] of bySubject) {
      // During a rollout, one of two pods does not answer.
      const { gap, router, isUndecided } = instances.find((instance) => instance.gap === undefined) ?? instances[0];
      // A restart of this node must not resolve the loss of a log that is still not written.
      if (gap === undefined && isUndecided) continue;
      const text = gap === undefined ? null : (gap.text ?? gapReasonOf(gap.reason).text);
      // The findings about workloads tell of a pod that does not run, and such a pod has no visitors.
      const isLoss = gap?.isFault === true && !isInOutage && !(router.isPod && gap.isRefused === true);
      if (gap === undefined || isLoss) noteRead(context, subject, text, gap?.reason);
      else if (isOnlyPartial(router.plan, gap) && !isUndecided)
        notePartialRead(context, subject, text ?? '', gap.reason);
      else noteBlindSpot(context, subject, text, gap.reason);
    }
  }

  /** A file on a dead mount never answers, and must not hold up the other routers. */
  async #read(router: Router, open: OpenSource, isProbed: ProbeTest): Promise<RouterReading> {
    const { scheduler, clock } = this.#context;
    const nowMs = clock.now().monotonicMs;
    const read = (): Promise<SourceReading> => {
      open.isBusy = true;
      return open.source.read((label) => isProbed(router, label)).finally(() => (open.isBusy = false));
    };
    const {
      counters,
      gap,
      isConfirmed,
      isUndecided = false,
    } = (open.isBusy ? undefined : await withDeadline(scheduler, deadlineMs, read())) ?? stalled;
    const seconds = Math.max(1, (nowMs - open.countedUntilMs || stepMs) / 1_000);
    if (gap === undefined || counters.length > 0) open.countedUntilMs = nowMs;
    if (isConfirmed === true) open.confirmedAtMs = nowMs;
    return { router, counters, seconds, gap, isUndecided };
  }
}

/** Returns true if all declared logs were read, and the gap concerns only the requests that these logs lack. */
function isOnlyPartial(plan: SourcePlan, gap: RouterReading['gap']): boolean {
  return plan.type === 'files' && isDeepStrictEqual(gap, plan.gap);
}
