/**
 * Exports the parts of the features that do no I/O, for use by any program. The node also imports
 * `@starling/features/node`.
 */
import type { RecordKind } from './records/record-kind.js';
import * as listedKinds from './record-kinds.js';

export const recordKinds: readonly RecordKind[] = Object.values(listedKinds);

export type { RecordKind } from './records/record-kind.js';
export type { FindingKind, FaultClass, FindingKinds, KindOf } from './core/finding-kind.js';
export * from './core/finding-kinds.js';
export { ClockSteps } from './platform/clock-steps.js';
export { conditionFindings } from './core/rules/findings.js';
export * from './core/rules/record.js';
export { withdrawalsKind } from './core/rules/withdrawals.js';
export { continueRecap, type Increment, incrementKind } from './past/history/increment.js';
export * from './records/history/recap.js';
export * from './core/causes/cause-search.js';
export * from './core/causes/graph.js';
export * from './core/causes/grouping.js';
export * from './core/causes/subject.js';
export * from './core/incidents/events.js';
export * from './core/incidents/incident-log.js';
export * from './core/incidents/problem.js';
export * from './core/incidents/tracker.js';
export * from './core/incidents/incident.js';
export * from './past-findings.js';
export { recordedIncidents } from './recorded-incidents.js';
export * from './core/incidents/stored-incidents.js';
export * from './records/notification-records.js';
export { headlineOfIncident } from './past/reports/headline.js';
export { outcomeLabels } from './past/reports/markdown.js';
export { ruleSeriesOf, serviceOfRule } from './core/selected-series.js';
export * from './core/finder.js';
export * from './core/quiet.js';
export * from './records/job-runs.js';
export * from './members/presence/refusals.js';
export { placeNamesOf } from './members/links/attachment.js';
export * from './members/links/other-sides.js';
export { rejectionAdvice } from './members/presence/rejections.js';
export { timeLeftIdOf } from './host/forecasts/share-kinds.js';
export { describeRestart } from './members/restarts/findings.js';
export * from './records/restarts-record.js';
export * from './status-findings.js';
export * from './members/revocations/record.js';
export * from './core/seed-list.js';
export * from './alerting/notifications/page-record.js';
export { type EntrySigner, type ReplicatedEntry, signEntry, signingInputOfEntry } from '@starling/gossip/format';
