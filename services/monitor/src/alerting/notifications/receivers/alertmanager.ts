/** Sends alerts to Alertmanager's API v2. Labels identify an alert there, so all nodes must set the same labels. */
import { describeFinding, incidentLabelOf, linesOfRow } from '@starling/monitor/api';
import { alertNameOf } from '../alert-name.ts';
import { linkOf, type MessageContext, type MessageItem, rowsOf, sentenceOf } from '../message.ts';
import { present } from '../presentation.ts';
import { jsonRequest, type Receiver } from '../receiver.ts';

const alertsPath = '/api/v2/alerts';
/** Alertmanager resolves an alert after this time, unless Starling sends the alert again. */
const openEndMs = 15 * 60_000;
/**
 * The lifetime of a test alert. It must exceed the 30 s that Alertmanager waits by default before it passes an alert
 * on.
 */
const testEndMs = 60_000;

export const alertmanager: Receiver = {
  type: 'alertmanager',
  paceMs: 0,
  needsReminders: true,
  getsEveryFinding: true,
  completeUrl: (url) => {
    url.pathname = url.pathname.replace(/(\/api\/v2(\/alerts)?)?\/?$/, alertsPath);
  },
  addressError: ({ searchParams }) =>
    ['cause', 'shared'].includes(searchParams.get('names') ?? 'cause') ? null : 'names= takes "cause" or "shared"',
  request: ({ items }, context, url) =>
    jsonRequest(items.map((item) => alertOf(item, context, url?.searchParams.get('names') === 'shared'))),
};

/** Returns an alert's labels for Alertmanager, without the empty labels. */
export function labelsOf(
  { finding, zone = '', incident }: MessageItem,
  { cluster }: Pick<MessageContext, 'cluster'>,
): Record<string, string> {
  const { cause, id: problem, severity, node, name, subject, kubernetesCluster = '' } = finding;
  const causeKey = incident?.causeKey ?? finding.key;
  const labels = {
    alertname: alertNameOf(cause),
    cluster,
    cause,
    problem,
    severity,
    node,
    name,
    id: node,
    subject: subject.type,
    zone,
    k8s_cluster_name: kubernetesCluster,
    incident: incidentLabelOf(causeKey),
    role: causeKey === finding.key ? 'cause' : 'affected',
  };
  return Object.fromEntries(Object.entries(labels).filter(([, value]) => value !== ''));
}

function alertOf(item: MessageItem, context: MessageContext, hasSharedName: boolean): object {
  const { finding, status, note } = item;
  const { now, clockErrorMs = 0 } = context;
  // Alertmanager takes an alert that ends in its past for resolved. Its clock may agree with this machine or with the
  // majority of the nodes, so each time is chosen to have the intended effect in both cases.
  const earlierTime = (ms: number): string => new Date(ms - Math.max(0, clockErrorMs)).toISOString();
  const laterTime = (ms: number): string => new Date(ms - Math.min(0, clockErrorMs)).toISOString();
  const sinceMs = Date.parse(finding.since ?? '');
  const link = linkOf({ items: [item] }, context);
  const { firstCommand, wayBack } = present({ items: [item] }, context);
  const lifetimeMs = note === 'test' ? testEndMs : openEndMs;
  return {
    labels: {
      ...(item.labels ?? labelsOf(item, context)),
      ...(hasSharedName && { alertname: 'StarlingFinding' }),
    },
    annotations: {
      summary: describeFinding(finding),
      description: [sentenceOf(item, now), ...rowsOf(item).flatMap(linesOfRow)].join('\n'),
      incident_id: item.incident?.id,
      first_command: firstCommand ?? undefined,
      way_back: wayBack ?? undefined,
    },
    ...(sinceMs <= now.getTime() && { startsAt: clockErrorMs <= 0 ? finding.since : earlierTime(sinceMs) }),
    endsAt: status === 'begun' ? laterTime(now.getTime() + lifetimeMs) : earlierTime(now.getTime()),
    ...(link !== null && { generatorURL: link }),
  };
}
