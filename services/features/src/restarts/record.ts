/** The record of a node's last starts, and of how the run before each start ended. */
import { Reader, Writer } from '@starling/gossip/format';
import type { RecordKind } from '../record-kind.js';

export interface Restart {
  /** Unix time, by the clock of the node. */
  readonly atMs: number;
  /** The previous process did not stop on request. */
  readonly isAfterCrash: boolean;
  /** The machine has booted since the previous start. */
  readonly isAfterBoot: boolean;
}

export const maxRestarts = 16;
const flags = { crash: 1, boot: 2 } as const;
/** The last time that a `Date` can hold, less a margin for calculations. */
const maxTimeMs = 8e15;

/**
 * The restarts are listed oldest first, ending with the start of the present process. The list is empty in a node's
 * first run.
 */
export const restartsKind: RecordKind<readonly Restart[]> = {
  name: 'restarts',
  number: 16,
  summary: 'The last restarts of the node, and whether a crash or a boot of the machine preceded them.',
  maxBytes: 1 + maxRestarts * 9,
  examples: [
    [],
    [
      { atMs: 1_800_000_000_000, isAfterCrash: true, isAfterBoot: false },
      { atMs: 1_800_000_060_000, isAfterCrash: false, isAfterBoot: true },
    ],
  ],
  encode: (restarts) => {
    const writer = new Writer().varint(restarts.length);
    for (const { atMs, isAfterCrash, isAfterBoot } of restarts)
      writer.varint(atMs).varint((isAfterCrash ? flags.crash : 0) | (isAfterBoot ? flags.boot : 0));
    return writer.finish();
  },
  decode: (payload) => {
    const reader = new Reader(payload);
    const restarts: Restart[] = [];
    for (let left = reader.varintUpTo(payload.length); left > 0 && !reader.failed; left--) {
      const atMs = reader.varintUpTo(maxTimeMs);
      const bits = reader.varintUpTo(0xffff);
      restarts.push({ atMs, isAfterCrash: (bits & flags.crash) !== 0, isAfterBoot: (bits & flags.boot) !== 0 });
    }
    return reader.failed ? null : restarts.slice(-maxRestarts);
  },
};
