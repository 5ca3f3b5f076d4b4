/** Limits on the connections of strangers, which the gossip transports and the HTTP servers share. */
export { type EvictionCandidate, selectVictim } from './eviction.ts';
export { guardHandshakes, type Handshake, HandshakeGuard } from './handshake-guard.ts';
export { ipPrefixesOf, ipPrefixOf } from './ip-prefix.ts';
