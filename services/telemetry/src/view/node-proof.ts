/** Returns a node's signed messages and its credential, with which a third party can verify its data. */
import type { Now } from '@starling/gossip';
import type { NodeProof } from './network-reader.ts';
import { type NodeRecord, seconds } from './node-record.ts';

export function proofOf(node: NodeRecord, now: Now): NodeProof {
  const { credential, equivocation } = node;
  return {
    bundles: node.bundles().map(({ bundle, createdAtMs }) => ({
      bytes: base64(bundle.bytes),
      incarnation: bundle.incarnation,
      sequence: bundle.sequence,
      kinds: [...bundle.kinds],
      ageSeconds: seconds(now.monotonicMs - createdAtMs),
    })),
    credential: credential === null ? '' : base64(credential),
    equivocation: equivocation && {
      first: base64(equivocation.first),
      second: base64(equivocation.second),
    },
  };
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64');
}
