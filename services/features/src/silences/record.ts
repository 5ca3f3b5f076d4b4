/** Silences: replicated entries that mute the notifications about some findings for a time (PROTOCOL 4.15). */
import type { ApiClient } from '@starling/contract';
import { fromHex, Reader, toHex, truncateText, Writer } from '@starling/gossip/format';
import { replicatedKind } from '../replicated/entries.js';

export const maxSilenceMs = 7 * 86_400_000;
/** Maximum size of each text in a silence, in bytes of UTF-8. */
export const maxSilenceTextBytes = 256;

export const silencesKind = replicatedKind({
  name: 'silences',
  number: 23,
  summary: 'Silences, which mute notifications. Any node may repeat those of others.',
  maxLifetimeMs: maxSilenceMs,
  isSharedFairly: true,
});

/** The value of an entry. A finding must match all of `node`, `label` and `rule` that are not empty. */
export interface SilenceValue {
  /** A name or an id. A name also matches the node that replaces a machine. */
  readonly node: string;
  /** A node label, as `key=value`. */
  readonly label: string;
  /** The cause or the id of a finding. */
  readonly rule: string;
  readonly reason: string;
  /** The name of the signing node. The name is stored because other nodes may have forgotten that node. */
  readonly by: string;
  /** The client that asked the signer for the silence. The silence ends when the client's key is revoked. */
  readonly client?: ApiClient | undefined;
}

const keyIdBytes = 16;
const states = { cancelled: 0, active: 1 } as const;

/** Encodes a silence, or a cancellation if `value` is null. */
export function encodeSilence(value: SilenceValue | null): Uint8Array {
  if (value === null) return Uint8Array.of(states.cancelled);
  const writer = new Writer().u8(states.active);
  for (const text of [value.node, value.label, value.rule, value.reason, value.by]) writer.text(text);
  if (value.client !== undefined)
    writer
      .text(truncateText(value.client.name, maxSilenceTextBytes))
      .bytes(fromHex(value.client.key) ?? new Uint8Array(keyIdBytes));
  return writer.finish();
}

/** Null for a cancellation, and for what this release cannot read: such an entry mutes nothing. */
export function decodeSilence(bytes: Uint8Array): SilenceValue | null {
  const reader = new Reader(bytes);
  if (reader.u8() !== states.active) return null;
  const text = (): string => reader.text(maxSilenceTextBytes);
  const value = { node: text(), label: text(), rule: text(), reason: text(), by: text() };
  if (reader.failed || value.node + value.label + value.rule === '') return null;
  // A silence from an older release has no client fields.
  const client = { name: text(), key: toHex(reader.bytes(keyIdBytes)) };
  return reader.failed ? value : { ...value, client };
}
