/** Finds the clients in an access log that get one rejection after another, so that their requests hide no fault. */
import { copyOf } from './counts.ts';

/** Ten rejections excuse one failure, so this many rejections excuse the two failures with which a stranger counts. */
export const maxRejections = 20;
const maxClients = 1_000;

export class Scanners {
  readonly #rejections = new Map<string, number>();
  readonly #mayBeProxy: (address: string) => boolean;

  constructor(mayBeProxy: (address: string) => boolean) {
    this.#mayBeProxy = mayBeProxy;
  }

  /** Counts a rejection, and returns true if its client has had too many rejections in this step. */
  add(address: string): boolean {
    const known = this.#rejections.get(address);
    if (known === undefined) {
      if (this.#rejections.size < maxClients) this.#rejections.set(copyOf(address), 1);
      return false;
    }
    // A proxy stands for all visitors, and so never reaches the limit.
    const count = known === maxRejections && this.#mayBeProxy(address) ? Number.NEGATIVE_INFINITY : known + 1;
    this.#rejections.set(address, count);
    return count > maxRejections;
  }

  endStep(): void {
    this.#rejections.clear();
  }
}
