/**
 * Sends notifications to an ntfy topic. ntfy turns over 4,096 bytes into an attachment, and allows one request in 5 s.
 */
import { levelOf, linesOf, linkOf } from '../message.js';
import type { Receiver } from '../receiver.js';

/**
 * For each ntfy header, the query parameters with the same effect. If the user's URL has such a parameter, the header
 * is omitted.
 */
const parametersByHeader: Readonly<Record<string, readonly string[]>> = {
  title: ['x-title', 'title', 't'],
  priority: ['x-priority', 'priority', 'prio', 'p'],
  tags: ['x-tags', 'tags', 'tag', 'ta'],
  click: ['x-click', 'click'],
};

export const ntfy: Receiver = {
  type: 'ntfy',
  recognizes: ({ hostname }) => hostname === 'ntfy.sh',
  paceMs: 5_000,
  // ntfy expects an access token as the password, with an empty user name.
  completeUrl: (url) => {
    if (url.username.startsWith('tk_') && url.password === '') [url.username, url.password] = ['', url.username];
  },
  request: (message, context, url) => {
    const level = levelOf(message);
    const link = linkOf(message, context);
    const headers = {
      'content-type': 'text/plain; charset=utf-8',
      title: `Starling: ${context.cluster}`,
      priority: level === 'critical' ? 'high' : 'default',
      tags: level === 'resolved' ? 'white_check_mark' : 'warning',
      ...(link !== null && { click: link }),
    };
    const isSetByAddress = (header: string): boolean =>
      parametersByHeader[header]?.some((parameter) => url?.searchParams.has(parameter)) === true;
    return {
      headers: Object.fromEntries(Object.entries(headers).filter(([header]) => !isSetByAddress(header))),
      body: linesOf(message, context.now, { maxBytes: 4_000 }).join('\n'),
    };
  },
};
