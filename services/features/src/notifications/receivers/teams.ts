/**
 * Sends notifications to a Microsoft Teams workflow. Teams answers 202 to any JSON, but shows only Adaptive Cards of up
 * to 28 KB.
 */
import { levelOf, linesOf, linkOf } from '../message.js';
import { jsonRequest, type Receiver } from '../receiver.js';

const colors = { critical: 'attention', warning: 'warning', resolved: 'good' } as const;

export const teams: Receiver = {
  type: 'teams',
  recognizes: ({ hostname }) =>
    /(^|\.)(api\.powerplatform\.com|api\.powerautomate\.com|flow\.microsoft\.com|webhook\.office\.com)$/.test(hostname),
  paceMs: 1_000,
  request: (message, context) => {
    const link = linkOf(message, context);
    const title = `Starling: ${context.cluster}`;
    const content = {
      $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
      type: 'AdaptiveCard',
      version: '1.2',
      body: [
        { type: 'TextBlock', text: title, weight: 'bolder', color: colors[levelOf(message)] },
        // Use TextRun, which unlike TextBlock is not parsed as Markdown.
        ...linesOf(message, context.now, { maxBytes: 8_000, escape }).map((text) => ({
          type: 'RichTextBlock',
          inlines: [{ type: 'TextRun', text }],
        })),
      ],
      actions: link === null ? [] : [{ type: 'Action.OpenUrl', title: 'Open the page', url: link }],
    };
    const card = { contentType: 'application/vnd.microsoft.card.adaptive', contentUrl: null, content };
    return jsonRequest({ type: 'message', attachments: [card] });
  },
};

/** Breaks up `{{` with a zero-width space, because an Adaptive Card evaluates `{{DATE(...)}}` in any text. */
function escape(line: string): string {
  return line.replaceAll(/\{(?=\{)/g, '{\u200b');
}
