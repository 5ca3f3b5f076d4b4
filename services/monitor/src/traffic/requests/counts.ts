/** What the readers of metrics and of logs hand to the rule. */
import type { GapReasonName } from '@starling/monitor/api';

export { stepMs } from '../../records/request-counts.ts';

/** An answer is slow from this duration on, or from the first bucket of a histogram that is at least this long. */
export const slowFromMs = 1_000;

/** The requests of one step. */
export interface Counts {
  requests: number;
  /** Answers with a status from 500 on. */
  failed: number;
  /** Answers with a status from 400 to 498, or with a status whose meaning is unknown. */
  rejected: number;
  /** Answers with a status from 300 to 399. Status 304 is left out if the router tells exact statuses. */
  redirected?: number;
  /** The client errors and redirects of a router that no backend has counted. Only the router's own counter has them. */
  ownRejected?: number;
  ownRedirected?: number;
  /** Requests whose visitors stopped waiting, which routers count as status 499. */
  left: number;
  /** The requests whose duration is known, how many of them were slow, and the sum of their durations. */
  timed: number;
  slow: number;
  durationMs: number;
  /**
   * The failed and the abandoned requests that are no news: a log shows that their client has had such requests before, or
   * the sites that do not serve explain a router's own failures (own-failures.ts).
   */
  failedAgain: number;
  leftAgain: number;
  /** The slow answers whose client, by a log, also got the previous slow answer, as during an upload over a slow line. */
  slowAgain?: number;
  /** The rejected requests of clients that a log shows to be scanners. */
  scanned: number;
}

/** What a router says about the requests of one counter. A counter without any of these fields has all requests. */
export interface CounterLabel {
  /** The declared host names. An empty name stands for the default site. */
  readonly hosts?: readonly string[];
  /** The router's own name for a backend, such as `shop-web-80@kubernetes`. */
  readonly backend?: string;
  /** True for all requests to the router, with only the bad answers that the router has given by itself. */
  readonly isOfRouter?: boolean;
}

export interface Counter extends CounterLabel {
  /** Identifies the counter within its router, also after a restart. The key never leaves the machine. */
  readonly key: string;
  readonly counts: Counts;
  /** The counts of the preceding steps, oldest first, if they have arrived only now (late-lines.ts). */
  readonly earlier?: readonly Counts[];
  /** 0 if the router tells only a mean, or no duration at all. */
  readonly slowAfterMs: number;
}

export interface CountGap {
  readonly reason: GapReasonName;
  /** Words without an address. The default is the text of the reason. */
  readonly text?: string;
  /** True if nobody has chosen the gap, so that its start is a loss. */
  readonly isFault?: boolean;
  /** True if nothing listens at the port of the metrics. */
  readonly isRefused?: boolean;
}

export interface SourceReading {
  /** The requests since the previous good read. The first read has no counters, because it only marks the start. */
  readonly counters: readonly Counter[];
  readonly gap?: CountGap | undefined;
  /** True if this read shows that the running router does what the source expects of it. */
  readonly isConfirmed?: boolean;
  /** True while a log is too newly opened to tell whether its server writes to it. */
  readonly isUndecided?: boolean;
}

export interface CountSource {
  /** @param isProbed tells whether Starling's probes pass a counter at present */
  read(isProbed?: (label: CounterLabel) => boolean): Promise<SourceReading>;
}

export function noCounts(): Counts {
  return {
    requests: 0,
    failed: 0,
    rejected: 0,
    redirected: 0,
    ownRejected: 0,
    ownRedirected: 0,
    left: 0,
    timed: 0,
    slow: 0,
    durationMs: 0,
    failedAgain: 0,
    leftAgain: 0,
    slowAgain: 0,
    scanned: 0,
  };
}

/** A request that the client aborted got no response, so it counts as failed. */
export function badAnswersOf({ failed, left }: Pick<Counts, 'failed' | 'left'>): number {
  return failed + left;
}

export function addCounts(sum: Counts, more: Readonly<Counts>): Counts {
  for (const name of Object.keys(sum) as (keyof Counts)[]) sum[name] = (sum[name] ?? 0) + (more[name] ?? 0);
  return sum;
}

/** A part of a string keeps the whole string in memory, so a part that lasts needs a copy. */
export function copyOf(text: string): string {
  return Buffer.from(text, 'latin1').toString('latin1');
}
