/**
 * Sends notifications to a Microsoft Teams workflow. Teams answers 202 to any JSON, but shows only Adaptive Cards of up
 * to 28 KB.
 */
import { bodyLinesOf, footerOf, present } from '../presentation.ts';
import { jsonRequest, type Receiver } from '../receiver.ts';

const colors = { critical: 'attention', warning: 'warning', resolved: 'good' } as const;

export const teams: Receiver = {
  type: 'teams',
  recognizes: ({ hostname }) =>
    /(^|\.)(api\.powerplatform\.com|api\.powerautomate\.com|flow\.microsoft\.com|webhook\.office\.com)$/.test(hostname),
  paceMs: 1_000,
  request: (message, context) => {
    const { title, level, links } = present(message, context);
    const content = {
      $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
      type: 'AdaptiveCard',
      version: '1.2',
      msteams: { width: 'Full' },
      body: [
        textRunOf(escape(title), { weight: 'bolder', size: 'medium', color: colors[level] }),
        ...bodyLinesOf(message, context, { maxBytes: 8_000, escape, formatCommand }).map((line) => textRunOf(line)),
        ...footerOf(context).map((line) => textRunOf(line, { isSubtle: true })),
      ],
      actions: links.map(({ label, url }) => ({ type: 'Action.OpenUrl', title: label, url })),
    };
    const card = { contentType: 'application/vnd.microsoft.card.adaptive', contentUrl: null, content };
    // The summary is the preview in a notification, unless the workflow passes on only the card.
    return jsonRequest({ type: 'message', summary: title, attachments: [card] });
  },
};

/** Uses TextRun, which unlike TextBlock is not parsed as Markdown. */
function textRunOf(text: string, style: object = {}): object {
  return { type: 'RichTextBlock', inlines: [{ type: 'TextRun', text, ...style }] };
}

/** A command cannot be escaped, and an Adaptive Card evaluates only its functions for dates and times. */
function formatCommand(command: string): string | null {
  return /\{\{\s*(?:DATE|TIME)/i.test(command) ? null : command;
}

/** Breaks up `{{` with a zero-width space, because an Adaptive Card evaluates `{{DATE(...)}}` in any text. */
function escape(line: string): string {
  return line.replaceAll(/\{(?=\{)/g, '{\u200b');
}
