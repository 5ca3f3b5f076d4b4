/** The record with which members trace the spreading of one record (PROTOCOL 4.27). */
import {
  decodeTraceStep,
  encodeTraceStep,
  maxTraceStepBytes,
  traceKindNumber,
  type TraceStep,
} from '@starling/gossip/format';
import type { RecordKind } from '../records/record-kind.ts';

/**
 * @clause 4.27
 * A trace measures how one record spreads, while somebody reads `/v1/trace`. Programs take part like nodes. The record
 * is always urgent. Its numbers are varints. It has a byte for its type (request, mark, arrival, from 0), a time, a
 * number below 2^24, the first 16 hexadecimal digits of a node id as a text, an age and a number of hops. A node
 * ignores the record if its time differs from the time of its bundle by a second or more, as after a republication. A
 * _request_ names a node, which then publishes a _mark_ with a random number. A node that receives a mark publishes an
 * _arrival_ 400 ms later, with that number, the delivering peer, and the age and hops of 7.6. It does so only if the
 * first three bytes of its id plus the number, modulo 2^24, are less than 2^24 x 50 / nodes. An arrival is a live
 * record (8.17). Traces begin at least 5 s apart, or 0.4 s for each reporter if that is longer. A node marks and
 * reports at most once in half of that time.
 */
export const traceKind: RecordKind<TraceStep> = {
  name: 'trace',
  number: traceKindNumber,
  priority: 'normal',
  summary:
    'While somebody watches the gossip: a request for a marked record, that record, or the report of its arrival.',
  examples: [
    { type: 'request', atMs: 1_800_000_000_000, trace: 0, node: '3b6a27bcceb6a42d', ageMs: 0, hops: 0 },
    { type: 'arrival', atMs: 1_800_000_000_450, trace: 4_711, node: 'd75a980182b10ab7', ageMs: 42, hops: 2 },
  ],
  maxBytes: maxTraceStepBytes,
  encode: encodeTraceStep,
  decode: decodeTraceStep,
};
