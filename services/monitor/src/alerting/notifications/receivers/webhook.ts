/**
 * Sends notifications to a generic JSON webhook. The field `text` is escaped, because many chats interpret it as Slack
 * does.
 */
import { escapeEntities, isVictim, linesOf, linkOf, type MessageItem, severityOf } from '../message.ts';
import { present } from '../presentation.ts';
import { jsonRequest, type Receiver } from '../receiver.ts';

const maxFindings = 100;

export const webhook: Receiver = {
  type: 'webhook',
  paceMs: 1_000,
  hasOneStatus: true,
  getsEveryFinding: true,
  mayAnswerWithPage: true,
  request: (message, context) => {
    const { items } = message;
    const [{ status }] = items;
    const link = linkOf(message, context);
    const { title, firstCommand, wayBack, links } = present(message, context);
    const lines = linesOf(message, context.now, { maxBytes: 3_500, escape, omitsSeverity: true });
    const listed = items.slice(0, maxFindings);
    const findingsOf = (isSelected: (item: MessageItem) => boolean): object[] => listed.filter(isSelected).map(entryOf);
    return jsonRequest({
      text: [...lines, ...(link === null ? [] : [link])].join('\n'),
      status,
      cluster: context.cluster,
      sender: context.sender,
      severity: severityOf(items[0]),
      link,
      title,
      firstCommand,
      wayBack,
      acknowledgeLink: links.find(({ label }) => label === 'Acknowledge')?.url ?? null,
      findings: findingsOf((item) => item.status === status),
      missed: findingsOf((item) => item.status !== status),
      omitted: items.length - listed.length,
    });
  },
};

function entryOf(item: MessageItem): object {
  const { finding, zone, note, endNote, durationSeconds, incident } = item;
  const role = isVictim(item)
    ? { role: 'affected', causeKey: incident?.causeKey }
    : { role: 'cause', causeKey: undefined };
  return { ...finding, zone, note, endNote, durationSeconds, incident: incident?.id, ...role };
}

/** Escapes a line for chats, and breaks up mentions such as `@channel` with a zero-width space. */
function escape(line: string): string {
  return escapeEntities(line).replaceAll(/@(?=all|channel|here|everyone)/gi, '@\u200b');
}
