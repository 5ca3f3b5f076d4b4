/** Adds up counters of the kernel, which may go back: after a reset, for a new device, or by a rounding error. */
import { Increase, Total } from './increase.ts';

export { Increase, Total };

/**
 * Adds up the increases of the same counter of several devices, from zero. Each device counts from its second reading,
 * since the device may have a past.
 */
export class DeviceTotal {
  readonly #combine: (increases: readonly number[]) => number;
  #increases: ReadonlyMap<string, Increase> = new Map();
  #total = 0;

  /** `combine` is the sum, or the maximum. */
  constructor(combine = sum) {
    this.#combine = combine;
  }

  /** Returns undefined without devices. */
  next(values: ReadonlyMap<string, number | undefined>): number | undefined {
    const previous = this.#increases;
    const increases = new Map([...values.keys()].map((device) => [device, previous.get(device) ?? new Increase()]));
    this.#increases = increases;
    const changes = [...values].map(([device, value]) => increases.get(device)?.next(value) ?? 0);
    this.#total += this.#combine(changes);
    return values.size === 0 ? undefined : this.#total;
  }
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

export function maximum(values: readonly number[]): number {
  return values.reduce((highest, value) => Math.max(highest, value), 0);
}
