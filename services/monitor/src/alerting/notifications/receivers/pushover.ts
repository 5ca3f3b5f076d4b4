/** Sends notifications to Pushover, which accepts 1,024 characters and asks clients to wait 5 s before a retry. */
import { escapeEntities } from '../message.ts';
import { bodyLinesOf, present } from '../presentation.ts';
import { jsonRequest, type Receiver } from '../receiver.ts';

/** Pushover's priority 1 bypasses the user's quiet hours, and -1 makes no sound. */
const priorities = { critical: 1, warning: 0, resolved: -1 } as const;
/** This priority repeats its alarm until somebody confirms the alarm on the phone. */
const emergencyPriority = '2';
/** Pushover rejects an emergency without the pause between alarms and their total duration, both in seconds. */
const emergencyDefaults = { retry: 60, expire: 3_000 } as const;

export const pushover: Receiver = {
  type: 'pushover',
  recognizes: ({ hostname }) => hostname === 'api.pushover.net',
  paceMs: 5_000,
  completeUrl: (url) => {
    if (url.pathname === '/') url.pathname = '/1/messages.json';
  },
  addressError: ({ searchParams }) =>
    searchParams.get('token') && searchParams.get('user')
      ? null
      : 'Pushover needs an address of the form api.pushover.net/1/messages.json?token=APP_TOKEN&user=USER_KEY',
  request: (message, context, url) => {
    const { title, level, isCalming, links } = present(message, context);
    const given = Object.fromEntries(url?.searchParams ?? []);
    // Pushover takes one link. The link that acknowledges also shows the incident.
    const link = links.at(-1);
    const isEmergency = given['priority'] === emergencyPriority;
    const format = { maxBytes: 4_096, maxCharacters: 1_024, escape: given['html'] === '1' ? escapeEntities : String };
    const request = jsonRequest({
      title: `${title} (${context.cluster})`,
      priority: priorities[isCalming ? 'resolved' : level],
      ...(link && { url: link.url, url_title: link.label }),
      ...(isEmergency && emergencyDefaults),
      ...given,
      ...(isEmergency && isCalming && { priority: priorities.resolved }),
      message: bodyLinesOf(message, context, format).join('\n'),
    });
    // Pushover also reads parameters from the query, where they would compete with the body.
    return { ...request, omitsQuery: true };
  },
};
