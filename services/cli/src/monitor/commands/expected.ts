/** `starling expected` lists what machines are expected to have, and `starling retire` ends an expectation. */
import { compareNames, listOf, printable } from '@starling/contract';
import type { ExpectationsResponse } from '@starling/monitor/api';
import { defineCommand } from '../../command.ts';
import { queryFlags } from '../../gateway-client.ts';
import { formatTable } from '../../table.ts';
import { jsonFlag, printResult } from '../../terminal.ts';
import { commandExitCodes } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';

export const expected = defineCommand({
  name: 'expected',
  group: 'Configuration',
  summary: 'list the ports, mounts, routes, resolvers and links that machines are expected to have',
  examples: ['expected', 'expected web-1'],
  arguments: { node: { help: 'the name of a node or the beginning of its id; by default all' } },
  flags: { ...jsonFlag, ...queryFlags },
  async run({ node, json, ...target }): Promise<number> {
    const api = await MonitorClient.open(target);
    const answer = await api.ask('listExpectations', { node });
    printResult(json, answer, formatExpectations(answer));
    return commandExitCodes.done;
  },
});

export const retire = defineCommand({
  name: 'retire',
  group: 'Configuration',
  summary: 'stop expecting a port, a mount, the default route, DNS or the speed of a link on one machine',
  details: 'If the port or mount returns and stays, it is expected again. To remove a whole machine, use "forget".',
  examples: ['retire web-1 8080', 'retire web-1 nginx', 'retire db-1 /mnt/old', 'retire lab-3 dns'],
  arguments: {
    node: { help: 'the name of a node or the beginning of its id', required: true },
    what: { help: 'a port, the owner of ports, a mount point, an interface, "route" or "dns"', required: true },
  },
  flags: { ...queryFlags, ...jsonFlag },
  async run({ node, what, json, ...target }): Promise<number> {
    const api = await MonitorClient.open(target);
    const answer = await api.ask('retireExpectation', { node, what });
    const lines = answer.nodes.map(({ name, expectations }) => {
      const retired = listOf(expectations.map((expectation) => `${expectation.kind} ${expectation.name}`));
      return `${printable(`${name} stops expecting ${retired} as soon as the request reaches it.`)}\n`;
    });
    printResult(json, answer, lines.join(''));
    return commandExitCodes.done;
  },
});

export function formatExpectations({ nodes }: ExpectationsResponse): string {
  const rows = [...nodes]
    .sort(compareNames)
    .flatMap((node) => [
      ...node.expectations.map(({ kind, name, owner, state }) => [node.name, kind, name, owner || '-', state]),
      ...(node.omitted === 0 ? [] : [[node.name, '-', `${node.omitted} more`, '-', '-']]),
    ]);
  if (rows.length === 0) return 'Nothing is expected. Nodes with STARLING_EXPECTATIONS=false have no expectations.\n';
  return formatTable([['MACHINE', 'KIND', 'NAME', 'OWNER', 'STATE'], ...rows.map((row) => row.map(printable))]);
}
