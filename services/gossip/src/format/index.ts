/** Encoding and decoding, for programs without an engine: page, command line, gateway. */
export * from './allocator.ts';
export {
  appendSignature,
  type Bundle,
  type BundleDraft,
  type BundleRecord,
  decodeBundle,
  type DecodedBundle,
  encodeBundle,
  isVolatileKind,
  kinds,
  peekBundle,
  signatureOfBundle,
  signaturePrefix,
  signingInputOfBundle,
  signingInputOfUnsignedBundle,
} from './bundle.ts';
export { compareBytes, equalBytes, fromHex, isNodeId, type NodeId, nodeIdBytes, toHex } from './bytes.ts';
export * from './capabilities.ts';
export * from './certificate.ts';
export { decodeMessage, encodeMessage } from './codec.ts';
export * from './credential.ts';
export { chainErrorUnderRoots, continuesTrustedPath, isSelfSigned, namesIssuer } from './certificate-chain.ts';
export * from './credential-check.ts';
export * from './descriptor.ts';
export * from './entries.ts';
export * from './events.ts';
export * from './exchange.ts';
export * from './farewell.ts';
export * from './ipv6.ts';
export * from './member-mode.ts';
export type * from './message.ts';
export * from './node-lists.ts';
export { Reader } from './reader.ts';
export { type RejectionReason, rejectionReasons } from './rejection-reason.ts';
export type { Result } from './result.ts';
export * from './revocations.ts';
export * from './precision.ts';
export * from './series.ts';
export * from './sample.ts';
export * from './seed-list.ts';
export * from './signature.ts';
export * from './snapshot.ts';
export * from './snapshot-metrics.ts';
export * from './spiffe-id.ts';
export * from './topics.ts';
export * from './trace.ts';
export * from './trust.ts';
export { encodeUtf8, truncateText } from './utf8.ts';
export * from './watched.ts';
export { varintBytes, Writer } from './writer.ts';
export { limits } from '../limits.ts';
