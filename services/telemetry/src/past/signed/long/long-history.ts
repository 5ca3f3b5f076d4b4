/** Saves this machine's month and year of history, and decides when to publish them (PROTOCOL 4.20). */
import { hourMs } from '@starling/contract';
import type { Now } from '@starling/gossip';
import type { StoredFile } from '@starling/runtime';
import type { FeatureContext } from '../../../feature/feature.ts';
import type { MeasuredValue } from '../../series.ts';
import { parseFile, serializeHistory } from '../history-store.ts';
import { LongRecorder } from './long-recorder.ts';
import { longKinds, type LongRecap, type LongSpan, longSpans } from '../../format/long-recap.ts';

export interface LongHistoryOptions extends Pick<FeatureContext, 'publish' | 'clock'> {
  readonly file: StoredFile;
  /**
   * This node's offset in the publishing period, as a fraction from 0 to 1. Each node has a different offset, so that
   * the nodes do not all publish their history at once.
   */
  readonly phase: number;
  readonly nodeCount: () => number;
}

export const longHistoryFile = {
  name: 'history-long',
  maxBytes: 524_288,
  content: 'long history of this machine',
  hasMeasurements: true,
} as const;

/**
 * How often the month-long and the year-long history are published. Charts fill the time since the last publication
 * from the shorter, more recent histories.
 */
const publishPeriodsMs: Readonly<Record<LongSpan, number>> = { month: 4 * hourMs, year: 7 * 24 * hourMs };
/**
 * Nodes publish their month-long and year-long history only in small networks. Publishing starts below one node count
 * and stops above a higher count, so that it does not flap.
 */
const maxNodes = { toBegin: 200, toContinue: 220 } as const;
/**
 * The long-term history is published only in small networks. A node that has just started waits this long before it
 * counts the nodes, because it is still discovering them.
 */
const settleMs = 60_000;
const spans = Object.keys(longSpans) as LongSpan[];

interface SavedHistory {
  readonly recorder: LongRecorder;
  readonly isShared: boolean;
}

export class LongHistory {
  readonly #options: LongHistoryOptions;
  readonly #recorder: LongRecorder;
  readonly #startedAtMs: number;
  /** True if the network is small enough for every node to store the month and year of history of every machine. */
  #isShared: boolean;
  /**
   * The month-long and the year-long history are each published once per period. This map holds the index of the period
   * in which each was last published.
   */
  readonly #publishedPeriods = new Map<LongSpan, number>();

  /** Opens the month and year of history. Never rejects: without a readable file, the history starts empty. */
  static async open(options: LongHistoryOptions): Promise<LongHistory> {
    return new LongHistory(options, await options.file.read(parseLongHistory));
  }

  private constructor(options: LongHistoryOptions, saved: SavedHistory | null) {
    const { monotonicMs } = options.clock.now();
    this.#options = options;
    this.#recorder = saved?.recorder ?? new LongRecorder();
    this.#isShared = saved?.isShared ?? false;
    this.#startedAtMs = monotonicMs;
    options.file.keepSaved?.(() => this.#format());
  }

  /** Adds one measurement to the long-term history. `custom` lists the custom metrics that the user wants recorded. */
  record(readings: readonly MeasuredValue[], custom: readonly string[]): void {
    const now = this.#options.clock.now();
    this.#recorder.selectCustom(custom);
    this.#recorder.update(readings, now);
    this.#publishIfDue(now);
  }

  /** Takes over the month or year of history from an earlier node of the same name. */
  adopt(span: LongSpan, recap: LongRecap): void {
    this.#recorder.adopt(span, recap, this.#options.clock.now().wallMs);
    // This node has inherited the history of a node that it replaces. Publish that history at once, before the other
    // nodes delete the old node's copy. There is no need to check the network's size first: the old node would not have
    // published its history in a large network.
    this.#isShared ||= recap.series.length > 0;
    this.#publishedPeriods.delete(span);
    void this.save();
  }

  /** Returns the month or the year of all series at full resolution, whether or not they are published. */
  recap(span: LongSpan): LongRecap {
    return this.#recorder.recap(span, this.#options.clock.now().wallMs);
  }

  /** Writes the history to its file. Never rejects. */
  save(): Promise<void> {
    return this.#options.file.write(this.#format());
  }

  #format(): string {
    return serializeHistory(Buffer.concat([Uint8Array.of(Number(this.#isShared)), this.#recorder.encode()]));
  }

  /**
   * Publishes the month-long and the year-long history when they are due. Both are also due after a restart, because a
   * restart invalidates everything that the node has published.
   */
  #publishIfDue({ monotonicMs, wallMs }: Now): void {
    const { phase, nodeCount, publish } = this.#options;
    const wasShared = this.#isShared;
    if (monotonicMs - this.#startedAtMs >= settleMs)
      this.#isShared = nodeCount() <= (wasShared ? maxNodes.toContinue : maxNodes.toBegin);
    if (!this.#isShared && !wasShared) return;
    for (const span of spans) {
      const period = Math.floor(wallMs / publishPeriodsMs[span] + phase);
      if (this.#isShared === wasShared && period === this.#publishedPeriods.get(span)) continue;
      this.#publishedPeriods.set(span, period);
      const whole = this.recap(span);
      publish(longKinds[span], this.#isShared ? whole : { ...whole, series: [] });
    }
  }
}

/** @throws Error if the file is damaged */
export function parseLongHistory(text: string): SavedHistory {
  return parseFile(text, (payload) => {
    const recorder = LongRecorder.decode(payload.subarray(1));
    return recorder && { recorder, isShared: payload[0] === 1 };
  });
}
