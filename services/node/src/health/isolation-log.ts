import { withoutPeerText } from '@starling/telemetry/records';
import type { EngineEvent, Now } from '@starling/gossip';
import type { Log } from '@starling/runtime';

/** Minimum time between two warnings. */
const warningIntervalMs = 60_000;

/** Warns while this node is cut off or waiting, with the reason of the last failed dial. EventLog logs each failure, at level debug. */
export class IsolationLog {
  readonly #log: Log;
  readonly #cutOffSince: () => string | null;
  readonly #waitingSince: () => string | null;
  readonly #isExpired: () => boolean;
  #lastFailure: { readonly address: string; readonly reason: string } | null = null;
  #warnedAtMs = Number.NEGATIVE_INFINITY;

  /** `cutOffSince` returns null while this node is not cut off, and `waitingSince` while it is not waiting. */
  constructor(
    log: Log,
    cutOffSince: () => string | null,
    waitingSince: () => string | null = () => null,
    isExpired = (): boolean => false,
  ) {
    this.#isExpired = isExpired;
    this.#waitingSince = waitingSince;
    this.#log = log;
    this.#cutOffSince = cutOffSince;
  }

  /** Call it for every event of the engine. */
  onEvent(event: EngineEvent, { monotonicMs }: Now): void {
    if (event.type === 'peer-up') this.#lastFailure = null;
    if (event.type === 'dial-failed')
      this.#lastFailure = { address: event.address, reason: withoutPeerText(event.reason) };
    // There is one such event for each sample.
    if (event.type !== 'views-compared' || monotonicMs - this.#warnedAtMs < warningIntervalMs) return;
    const cutOffSince = this.#cutOffSince();
    const since = cutOffSince ?? this.#waitingSince();
    if (since === null) return;
    this.#warnedAtMs = monotonicMs;
    if (this.#isExpired())
      return this.#log.warn(
        { since },
        'This node has no connection to any other node, because its certificate has expired',
      );
    this.#log.warn(
      { since, ...this.#lastFailure },
      cutOffSince === null
        ? 'Waiting: this node has reached no other node at its seeds'
        : 'Cut off: this node has no connection to any other node',
    );
  }
}
