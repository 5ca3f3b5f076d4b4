/** The record of the peers that no longer answer its origin (PROTOCOL 4.12). */
import { limits } from '../limits.ts';
import { type BundleReference, encodeBundleReferences, readBundleReferences } from './node-lists.ts';
import { Reader } from './reader.ts';

export interface LostPeer extends BundleReference {
  /** The machine of the peer has answered that the peer's port is closed. */
  readonly isRefused?: boolean;
}

const refusedFlag = 1;

export function encodeLostPeers(peers: readonly LostPeer[]): Uint8Array {
  const references = encodeBundleReferences(peers);
  if (!peers.some(({ isRefused }) => isRefused)) return references;
  const sorted = [...peers].sort((a, b) => (a.nodeId < b.nodeId ? -1 : 1));
  return Uint8Array.of(...references, ...sorted.map(({ isRefused }) => (isRefused === true ? refusedFlag : 0)));
}

/** Null for invalid bytes. */
export function decodeLostPeers(payload: Uint8Array): LostPeer[] | null {
  const reader = new Reader(payload);
  const references = readBundleReferences(reader)?.slice(0, limits.maxLostPeers);
  if (references === undefined) return null;
  return references.map((reference) => ({
    ...reference,
    isRefused: reader.remaining > 0 && (reader.u8() & refusedFlag) !== 0,
  }));
}
