/** Sends notifications to a Mattermost webhook, as Markdown. Servers before version 5 accept only 4,000 characters. */
import { chatTextOf, escapeEntities } from '../message.js';
import { jsonRequest, type Receiver } from '../receiver.js';

export const mattermost: Receiver = {
  type: 'mattermost',
  recognizes: ({ hostname }) => hostname.endsWith('.cloud.mattermost.com'),
  paceMs: 1_000,
  request: (message, context) => jsonRequest({ text: chatTextOf(message, context, { maxBytes: 4_000, escape }) }),
};

/**
 * Escapes Markdown and mentions. Mattermost handles `<!channel>` and `@` outside of Markdown, so a backslash does not
 * stop them.
 */
function escape(line: string): string {
  return escapeEntities(line.replaceAll(/[\\`*_~[\]|#$]/g, '\\$&')).replaceAll('@', '@\u200b');
}
