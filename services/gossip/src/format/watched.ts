/** Records of watched nodes (kind 11): what the origin shows to people, and what it wants from the others (PROTOCOL 4.12). */
import { limits } from '../limits.ts';
import { type NodeId, nodeIdBytes } from './bytes.ts';
import { decodeNodeIds, encodeNodeIds } from './node-lists.ts';
import { Reader } from './reader.ts';
import { Writer } from './writer.ts';

/** What an origin wants from idle nodes. A record may omit these fields, and then counts as a request for samples. */
export interface SampleDemand {
  /** For how long the origin wants live samples, from the creation of the record (PROTOCOL 8.17). */
  readonly leaseMs: number;
  /** Whether every idle node should publish one sample now (PROTOCOL 8.16). */
  readonly asksForSamples: boolean;
}

export interface WatchedRecord {
  readonly ids: readonly NodeId[];
  readonly demand: SampleDemand | null;
}

export function encodeWatched({ ids, demand }: WatchedRecord): Uint8Array {
  const list = encodeNodeIds(ids);
  if (demand === null) return list;
  return new Writer().bytes(list).varint(demand.leaseMs).u8(Number(demand.asksForSamples)).finish();
}

/** Returns null for invalid bytes. A lease above `maxLeaseMs` is read as that limit. */
export function decodeWatched(payload: Uint8Array): WatchedRecord | null {
  const ids = decodeNodeIds(payload);
  if (ids === null) return null;
  const reader = new Reader(payload.subarray(1 + ids.length * nodeIdBytes));
  const leaseMs = Math.min(reader.varint(), limits.maxLeaseMs);
  const asksForSamples = (reader.u8() & 1) === 1;
  return { ids, demand: reader.failed ? null : { leaseMs, asksForSamples } };
}
