/**
 * payloads.json and the codec of each kind.
 *
 * @clause 12.6 payloads.json
 * The file has an array of `{ name, kind, payload, value }`, with the examples of every kind in
 * `services/monitor/src/record-kinds.ts`. A decoder must turn `payload` into `value`, also with further bytes after it
 * (4.13).
 */
import type { RecordKind } from '@starling/telemetry/records';
import { recordKinds } from '@starling/monitor/record-kinds';
import * as format from '@starling/gossip/format';
import { plain, type Plain } from './keys.ts';

const { kinds } = format;

export const payloadCodecs: readonly Pick<RecordKind, 'number' | 'encode' | 'decode'>[] = [
  { number: kinds.descriptor, encode: format.encodeDescriptor, decode: format.decodeDescriptor },
  { number: kinds.sample, encode: format.encodeSample, decode: format.decodeSample },
  { number: kinds.trust, encode: format.encodeTrust, decode: format.decodeTrust },
  { number: kinds.slowSample, encode: format.encodeSlowSample, decode: format.decodeSlowSample },
  { number: kinds.dismissals, encode: format.encodeBundleReferences, decode: format.decodeBundleReferences },
  { number: kinds.watched, encode: format.encodeNodeIds, decode: format.decodeNodeIds },
  { number: kinds.capabilities, encode: format.encodeCapabilities, decode: format.decodeCapabilities },
  { number: format.topicsKind, encode: format.encodeTopics, decode: format.decodeTopics },
  { number: format.topicChangesKind, encode: format.encodeTopicChanges, decode: format.decodeTopicChanges },
  {
    number: format.eventsKind,
    encode: (batch: format.BatchHeader & { events: format.ProgramEvent[] }) => format.encodeBatch(batch, batch.events),
    decode: (payload) => {
      const header = format.decodeBatchHeader(payload);
      const events = format.decodeEvents(payload);
      return header && events && { ...header, events };
    },
  },
  ...recordKinds,
];

export function payloadVectors(): Plain {
  return [...recordKinds]
    .sort((a, b) => a.number - b.number)
    .flatMap((kind) =>
      kind.examples.map((example) => {
        const payload = kind.encode(example);
        return { name: kind.name, kind: kind.number, payload: plain(payload), value: plain(kind.decode(payload)) };
      }),
    );
}
