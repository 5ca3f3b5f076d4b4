/**
 * Sends notifications through Telegram's Bot API, which accepts 4,096 characters, and 20 messages a minute in a group.
 */
import { chatTextOf, present, withoutMentions } from '../presentation.ts';
import { jsonRequest, type Receiver } from '../receiver.ts';

export const telegram: Receiver = {
  type: 'telegram',
  // With `parse_mode` in the URL, Telegram parses markup in the text. Treat such a URL as a generic webhook, because
  // the webhook format escapes HTML and this format does not.
  recognizes: ({ hostname, searchParams }) => hostname === 'api.telegram.org' && !searchParams.has('parse_mode'),
  paceMs: 3_000,
  completeUrl: (url) => {
    url.pathname = url.pathname.replace(/(\/sendMessage)?\/?$/i, '/sendMessage');
  },
  addressError: ({ pathname, searchParams }) => {
    if (!/\/bot[^/]+\/sendMessage$/.test(pathname) || !searchParams.get('chat_id'))
      return 'Telegram needs an address of the form api.telegram.org/botTOKEN/sendMessage?chat_id=ID';
    return searchParams.has('parse_mode') ? 'remove parse_mode: Telegram gets plain text' : null;
  },
  // A group that becomes a supergroup gets a new id, which Telegram names when it rejects a message to the old id.
  moves: {
    newIdIn: (answer) => /"migrate_to_chat_id"\s*:\s*(-?\d{1,20})\s*[,}]/.exec(answer)?.[1] ?? null,
    redirect: (request, address, id) => {
      const url = new URL(address);
      url.searchParams.set('chat_id', id);
      return { ...jsonRequest({ ...(JSON.parse(request.body) as object), chat_id: id }), url };
    },
  },
  // Without `parse_mode`, Telegram reads no markup, and so cannot reject a message for broken markup. It
  // finds mentions in plain text too.
  request: (message, context, url) => {
    const { title, buttons } = present(message, context);
    const row = buttons.map((button) => ({ text: button.label, url: button.url }));
    const commands = new Set<string>();
    const formatCommand = (command: string): string => {
      commands.add(command);
      return command;
    };
    const format = { maxBytes: 4_096, escape: withoutMentions, formatCommand, hasButtons: true };
    const text = chatTextOf(message, context, format);
    // A tap copies code, and code has no mentions.
    const code = [...text.matchAll(/^.+$/gm)].flatMap(({ 0: line, index: offset }) =>
      commands.has(line) ? { type: 'code', offset, length: line.length } : [],
    );
    return jsonRequest({
      text,
      // Telegram counts the length of an entity in UTF-16 code units, as JavaScript does.
      entities: [{ type: 'bold', offset: 0, length: withoutMentions(title).length }, ...code],
      link_preview_options: { is_disabled: true },
      ...(row.length > 0 && { reply_markup: { inline_keyboard: [row] } }),
      ...Object.fromEntries(url?.searchParams ?? []),
    });
  },
};
