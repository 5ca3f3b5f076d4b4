/** The list of supported notification services, one line each. */
export { alertmanager } from './alertmanager.ts';
export { discord } from './discord.ts';
export { googleChat } from './google-chat.ts';
export { gotify } from './gotify.ts';
export { mail } from './mail.ts';
export { mattermost } from './mattermost.ts';
export { ntfy } from './ntfy.ts';
export { pagerDuty } from './pagerduty.ts';
export { pushover } from './pushover.ts';
export { slack } from './slack.ts';
export { teams } from './teams.ts';
export { telegram } from './telegram.ts';
export { webhook } from './webhook.ts';
