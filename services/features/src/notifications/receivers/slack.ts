/**
 * Sends notifications to a Slack webhook, which accepts one message a second and splits texts over 4,000 characters.
 */
import { chatTextOf, escapeEntities } from '../message.js';
import { jsonRequest, type Receiver } from '../receiver.js';

export const slack: Receiver = {
  type: 'slack',
  // Slack's workflow triggers use the same host names as its webhooks, but need a different format. Treat them as
  // generic webhooks.
  recognizes: ({ hostname, pathname }) =>
    /^hooks\.slack(-gov)?\.com$/.test(hostname) && pathname.startsWith('/services/'),
  paceMs: 1_000,
  request: (message, context) =>
    jsonRequest({ text: chatTextOf(message, context, { maxBytes: 4_000, escape: escapeEntities }), mrkdwn: false }),
};
