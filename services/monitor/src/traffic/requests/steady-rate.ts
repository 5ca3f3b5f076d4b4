/**
 * Some bad answers come at a steady rate, whatever the visitors do: a long poll, or a monitor that calls a broken path. Their
 * share grows each night, when the visitors leave, and that is no fault.
 */
import { stepMs } from './counts.ts';

const weights = { hour: stepMs / 3_600_000, day: stepMs / 86_400_000 } as const;

export class SteadyRate {
  /** Bad answers in a step. The hour's mean falls with the visitors, and the day's mean does not follow a creeping fault. */
  #ofHour: number;
  #ofDay: number;
  /** The first steps give plain means. */
  #count: number;

  /** @param badOfDay the bad answers of about a day, if an earlier run of the node has counted some */
  constructor(badOfDay = 0) {
    this.#ofHour = this.#ofDay = badOfDay * weights.day;
    this.#count = badOfDay > 0 ? 1 / weights.hour : 0;
  }

  learn(bad: number): void {
    const plain = 1 / ++this.#count;
    this.#ofHour += (bad - this.#ofHour) * Math.max(plain, weights.hour);
    this.#ofDay += (bad - this.#ofDay) * Math.max(plain, weights.day);
  }

  /** Returns the share of a step's requests that the rate explains. A large share gets a margin for chance, and may exceed 1. */
  shareAmong(requests: number): number {
    const share = requests === 0 ? 0 : Math.min(this.#ofHour, this.#ofDay) / requests;
    return share * (1 + share);
  }
}
