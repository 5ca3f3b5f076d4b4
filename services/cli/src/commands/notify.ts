/** `starling notify test`: sends a sample message through a node. */
import { type NotificationTestResponse, paths, printable, schemas } from '@starling/contract';
import { defineCommand } from '../command.js';
import { fetchFrom, gatewayUrl, queryFlags, queryFor } from '../gateway-client.js';
import { commandExitCodes } from '../usage.js';

export const notify = defineCommand({
  name: 'notify',
  group: 'Configuration',
  summary: 'send a test message to the notification addresses of a node',
  examples: ['notify test --from node-1'],
  arguments: { action: { help: 'the action "test"', required: true, choices: ['test'] } },
  flags: queryFlags,
  async run({ url, dir, from }): Promise<number> {
    const query = queryFor(from);
    const answer = await fetchFrom<NotificationTestResponse>(
      await gatewayUrl(url, dir),
      `${paths.notificationTest}${query}`,
      schemas.notificationTestResponse,
      'POST',
    );
    const name = printable(answer.asOf.name);
    if (answer.sinks.length === 0)
      process.stdout.write(
        `${name} has no notification addresses: set STARLING_NOTIFY on it, or start a local cluster with --notify.\n`,
      );
    for (const sink of answer.sinks)
      process.stdout.write(
        `${printable(sink.name)}: ${sink.error === null ? `${name} has sent a test message` : printable(sink.error)}\n`,
      );
    const hasFailed = answer.sinks.length === 0 || answer.sinks.some(({ error }) => error !== null);
    return hasFailed ? commandExitCodes.error : commandExitCodes.done;
  },
});
