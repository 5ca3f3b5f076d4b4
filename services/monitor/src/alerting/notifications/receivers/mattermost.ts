/** Sends notifications to a Mattermost webhook, as Markdown. Servers before version 5 accept only 4,000 characters. */
import { escapeEntities } from '../message.ts';
import { asMarkdownCode, type ChatFormat, chatTextOf, present, withoutMentions } from '../presentation.ts';
import { jsonRequest, type Receiver } from '../receiver.ts';

/** A button of Mattermost calls a server and cannot open a page, so the message has links. */
const format: ChatFormat = {
  maxBytes: 4_000,
  escape,
  formatCommand: asMarkdownCode,
  emphasize: (title) => `#### ${title}`,
  formatLink: ({ label, url }) => `[${label}](${url.replaceAll('(', '%28').replaceAll(')', '%29')})`,
};

export const mattermost: Receiver = {
  type: 'mattermost',
  recognizes: ({ hostname }) => hostname.endsWith('.cloud.mattermost.com'),
  paceMs: 1_000,
  request: (message, context) =>
    jsonRequest({
      text: chatTextOf(message, context, format),
      ...(present(message, context).level === 'critical' && { priority: { priority: 'urgent' } }),
    }),
};

/**
 * Escapes Markdown and mentions. Mattermost handles `<!channel>` and `@` outside of Markdown, so a backslash does not
 * stop them.
 */
function escape(line: string): string {
  return withoutMentions(escapeEntities(line.replaceAll(/[\\`*_~[\]|#$]/g, '\\$&')));
}
