/** The parts of the features that need Node.js. */
import type { Feature } from './core/feature.js';
import * as listedFeatures from './node-features.js';

/**
 * All features by name, such as `conditions`. The policy feature comes first, since others read the policy when they
 * start.
 */
export const nodeFeatures: ReadonlyMap<string, Feature> = new Map(
  Object.entries<Feature>(listedFeatures)
    .sort(([a], [b]) => Number(b === 'policyFeature') - Number(a === 'policyFeature'))
    .map(([name, feature]) => [name.replace(/Feature$/, ''), feature]),
);

export * from './core/feature.js';
export type * from './core/block-storage.js';
export { readQueryTime } from './core/query-time.js';
export { SeriesRecorder } from './core/series-recorder.js';
export { RecordPublisher } from './core/record-publisher.js';
export { Findings } from './core/findings.js';
export { allExceptions, type ExceptionSwitch } from './core/exceptions.js';
export * from './platform/machine/index.js';
export * from './platform/scheduler.js';
export { followStalls, type LostTime } from './platform/stall-meter.js';
export { podAnnotationsField, repositoryFieldOf } from './platform/kubernetes/cluster.js';
export { quoteFilePath, withoutAddresses } from './platform/foreign-text.js';
export * from './host/metrics/index.js';
export { openState, type State, type StateDeclaration, stored } from './core/state.js';
export type * from './platform/kubernetes/api-server.js';
export type * from './platform/kubernetes/cluster.js';
export type * from './platform/kubernetes/network-policies.js';
export type * from './platform/kubernetes/pods.js';
export type * from './platform/kubernetes/routes.js';
export { metricsLabelsOf } from './platform/metrics-labels.js';
export { routeMatchesOf } from './traffic/entrances/traefik-rule.js';
export { entranceLabel } from './records/entrances/declaration.js';
export { readPageUrl, readSinks, splitAddresses } from './alerting/notifications/addresses.js';
export { DeliveryError } from './alerting/notifications/delivery-queue.js';
export { openReceiverClient } from './alerting/notifications/receiver-client.js';
export type { ReceiverTransport } from './core/receiver-transport.js';
export type { DnsQuery, DnsResult } from './platform/probes/dns.js';
export type { PageRequest, ProbeRequest, ProbeResult as ServiceProbeResult, Probes } from './platform/probes/probes.js';
export { isPrivateAddress } from './platform/probes/address-guard.js';
export { openSystemProbes } from './platform/probes/system-probes.js';
export { probeSettings } from './platform/probes/settings.js';
export { Handover } from './core/replicated/handover.js';
export { isEntrySignature } from './core/replicated/node.js';
export type * from './core/links.js';
export { recapDetailKind, withDetail } from './records/history/recap-detail.js';
export { longKinds, type LongRecap, type LongSpan, longSpans } from './records/history/long-recap.js';
