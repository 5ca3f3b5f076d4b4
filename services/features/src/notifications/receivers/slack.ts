/**
 * Sends notifications to a Slack webhook, which accepts one message a second and splits texts over 4,000 characters.
 */
import { chatTextOf, escapeEntities } from '../message.js';
import { jsonRequest, type Receiver } from '../receiver.js';

export const slack: Receiver = {
  type: 'slack',
  // Leave Slack's workflow triggers, which share these hosts, to the generic webhook, whose JSON they accept.
  recognizes: ({ hostname, pathname }) =>
    /^hooks\.slack(-gov)?\.com$/.test(hostname) && pathname.startsWith('/services/'),
  paceMs: 1_000,
  request: (message, context) =>
    jsonRequest({ text: chatTextOf(message, context, { maxBytes: 4_000, escape: escapeEntities }), mrkdwn: false }),
};
