/**
 * Limits the answers that are under way, so that clients that read slowly cost bounded memory, but never the turn of another
 * client. While a request waits for a place, the pool ends the answer that has waited longest for its reader. A pool that
 * is merely busy ends nothing.
 */
import type { Readable } from 'node:stream';

export interface ReaderPoolLimits {
  readonly places: number;
  /** An answer is never ended before it has waited this long for its reader, in total. */
  readonly graceMs: number;
}

export interface Place {
  /** Names the answer, which must be piped directly to its reader. The pool may destroy the answer. */
  readonly watch: (answer: Readable) => void;
  /** Further calls have no effect. */
  readonly leave: () => void;
}

interface WatchedAnswer {
  readonly answer: Readable;
  readonly waitedMs: () => number;
}

export class ReaderPool {
  readonly #limits: ReaderPoolLimits;
  readonly #watched = new Map<Place, WatchedAnswer>();
  readonly #taken = new Set<Place>();
  /** The newest request gets the next place, so that no crowd of stalled readers stands in front of it. */
  readonly #waiting: ((place: Place) => void)[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(limits: ReaderPoolLimits) {
    this.#limits = limits;
  }

  /** Resolves to null if the signal aborts the wait. */
  enter(signal: AbortSignal): Promise<Place | null> {
    if (signal.aborted) return Promise.resolve(null);
    return new Promise((resolve) => {
      const giveUp = (): void => {
        this.#waiting.splice(this.#waiting.indexOf(admit), 1);
        resolve(null);
      };
      const admit = (place: Place): void => {
        signal.removeEventListener('abort', giveUp);
        resolve(place);
      };
      signal.addEventListener('abort', giveUp);
      this.#waiting.push(admit);
      this.#serveWaiting();
    });
  }

  #serveWaiting(): void {
    clearTimeout(this.#timer);
    while (this.#waiting.length > 0 && (this.#taken.size < this.#limits.places || this.#endSlowest()))
      this.#waiting.pop()?.(this.#takePlace());
    if (this.#waiting.length > 0) this.#timer = setTimeout(() => this.#serveWaiting(), this.#limits.graceMs / 4);
  }

  #takePlace(): Place {
    const place: Place = {
      watch: (answer) => {
        if (this.#taken.has(place)) this.#watched.set(place, { answer, waitedMs: pausedTimeOf(answer) });
      },
      leave: () => {
        this.#free(place);
        this.#serveWaiting();
      },
    };
    this.#taken.add(place);
    return place;
  }

  #free(place: Place): void {
    this.#watched.delete(place);
    this.#taken.delete(place);
  }

  /** Returns whether a place has become free. */
  #endSlowest(): boolean {
    const [slowest] = [...this.#watched]
      .map(([place, { answer, waitedMs }]) => ({ place, answer, ms: waitedMs() }))
      .sort((a, b) => b.ms - a.ms);
    if (slowest === undefined || slowest.ms < this.#limits.graceMs) return false;
    this.#free(slowest.place);
    slowest.answer.destroy(new Error('the client read too slowly while other clients waited'));
    return true;
  }
}

/** Returns a function that gives the time for which the stream has been paused. A pipe pauses while its reader is full. */
function pausedTimeOf(stream: Readable): () => number {
  let earlierMs = 0;
  let pausedAtMs: number | null = null;
  const totalMs = (): number => earlierMs + (pausedAtMs === null ? 0 : performance.now() - pausedAtMs);
  // The event `resume` comes a tick late, when the stream may be paused again.
  const update = (): void => {
    earlierMs = totalMs();
    pausedAtMs = stream.isPaused() ? performance.now() : null;
  };
  stream.on('pause', update).on('resume', update);
  return totalMs;
}
