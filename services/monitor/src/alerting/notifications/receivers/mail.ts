/**
 * Sends notifications as plain-text mail. Every node derives the same Message-ID from a problem, so the "resolved" mail
 * joins the first mail's thread even if another node sends it.
 */
import { createHash } from 'node:crypto';
import { readMailAddress } from '../mail-address.ts';
import { maxNamedProblems, type MessageContext, type MessageItem, type Notification } from '../message.ts';
import { bodyLinesOf, plainLinkOf, present } from '../presentation.ts';
import type { Receiver } from '../receiver.ts';
import { problemIdOf } from '../told-counts.ts';

export const mail: Receiver = {
  type: 'mail',
  paceMs: 1_000,
  addressError: (url) => {
    const address = readMailAddress(url);
    return address.ok ? null : address.reason;
  },
  request: (message, context) => {
    const { state, subject, level, links } = present(message, context);
    const lines = bodyLinesOf(message, context, { maxBytes: 50_000 });
    const footer = `Sent by ${context.sender} of the Starling network ${context.cluster}.`;
    return {
      headers: {
        // The subject has no duration, since some mail programs start a new thread when the subject changes.
        subject: `${isReply(message.items[0]) ? 'Re: ' : ''}[${state}] ${subject} (Starling: ${context.cluster})`,
        ...threadHeadersOf(message, context),
        ...(level === 'critical' && { importance: 'high' }),
        // This header stops out-of-office replies (RFC 3834).
        'auto-submitted': 'auto-generated',
      },
      body: `${[...lines, '', ...links.map(plainLinkOf), footer].join('\n')}\n`,
    };
  },
};

/**
 * Returns the headers that thread mails by problem. A mail about several problems references an id for each, so that
 * every "resolved" mail joins its thread.
 */
function threadHeadersOf({ items }: Notification, context: MessageContext): Record<string, string> {
  const [first] = items;
  if (first.occurrence === undefined) return {};
  const rootIds = items.slice(0, maxNamedProblems).map((item) => threadIdsOf(item, context).root);
  const { firstMail } = threadIdsOf(first, context);
  if (!isReply(first)) return { 'message-id': firstMail, references: rootIds.join(' ') };
  return { 'in-reply-to': firstMail, references: [...rootIds, firstMail].join(' ') };
}

/**
 * Returns two Message-IDs for the mails about a problem. The id of the first mail includes the date, because mail
 * servers drop a mail whose id they have seen before. The id of the thread has no date, so that all nodes compute the
 * same id.
 */
function threadIdsOf(
  { finding, occurrence = 0 }: MessageItem,
  { cluster }: MessageContext,
): { readonly root: string; readonly firstMail: string } {
  const problem = createHash('sha256').update(problemIdOf(finding)).digest('hex').slice(0, 20);
  const day = finding.since?.slice(0, 10) ?? 'first';
  const domain = `${cluster}.starling.invalid`;
  return { root: `<${problem}.${occurrence}@${domain}>`, firstMail: `<${problem}.${occurrence}.${day}@${domain}>` };
}

function isReply({ status, note, isUpdate = false }: MessageItem): boolean {
  return isUpdate || (status === 'ended' && note !== 'missed');
}
