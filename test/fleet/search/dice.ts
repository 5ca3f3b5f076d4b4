/** The random choices of the generators. */
import { seededRandom } from '@starling/gossip';
import type { ActName } from './acts.ts';
import type { Step } from './scenario.ts';

/** An act with the targets that the act can have. */
type Choice = readonly [ActName, readonly string[]];

export class Dice {
  readonly #random: () => number;

  constructor(seed: number) {
    this.#random = seededRandom(seed);
  }

  chance(share: number): boolean {
    return this.#random() < share;
  }

  between(min: number, max: number): number {
    return min + Math.floor(this.#random() * (max - min + 1));
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.between(0, items.length - 1)] as Item;
  }

  /** Returns each optional part with the probability of its share. */
  partsOf<Part extends string>(shares: Readonly<Record<Part, number>>): Part[] {
    return (Object.keys(shares) as Part[]).filter((part) => this.chance(shares[part]));
  }

  choose(choices: readonly Choice[]): Pick<Step, 'act' | 'on'> {
    const [act, targets] = this.pick(choices.filter((choice) => choice[1].length > 0));
    return { act, on: this.pick(targets) };
  }
}
