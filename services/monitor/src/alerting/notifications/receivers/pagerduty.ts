/**
 * Sends alerts to PagerDuty's Events API v2, one event for each alert. PagerDuty does not page again when an open
 * alert's severity rises, so a warning that becomes critical is replaced by a new alert. Only the cause of an
 * incident has an alert.
 */
import { type MessageContext, type MessageItem, rowsOf, sentenceOf, severityOf } from '../message.ts';
import { present } from '../presentation.ts';
import { jsonRequest, type Receiver } from '../receiver.ts';
import type { ReceiverRequest } from '../../../core/feature/receiver-transport.ts';
import { keyOf } from '../told-counts.ts';

const maxSummaryCharacters = 1_024;

export const pagerDuty: Receiver = {
  type: 'pagerduty',
  recognizes: ({ hostname, searchParams }) =>
    /^events(\.eu)?\.pagerduty\.com$/.test(hostname) && searchParams.has('routing_key'),
  paceMs: 1_000,
  hasOneProblem: true,
  completeUrl: (url) => {
    if (url.pathname === '/') url.pathname = '/v2/enqueue';
  },
  addressError: ({ searchParams }) =>
    searchParams.get('routing_key')?.length === 32 && searchParams.size === 1
      ? null
      : 'PagerDuty needs an address of the form events.pagerduty.com/v2/enqueue?routing_key=KEY, with a key of 32 characters',
  request: ({ items: [item] }, context, url) => {
    const { finding, status, note, isUpdate = false } = item;
    const level = severityOf(item);
    const eventOf = (
      action: 'trigger' | 'acknowledge' | 'resolve',
      severity: string,
      fields: object = {},
    ): ReceiverRequest =>
      jsonRequest({
        routing_key: url?.searchParams.get('routing_key'),
        event_action: action,
        dedup_key: `starling/${context.cluster}/${keyOf(finding)}/${severity}`,
        ...fields,
      });
    // A problem may have two PagerDuty alerts, a warning and a critical alert, so resolve both. PagerDuty ignores the
    // event for an alert that is not open.
    const otherLevel = level === 'critical' ? 'warning' : 'critical';
    const resolveOther = eventOf('resolve', otherLevel);
    if (status === 'ended' || note === 'superseded') return { ...eventOf('resolve', level), next: resolveOther };
    // An incident that has dropped to a warning still has its critical alert, so acknowledge both alerts.
    if (note === 'acknowledged') return { ...eventOf('acknowledge', level), next: eventOf('acknowledge', otherLevel) };
    const key = note === 'test' ? `test-${context.now.getTime()}` : level;
    const trigger = { ...eventOf('trigger', key, alertOf(item, context)), ...(isUpdate && { next: resolveOther }) };
    // An alert that was acknowledged, here or in PagerDuty, pages nobody when it is triggered again. A new alert replaces it.
    const mustPage = note === 'unacknowledged' || note === 'new-harm';
    return mustPage ? { ...eventOf('resolve', level), next: trigger } : trigger;
  },
};

function alertOf(item: MessageItem, context: MessageContext): object {
  const { finding, zone } = item;
  const { firstCommand, wayBack, links } = present({ items: [item] }, context);
  // The summary is one line that may be cut, so the commands have fields of their own.
  const lines = rowsOf(item).flatMap(({ type, text }) => (type === 'run' ? [] : text));
  return {
    payload: {
      summary: Array.from([sentenceOf(item, context.now), ...lines].join('. '))
        .slice(0, maxSummaryCharacters)
        .join(''),
      source: finding.name,
      severity: severityOf(item),
      ...(finding.evidence['service'] !== undefined && { component: String(finding.evidence['service']) }),
      class: finding.cause,
      group: context.cluster,
      ...(finding.since !== null && { timestamp: finding.since }),
      custom_details: {
        ...finding.evidence,
        problem: finding.id,
        zone,
        incident: item.incident?.id,
        first_command: firstCommand ?? undefined,
        way_back: wayBack ?? undefined,
      },
    },
    client: 'Starling',
    ...(links[0] && {
      client_url: links[0].url,
      links: links.map(({ label, url }) => ({ href: url, text: `${label} in Starling` })),
    }),
  };
}
