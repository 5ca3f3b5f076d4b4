/** The named schemas of a full node. Each key becomes the name of a type in generated clients. */
import { schemas } from '@starling/contract';
import { finding } from './schemas/finding.ts';
import { incident } from './schemas/incident.ts';
import { networkResponse } from './schemas/mesh.ts';
import { notificationTestResponse } from './schemas/notifications.ts';
import { ruleInfo, rulesResponse } from './schemas/rules.ts';
import { silence, silencesResponse } from './schemas/silences.ts';
import {
  findingsResponse,
  monitorChangesMessage,
  monitorDisagreement,
  monitorDisagreementMessage,
  monitorDisagreementResponse,
  monitorNodesResponse,
  monitorSnapshotMessage,
} from './schemas/with-findings.ts';

export const monitorSchemas = {
  ...schemas,
  nodesResponse: monitorNodesResponse,
  snapshotMessage: monitorSnapshotMessage,
  changesMessage: monitorChangesMessage,
  disagreement: monitorDisagreement,
  disagreementResponse: monitorDisagreementResponse,
  disagreementMessage: monitorDisagreementMessage,
  finding,
  findingsResponse,
  incident,
  networkResponse,
  notificationTestResponse,
  ruleInfo,
  rulesResponse,
  silence,
  silencesResponse,
} as const;
