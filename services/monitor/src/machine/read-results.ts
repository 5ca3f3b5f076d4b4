/**
 * Passes on how the readers of a machine have fared. A reader keeps what it knew when a read fails, which would pass for
 * health. So each reader also reports here, and the feature `expectations` makes blind spots of the reports.
 */
import type { GapReasonName } from '@starling/monitor/api';
import { withoutAddresses } from '@starling/runtime/masking';
import { ReadError } from '@starling/telemetry/machine';

/** @param reason null if `what` has been read whole */
type Listener = (what: string, reason: string | null, name: GapReasonName) => void;

export class ReadResults {
  readonly #listeners: Listener[] = [];

  onResult(listener: Listener): void {
    this.#listeners.push(listener);
  }

  /** @param name `unreadable` if each read is noted, and if the loss of the source must send a warning */
  note(what: string, reason: string | null, name: GapReasonName = 'unavailable'): void {
    for (const listener of this.#listeners) listener(what, reason === null ? null : withoutAddresses(reason), name);
  }

  /**
   * Returns the result of `read`, or null if it fails.
   * @param whyEmpty the reason if `read` itself returns null
   */
  attempt<Value>(what: string, read: () => Value, whyEmpty = 'it cannot be read'): Value | null {
    try {
      return this.#noted(what, read(), whyEmpty);
    } catch (error) {
      return this.#failed(what, error);
    }
  }

  /** The form of `attempt` for promises. */
  settle<Value>(what: string, reading: Promise<Value>, whyEmpty = 'it cannot be read'): Promise<Value | null> {
    return reading.then(
      (value) => this.#noted(what, value, whyEmpty),
      (error: unknown) => this.#failed(what, error),
    );
  }

  /** Returns the first `max` items, and notes whether the limit has cut off others. */
  limit<Item>(what: string, items: readonly Item[], max: number): Item[] {
    this.noteLimit(what, items.length > max, max);
    return items.slice(0, max);
  }

  noteLimit(what: string, hasCutOff: boolean, max: number): void {
    this.note(what, hasCutOff ? `the limit is ${max}` : null, 'limit');
  }

  #noted<Value>(what: string, value: Value, whyEmpty: string): Value {
    this.note(what, value === null ? whyEmpty : null, 'unreadable');
    return value;
  }

  #failed(what: string, error: unknown): null {
    if (!(error instanceof ReadError)) throw error;
    // The id of a process would change the reason with each scan.
    this.note(what, error.message.replace(/^\/proc\/\d+/, '/proc/PID'), 'unreadable');
    return null;
  }
}
