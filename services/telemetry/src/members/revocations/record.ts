/**
 * Wire formats (PROTOCOL 5.14): the list of revoked nodes and keys, and each node's confirmation that it applies the
 * list.
 */
import { fromHex, revocationEntries, revocationsApplied, toHex } from '@starling/gossip/format';
import type { RecordKind } from '../../records/record-kind.ts';
import { replicatedKind } from '../../replicated/entries.ts';

export {
  decodeRevocations,
  encodeRevocations,
  mergeRevocations,
  type Revocation,
  revocationsIn,
  subjectOfRevocation,
} from '@starling/gossip/format';

const { digestBytes } = revocationsApplied;

/**
 * @clause 5.14
 * This clause of the protocol defines the payload.
 */
export const revocationsKind = replicatedKind({
  ...revocationEntries,
  priority: 'essential',
  summary: 'The nodes and keys that an operator has revoked. A few nodes repeat them.',
});

/**
 * The record with which a node confirms the revocations that it applies. Its value is a hash of their list, in
 * hexadecimal.
 *
 * @clause 5.14
 * This clause of the protocol defines the payload.
 */
export const revocationsAppliedKind: RecordKind<string> = {
  name: 'revocations-applied',
  number: revocationsApplied.number,
  priority: 'essential',
  summary: 'A digest of the revocations that the node applies.',
  maxBytes: digestBytes,
  examples: ['0123456789abcdef'],
  encode: (digest) => fromHex(digest) ?? new Uint8Array(digestBytes),
  decode: (payload) => (payload.length < digestBytes ? null : toHex(payload.subarray(0, digestBytes))),
};
