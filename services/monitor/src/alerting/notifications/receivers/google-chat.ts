/** Sends notifications to a Google Chat webhook, which rejects unknown fields and accepts one message a second. */
import { asMarkdownCode, chatTextOf, present } from '../presentation.ts';
import { jsonRequest, type Receiver } from '../receiver.ts';

export const googleChat: Receiver = {
  type: 'googlechat',
  recognizes: ({ hostname }) => hostname === 'chat.googleapis.com',
  paceMs: 1_000,
  request: (message, context) => {
    const buttons = present(message, context).buttons.map(({ label, url }) => ({
      text: label,
      onClick: { openLink: { url } },
    }));
    const card = { sections: [{ widgets: [{ buttonList: { buttons } }] }] };
    return jsonRequest({
      text: chatTextOf(message, context, { maxBytes: 4_000, escape, formatCommand: asMarkdownCode, hasButtons: true }),
      ...(buttons.length > 0 && { cardsV2: [{ cardId: 'links', card }] }),
    });
  },
};

/** Google Chat has no escapes, so the line is sent as code. Replacing `<` prevents mentions such as `<users/all>`. */
function escape(line: string): string {
  return `\`${line.replaceAll('`', "'").replaceAll('<', '‹').replaceAll('>', '›')}\``;
}
