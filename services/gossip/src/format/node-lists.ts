/** Records that list nodes, in the order of their ids: dismissals, lost peers, watched nodes (PROTOCOL 4.9, 4.12). */
import { limits } from '../limits.ts';
import { compareBytes, fromHex, type NodeId, nodeIdBytes, toHex } from './bytes.ts';
import { Reader } from './reader.ts';
import { Writer } from './writer.ts';

/** A node, and one bundle that it published. */
export interface BundleReference {
  readonly nodeId: NodeId;
  readonly incarnation: number;
  readonly sequence: number;
}

type BundleNumber = Pick<BundleReference, 'incarnation' | 'sequence'>;

/** Compares two bundles of one origin. */
export function isLaterBundle(a: BundleNumber, b: BundleNumber): boolean {
  return a.incarnation === b.incarnation ? a.sequence > b.sequence : a.incarnation > b.incarnation;
}

/** At most `maxDismissals`, of different nodes. */
export function encodeBundleReferences(references: readonly BundleReference[]): Uint8Array {
  const writer = new Writer(new Uint8Array(64)).u8(references.length);
  for (const { nodeId, incarnation, sequence } of [...references].sort((a, b) => (a.nodeId < b.nodeId ? -1 : 1)))
    writer.bytes(bytesOf(nodeId)).varint(incarnation).varint(sequence);
  return writer.finish();
}

/** Null for invalid bytes. */
export function decodeBundleReferences(payload: Uint8Array): BundleReference[] | null {
  return readBundleReferences(new Reader(payload));
}

/** Null for invalid bytes. */
export function readBundleReferences(reader: Reader): BundleReference[] | null {
  return readNodes(reader, limits.maxDismissals, (nodeId) => ({
    nodeId,
    incarnation: reader.varint(),
    sequence: reader.varint(),
  }));
}

/** At most `maxNodeIds`, all different. */
export function encodeNodeIds(ids: readonly NodeId[]): Uint8Array {
  const writer = new Writer(new Uint8Array(1 + ids.length * nodeIdBytes)).u8(ids.length);
  for (const id of [...ids].sort()) writer.bytes(bytesOf(id));
  return writer.finish();
}

/** Null for invalid bytes. */
export function decodeNodeIds(payload: Uint8Array): NodeId[] | null {
  return readNodes(new Reader(payload), limits.maxNodeIds, (nodeId) => nodeId);
}

function bytesOf(id: NodeId): Uint8Array {
  return fromHex(id) ?? new Uint8Array(nodeIdBytes);
}

function readNodes<T>(reader: Reader, maxNodes: number, readNode: (id: NodeId) => T): T[] | null {
  const count = reader.u8();
  if (count > maxNodes) return null;
  const nodes: T[] = [];
  let previous: Uint8Array | null = null;
  for (let i = 0; i < count && !reader.failed; i++) {
    const id = reader.bytes(nodeIdBytes);
    if (previous !== null && compareBytes(previous, id) >= 0) return null;
    previous = id;
    nodes.push(readNode(toHex(id)));
  }
  return reader.failed ? null : nodes;
}
