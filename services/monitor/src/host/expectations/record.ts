/**
 * Wire formats (PROTOCOL 4.23): the ports, mounts and other items that a machine is expected to have, and users'
 * requests to stop expecting such an item.
 */
import { fromHex, Reader, toHex, truncateText, Writer } from '@starling/gossip/format';
import { countingOmitted, firstItemsOf, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';

/** The kinds of watched items. A kind's index is its number on the wire, so add new kinds at the end. */
export const expectationKinds = ['port', 'mount', 'route', 'dns', 'link'] as const;

export type ExpectationKind = (typeof expectationKinds)[number];

/** The states of a watched item. A state's index is its number on the wire, so add new states at the end. */
export const expectationStates = ['working', 'new', 'missing', 'failing', 'stopped', 'retired'] as const;

export type ExpectationState = (typeof expectationStates)[number];

export interface Expectation {
  readonly kind: ExpectationKind;
  /** The name of the watched item, such as `443`, `53/udp`, `/data`, `IPv4`, `resolvers` or `eth0`. */
  readonly name: string;
  /** The unit, program or user of a port; empty if the owner is unknown or hidden. */
  readonly owner: string;
  readonly state: ExpectationState;
}

export interface ExpectationList {
  /** Which kinds of items the node watches: ports, mounts, routes, DNS or links. */
  readonly kinds: readonly ExpectationKind[];
  readonly expectations: readonly Expectation[];
  /** How many watched items did not fit in the published list. The node still watches them. */
  readonly omitted: number;
}

export const maxNameBytes = 96;
const maxOwnerBytes = 48;
const maxRecordBytes = 4_096;
/** Bytes reserved for the record's header: the kinds of watched items, and the numbers of listed and omitted items. */
const headerBytes = 10;

export function expectationId({ kind, name }: Pick<Expectation, 'kind' | 'name'>): string {
  return `${kind}:${name}`;
}

function encodeList({ kinds, expectations, omitted }: ExpectationList): Uint8Array {
  let bytes = headerBytes;
  const encoded = expectations
    .map(({ kind, state, name, owner }) =>
      new Writer()
        .u8(expectationKinds.indexOf(kind))
        .u8(expectationStates.indexOf(state))
        .text(truncateText(name, maxNameBytes))
        .text(truncateText(owner, maxOwnerBytes))
        .finish(),
    )
    .filter(({ length }) => (bytes += length) <= maxRecordBytes);
  const kindBits = kinds.reduce((bits, kind) => bits | (1 << expectationKinds.indexOf(kind)), 0);
  const writer = new Writer()
    .varint(kindBits)
    .varint(omitted + expectations.length - encoded.length)
    .varint(encoded.length);
  for (const item of encoded) writer.bytes(item);
  return writer.finish();
}

/** Decodes a node's list of watched items. An item with a kind or state from a later release is counted as omitted. */
function decodeList(payload: Uint8Array): ExpectationList | null {
  const reader = new Reader(payload);
  const kindBits = reader.varintUpTo(2 ** 30);
  const kinds = expectationKinds.filter((_, position) => (kindBits & (1 << position)) !== 0);
  const omitted = reader.varintUpTo(1_000_000);
  const count = reader.varintUpTo(maxRecordBytes);
  const expectations: Expectation[] = [];
  for (let i = 0; i < count && !reader.failed; i++) {
    const kind = expectationKinds[reader.u8()];
    const state = expectationStates[reader.u8()];
    const name = reader.text(maxNameBytes);
    const owner = reader.text(maxOwnerBytes);
    if (kind !== undefined && state !== undefined) expectations.push({ kind, name, owner, state });
  }
  return reader.failed ? null : { kinds, expectations, omitted: omitted + count - expectations.length };
}

/**
 * @clause 4.23
 * The payload has three varints: the observed kinds as bits, the number of omitted expectations, and the number of
 * listed expectations. Each listed expectation is a byte for its kind (port, mount, route, dns, link, from 0), a byte
 * for its state (working, new, missing, failing, stopped, retired, from 0), a name of at most 96 bytes and an owner of
 * at most 48 bytes. An unknown kind or state counts as omitted.
 */
export const expectationsKind: RecordKind<ExpectationList> = {
  name: 'expectations',
  number: kindNumbers.expectations,
  priority: 'normal',
  shrinks: countingOmitted(firstItemsOf<ExpectationList>('the list of some ports and mounts', 'expectations')),
  summary: 'The ports, mounts, routes, resolvers and links that the machine is expected to have, and their states.',
  maxBytes: maxRecordBytes,
  examples: [
    { kinds: [], expectations: [], omitted: 0 },
    {
      kinds: ['port', 'mount', 'link'],
      expectations: [
        { kind: 'port', name: '443', owner: 'nginx', state: 'missing' },
        { kind: 'mount', name: '/größe', owner: '', state: 'working' },
      ],
      omitted: 3,
    },
  ],
  encode: encodeList,
  decode: decodeList,
};

/** A user's request that another node stop expecting a port, mount or other item. Both fields are hexadecimal. */
export interface RetireRequest {
  /**
   * Identifies what to stop monitoring. The value is a hash of two ids: the node, and its port, mount or other item.
   */
  readonly subject: string;
  /** A random value that identifies the request, so that the target node carries out each request only once. */
  readonly nonce: string;
}

export const retireRequestLimits = { count: 48, subjectBytes: 7, nonceBytes: 3 } as const;

/**
 * @clause 4.23
 * The payload is a count of at most 48 in one byte, and 10 bytes for each request: the first 7 bytes of the SHA-256 of
 * the text `<node id> <kind>:<name>`, and a nonce. The named node retires that expectation once for each nonce. Any
 * member may publish a request.
 */
export const retireRequestsKind: RecordKind<readonly RetireRequest[]> = {
  name: 'retire-requests',
  number: kindNumbers['retire-requests'],
  priority: 'normal',
  summary: 'Requests that a person made on this node, which ask other nodes to retire an expectation.',
  maxBytes: 1 + retireRequestLimits.count * (retireRequestLimits.subjectBytes + retireRequestLimits.nonceBytes),
  examples: [[], [{ subject: '0123456789abcd', nonce: 'c0ffee' }]],
  encode: (requests) => {
    const writer = new Writer().u8(requests.length);
    for (const { subject, nonce } of requests) writer.bytes(fromHex(subject + nonce) ?? new Uint8Array());
    return writer.finish();
  },
  decode: (payload) => {
    const { count, subjectBytes, nonceBytes } = retireRequestLimits;
    const reader = new Reader(payload);
    const requests = Array.from({ length: reader.u8() }, () => ({
      subject: toHex(reader.bytes(subjectBytes)),
      nonce: toHex(reader.bytes(nonceBytes)),
    }));
    return reader.failed || requests.length > count ? null : requests;
  },
};
