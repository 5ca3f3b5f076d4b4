/** The record with which members trace the spreading of one record (PROTOCOL 4.27). */
import type { NodeId } from './bytes.ts';
import { Reader } from './reader.ts';
import { Writer } from './writer.ts';

export const traceKindNumber = 1140;

/** The index of a value is its number on the wire. */
const stepTypes = ['request', 'mark', 'arrival'] as const;

/** A member's latest step in a trace. */
export interface TraceStep {
  readonly type: (typeof stepTypes)[number];
  /** When the member took the step, by its own clock. A repeated record keeps this time, and so is known to be old. */
  readonly atMs: number;
  /** A random number that identifies the trace. It is 0 in a request. */
  readonly trace: number;
  /** The prefix of the member that shall sign the mark, or of the peer that has delivered the mark. Empty in a mark. */
  readonly node: string;
  /** The age of the mark on its arrival, and the number of connections that it has crossed. Otherwise both are 0. */
  readonly ageMs: number;
  readonly hops: number;
}

export const traceNumbers = 0x100_0000;
export const maxTraceStepBytes = 34;
const max = { timeMs: 8.64e15, prefixLength: 16, ageMs: 60_000, hops: 64 } as const;

export function tracePrefixOf(node: NodeId): string {
  return node.slice(0, max.prefixLength);
}

export function encodeTraceStep({ type, atMs, trace, node, ageMs, hops }: TraceStep): Uint8Array {
  const clamped = (value: number, limit: number): number => Math.min(limit, Math.max(0, Math.round(value)));
  return new Writer()
    .u8(stepTypes.indexOf(type))
    .varint(clamped(atMs, max.timeMs))
    .varint(trace)
    .text(node)
    .varint(clamped(ageMs, max.ageMs))
    .varint(clamped(hops, max.hops))
    .finish();
}

/** Returns null for invalid bytes, and for a type of a later release. */
export function decodeTraceStep(payload: Uint8Array): TraceStep | null {
  const reader = new Reader(payload);
  const type = stepTypes[reader.u8()];
  const atMs = reader.varintUpTo(max.timeMs);
  const trace = reader.varintUpTo(traceNumbers - 1);
  const node = reader.text(max.prefixLength);
  const ageMs = reader.varintUpTo(max.ageMs);
  const hops = reader.varintUpTo(max.hops);
  return reader.failed || type === undefined ? null : { type, atMs, trace, node, ageMs, hops };
}
