/**
 * Limits how many state files are written at once. A write to a hanging disk holds one of the four threads of Node.js, and
 * the node needs a free thread to measure, to verify records and to report that disk.
 */
const maxWrites = 2;

export class WriteSlots {
  #running = 0;
  readonly #waiting: (() => void)[] = [];

  async run(write: () => Promise<void>): Promise<void> {
    if (this.#running < maxWrites) this.#running += 1;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      await write();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#running -= 1;
      else next();
    }
  }
}
