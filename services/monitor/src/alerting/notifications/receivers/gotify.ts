/** Sends notifications to a Gotify server. No escaping is needed, since its clients show plain text by default. */
import { bodyLinesOf, footerOf, plainLinkOf, present } from '../presentation.ts';
import { jsonRequest, type Receiver } from '../receiver.ts';

/** Gotify's priorities: its Android app makes a sound from priority 4 on, and interrupts from priority 8 on. */
const priorities = { critical: 8, warning: 5, resolved: 2 } as const;

export const gotify: Receiver = {
  type: 'gotify',
  // Gotify is self-hosted, so recognize its URLs by the fixed form of the application token.
  recognizes: ({ pathname, searchParams }) =>
    pathname.endsWith('/message') && /^(A[\w.-]{14}([\w.-]{8})?$|gtfya\.)/.test(searchParams.get('token') ?? ''),
  paceMs: 1_000,
  completeUrl: (url) => {
    url.pathname = url.pathname.replace(/(\/message)?\/?$/, '/message');
  },
  addressError: ({ searchParams }) =>
    /^\d{1,2}$/.test(searchParams.get('priority') ?? '0') ? null : 'the priority for Gotify is a number, such as 8',
  request: (message, context, url) => {
    const { title, level, isCalming, links } = present(message, context);
    const lines = bodyLinesOf(message, context, { maxBytes: 4_000 });
    return jsonRequest({
      title: url?.searchParams.get('title') ?? title,
      message: [...lines, ...links.map(plainLinkOf), ...footerOf(context)].join('\n'),
      priority: Number(url?.searchParams.get('priority') ?? priorities[isCalming ? 'resolved' : level]),
      ...(links[0] && { extras: { 'client::notification': { click: { url: links[0].url } } } }),
    });
  },
};
