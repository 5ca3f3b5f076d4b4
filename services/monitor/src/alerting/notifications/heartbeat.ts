/**
 * A dead man's switch: calls an outside service every minute, which raises an alarm when the calls stop. One node calls
 * on behalf of the whole network.
 */
import type { NodeId } from '@starling/gossip';
import type { SenderState } from '../../records/notification-records.ts';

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

  /** The error of the last heartbeat call, if at least two calls in a row have failed; otherwise null. */
  get failureReason(): string | null {
    return this.#failuresInRow < 2 ? null : this.#lastError;
  }

  /**
   * Calls the heartbeat URL if a call is due. This node skips the call if a node with a lower id already calls the URL
   * successfully. While calls fail, the three nodes with the lowest ids all keep trying.
   * @param others what the other live nodes have published about their heartbeat calls
   */
  update(others: ReadonlyMap<NodeId, SenderState>, nowMs: number): void {
    if (nowMs < this.#dueMs) return;
    const before = [...others].filter(([id, { heartbeat }]) => id < this.#self && heartbeat !== 'none');
    if (before.length >= 3 || before.some(([, { heartbeat }]) => heartbeat === 'working')) {
      this.#failuresInRow = 0;
      return;
    }
    // Schedule the next heartbeat from the time at which this heartbeat was due, not from the current time. This code
    // may run up to 15 s late, and these delays would otherwise add up.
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
