/** Encoding and decoding, for programs without an engine: page, command line, gateway. */
export * from './allocator.js';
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
} from './bundle.js';
export { compareBytes, equalBytes, fromHex, isNodeId, type NodeId, nodeIdBytes, toHex } from './bytes.js';
export * from './capabilities.js';
export * from './certificate.js';
export { decodeMessage, encodeMessage } from './codec.js';
export * from './credential.js';
export { chainErrorUnderRoots, continuesTrustedPath, isSelfSigned, namesIssuer } from './certificate-chain.js';
export * from './credential-check.js';
export * from './descriptor.js';
export * from './entries.js';
export * from './events.js';
export * from './exchange.js';
export * from './farewell.js';
export * from './ipv6.js';
export * from './member-mode.js';
export type * from './message.js';
export * from './node-lists.js';
export { Reader } from './reader.js';
export { type RejectionReason, rejectionReasons } from './rejection-reason.js';
export type { Result } from './result.js';
export * from './revocations.js';
export * from './precision.js';
export * from './series.js';
export * from './sample.js';
export * from './seed-list.js';
export * from './signature.js';
export * from './spiffe-id.js';
export * from './topics.js';
export * from './trace.js';
export * from './trust.js';
export { encodeUtf8, truncateText } from './utf8.js';
export * from './watched.js';
export { varintBytes, Writer } from './writer.js';
export { limits } from '../limits.js';
