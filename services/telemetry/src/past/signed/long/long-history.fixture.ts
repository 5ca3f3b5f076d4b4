/** Runs a machine's month and year of history in virtual time, with its file in memory. */
import type { MetricDefinition } from '@starling/gossip';
import type { Reading } from '../../../feature/feature.ts';
import { SeriesRecorder } from '../../store/series-recorder.ts';
import { MemoryFile } from '../history.fixture.ts';
import { LongHistory } from './long-history.ts';
import { longKinds, type LongRecap, type LongSpan } from '../../format/long-recap.ts';
import { publishingTo } from '../../../records/record-publisher.fixture.ts';

export const hourMs = 3_600_000;
export const dayMs = 24 * hourMs;

export const received: MetricDefinition = {
  name: 'system.network.io',
  attributes: { 'network.io.direction': 'receive' },
  unit: 'By',
  type: 'counter',
  exponent: 0,
};

export class VirtualMachine {
  wallMs: number;
  monotonicMs = 0;
  nodeCount = 10;
  custom: readonly string[] = [];
  readonly file = new MemoryFile();
  /** The records that the node has published, by the name of their kind. */
  readonly records = new Map<string, Uint8Array>();
  publishedBytes = 0;
  #history: LongHistory | null = null;
  #recorder = new SeriesRecorder();

  constructor(wallMs: number) {
    this.wallMs = wallMs;
  }

  /** Starts or restarts the history on the same file. The previous run saves first. */
  async start(): Promise<LongHistory> {
    await this.#history?.save();
    this.records.clear();
    this.#recorder = new SeriesRecorder();
    this.#history = await LongHistory.open({
      file: this.file,
      phase: 0.3,
      clock: { now: () => ({ monotonicMs: this.monotonicMs, wallMs: this.wallMs }) },
      nodeCount: () => this.nodeCount,
      publish: publishingTo((kind, _value, { payload }) => {
        this.records.set(kind.name, payload);
        this.publishedBytes += payload.length;
      }),
    });
    return this.#history;
  }

  /** Advances virtual time by `durationMs`, and records a measurement every `stepMs`. */
  run(durationMs: number, stepMs: number, read: () => readonly Reading[]): void {
    for (let passedMs = 0; passedMs < durationMs; passedMs += stepMs) {
      this.wallMs += stepMs;
      this.monotonicMs += stepMs;
      this.#history?.record(this.#recorder.measure(read(), this.monotonicMs), this.custom);
    }
  }

  /** Returns the month or year of history that another node would read from this node's published record. */
  shown(span: LongSpan): LongRecap | null {
    return longKinds[span].decode(this.records.get(span) ?? new Uint8Array());
  }
}
