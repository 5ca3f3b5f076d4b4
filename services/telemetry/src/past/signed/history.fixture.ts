/** Runs the history of a node in virtual time, with files in memory. */
import type { MetricDefinition } from '@starling/gossip';
import type { StoredFile } from '@starling/runtime';
import type { Reading } from '../../feature/feature.ts';
import { SeriesRecorder } from '../store/series-recorder.ts';
import { type History, type HistoryOptions, openHistory } from './history.ts';
import { continueRecap, incrementKind } from '../format/increment.ts';
import { decodeRecap, type Recap, recapKind } from '../format/recap.ts';
import { publishingTo } from '../../records/record-publisher.fixture.ts';

export const startMs = Date.UTC(2026, 11, 22);

export function gaugeNamed(name: string, attributes: Record<string, string> = {}): MetricDefinition {
  return { name, attributes, unit: '1', type: 'gauge', exponent: -3 };
}

export class MemoryFile implements StoredFile {
  text: string | null = null;
  /** The bytes written, counted in whole blocks of 4 KiB. */
  writtenBytes = 0;

  read<T>(parse: (text: string) => T): Promise<T | null> {
    return Promise.resolve(this.text === null ? null : parse(this.text));
  }

  write(text: string): Promise<void> {
    this.text = text;
    this.writtenBytes += 4_096 * Math.ceil(text.length / 4_096);
    return Promise.resolve();
  }
}

interface Published {
  readonly kind: string;
  readonly second: number;
  readonly payload: Uint8Array;
  readonly isUrgent: boolean;
}

export class VirtualNode {
  second = 0;
  nodeCount = 10;
  readonly files = { whole: new MemoryFile(), recent: new MemoryFile() };
  readonly published: Published[] = [];
  #recorder = new SeriesRecorder();

  /** Starts or restarts the history recording, on the same in-memory files. */
  start(options: Partial<HistoryOptions> = {}): Promise<History> {
    this.#recorder = new SeriesRecorder();
    return openHistory({
      files: this.files,
      clock: { now: () => ({ monotonicMs: 1_000 * this.second, wallMs: startMs + 1_000 * this.second }) },
      predecessor: () => null,
      version: '1',
      phase: 0.5,
      nodeCount: () => this.nodeCount,
      publish: publishingTo((kind, _value, sent) =>
        this.published.push({ kind: kind.name, second: this.second, ...sent }),
      ),
      ...options,
    });
  }

  /** Records a measurement every 15 virtual seconds, up to and including `second`. */
  runUntil(history: History, second: number, readingsAt: (second: number) => readonly Reading[]): void {
    for (; this.second <= second; this.second += 15)
      history.record(this.#recorder.measure(readingsAt(this.second), 1_000 * this.second));
  }

  secondsOf(kind: string): number[] {
    return this.published.filter((one) => one.kind === kind).map(({ second }) => second);
  }

  /** The history that another node would reconstruct from this node's published records. */
  get shown(): Recap | null {
    const current = (name: string): Uint8Array =>
      this.published.filter(({ kind }) => kind === name).at(-1)?.payload ?? new Uint8Array();
    const recap = decodeRecap(current(recapKind.name));
    return recap && (continueRecap(recap, incrementKind.decode(current(incrementKind.name))) ?? recap);
  }
}
