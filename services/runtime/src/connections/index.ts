/** Limits on the connections of strangers, which the gossip transports and the HTTP servers share. */
export { type EvictionCandidate, selectVictim } from './eviction.js';
export { guardHandshakes, type Handshake, HandshakeGuard } from './handshake-guard.js';
export { ipPrefixesOf, ipPrefixOf } from './ip-prefix.js';
