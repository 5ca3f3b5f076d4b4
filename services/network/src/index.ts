/** What the node needs of the network. */
export {
  type CertificateSource,
  checkNodeCertificates,
  createCertificateSource,
  type NodeCertificates,
  openFilesSource,
  type SourceOptions,
} from './certificates/certificate-source.js';
export { clusterTagOf, makeCredential, verifyCredential } from './certificates/credential.js';
export { startRenewal } from './certificates/renewal.js';
export { RevocationFilter } from './certificates/revoked.js';
export { type Clock, createRandom, systemClock, systemScheduler, timerDelays } from './clock.js';
export { AdvertisedAddress } from './discovery/advertised-address.js';
export { openDiscovery, seedAddressesFile } from './discovery/discovery.js';
export { PeerAddresses, peerAddressesFile } from './discovery/peer-addresses.js';
export { Driver, type DriverOptions } from './driver/driver.js';
export { zlibCompression } from './driver/zlib-compression.js';
export { type Identity, openIdentity } from './identity/identity.js';
export { createSignatureVerifier } from './identity/verify-signature.js';
export { memoryFile, NetworkMemory } from './members/network-memory.js';
export { StateFile } from './storage/state-file.js';
export { openTransport } from './transport/dual-transport.js';
export { probe, type ProbeOptions } from './transport/probes.js';
export { loadQuicCertificateCheck } from './transport/quic-transport.js';
export { exitCodes, StartError, withListenErrors } from './errors.js';
