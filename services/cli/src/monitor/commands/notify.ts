/** `starling notify test`: sends a sample message through a node. */
import { listOf, printable } from '@starling/contract';
import type { ReceiversResponse } from '@starling/monitor/api';
import { defineCommand } from '../../command.ts';
import { queryFlags } from '../../gateway-client.ts';
import { jsonFlag, printResult } from '../../terminal.ts';
import { commandExitCodes } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';

export const notify = defineCommand({
  name: 'notify',
  group: 'Messages',
  summary: 'send a test message to the notification addresses of a node',
  examples: ['notify test --from node-1', 'notify test --dry-run'],
  arguments: { action: { help: 'the action "test"', required: true, choices: ['test'] } },
  flags: {
    critical: { help: 'send a critical message, to learn whether it wakes you' },
    'dry-run': { help: 'send nothing, and show which receiver gets what' },
    ...queryFlags,
    ...jsonFlag,
  },
  async run({ critical, 'dry-run': isDryRun, json, ...target }): Promise<number> {
    const api = await MonitorClient.open(target);
    if (isDryRun) {
      const receivers = await api.ask('listReceivers');
      printResult(json, receivers, formatReceivers(receivers));
      return commandExitCodes.done;
    }
    const answer = await api.ask('testNotifications', { severity: critical ? 'critical' : undefined });
    const name = printable(answer.asOf.name);
    const lines = answer.sinks.map(
      (sink) =>
        `${printable(sink.name)}: ${sink.error === null ? `${name} has sent a test message` : printable(sink.error)}\n`,
    );
    const withoutSinks = `${name} has no notification addresses: set STARLING_NOTIFY on it, or start a local cluster with --notify.\n`;
    printResult(json, answer, lines.join('') || withoutSinks);
    const hasFailed = answer.sinks.length === 0 || answer.sinks.some(({ error }) => error !== null);
    return hasFailed ? commandExitCodes.error : commandExitCodes.done;
  },
});

export function formatReceivers({ receivers }: ReceiversResponse): string {
  if (receivers.length === 0) return 'No node has a receiver.\n';
  const lines = receivers.flatMap(({ name, senders, routes, incidents }) => [
    `${name} (${senders.length === 0 ? 'no sender has this receiver' : `on ${listOf(senders)}`})`,
    ...(routes.length === 0 ? ['all incidents'] : routes).map((route) => `  gets ${route}`),
    ...incidents.map((sentence) => `  now: ${sentence}`),
  ]);
  return lines.map((line) => `${printable(line)}\n`).join('');
}
