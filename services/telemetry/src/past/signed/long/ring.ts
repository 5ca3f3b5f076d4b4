/**
 * A ring buffer that stores one series at one resolution, as in RRDtool. Each slot remembers which time interval it
 * holds. So if the clock is wrong for a while, only the slots written in that time are lost.
 */
import type { Reader, Writer } from '@starling/gossip/format';
import { readValues, type PackedValues, writeValues } from '../../format/packed-values.ts';
import type { LongSeries } from '../../format/long-recap.ts';

export class Ring {
  readonly #count: number;
  /**
   * For each slot of the ring buffer, how often the buffer had wrapped around when the slot was written. A slot with an
   * old count holds outdated data.
   */
  readonly #laps: Uint16Array;
  /** The mean value in each slot of the ring buffer; NaN if nothing was measured in the slot's time interval. */
  readonly #means: Float32Array;
  readonly #maxima: Float32Array;
  /**
   * The running totals of the current time interval. `sum` adds up each value multiplied by its duration in seconds.
   */
  #open = { interval: 0, sum: 0, seconds: 0, max: 0 };

  constructor(count: number) {
    this.#count = count;
    this.#laps = new Uint16Array(count);
    this.#means = new Float32Array(count).fill(Number.NaN);
    this.#maxima = new Float32Array(count).fill(Number.NaN);
  }

  /** Adds a measured value to the time interval with this index. In the mean, the value is weighted by `seconds`. */
  add(interval: number, value: number, seconds: number): void {
    if (interval !== this.#open.interval || this.#open.seconds === 0)
      this.#open = { interval, sum: 0, seconds: 0, max: value };
    const open = this.#open;
    open.sum += value * seconds;
    open.seconds += seconds;
    open.max = Math.max(open.max, value);
    this.#set(interval, open.sum / open.seconds, open.max);
  }

  /**
   * Stores a mean and a maximum that were inherited from a replaced node. Does nothing if this node already has a value
   * for that time interval.
   */
  fill(interval: number, mean: number, max: number): void {
    if (interval >= 0 && this.#get(this.#means, interval) === undefined) this.#set(interval, mean, max);
  }

  /**
   * Returns the stored means and maxima, oldest first, up to but excluding `endInterval`. Empty intervals at the start
   * are left out.
   */
  before(endInterval: number): Omit<LongSeries, 'metric'> {
    let start = endInterval - this.#count;
    while (start < endInterval && this.#get(this.#means, start) === undefined) start++;
    const valuesOf = (slots: Float32Array): PackedValues =>
      Array.from({ length: endInterval - start }, (_, i) => this.#get(slots, start + i));
    return { means: valuesOf(this.#means), maxima: valuesOf(this.#maxima) };
  }

  write(writer: Writer): void {
    const { interval, sum, seconds, max } = this.#open;
    writer.varint(interval).float64(sum).float64(seconds).float64(max);
    // Each slot records how often the ring buffer had wrapped around when the slot was written. Neighbouring slots
    // mostly have the same count, so save the counts with run-length encoding.
    for (let start = 0, end = 0; start < this.#count; start = end) {
      while (end < this.#count && this.#laps[end] === this.#laps[start]) end++;
      writer.varint(end - start).varint(this.#laps[start] ?? 0);
    }
    writeValues(writeValues(writer, [...this.#means]), [...this.#maxima]);
  }

  /** Restores the ring buffer from the bytes that `write` produced. */
  read(reader: Reader): void {
    this.#open = { interval: reader.varint(), sum: reader.float64(), seconds: reader.float64(), max: reader.float64() };
    for (let start = 0; start < this.#count && !reader.failed;) {
      const end = start + Math.max(1, reader.varintUpTo(this.#count));
      this.#laps.fill(reader.varint(), start, end);
      start = end;
    }
    for (const slots of [this.#means, this.#maxima])
      slots.set(
        readValues(reader, this.#count)
          .decode()
          .map((value) => value ?? Number.NaN),
      );
  }

  #set(interval: number, mean: number, max: number): void {
    const slot = interval % this.#count;
    this.#laps[slot] = Math.floor(interval / this.#count);
    this.#means[slot] = mean;
    this.#maxima[slot] = max;
  }

  #get(slots: Float32Array, interval: number): number | undefined {
    const slot = interval % this.#count;
    const value = slots[slot];
    return this.#laps[slot] === Math.floor(interval / this.#count) && Number.isFinite(value) ? value : undefined;
  }
}
