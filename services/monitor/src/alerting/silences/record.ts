/** The wire format of silences, which mute the notifications about some findings for a time (PROTOCOL 4.15). */
import { type ApiClient, maxTimeMs, type Person, personSources, printable } from '@starling/contract';
import { fromHex, Reader, toHex, truncateText, Writer } from '@starling/gossip/format';
import { maxSilenceTextBytes } from '@starling/monitor/api';
import { firstItems, replicatedKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';

export const maxSilenceMs = 7 * 86_400_000;

const states = { cancelled: 0, active: 1, scheduled: 2, acknowledgement: 3 } as const;

/**
 * @clause 4.15
 * Silences are replicated entries, with a longest lifetime of 7 days. A member may sign them, and so may a key whose
 * entries two members publish. The expiry is the end of the silence; an unknown first byte, such as 0, cancels it:
 *
 *     value = u8 1 | text node | text label | text rule | text reason | text name of the signer      each at most 256 bytes
 *             [ text name of the client | bytes[16] key id of the client [ u8 source | text name of the person ] ]
 *
 * The client is the certificate that asked the signer for the silence. The silence mutes nothing if that key is
 * revoked. The source of the person's name is 0 (a browser), 1 (a command) or 2 (a proxy that the gateway trusts). A
 * silence that begins later has `u8 2 | varint start` in place of the first byte. An acknowledgement has the key `ack-`
 * and 16 hexadecimal digits of SHA-256 over the key of the incident's cause:
 *
 *     value = u8 3 | u8 is critical | varint time | text comment | text name of the signer | [ client, as above ]
 *
 * For silences and acknowledgements, and for maintenance windows, a node uses the time of the majority. If more than
 * half of all alive members have clocks that are at least 60 s behind its own, or ahead of it, it corrects its time by
 * the largest difference that such a majority has at least. Otherwise, as in a network of two, it uses its own clock.
 * If the corrected time jumps ahead within three minutes after a silence was dated by a correction, the signer dates
 * the silence again. An alert for Alertmanager stays open by both times.
 */
export const silencesKind = replicatedKind({
  name: 'silences',
  number: kindNumbers.silences,
  priority: 'essential',
  shrinks: firstItems('some silences'),
  summary: 'Silences, which mute notifications. Any node may repeat those of others.',
  maxLifetimeMs: maxSilenceMs,
  isSharedFairly: true,
  isCancellation: ({ value }) => value[0] === states.cancelled,
});

/**
 * The content of a silence. `node`, `label` and `rule` are filters: a finding is muted if it matches all three. An
 * empty filter matches everything.
 */
export interface SilenceValue {
  /** The name or id of the node to silence. A name still matches after the machine is reinstalled with a new id. */
  readonly node: string;
  /** Silences the nodes with this label, written as `key=value`. */
  readonly label: string;
  /** Silences only the findings with this rule name or finding id. */
  readonly rule: string;
  readonly reason: string;
  /**
   * The name of the node that signed the silence. The name is stored because other nodes may have forgotten that node.
   */
  readonly by: string;
  /** The API client that requested the silence. The silence ends if this client's key is revoked. */
  readonly client?: ApiClient | undefined;
  readonly person?: Person | undefined;
  /** The Unix time at which the silence begins, if it does not begin when it is signed. */
  readonly startMs?: number | undefined;
}

export interface Acknowledgement extends Pick<SilenceValue, 'by' | 'client' | 'person'> {
  /** The acknowledgement of a warning ends when the incident becomes critical. */
  readonly isCritical: boolean;
  readonly atMs: number;
  readonly comment: string;
}

const keyIdBytes = 16;

/** Encodes a silence, or a cancellation if `value` is null. */
export function encodeSilence(value: SilenceValue | null): Uint8Array {
  if (value === null) return Uint8Array.of(states.cancelled);
  const writer = new Writer();
  if (value.startMs === undefined) writer.u8(states.active);
  else writer.u8(states.scheduled).varint(value.startMs);
  for (const text of [value.node, value.label, value.rule, value.reason, value.by]) writer.text(text);
  return finishWithRequester(writer, value);
}

export function encodeAcknowledgement(value: Acknowledgement): Uint8Array {
  const { isCritical, atMs, comment, by } = value;
  const writer = new Writer().u8(states.acknowledgement).u8(Number(isCritical)).varint(atMs).text(comment).text(by);
  return finishWithRequester(writer, value);
}

function finishWithRequester(
  writer: Writer,
  { by, client, person }: Pick<SilenceValue, 'by' | 'client' | 'person'>,
): Uint8Array {
  // The person follows the client, so a request without a certificate names the signer in the client's place.
  if (client !== undefined || person !== undefined)
    writer
      .text(truncateText(client?.name ?? by, maxSilenceTextBytes))
      .bytes((client && fromHex(client.key)) ?? new Uint8Array(keyIdBytes));
  if (person !== undefined)
    writer.u8(personSources.indexOf(person.source)).text(truncateText(person.name, maxSilenceTextBytes));
  return writer.finish();
}

/**
 * Decodes a silence. Returns null for a cancelled silence and for a format that this release cannot read; neither mutes
 * anything.
 */
export function decodeSilence(bytes: Uint8Array): SilenceValue | null {
  const reader = new Reader(bytes);
  const state = reader.u8();
  if (state !== states.active && state !== states.scheduled) return null;
  const start = state === states.scheduled && { startMs: reader.varintUpTo(maxTimeMs) };
  const text = (): string => reader.text(maxSilenceTextBytes);
  const value = { node: text(), label: text(), rule: text(), reason: text(), by: text(), ...start };
  return reader.failed || value.node + value.label + value.rule === '' ? null : { ...value, ...readRequester(reader) };
}

/** Returns null for any other entry of the list. */
export function decodeAcknowledgement(bytes: Uint8Array): Acknowledgement | null {
  const reader = new Reader(bytes);
  if (reader.u8() !== states.acknowledgement) return null;
  const text = (): string => reader.text(maxSilenceTextBytes);
  const value = { isCritical: reader.u8() !== 0, atMs: reader.varintUpTo(maxTimeMs), comment: text(), by: text() };
  return reader.failed ? null : { ...value, ...readRequester(reader) };
}

/** Names a silence or an acknowledgement for a message. Returns null for a cancellation. */
export function describeEntry({ value }: { readonly value: Uint8Array }): string | null {
  const silence = decodeSilence(value);
  if (silence === null) return decodeAcknowledgement(value) === null ? null : 'an acknowledgement';
  const filters = [silence.rule, silence.node, silence.label].filter((text) => text !== '');
  return `the silence of ${printable(filters.join(' on '))}`;
}

/** Reads the API client and the person that made the request. A stored silence of an early release lacks these fields. */
function readRequester(reader: Reader): Pick<SilenceValue, 'client' | 'person'> {
  const client = { name: reader.text(maxSilenceTextBytes), key: toHex(reader.bytes(keyIdBytes)) };
  if (reader.failed) return {};
  const source = personSources[reader.u8()];
  const name = printable(reader.text(maxSilenceTextBytes));
  return source === undefined || name === '' ? { client } : { client, person: { name, source } };
}
