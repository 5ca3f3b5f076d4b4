/**
 * The signed steps of one series in one span. The slot of a step is the step's number since 1970 modulo the number of slots,
 * and each slot remembers its lap. So a wrong clock costs only the slots that are written while it is wrong.
 *
 *     ring = varint open step | 3 × f64 totals of that step | runs of (varint slots | varint lap) | packed means | packed maxima
 *
 * Only release 0.10.0 and earlier releases use the open step, whose mean is also in its slot.
 */
import type { Reader, Writer } from '@starling/gossip/format';
import { type LongSpan, longSpans } from '../../format/long-recap.ts';
import { readValues, writeValues } from '../../format/packed-values.ts';
import type { Step, StepReader } from './excerpt.ts';

export class StepRing {
  readonly #stepMs: number;
  readonly #laps: Uint16Array;
  /** NaN marks an empty slot. */
  readonly #means: Float32Array;
  readonly #maxima: Float32Array;

  constructor(span: LongSpan) {
    const { stepMs, count } = longSpans[span];
    this.#stepMs = stepMs;
    this.#laps = new Uint16Array(count);
    this.#means = new Float32Array(count).fill(Number.NaN);
    this.#maxima = new Float32Array(count).fill(Number.NaN);
  }

  readonly stepAt: StepReader = (startMs) => {
    const { slot, lap } = this.#placeOf(startMs);
    return this.#laps[slot] === lap ? this.#stepIn(slot) : undefined;
  };

  /** The Unix time at which the newest step begins, or 0. */
  get newestStartMs(): number {
    const startsMs = Array.from(this.#laps, (lap, slot) =>
      this.#stepIn(slot) === undefined ? 0 : (lap * this.#laps.length + slot) * this.#stepMs,
    );
    return Math.max(...startsMs);
  }

  set(startMs: number, { mean, max }: Step): void {
    const { slot, lap } = this.#placeOf(startMs);
    this.#laps[slot] = lap;
    this.#means[slot] = mean;
    this.#maxima[slot] = max;
  }

  /** Sets a step only if its slot is empty. */
  fill(startMs: number, step: Step): void {
    if (this.#stepIn(this.#placeOf(startMs).slot) === undefined) this.set(startMs, step);
  }

  write(writer: Writer): void {
    const laps = this.#laps;
    writer.varint(0).float64(0).float64(0).float64(0);
    for (let start = 0, end = 0; start < laps.length; start = end) {
      while (end < laps.length && laps[end] === laps[start]) end++;
      writer.varint(end - start).varint(laps[start] ?? 0);
    }
    writeValues(writeValues(writer, [...this.#means]), [...this.#maxima]);
  }

  read(reader: Reader): void {
    const count = this.#laps.length;
    reader.varint();
    reader.bytes(3 * Float64Array.BYTES_PER_ELEMENT);
    for (let start = 0; start < count && !reader.failed;) {
      const end = start + Math.max(1, reader.varintUpTo(count));
      this.#laps.fill(reader.varint(), start, end);
      start = end;
    }
    for (const slots of [this.#means, this.#maxima])
      slots.set(Float32Array.from(readValues(reader, count).decode(), (value) => value ?? Number.NaN));
  }

  #placeOf(startMs: number): { slot: number; lap: number } {
    const step = Math.floor(startMs / this.#stepMs);
    return { slot: step % this.#laps.length, lap: Math.floor(step / this.#laps.length) };
  }

  #stepIn(slot: number): Step | undefined {
    const mean = this.#means[slot] ?? Number.NaN;
    return Number.isFinite(mean) ? { mean, max: this.#maxima[slot] ?? mean } : undefined;
  }
}

export type SeriesRings = Readonly<Record<LongSpan, StepRing>>;

export function emptyRings(): SeriesRings {
  return { month: new StepRing('month'), year: new StepRing('year') };
}
