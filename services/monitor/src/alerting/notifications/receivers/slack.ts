/**
 * Sends notifications to a Slack webhook, which accepts one message a second, splits texts over 4,000 characters, and
 * takes 3,000 characters in a section.
 */
import { escapeEntities, linesOf } from '../message.ts';
import { bodyLinesOf, footerOf, plainLinkOf, present } from '../presentation.ts';
import { jsonRequest, type Receiver } from '../receiver.ts';

export const slack: Receiver = {
  type: 'slack',
  // Slack's workflow triggers use the same host names as its webhooks, but need a different format. Treat them as
  // generic webhooks.
  recognizes: ({ hostname, pathname }) =>
    /^hooks\.slack(-gov)?\.com$/.test(hostname) && pathname.startsWith('/services/'),
  paceMs: 1_000,
  request: (message, context) => {
    const { title, links, buttons } = present(message, context);
    const format = { maxBytes: 3_000, escape: escapeEntities };
    const linkLines = links.map((link) => escapeEntities(plainLinkOf(link)));
    const elements = buttons.map(({ label, url }) => ({
      type: 'button',
      action_id: label,
      text: plainText(label),
      url,
    }));
    const textLinks = links.map(({ label, url }) => ({ type: 'mrkdwn', text: `<${escapeEntities(url)}|${label}>` }));
    const closing = [...(elements.length > 0 ? [] : textLinks), ...footerOf(context).map(plainText)];
    const networkLines = footerOf(context).length > 0 ? [`Cluster ${context.cluster}`] : [];
    return jsonRequest({
      // Slack uses this text for a phone's notification. Other chats that take Slack's format show only this text.
      text: [...linesOf(message, context.now, format), ...linkLines, ...networkLines].join('\n'),
      mrkdwn: false,
      blocks: [
        { type: 'header', text: plainText(title.replaceAll('<', '‹').replaceAll('>', '›')) },
        { type: 'section', text: plainText(bodyLinesOf(message, context, format).join('\n')) },
        ...(elements.length > 0 ? [{ type: 'actions', elements }] : []),
        ...(closing.length > 0 ? [{ type: 'context', elements: closing }] : []),
      ],
    });
  },
};

function plainText(text: string): object {
  return { type: 'plain_text', text, emoji: false };
}
