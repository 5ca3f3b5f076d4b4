/**
 * A dead man's switch: calls an outside service every minute, which raises an alarm when the calls stop. One node calls
 * on behalf of the whole network.
 */
import type { NodeId } from '@starling/gossip';
import type { SenderState } from './record.js';

const intervalMs = 60_000;
/** Delay before the first heartbeat call, in which a new node learns whether another node is already calling. */
const startMs = 5_000;

export class Heartbeat {
  readonly #self: NodeId;
  readonly #call: () => Promise<void>;
  #dueMs: number;
  #failuresInRow = 0;
  #lastError = '';
  /** The number of failed heartbeat calls since this node started. */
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
   * Calls the heartbeat URL if a call is due, unless a node with a lower id is calling it successfully. If calls fail,
   * up to three nodes keep trying.
   * @param others the published heartbeat states of the other live nodes
   */
  update(others: ReadonlyMap<NodeId, SenderState>, nowMs: number): void {
    if (nowMs < this.#dueMs) return;
    const before = [...others].filter(([id, { heartbeat }]) => id < this.#self && heartbeat !== 'none');
    if (before.length >= 3 || before.some(([, { heartbeat }]) => heartbeat === 'working')) {
      this.#failuresInRow = 0;
      return;
    }
    // Schedule the next call from the time at which this call was due, not from now. This code may run up to 15 s late,
    // and the delays would add up.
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
