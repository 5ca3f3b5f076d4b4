/** The types of the API, derived from its schemas. */
import type { FromSchema } from 'json-schema-to-ts';
import type * as schemas from './schemas.ts';

export type MetricInfo = FromSchema<typeof schemas.metricInfo>;
export type Absence = FromSchema<typeof schemas.absence>;
export type NodeSummary = FromSchema<typeof schemas.node>;
/** What is known of a node without reading its samples. */
export type NodeStatus = Omit<NodeSummary, 'values' | 'view' | 'sampleTime' | 'slowSampleTime'>;
export type NodeDetail = FromSchema<typeof schemas.nodeDetail>;
export type ConditionInfo = FromSchema<typeof schemas.condition>;
export type CertificateInfo = FromSchema<typeof schemas.certificate>;
export type AsOf = FromSchema<typeof schemas.asOf>;
export type Agreement = FromSchema<typeof schemas.agreement>;
export type Counts = FromSchema<typeof schemas.counts>;
export type SelfResponse = FromSchema<typeof schemas.selfResponse>;
export type NodesResponse = FromSchema<typeof schemas.nodesResponse>;
export type NodeResponse = FromSchema<typeof schemas.nodeResponse>;
export type ForgetResponse = FromSchema<typeof schemas.forgetResponse>;
export type RecordResponse = FromSchema<typeof schemas.recordResponse>;
export type DecodedRecordResponse = FromSchema<typeof schemas.decodedRecordResponse>;
export type RevocationsResponse = FromSchema<typeof schemas.revocationsResponse>;
export type Peer = FromSchema<typeof schemas.peer>;
export type PeersResponse = FromSchema<typeof schemas.peersResponse>;
export type TimelineEvent = FromSchema<typeof schemas.timelineEvent>;
export type StreamedNode = FromSchema<typeof schemas.streamedNode>;
export type StreamedRecords = FromSchema<typeof schemas.streamedRecords>;
export type HistoryResponse = FromSchema<typeof schemas.historyResponse>;
export type HistorySeries = FromSchema<typeof schemas.historySeries>;
export type EventsResponse = FromSchema<typeof schemas.eventsResponse>;
export type MetricResponse = FromSchema<typeof schemas.metricResponse>;
export type SnapshotMessage = FromSchema<typeof schemas.snapshotMessage>;
export type ChangesMessage = FromSchema<typeof schemas.changesMessage>;
export type Problem = FromSchema<typeof schemas.problemDetails>;
export type GatewayStatus = FromSchema<typeof schemas.gatewayStatus>;
export type UpstreamStatus = FromSchema<typeof schemas.upstreamStatus>;
export type Disagreement = FromSchema<typeof schemas.disagreement>;
export type Fallback = FromSchema<typeof schemas.fallback>;
export type ConnectionsResponse = FromSchema<typeof schemas.connectionsResponse>;
export type SignInTicket = FromSchema<typeof schemas.signInTicket>;
export type Session = FromSchema<typeof schemas.session>;
export type TrustResponse = FromSchema<typeof schemas.trustResponse>;

/** Sent by the gateway itself, between the messages of the node. */
export type GatewayMessage =
  | FromSchema<typeof schemas.upstreamMessage>
  | FromSchema<typeof schemas.targetsMessage>
  | FromSchema<typeof schemas.fallbackMessage>
  | FromSchema<typeof schemas.disagreementMessage>;

export type StreamMessage = SnapshotMessage | ChangesMessage | GatewayMessage;
