/** Calls an outside service each minute, which raises the alarm when the calls stop. One node calls for all. */
import type { NodeId } from '@starling/gossip';
import type { SenderState } from './record.js';

const intervalMs = 60_000;
/** Delay before the first call, in which a new node learns whether another node already calls. */
const startMs = 5_000;

export class Heartbeat {
  readonly #self: NodeId;
  readonly #call: () => Promise<void>;
  #dueMs: number;
  #failuresInRow = 0;
  #lastError = '';
  /** The number of failed calls since the start. */
  failures = 0;

  constructor(self: NodeId, call: () => Promise<void>, nowMs: number) {
    this.#self = self;
    this.#call = call;
    this.#dueMs = nowMs + startMs;
  }

  get state(): SenderState['heartbeat'] {
    return this.#failuresInRow === 0 ? 'working' : 'failing';
  }

  /** The last error if at least two calls in a row have failed; otherwise null. */
  get failureReason(): string | null {
    return this.#failuresInRow < 2 ? null : this.#lastError;
  }

  /**
   * Calls the service if a call is due and no node with a lower id has working calls. At most three failing nodes keep
   * trying, so that they notice their recovery.
   * @param others the other nodes that are alive
   */
  update(others: ReadonlyMap<NodeId, SenderState>, nowMs: number): void {
    if (nowMs < this.#dueMs) return;
    const before = [...others].filter(([id, { heartbeat }]) => id < this.#self && heartbeat !== 'none');
    if (before.length >= 3 || before.some(([, { heartbeat }]) => heartbeat === 'working')) {
      this.#failuresInRow = 0;
      return;
    }
    // Count the next interval from the due time instead of from now, since a node in idle mode checks only every 15 s.
    this.#dueMs = (nowMs - this.#dueMs < intervalMs / 2 ? this.#dueMs : nowMs) + intervalMs;
    this.#call().then(
      () => (this.#failuresInRow = 0),
      (error: Error) => {
        this.failures++;
        this.#failuresInRow++;
        this.#lastError = error.message;
      },
    );
  }
}
