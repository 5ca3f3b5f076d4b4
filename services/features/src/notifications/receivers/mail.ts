/**
 * A plain-text mail. Any sender may send the resolved message, so every sender derives the same Message-ID from the
 * problem, and the resolved message joins the thread of the first message without shared state.
 */
import { createHash } from 'node:crypto';
import { readMailAddress } from '../mail-address.js';
import {
  levelOf,
  linesOf,
  linkOf,
  maxNamedProblems,
  type MessageContext,
  type MessageItem,
  type Notification,
} from '../message.js';
import type { Receiver } from '../receiver.js';
import { problemIdOf } from '../told-counts.js';

const tags = { critical: '[Critical]', warning: '[Warning]', resolved: '[Resolved]' } as const;

export const mail: Receiver = {
  type: 'mail',
  paceMs: 1_000,
  addressError: (url) => {
    const address = readMailAddress(url);
    return address.ok ? null : address.reason;
  },
  request: (message, context) => {
    const link = linkOf(message, context);
    const lines = linesOf(message, context.now, { maxBytes: 50_000 });
    const footer = `Sent by ${context.sender} of the Starling network ${context.cluster}.`;
    return {
      headers: {
        subject: subjectOf(message, context),
        ...threadHeadersOf(message, context),
        // This header stops out-of-office replies (RFC 3834).
        'auto-submitted': 'auto-generated',
      },
      body: `${[...lines, '', ...(link === null ? [] : [link]), footer].join('\n')}\n`,
    };
  },
};

/** The subject has no measured value, since some mail programs start a new thread when more than its tag changes. */
function subjectOf(message: Notification, { cluster }: MessageContext): string {
  const [first, ...others] = message.items;
  const { name, phrase } = first.finding;
  const more = others.length === 0 ? '' : `, and ${others.length} more`;
  const problem = first.note === 'test' ? `Test message from ${name}` : `${name} ${phrase}${more}`;
  const isSilentEnd = first.status === 'ended' && first.note !== undefined && first.note !== 'missed';
  const tag = isSilentEnd ? '[No longer watched]' : tags[levelOf(message)];
  return `${isReply(first) ? 'Re: ' : ''}${tag} ${problem} (Starling: ${cluster})`;
}

/**
 * The first mail has the id of its first problem, and refers to the ids of its other problems, so that each of them can
 * be resolved in the same thread.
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
 * Mail servers drop a second mail with a known Message-ID, and occurrences are counted anew if all senders lose their
 * state, so the id of the first mail includes the day. Senders may disagree on the day around midnight; the root id,
 * which belongs to no mail, then holds the thread together.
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
