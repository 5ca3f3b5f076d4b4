/** What the node needs of the network. Other programs use the smaller door in library/. */
export * from './certificates/certificate-source.js';
export { clusterTagOf, makeCredential, verifyCredential } from './certificates/credential.js';
export { submitRequest } from './certificates/request/submission.js';
export { openRequestSource, type RequestSourceOptions } from './certificates/request-source.js';
export type { RevocationFilter } from './certificates/revoked.js';
export { certificateFile } from './certificates/saved-certificate.js';
export { type Clock, createRandom, systemClock, systemScheduler, timerDelays } from './clock.js';
export { exitCodes, StartError, withListenErrors } from './errors.js';
export { type Identity, openIdentity } from './identity/identity.js';
export { type Application, type MemberResources, readSeeds } from './local-member.js';
export { createMember, type Member } from './member.js';
export { watchRetirementRequest } from './members/retirement.js';
export { loadCertificateCheck, type SecuredParts, securedParts } from './secured-parts.js';
export { networkSettingDefinitions, type NetworkSettings, readNetworkSettings } from './settings.js';
export { StateFile } from './storage/state-file.js';
export { probe, type ProbeOptions } from './transport/probes.js';
export type { ConnectionStatistics, TransportGauges } from './transport/transport.js';
