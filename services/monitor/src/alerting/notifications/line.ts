/**
 * Tests the line to one receiver by a connection, without sending a message. The notifier tests a line while a retry waits
 * and nodes are absent. A sender that has lost all other places tests its lines too, and publishes the result (behind-cut.ts).
 */
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { ReceiverTransport } from '../../core/feature/receiver-transport.ts';
import type { Sink } from './addresses.ts';

/** The pause after a test, by the result of that test. */
const pausesMs = { reached: 30_000, failed: 5_000 } as const;
/**
 * A result counts for this time. So a line that has returned stays down while the gossip dials again, which takes up to a
 * minute, and while the findings end. An earlier retry would report the machines on the other side as missing.
 */
const resultMs = 80_000;

/** A line is `returning` if its last test has passed, and a recent test has failed. */
type State = 'untested' | 'works' | 'dead' | 'returning';

export class Line {
  readonly #sink: Sink;
  readonly #client: ReceiverTransport;
  readonly #clock: FeatureContext['clock'];
  /** When the last test with each result ended, on the monotonic clock. */
  readonly #endedAtMs = { reached: Number.NEGATIVE_INFINITY, failed: Number.NEGATIVE_INFINITY };
  #nextTestMs = Number.NEGATIVE_INFINITY;

  constructor(sink: Sink, client: ReceiverTransport, clock: FeatureContext['clock']) {
    this.#sink = sink;
    this.#client = client;
    this.#clock = clock;
  }

  /** True if the receiver is on this machine, in its LAN or in its cluster. */
  get isLocal(): boolean {
    return this.#client.isLocal?.(this.#sink) === true;
  }

  get state(): State {
    const { reached, failed } = this.#endedAtMs;
    const oldestMs = this.#clock.now().monotonicMs - resultMs;
    if (failed > oldestMs) return reached > failed ? 'returning' : 'dead';
    return reached > oldestMs ? 'works' : 'untested';
  }

  /** Does nothing while a test runs, and during the pause after a test. */
  async test(): Promise<void> {
    if (this.#clock.now().monotonicMs < this.#nextTestMs) return;
    this.#nextTestMs = Number.POSITIVE_INFINITY;
    const result = (await this.#client.reaches?.(this.#sink)) === false ? 'failed' : 'reached';
    this.#endedAtMs[result] = this.#clock.now().monotonicMs;
    this.#nextTestMs = this.#endedAtMs[result] + pausesMs[result];
  }
}
