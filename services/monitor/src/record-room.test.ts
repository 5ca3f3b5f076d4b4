import { submissionLimits } from '@starling/gossip';
import { limits } from '@starling/gossip/format';
import { blindSpotsKind, type RecordKind } from '@starling/telemetry/records';
import { describe, expect, it } from 'vitest';
import { listKind, Node } from '../../telemetry/src/records/publishing-node.fixture.ts';
import { hasReservedPlace } from '../../telemetry/src/records/record-publisher.ts';
import { recordKinds } from './record-kind-list.ts';

describe('with the kinds of all features', () => {
  /** Has the declarations of a real kind. Its value is the size of its payload, and each byte is an item. */
  const sized = ({ name, number, priority, maxBytes, shrinks }: RecordKind): RecordKind<number> => ({
    name,
    number,
    priority,
    maxBytes,
    summary: '',
    examples: [],
    encode: (bytes) => new Uint8Array(bytes),
    decode: ({ length }) => length,
    ...(shrinks && { shrinks: { what: shrinks.what, count: (bytes) => bytes, keep: (_, count) => count } }),
  });
  const others = recordKinds.filter((kind) => kind !== blindSpotsKind);

  it('evidence that comes last gets its places and a bundle of bytes, although every record is at its largest', () => {
    const node = new Node({ kinds: recordKinds, room: submissionLimits });
    const atStart = others.filter(({ isPublishedAtStart }) => isPublishedAtStart === true);
    const further = Array.from({ length: 20 }, (_, index) => listKind('rows', 800 + index, 'normal'));
    const unreserved = others.filter(({ priority }) => priority !== 'essential');
    for (const kind of [...atStart, ...unreserved, ...further, ...others.filter(hasReservedPlace)])
      node.publish(sized(kind), kind.maxBytes);
    const essential = others.filter(({ priority }) => priority === 'essential');
    const bytesOf = ({ number }: RecordKind): number => node.payloads.get(number)?.length ?? 0;
    expect(essential.filter((kind) => bytesOf(kind) < (kind.shrinks ? 512 : kind.maxBytes))).toEqual([]);
    const listBytes = essential.reduce((sum, kind) => sum + (kind.shrinks ? bytesOf(kind) : 0), 0);
    expect(listBytes).toBeGreaterThanOrEqual(limits.maxBundleBytes);
  });

  it('a host outside Kubernetes has a place for every kind that it can publish', () => {
    const node = new Node({ kinds: recordKinds, room: submissionLimits });
    for (const kind of others.filter(({ isPublishedAtStart }) => isPublishedAtStart !== true))
      node.publish(sized(kind), 1);
    expect(node.blindSpots).toEqual([]);
  });
});
