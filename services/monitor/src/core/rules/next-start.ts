/**
 * Reports that this node would not return from a restart, while the node still runs and can say so. The network repeats the
 * tests of its start on the files of the identity and of the certificates; this file turns their error into a reading.
 */
import { createHash } from 'node:crypto';
import { type MetricDefinition, type Now, truncateText } from '@starling/gossip';
import type { Reading } from '@starling/telemetry/feature';
import { Sustained } from '../../platform/sustained.ts';

const metric: MetricDefinition = {
  name: 'starling.restart.blocked',
  attributes: {},
  unit: '',
  type: 'gauge',
  exponent: 0,
};
/** A renewal may write its files one after the other. The files are tested every 30 s, so this delay includes a second test. */
const delays = { forMs: 40_000 } as const;
const maxFactBytes = 192;

export class NextStart {
  readonly #fault = new Sustained();
  /** The kind of the first error. It stays while a repair replaces one error by another, so that the incident continues. */
  #errorKind: string | undefined;

  /** @param error why the next start would fail, or null */
  reading(error: string | null, { monotonicMs }: Now): Reading {
    if (!this.#fault.update(error !== null, monotonicMs, delays) || error === null) {
      this.#errorKind = undefined;
      return { metric, value: 0 };
    }
    this.#errorKind ??= kindOfError(error);
    // The remedy ends the message, which is often longer than one fact may be.
    const reason = truncateText(error, maxFactBytes);
    const second = truncateText(error.slice(reason.length), maxFactBytes);
    const third = error.slice(reason.length + second.length);
    return { metric, value: 1, reason, facts: { second, third, errorKind: this.#errorKind } };
  }
}

/** Errors are of one kind if they differ only in paths and in words with digits, such as times and the ids of nodes. */
function kindOfError(error: string): string {
  const words = error.split(/\s/).filter((word) => !/[/\d]/.test(word));
  return createHash('sha256').update(words.join(' ')).digest('hex').slice(0, 8);
}
