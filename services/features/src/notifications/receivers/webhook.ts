/**
 * Sends notifications to a generic JSON webhook. The field `text` is escaped, because many chats interpret it as Slack
 * does.
 */
import { escapeEntities, linesOf, linkOf, type MessageItem } from '../message.js';
import { jsonRequest, type Receiver } from '../receiver.js';

const maxFindings = 100;

export const webhook: Receiver = {
  type: 'webhook',
  paceMs: 1_000,
  hasOneStatus: true,
  mayAnswerWithPage: true,
  request: (message, context) => {
    const { items } = message;
    const [{ status, finding: first }] = items;
    const link = linkOf(message, context);
    const lines = linesOf(message, context.now, { maxBytes: 3_500, escape, omitsSeverity: true });
    const listed = items.slice(0, maxFindings);
    const findingsOf = (isSelected: (item: MessageItem) => boolean): object[] =>
      listed
        .filter(isSelected)
        .map(({ finding, zone, note, durationSeconds }) => ({ ...finding, zone, note, durationSeconds }));
    return jsonRequest({
      text: [...lines, ...(link === null ? [] : [link])].join('\n'),
      status,
      cluster: context.cluster,
      sender: context.sender,
      severity: first.severity,
      link,
      findings: findingsOf((item) => item.status === status),
      missed: findingsOf((item) => item.status !== status),
      omitted: items.length - listed.length,
    });
  },
};

/** Escapes a line for chats, and breaks up mentions such as `@channel` with a zero-width space. */
function escape(line: string): string {
  return escapeEntities(line).replaceAll(/@(?=all|channel|here|everyone)/gi, '@\u200b');
}
