/** The list of supported notification services, one line each. */
export { alertmanager } from './alertmanager.js';
export { discord } from './discord.js';
export { googleChat } from './google-chat.js';
export { gotify } from './gotify.js';
export { mail } from './mail.js';
export { mattermost } from './mattermost.js';
export { ntfy } from './ntfy.js';
export { pagerDuty } from './pagerduty.js';
export { pushover } from './pushover.js';
export { slack } from './slack.js';
export { teams } from './teams.js';
export { telegram } from './telegram.js';
export { webhook } from './webhook.js';
