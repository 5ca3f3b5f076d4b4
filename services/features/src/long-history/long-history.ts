/** Saves the long history of this machine, and decides when to publish it (PROTOCOL 4.20). */
import type { Now } from '@starling/gossip';
import type { FeatureContext, Reading, StoredFile } from '../feature.js';
import { parseFile, serializeHistory } from '../history/history-store.js';
import { LongRecorder } from './long-recorder.js';
import { fitLongRecap, longKinds, type LongRecap, type LongSpan, longSpans, maxLongRecapBytes } from './record.js';

export interface LongHistoryOptions extends Pick<FeatureContext, 'publish' | 'clock'> {
  readonly file: StoredFile;
  /** From 0 to 1. The phase keeps the nodes of a network from publishing together. */
  readonly phase: number;
  readonly nodeCount: () => number;
  /** The room that the other records of this node leave for the month and the year together. */
  readonly roomBytes: () => number;
}

export const longHistoryFile = {
  name: 'history-long',
  maxBytes: 524_288,
  content: 'long history of this machine',
} as const;

const hourMs = 3_600_000;
/**
 * The day in the recap covers the time since the last month record, and the month the time since the last year record.
 */
const publishPeriodsMs: Readonly<Record<LongSpan, number>> = { month: 4 * hourMs, year: 7 * 24 * hourMs };
/**
 * Saves are aligned with the ends of the month's intervals, so a power cut loses only a part of the newest interval.
 */
const savePeriodMs = hourMs / 2;
/** Maximum network size for sharing the long history. The two limits give hysteresis, so that sharing does not flap. */
const maxNodes = { toBegin: 200, toContinue: 220 } as const;
/** A node knows the size of the network this long after its start. */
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
  /** Whether the network is small enough for every node to hold the long history of every machine. */
  #isShared: boolean;
  /** The number of the period in which each record was last published. */
  readonly #publishedPeriods = new Map<LongSpan, number>();
  readonly #spansWithValues = new Set<LongSpan>();
  #savedPeriod: number;
  /** False if the node began without a file, so that it may continue the history of a node that it replaces. */
  readonly hadFile: boolean;

  /** Never rejects: without a readable file, the history begins now. */
  static async open(options: LongHistoryOptions): Promise<LongHistory> {
    return new LongHistory(options, await options.file.read(parseLongHistory));
  }

  private constructor(options: LongHistoryOptions, saved: SavedHistory | null) {
    const { monotonicMs, wallMs } = options.clock.now();
    this.#options = options;
    this.#recorder = saved?.recorder ?? new LongRecorder();
    this.#isShared = saved?.isShared ?? false;
    this.#startedAtMs = monotonicMs;
    this.#savedPeriod = Math.floor(wallMs / savePeriodMs);
    this.hadFile = saved !== null;
  }

  /** Records one measurement. `custom` has the names of the custom metrics that the policy lists. */
  record(readings: readonly Reading[], custom: readonly string[]): void {
    const now = this.#options.clock.now();
    this.#recorder.selectCustom(custom);
    this.#recorder.update(readings, now);
    this.#publishIfDue(now);
    if (Math.floor(now.wallMs / savePeriodMs) !== this.#savedPeriod) void this.save();
  }

  /** Continues a record of the node that this node replaces. */
  adopt(span: LongSpan, recap: LongRecap): void {
    this.#recorder.adopt(span, recap, this.#options.clock.now().wallMs);
    // Share at once: the predecessor's record proves that the network is small, and that record will soon be forgotten.
    this.#isShared ||= recap.series.length > 0;
    this.#publishedPeriods.delete(span);
    void this.save();
  }

  /** Returns all series at full resolution, whether or not they are published. */
  recap(span: LongSpan): LongRecap {
    return this.#recorder.recap(span, this.#options.clock.now().wallMs);
  }

  /** Writes the history to its file. Never rejects. */
  save(): Promise<void> {
    this.#savedPeriod = Math.floor(this.#options.clock.now().wallMs / savePeriodMs);
    const payload = Buffer.concat([Uint8Array.of(Number(this.#isShared)), this.#recorder.encode()]);
    return this.#options.file.write(serializeHistory(payload));
  }

  /** A restart supersedes all records of a node, so a node that shared its history publishes it again at once. */
  #publishIfDue({ monotonicMs, wallMs }: Now): void {
    const { phase, nodeCount, roomBytes, publish } = this.#options;
    const wasShared = this.#isShared;
    if (monotonicMs - this.#startedAtMs >= settleMs)
      this.#isShared = nodeCount() <= (wasShared ? maxNodes.toContinue : maxNodes.toBegin);
    if (!this.#isShared && !wasShared) return;
    for (const span of spans) {
      const period = Math.floor(wallMs / publishPeriodsMs[span] + phase);
      if (this.#isShared === wasShared && period === this.#publishedPeriods.get(span)) continue;
      this.#publishedPeriods.set(span, period);
      const whole = this.recap(span);
      const maxBytes = Math.min(maxLongRecapBytes, roomBytes() / spans.length);
      const recap = this.#isShared ? fitLongRecap(whole, maxBytes) : { ...whole, series: [] };
      // An empty record is needed only to replace a record with values.
      if (recap.series.length > 0) this.#spansWithValues.add(span);
      else if (!this.#spansWithValues.delete(span)) continue;
      publish(longKinds[span], recap);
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
