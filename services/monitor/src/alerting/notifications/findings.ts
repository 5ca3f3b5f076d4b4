/** Reports a network that has lost its senders of notifications, or most of them. sender-memory.ts publishes the losses. */
import { isExpected, listOf, type NodeStatus } from '@starling/contract';
import { unableTo } from '@starling/monitor/api';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { ownExpiryOf } from '../../records/expired-certificates.ts';
import { notificationsKind, receiversKind } from '../../records/notification-records.ts';
import { type Loss, lostSendersKind, maxLosses } from './lost-senders-record.ts';
import { isPresent } from '@starling/telemetry/records';

const network = { type: 'network', nodes: [], name: 'the network' } as const satisfies FindingDraft['subject'];
const addSender = 'run "starling invite NAME --sender" for another host and join it, or set STARLING_NOTIFY there';

/** A network that never had a sender, or never had a second sender, is not reported. */
export function senderFindings(view: FinderView): FindingDraft[] {
  // A node whose certificate has expired cannot know which senders run.
  if (ownExpiryOf(view) !== undefined) return [];
  const senders = view.nodes.filter(({ id }) => view.record(notificationsKind, id) !== undefined);
  // A node that stops still evaluates its findings for a moment after its own farewell.
  const [first, second] = senders.filter((node) => isPresent(node) || node.id === view.asOf.node);
  if (first === undefined) return noSender(view, senders);
  return [...(second === undefined ? tooFewSenders(view, first) : []), ...lostReceivers(view, senders)];
}

function noSender(view: FinderView, absent: readonly NodeStatus[]): FindingDraft[] {
  const publisher = view.nodes.find((node) => isPresent(node) && view.record(lostSendersKind, node.id)?.senders.length);
  const lost = (publisher && view.record(lostSendersKind, publisher.id)?.senders) ?? [];
  if (absent.length + lost.length === 0) return [];
  const names = listOf(absent.length > 0 ? absent.map(({ id }) => view.nameOf(id)) : lost.map(({ name }) => name));
  const times = absent.flatMap(({ missingSince }) => missingSince ?? []);
  const ifMeant = 'If this is meant: starling mute --rule no-sender';
  return [
    {
      subject: network,
      cause: 'no-sender',
      severity: 'warning',
      text: `nobody is notified, because every sender is gone (${names}). Start one, or set STARLING_NOTIFY on another node`,
      statement: {
        subject: 'Starling',
        ...unableTo('notify anybody'),
        end: 'can send notifications again',
        detail: `every sender is gone (${names})`,
        remark: absent.some(isExpected)
          ? 'start a sender, or set STARLING_NOTIFY on another node'
          : `${addSender}. ${ifMeant}`,
      },
      phrases: ['cannot notify anybody', 'cannot notify anybody'],
      since: times.sort().at(-1) ?? (publisher && latestOf(lost, publisher, view)),
      evidence: { senders: names },
    },
  ];
}

/** Only the remaining sender's own record counts, so that the finding exists exactly when somebody can tell it. */
function tooFewSenders(view: FinderView, sender: NodeStatus): FindingDraft[] {
  const lost = view.record(lostSendersKind, sender.id)?.senders ?? [];
  if (lost.length === 0) return [];
  const names = listOf(lost.map(({ name }) => name));
  const last = view.nameOf(sender.id);
  const detail = `${names} no longer ${lost.length === 1 ? 'sends' : 'send'} notifications, so nobody is notified if ${last} fails`;
  return [
    {
      subject: network,
      cause: 'too-few-senders',
      severity: 'warning',
      text: `only one sender is left: ${detail}`,
      statement: {
        subject: 'Starling',
        present: 'has only one sender left',
        past: 'had only one sender left',
        end: 'is no longer short of senders',
        detail,
        remark: addSender,
      },
      since: latestOf(lost, sender, view),
      evidence: { senders: last, lostSenders: names },
    },
  ];
}

/** The record of a sender that is expected back counts too, so that its reboot does not end the finding. */
function lostReceivers(view: FinderView, senders: readonly NodeStatus[]): FindingDraft[] {
  const sinceByName = new Map<string, string | undefined>();
  for (const sender of senders.filter(isExpected))
    for (const loss of view.record(lostSendersKind, sender.id)?.receivers ?? [])
      if (!sinceByName.has(loss.name)) sinceByName.set(loss.name, latestOf([loss], sender, view));
  if (sinceByName.size === 0) return [];
  for (const { id } of senders.filter(isPresent))
    for (const name of view.record(receiversKind, id) ?? []) sinceByName.delete(name);
  const detail = 'every sender that had its address is gone';
  return [...sinceByName].slice(0, maxLosses).map(([name, since]) => ({
    subject: network,
    cause: 'receiver-lost',
    id: `receiver-lost:${name}`,
    severity: 'warning',
    text: `the receiver ${name} gets no notifications, because ${detail}`,
    statement: {
      subject: 'Starling',
      ...unableTo(`notify the receiver ${name}`),
      detail,
      remark: 'add the address to STARLING_NOTIFY on a running machine',
    },
    since,
    evidence: { receiver: name },
  }));
}

function latestOf(losses: readonly Loss[], publisher: NodeStatus, { localTime }: FinderView): string {
  return new Date(localTime(publisher.id, Math.max(...losses.map(({ sinceMs }) => sinceMs)))).toISOString();
}
