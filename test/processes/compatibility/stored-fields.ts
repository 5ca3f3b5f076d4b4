/**
 * The fields of the JSON files that 0.1.0 already had. The type check of `npm test` fails when a stored type gains or loses
 * a field. Before you change a list here, make sure that a file without the field still opens, and that 0.1.0 still opens
 * a file with the field. stored-data.test.ts tests both directions.
 */
import type { Finding } from '@starling/monitor/api';
import type { Invitation, NetworkSettings } from '../../../services/cli/src/hosts/invitation.ts';
import type { IssuedInvitation } from '../../../services/cli/src/hosts/operator-folder.ts';
import type { SavedConditions } from '../../../services/monitor/src/core/rules/condition-monitor.ts';
import type { StoredState } from '../../../services/monitor/src/alerting/notifications/stored-state.ts';
import type { RunLog } from '../../../services/monitor/src/members/restarts/run-log.ts';
import type { Revocation } from '../../../services/telemetry/src/members/revocations/record.ts';
import type { SavedCertificate } from '../../../services/network/src/certificates/saved-certificate.ts';
import type { SavedMemory } from '../../../services/network/src/members/network-memory.ts';

/** The names of all fields of a type at any depth, including optional fields. The keys of a dictionary are data, not fields. */
type FieldsOf<Value> = Value extends readonly (infer Item)[]
  ? FieldsOf<Item>
  : Value extends string | number | boolean | null | undefined
    ? never
    : string extends keyof Value
      ? FieldsOf<Value[keyof Value]>
      : { [Name in keyof Value & string]: Name | `${Name}.${InnerFieldsOf<Value[Name]>}` }[keyof Value & string];

/** Findings are stored in several places, so their fields are listed once. */
type InnerFieldsOf<Value> = Value extends Finding ? never : FieldsOf<Value>;

/** Fails to compile unless the first union is a part of the second. The error names a field that differs. */
type IsPart<Part extends Whole, Whole> = Part;

interface StoredTypes {
  'certificate.json': SavedCertificate;
  'conditions.json': SavedConditions;
  'nodes.json': SavedMemory;
  'notifications.json': StoredState;
  'a finding in notifications.json': Finding;
  'restarts.json': RunLog;
  'operator/network.json': NetworkSettings;
  'operator/invitations': IssuedInvitation;
  'operator/revocations.json': Revocation;
  invitation: Invitation;
}

interface ListedFields {
  'certificate.json': 'chainPem' | 'keyPem' | 'request';
  'conditions.json':
    | 'current'
    | 'current.culprit'
    | 'current.facts'
    | 'current.id'
    | 'current.isTimeout'
    | 'current.metric'
    | 'current.severity'
    | 'current.sinceMs'
    | 'current.text'
    | 'current.threshold'
    | 'current.value'
    | 'rules'
    | 'rules.definition'
    | 'rules.isUnmatched'
    | 'rules.name'
    | 'rules.series'
    | 'rules.series.baseline'
    | 'rules.series.condition'
    | 'rules.series.condition.culprit'
    | 'rules.series.condition.facts'
    | 'rules.series.condition.id'
    | 'rules.series.condition.isTimeout'
    | 'rules.series.condition.metric'
    | 'rules.series.condition.severity'
    | 'rules.series.condition.sinceMs'
    | 'rules.series.condition.text'
    | 'rules.series.condition.threshold'
    | 'rules.series.condition.value'
    | 'rules.series.identity'
    | 'rules.series.metric'
    | 'rules.series.metric.attributes'
    | 'rules.series.metric.exponent'
    | 'rules.series.metric.name'
    | 'rules.series.metric.type'
    | 'rules.series.metric.unit'
    | 'rules.series.missingSinceMs'
    | 'rules.series.sources';
  invitation:
    | 'cluster'
    | 'defaultPageUrl'
    | 'servesDefaultPage'
    | 'labels'
    | 'name'
    | 'node'
    | 'node.certificate'
    | 'node.key'
    | 'notify'
    | 'operatorKeys'
    | 'page'
    | 'page.certificate'
    | 'page.key'
    | 'renewedPage'
    | 'renewedPage.certificate'
    | 'renewedPage.key'
    | 'roots'
    | 'seeds'
    | 'settings';
  'nodes.json':
    | 'bundles'
    | 'bundles.bytes'
    | 'bundles.createdAtMs'
    | 'departures'
    | 'departures.atMs'
    | 'departures.incarnation'
    | 'departures.isDismissed'
    | 'departures.nodeId'
    | 'departures.sequence'
    | 'dismissals'
    | 'dismissals.atMs'
    | 'dismissals.incarnation'
    | 'dismissals.nodeId'
    | 'dismissals.sequence'
    | 'failed'
    | 'savedAtMs';
  'notifications.json':
    | 'announced'
    | 'announced.causeKey'
    | 'announced.end'
    | 'announced.end.atMs'
    | 'announced.end.outcome'
    | 'announced.end.removal'
    | 'announced.end.withdrawal'
    | 'announced.finding'
    | 'announced.incarnation'
    | 'announced.incidentId'
    | 'announced.isFlapping'
    | 'announced.title'
    | 'announced.wasSilenced'
    | 'announced.worst'
    | 'announced.zone'
    | 'counts'
    | 'queues'
    | 'queues.announcement'
    | 'queues.announcement.counts'
    | 'queues.announcement.durationSeconds'
    | 'queues.announcement.endNote'
    | 'queues.announcement.removal'
    | 'queues.announcement.except'
    | 'queues.announcement.finding'
    | 'queues.announcement.incident'
    | 'queues.announcement.incident.affected'
    | 'queues.announcement.incident.affectedNames'
    | 'queues.announcement.incident.alsoAffected'
    | 'queues.announcement.incident.causeKey'
    | 'queues.announcement.incident.id'
    | 'queues.announcement.incident.kind'
    | 'queues.announcement.incident.severity'
    | 'queues.announcement.isPeak'
    | 'queues.announcement.isUpdate'
    | 'queues.announcement.labels'
    | 'queues.announcement.note'
    | 'queues.announcement.occurrence'
    | 'queues.announcement.status'
    | 'queues.announcement.title'
    | 'queues.announcement.wasOnlyListed'
    | 'queues.announcement.zone'
    | 'queues.isMissed'
    | 'queues.isUndelivered'
    | 'queues.queuedAtMs'
    | 'receipts'
    | `receipts.${'heardAtMs' | 'isOpen' | 'isTaken' | 'isUpdate' | 'key' | 'note' | 'occurrence' | 'serial' | 'status'}`
    | 'checksums'
    | 'configuredChecksums'
    | 'takenAtMs';
  'a finding in notifications.json':
    | 'about'
    | 'acknowledged'
    | 'acknowledged.by'
    | 'acknowledged.comment'
    | 'acknowledged.person'
    | 'acknowledged.person.name'
    | 'acknowledged.person.source'
    | 'acknowledged.signedBy'
    | 'acknowledged.time'
    | `${'acknowledged.withdrawn' | 'unacknowledged'}${'' | '.signedBy' | '.time'}`
    | 'alsoOpen'
    | 'harm'
    | `harm.${'durationSeconds' | 'key' | 'link' | 'name' | 'node' | 'since' | 'statement' | 'text'}`
    | `harm.statement.${keyof NonNullable<Finding['statement']>}`
    | 'leads'
    | `leads.${'about' | 'belowTitle' | 'machine' | 'text' | 'time' | 'title' | 'type' | 'wayBack' | 'wayBack.command' | 'wayBack.text'}`
    | `${'leads' | 'changes' | 'otherChanges'}.wayBack.${'isHistory' | 'note'}`
    | `${'changes' | 'otherChanges'}.owners`
    | 'possiblyRelated'
    | 'notBlamed'
    | `notBlamed.${'key' | 'reason' | 'rule' | 'sentence'}`
    | 'kubernetesCluster'
    | 'owners'
    | `owners.${'cluster' | 'labels' | 'namespace' | 'workload'}`
    | 'atRisk'
    | 'title'
    | 'awaitsCause'
    | 'cause'
    | 'causeKey'
    | 'causeSince'
    | 'certainty'
    | 'examined'
    | `examined.${'about' | 'gaps' | 'hasLog' | 'lines' | 'machine' | 'role' | 'service' | 'signs'}`
    | 'role'
    | 'suspicion'
    | 'changes'
    | 'otherChanges'
    | `${'changes' | 'otherChanges'}.${'detail' | 'name' | 'node' | 'signer' | 'subject' | 'text' | 'time' | 'type'}`
    | `${'changes' | 'otherChanges'}.${'isAfterLastGoodProbe' | 'rank' | 'wayBack' | 'wayBack.command' | 'wayBack.text'}`
    | 'evidence'
    | 'id'
    | 'incident'
    | 'isCondition'
    | 'lastKnown'
    | 'isQuiet'
    | 'quietReasons'
    | 'key'
    | 'name'
    | 'node'
    | 'notified'
    | 'notified.by'
    | 'notified.receivers'
    | 'notified.revision'
    | 'phrase'
    | 'pluralPhrase'
    | 'sentence'
    | 'severity'
    | 'shared'
    | 'shared.machines'
    | 'shared.subject'
    | 'shared.text'
    | 'shared.type'
    | 'silence'
    | 'silence.by'
    | 'silence.id'
    | 'silence.reason'
    | 'silence.until'
    | 'since'
    | 'statement'
    | `statement.${'subject' | 'present' | 'past' | 'lasting' | 'state' | 'end' | 'figures' | 'qualifier'}`
    | `statement.${'reason' | 'detail' | 'pastDetail' | 'remark' | 'timing' | 'isPlural'}`
    | 'subject'
    | 'subject.nodes'
    | 'subject.type'
    | 'text';
  'operator/invitations':
    | 'expiresAt'
    | 'isProgram'
    | 'isSender'
    | 'issuedAt'
    | 'key'
    | 'name'
    | 'pageKey'
    | 'pageUrl'
    | 'sshDestination'
    | 'sshHost'
    | 'standInSeeds';
  'operator/network.json': 'cluster' | 'defaultPageUrl' | 'operatorKeys' | 'seeds' | 'settings';
  'operator/revocations.json': 'atMs' | 'key' | 'name' | 'node';
  'restarts.json':
    | 'boot'
    | 'boot.atMs'
    | 'boot.id'
    | 'hasStopped'
    | 'restarts'
    | 'restarts.atMs'
    | 'restarts.isAfterBoot'
    | 'restarts.isAfterCrash';
}

type Stored = { [File in keyof StoredTypes]: `${File}: ${FieldsOf<StoredTypes[File]>}` }[keyof StoredTypes];
type Listed = { [File in keyof StoredTypes]: `${File}: ${ListedFields[File]}` }[keyof StoredTypes];

export type NoFieldWasAdded = IsPart<Stored, Listed>;
export type NoFieldWasRemoved = IsPart<Listed, Stored>;
