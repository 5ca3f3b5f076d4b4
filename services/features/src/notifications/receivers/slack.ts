/** An incoming webhook of Slack. It takes one message a second, and splits a text of more than 4,000 characters. */
import { chatTextOf, escapeEntities } from '../message.js';
import { jsonRequest, type Receiver } from '../receiver.js';

export const slack: Receiver = {
  type: 'slack',
  // Workflow triggers on the same hosts are not recognized, because they accept the JSON of the plain webhook.
  recognizes: ({ hostname, pathname }) =>
    /^hooks\.slack(-gov)?\.com$/.test(hostname) && pathname.startsWith('/services/'),
  paceMs: 1_000,
  request: (message, context) =>
    jsonRequest({ text: chatTextOf(message, context, { maxBytes: 4_000, escape: escapeEntities }), mrkdwn: false }),
};
