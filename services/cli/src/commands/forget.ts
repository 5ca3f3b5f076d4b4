/** `starling forget`: removes an absent node that will not return from every node. */
import { printable } from '@starling/contract';
import { ApiClient } from '../api-client.ts';
import { defineCommand } from '../command.ts';
import { confirm } from '../confirm.ts';
import { queryFlags } from '../gateway-client.ts';
import { commandName } from '../installation.ts';
import { jsonFlag, printResult } from '../terminal.ts';
import { commandExitCodes } from '../usage.ts';

export const forget = defineCommand({
  name: 'forget',
  group: 'Machines',
  summary: 'remove a dead machine from every node',
  details:
    'Use it for a machine that is missing or has shut down, and will not return. Its finding ends, and its history is deleted. If the machine returns, it is watched again. On a host that still runs, use "leave". While no seed runs, the command asks for confirmation at a terminal.',
  arguments: { node: { help: 'the name of one node, or the beginning of its id', required: true } },
  flags: { ...queryFlags, ...jsonFlag },
  async run({ node, json, ...target }): Promise<number> {
    const api = await ApiClient.open(target);
    const self = await api.ask('getSelf').catch(() => null);
    if (self?.asOf.noSeedSince !== undefined) {
      process.stderr.write(
        `No seed is a running member, so new hosts have no fixed place to join. Name new seeds: ${commandName()} seeds HOST,HOST\n`,
      );
      await confirm(`Forget ${printable(node)} now?`);
    }
    printResult(
      json,
      await api.ask('forgetNode', {}, node),
      `Every node forgets ${printable(node)} within seconds. Nodes that are offline forget it when they reconnect.\n`,
    );
    return commandExitCodes.done;
  },
});
