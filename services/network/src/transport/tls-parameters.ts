/** Carries the version of the protocol (spec/PROTOCOL.md 2.1). */
export const applicationProtocol = 'starling/1';
/** spec/PROTOCOL.md 2.4. */
export const signatureAlgorithms = 'ecdsa_secp256r1_sha256:ed25519';
