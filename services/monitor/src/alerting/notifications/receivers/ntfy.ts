/**
 * Sends notifications to an ntfy topic. ntfy turns over 4,096 bytes into an attachment, and allows one request in 5 s.
 */
import { bodyLinesOf, present } from '../presentation.ts';
import type { Receiver } from '../receiver.ts';

/**
 * For each ntfy header, the query parameters with the same effect. If the user's URL has such a parameter, the header
 * is omitted.
 */
const parametersByHeader: Readonly<Record<string, readonly string[]>> = {
  title: ['x-title', 'title', 't'],
  priority: ['x-priority', 'priority', 'prio', 'p'],
  tags: ['x-tags', 'tags', 'tag', 'ta'],
  click: ['x-click', 'click'],
  actions: ['x-actions', 'actions', 'action'],
};

const emojis = { critical: 'rotating_light', warning: 'warning', resolved: 'white_check_mark' } as const;

/**
 * The path on a private server may have a prefix, which a reverse proxy removes. ntfy.sh would publish to the prefix,
 * which anybody can guess. The chart's "starling.addressesWithoutTopic" has the same rules.
 */
function describeWrongTopic({ hostname, pathname }: URL): string | undefined {
  if (!/\/[\w-]{1,64}$/.test(pathname))
    return 'the address must end with a topic of 1 to 64 letters, digits, "-" or "_"';
  if (hostname === 'ntfy.sh' && pathname.lastIndexOf('/') > 0) return 'a topic of ntfy.sh cannot contain "/"';
  return undefined;
}

export const ntfy: Receiver = {
  type: 'ntfy',
  recognizes: ({ hostname }) => hostname === 'ntfy.sh',
  paceMs: 5_000,
  // ntfy expects an access token as the password, with an empty user name.
  completeUrl: (url) => {
    if (url.username.startsWith('tk_') && url.password === '') [url.username, url.password] = ['', url.username];
  },
  addressWarning: describeWrongTopic,
  request: (message, context, url) => {
    const { title, level, links } = present(message, context);
    const headers = {
      'content-type': 'text/plain; charset=utf-8',
      // A header carries only ASCII, so ntfy decodes RFC 2047.
      title:
        /^[ -~]*$/.test(title) && !title.includes('=?')
          ? title
          : `=?UTF-8?B?${Buffer.from(title).toString('base64')}?=`,
      priority: level === 'critical' ? 'high' : 'default',
      tags: `${emojis[level]},${context.cluster}`,
      ...(links[0] && {
        click: links[0].url,
        actions: JSON.stringify(links.map((link) => ({ action: 'view', ...link }))),
      }),
    };
    const isSetByAddress = (header: string): boolean =>
      parametersByHeader[header]?.some((parameter) => url?.searchParams.has(parameter)) === true;
    return {
      headers: Object.fromEntries(Object.entries(headers).filter(([header]) => !isSetByAddress(header))),
      body: bodyLinesOf(message, context, { maxBytes: 4_000 }).join('\n'),
    };
  },
};
