/** The types of the monitor's API, derived from its schemas. */
import type { GatewayMessage } from '@starling/contract';
import type { FromSchema } from 'json-schema-to-ts';
import type { finding } from './schemas/finding.ts';
import type { networkResponse } from './schemas/mesh.ts';
import type { notificationTestResponse } from './schemas/notifications.ts';
import type { ruleInfo, rulesResponse } from './schemas/rules.ts';
import type { silence, silencesResponse } from './schemas/silences.ts';
import type {
  findingsResponse,
  monitorChangesMessage,
  monitorDisagreement,
  monitorDisagreementMessage,
  monitorNodesResponse,
  monitorSnapshotMessage,
} from './schemas/with-findings.ts';

export type NotificationTestResponse = FromSchema<typeof notificationTestResponse>;
export type Silence = FromSchema<typeof silence>;
export type SilencesResponse = FromSchema<typeof silencesResponse>;
export type Finding = FromSchema<typeof finding>;
export type ExaminedService = NonNullable<Finding['examined']>[number];
export type FindingsResponse = FromSchema<typeof findingsResponse>;
export type NetworkResponse = FromSchema<typeof networkResponse>;
export type RuleInfo = FromSchema<typeof ruleInfo>;
export type RulesResponse = FromSchema<typeof rulesResponse>;

export type MonitorNodesResponse = FromSchema<typeof monitorNodesResponse>;
export type MonitorSnapshotMessage = FromSchema<typeof monitorSnapshotMessage>;
export type MonitorChangesMessage = FromSchema<typeof monitorChangesMessage>;
export type MonitorDisagreement = FromSchema<typeof monitorDisagreement>;

export type MonitorStreamMessage =
  | MonitorSnapshotMessage
  | MonitorChangesMessage
  | Exclude<GatewayMessage, { type: 'disagreement' }>
  | FromSchema<typeof monitorDisagreementMessage>;
