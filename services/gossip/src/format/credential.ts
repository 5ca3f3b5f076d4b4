/** Credentials (record kind 0): a leaf certificate that vouches for a node id (PROTOCOL 3.2). */
import { fromHex, type NodeId, nodeIdBytes, toHex } from './bytes.ts';
import { limits } from '../limits.ts';
import { Reader } from './reader.ts';
import type { Result } from './result.ts';
import { Writer } from './writer.ts';
import { signingInput } from './signature.ts';

/** The result of a successful verification. */
export interface CredentialFacts {
  readonly nodeId: NodeId;
  readonly cluster: string;
  /** SHA-256 of the DER of the leaf, 32 bytes. */
  readonly leafFingerprint: Uint8Array;
  /** SHA-256 of its tbsCertificate, 32 bytes. Identifies the leaf: its signature can be rewritten by anybody (PROTOCOL 3.6). */
  readonly leafTbsFingerprint: Uint8Array;
  /** Identifies the public key of the leaf in a revocation (PROTOCOL 5.14). */
  readonly leafKeyId?: string;
  /** The URI of the leaf. */
  readonly uri: string;
  /** `named`: the leaf names this node id; `first-come`: it belongs to the first node that uses it; `shared`: many nodes use it. */
  readonly binding: 'named' | 'first-come' | 'shared';
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** SHA-256 of the DER of the trusted root, 32 bytes. */
  readonly rootFingerprint: Uint8Array;
}

/** PROTOCOL 3.7. */
export type CredentialRejection =
  | 'malformed'
  | 'untrusted-chain'
  | 'expired'
  | 'not-yet-valid'
  | 'wrong-usage'
  | 'wrong-uri'
  | 'wrong-cluster'
  | 'wrong-node'
  | 'bad-signature';

export type CredentialVerdict = Result<CredentialFacts, CredentialRejection> & {
  /** What a rejected credential says of itself. These facts count only for a bundle that this node has stored itself. */
  readonly claimed?: CredentialFacts | undefined;
};

export interface Credential {
  readonly clusterTag: Uint8Array;
  readonly nodeId: NodeId;
  readonly notBeforeS: number;
  readonly notAfterS: number;
  /** DER, leaf first, without the root. */
  readonly chain: readonly Uint8Array[];
  readonly leafSignature: Uint8Array;
}

const version = 1;
const tagBytes = 8;
const leafSignatureBytes = 64;

/** Returns the credential without its signature. */
export function encodeCredential(credential: Omit<Credential, 'leafSignature'>): Uint8Array {
  const writer = new Writer(new Uint8Array(1_024));
  writer
    .u8(version)
    .bytes(credential.clusterTag)
    .bytes(fromHex(credential.nodeId) ?? new Uint8Array(nodeIdBytes));
  writer.varint(credential.notBeforeS).varint(credential.notAfterS).u8(credential.chain.length);
  for (const certificate of credential.chain) writer.blob(certificate);
  return writer.finish();
}

export function signingInputOfUnsignedCredential(unsigned: Uint8Array): Uint8Array {
  return signingInput('starling/credential/1', unsigned);
}

export function signingInputOfCredential(bytes: Uint8Array): Uint8Array {
  return signingInputOfUnsignedCredential(bytes.subarray(0, bytes.length - leafSignatureBytes));
}

/** Null for invalid bytes. Whether the credential is valid is a matter of PROTOCOL 3.3. */
export function decodeCredential(bytes: Uint8Array): Credential | null {
  if (bytes.length > limits.maxCredentialBytes) return null;
  const reader = new Reader(bytes);
  if (reader.u8() !== version) return null;
  const clusterTag = reader.bytes(tagBytes);
  const nodeId = toHex(reader.bytes(nodeIdBytes));
  const notBeforeS = reader.varint();
  const notAfterS = reader.varint();
  const count = reader.u8();
  if (count === 0 || count > limits.maxCertificates) return null;
  const chain = Array.from({ length: count }, () => reader.blob(limits.maxCredentialBytes));
  const leafSignature = reader.bytes(leafSignatureBytes);
  return reader.isComplete ? { clusterTag, nodeId, notBeforeS, notAfterS, chain, leafSignature } : null;
}
