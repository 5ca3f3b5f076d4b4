/** Sends this program's values and events in the turns that the engine grants (PROTOCOL 7.15). */
import type { Input } from '@starling/gossip';
import type { Scheduler } from '@starling/runtime';

/** Collects values or events until a turn comes. */
export interface Source {
  readonly hasNews: boolean;
  /** Returns the input that uses one turn. */
  take(): Input;
  /** Returns the input for the last bundle before the farewell. */
  takeLast(): Input;
}

/** How long `finish` waits for the turns that are still needed. */
const finishMs = 1_000;

export class Sender {
  readonly #feed: (input: Input) => void;
  /** The source whose turn is next comes first. */
  readonly #sources: Set<Source>;
  #isWaiting = false;
  #onDrained: (() => void) | null = null;

  constructor(feed: (input: Input) => void, sources: readonly Source[]) {
    this.#feed = feed;
    this.#sources = new Set(sources);
  }

  /** Asks for a turn after the program's present code has run, so that consecutive calls share a signature. */
  request(): void {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    queueMicrotask(() => this.#feed({ type: 'turn-wanted' }));
  }

  onTurn(): void {
    const source = this.#next();
    if (source !== undefined) {
      this.#sources.delete(source);
      this.#sources.add(source);
      this.#feed(source.take());
    }
    this.#isWaiting = this.#next() !== undefined;
    if (this.#isWaiting) this.#feed({ type: 'turn-wanted' });
    else this.#onDrained?.();
  }

  /** Sends what waits. If that takes too long, each source sends one last bundle without a turn, which relays tolerate. */
  async finish(scheduler: Pick<Scheduler, 'after'>): Promise<void> {
    if (this.#next() === undefined) return;
    this.request();
    await new Promise<void>((resolve) => {
      this.#onDrained = resolve;
      scheduler.after(finishMs, resolve);
    });
    for (const source of this.#sources) if (source.hasNews) this.#feed(source.takeLast());
    this.#sources.clear();
  }

  #next(): Source | undefined {
    return [...this.#sources].find(({ hasNews }) => hasNews);
  }
}
