/** Runs a machine's store with its signed month and year in virtual time, and with its files in memory. */
import type { MetricDefinition } from '@starling/gossip';
import { MemoryBlocks } from '../../../feature/block-storage.fixture.ts';
import { publishingTo } from '../../../records/record-publisher.fixture.ts';
import { longKinds, type LongRecap, type LongSpan } from '../../format/long-recap.ts';
import type { SeriesReading } from '../../series.ts';
import { SeriesRecorder, withTimeAsAge } from '../../store/series-recorder.ts';
import { SeriesStore } from '../../store/series-store.ts';
import { MemoryFile } from '../history.fixture.ts';
import { LongHistory } from './long-history.ts';

export const hourMs = 3_600_000;
export const dayMs = 24 * hourMs;

export const received: MetricDefinition = {
  name: 'system.network.io',
  attributes: { 'network.io.direction': 'receive' },
  unit: 'By',
  type: 'counter',
  exponent: 0,
};

export type VirtualReading = Pick<SeriesReading, 'metric' | 'value'> & { readonly source?: string };

export class VirtualMachine {
  wallMs: number;
  monotonicMs = 0;
  nodeCount = 10;
  hidesNames = false;
  custom: readonly string[] = [];
  predecessor: Partial<Record<LongSpan, LongRecap>> = {};
  readonly file = new MemoryFile();
  readonly disk = new MemoryBlocks();
  /** The records that the node has published, by the name of their kind. */
  readonly records = new Map<string, Uint8Array>();
  store!: SeriesStore;
  #history: LongHistory | undefined;
  #recorder = new SeriesRecorder();
  #work: unknown;
  #checkpointText: (() => string) | undefined;

  constructor(wallMs: number) {
    this.wallMs = wallMs;
  }

  async stop(): Promise<void> {
    if (this.#history !== undefined) await Promise.all([this.#history.save(), this.store.close()]);
  }

  /** Ends the run without a save, after the checkpoint of the last minute. */
  crash(): void {
    this.file.text = this.#checkpointText?.() ?? null;
    this.#history = undefined;
  }

  /** Starts or restarts the node on the same files. The previous run saves first. */
  async start(limit?: number): Promise<LongHistory> {
    await this.stop();
    this.records.clear();
    this.#recorder = new SeriesRecorder();
    this.store = new SeriesStore(this.disk, limit);
    await this.store.opened;
    this.#history = await LongHistory.open({
      store: this.store,
      file: Object.assign(this.file, { keepSaved: (current: () => string) => (this.#checkpointText = current) }),
      phase: 0.3,
      openedAtMs: this.wallMs,
      hidesNames: this.hidesNames,
      nodeCount: () => this.nodeCount,
      customMetrics: () => this.custom,
      recapOfPredecessor: (span) => this.predecessor[span],
      guard: (work) => void (this.#work = work()),
      publish: publishingTo((kind, _value, { payload }) => this.records.set(kind.name, payload)),
    });
    return this.#history;
  }

  /** Advances virtual time by `durationMs`, and measures at the end of every step. The clock is two minutes ahead, so that a step of the month has ended. */
  async run(durationMs: number, stepMs: number, read: () => readonly VirtualReading[]): Promise<void> {
    for (let passedMs = 0; passedMs < durationMs; passedMs += stepMs) {
      this.wallMs += stepMs;
      this.monotonicMs += stepMs;
      const now = { wallMs: this.wallMs + 120_000, monotonicMs: this.monotonicMs };
      const values = this.#recorder.measure(read(), now.monotonicMs).map((value) => withTimeAsAge(value, now.wallMs));
      this.#history?.update(values, true, now);
      this.store.record(values, true, now);
      await Promise.all([this.store.settled(), this.#work]);
    }
  }

  /** Returns the month or year of history that another node would read from this node's published record. */
  shown(span: LongSpan): LongRecap | null {
    return longKinds[span].decode(this.records.get(span) ?? new Uint8Array());
  }
}
