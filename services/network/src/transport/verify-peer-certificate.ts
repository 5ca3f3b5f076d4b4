/**
 * Checks what TLS does not: the names and usages of the peer's leaf (spec/PROTOCOL.md 2.1, 2.2). The library has checked its
 * dates and the possession of its key before; the caller checks for how long its chain is trusted.
 */
import { X509Certificate } from 'node:crypto';
import { decodeCertificate, equalBytes, parseSpiffeId, type PeerCertificate, type Result } from '@starling/gossip';
import { sha256 } from '@starling/runtime/certificates';

export type PeerRejectionReason =
  | 'no-certificate'
  | 'malformed-certificate'
  | 'authority-as-leaf'
  | 'wrong-usage'
  | 'wrong-uri'
  | 'wrong-cluster'
  | 'not-a-node'
  | 'ourselves';

/** The leaf that this end presents. */
export interface OwnLeaf {
  /** SHA-256 of its DER, 32 bytes. */
  readonly fingerprint: Uint8Array;
  readonly isShared: boolean;
}

export function ownLeafOf(chainPem: string): OwnLeaf {
  const { raw } = new X509Certificate(chainPem);
  return {
    fingerprint: sha256(raw),
    isShared: decodeCertificate(raw)?.uris.some((uri) => parseSpiffeId(uri)?.form === 'shared') ?? false,
  };
}

/** `chain` is DER, leaf first. */
export function verifyPeerCertificate(
  [der]: readonly Uint8Array[],
  cluster: string,
  own: OwnLeaf,
): Result<PeerCertificate, PeerRejectionReason> {
  if (der === undefined) return reject('no-certificate');
  const leaf = decodeCertificate(der);
  if (leaf === null) return reject('malformed-certificate');
  if (leaf.isCa) return reject('authority-as-leaf');
  // A leaf without the extension is refused as well; the library accepts it.
  if (leaf.hasServerAndClientAuth !== true) return reject('wrong-usage');
  const [uri, ...more] = leaf.uris;
  const parsed = uri === undefined || more.length > 0 ? null : parseSpiffeId(uri);
  if (uri === undefined || parsed === null) return reject('wrong-uri');
  if (parsed.cluster !== cluster) return reject('wrong-cluster');
  if (parsed.form === 'gateway') return reject('not-a-node');
  // The holder of a shared leaf can be any number of nodes, so only nodes that use one themselves accept it (spec/PROTOCOL.md 3.1).
  if (parsed.form === 'shared' && !own.isShared) return reject('wrong-uri');
  const fingerprint = sha256(der);
  // This node dialled itself, or its key was copied (spec/PROTOCOL.md 2.4). With a shared leaf, all nodes present the same one.
  if (parsed.form !== 'shared' && equalBytes(fingerprint, own.fingerprint)) return reject('ourselves');
  return { ok: true, value: { fingerprint, uri } };
}

function reject(reason: PeerRejectionReason): Result<never, PeerRejectionReason> {
  return { ok: false, reason };
}
