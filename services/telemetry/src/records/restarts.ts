/** The wire format in which a node lists its recent restarts, and whether a crash or a reboot preceded each. */
import { isReplica, type Labelled } from '@starling/contract';
import { Reader, Writer } from '@starling/gossip/format';
import type { RecordKind } from './record-kind.ts';

export interface Restart {
  /** When the node restarted, as Unix time by its own clock. */
  readonly atMs: number;
  /** True if the previous process crashed or was killed, instead of stopping cleanly. */
  readonly isAfterCrash: boolean;
  /** True if the machine was rebooted since the node's previous start. */
  readonly isAfterBoot: boolean;
}

export const maxRestarts = 16;
const flags = { crash: 1, boot: 2 } as const;
/** The latest timestamp that a JavaScript `Date` can represent, less a safety margin. */
const maxTimeMs = 8e15;

/**
 * The record of a node's restarts, oldest first and including the current start. The list is empty in the node's first
 * run.
 *
 * @clause 4.18
 *     restarts = varint count | count x ( varint time | varint flags (1 after a crash, 2 after a boot) )
 *
 * The oldest restart comes first, and a reader keeps the last 16. `time` is in milliseconds since 1970, by the origin's
 * clock.
 */
export const restartsKind: RecordKind<readonly Restart[]> = {
  name: 'restarts',
  number: 16,
  priority: 'essential',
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

export function describeRestart({ isAfterCrash, isAfterBoot }: Restart, node: Labelled): string {
  if (!isAfterBoot) return `only the node restarted${isAfterCrash ? ', after a crash' : ''}`;
  // A replica sees only that it runs under another kernel, so it cannot tell a reboot from a move.
  const event = isReplica(node) ? 'it moved, or its machine rebooted' : 'the machine rebooted';
  return isAfterCrash ? `${event} without a shutdown` : event;
}
