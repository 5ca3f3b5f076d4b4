/** What the node needs of the network. Other programs use the smaller door in library/. */
export * from './certificates/certificate-source.ts';
export { clusterTagOf, makeCredential, verifyCredential } from './certificates/credential.ts';
export { submitRequest } from './certificates/request/submission.ts';
export { openRequestSource, type RequestSourceOptions } from './certificates/request-source.ts';
export type { RevocationFilter } from './certificates/revoked.ts';
export { certificateFile } from './certificates/saved-certificate.ts';
export { type Clock, createRandom, systemClock, systemScheduler, timerDelays } from './clock.ts';
export { exitCodes, StartError, withListenErrors } from './errors.ts';
export { type Identity, openIdentity } from './identity/identity.ts';
export { type Application, type MemberResources, readSeeds } from './local-member.ts';
export { createMember, type Member } from './member.ts';
export { watchRetirementRequest } from './members/retirement.ts';
export { loadCertificateCheck, type SecuredParts, securedParts } from './secured-parts.ts';
export { networkSettingDefinitions, type NetworkSettings, readNetworkSettings } from './settings.ts';
export { StateFile } from './storage/state-file.ts';
export { probe, type ProbeOptions } from './transport/probes.ts';
export type { ConnectionStatistics, TransportGauges } from './transport/transport.ts';
