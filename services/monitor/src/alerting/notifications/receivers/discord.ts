/**
 * Sends notifications to a Discord webhook, which accepts 2,000 characters of Markdown and about 30 messages a minute.
 */
import { asMarkdownCode, chatTextOf, present } from '../presentation.ts';
import { jsonRequest, type Receiver } from '../receiver.ts';

const suppressEmbeds = 4;
const componentTypes = { actionRow: 1, button: 2 } as const;
const linkStyle = 5;

export const discord: Receiver = {
  type: 'discord',
  // Do not treat a Discord URL that ends with `/slack` as Discord. That endpoint expects Slack's format, which the
  // generic webhook sends.
  recognizes: ({ hostname, pathname }) =>
    /(^|\.)discord(app)?\.com$/.test(hostname) && /^\/api\/(v\d+\/)?webhooks\/[^/]+\/[^/]+\/?$/.test(pathname),
  paceMs: 2_000,
  completeUrl: (url) => {
    // Without a version in the path, Discord gives `Retry-After` in milliseconds instead of seconds.
    url.pathname = url.pathname.replace(/^\/api\/(v[1-7]\/)?webhooks\//, '/api/v10/webhooks/');
    // Without `wait`, Discord reports success before it has saved the message.
    url.searchParams.set('wait', 'true');
    // Without `with_components`, Discord drops the buttons of a webhook that no application owns.
    url.searchParams.set('with_components', 'true');
  },
  request: (message, context) => {
    const { buttons } = present(message, context);
    const components = buttons.map((button) => ({ type: componentTypes.button, style: linkStyle, ...button }));
    return jsonRequest({
      content: chatTextOf(message, context, {
        maxBytes: 2_000,
        escape,
        formatCommand: asMarkdownCode,
        emphasize: (title) => `**${title}**`,
        hasButtons: true,
      }),
      allowed_mentions: { parse: [] },
      flags: suppressEmbeds,
      ...(components.length > 0 && { components: [{ type: componentTypes.actionRow, components }] }),
    });
  },
};

function escape(line: string): string {
  return line.replaceAll(/[\\`*_~[\]|<>]/g, '\\$&');
}
