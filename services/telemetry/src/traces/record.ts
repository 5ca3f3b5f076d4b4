/** The record with which members trace the spreading of one record (PROTOCOL 4.27). */
import {
  decodeTraceStep,
  encodeTraceStep,
  maxTraceStepBytes,
  traceKindNumber,
  type TraceStep,
} from '@starling/gossip/format';
import type { RecordKind } from '../records/record-kind.ts';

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
