/** `starling network`: what is wrong between the nodes, and loss and round trip by zone and by node. */
import { compareNames, formatMetric, printable } from '@starling/contract';
import { describeGroup, type NetworkResponse } from '@starling/monitor/api';
import { defineCommand } from '../../command.ts';
import { queryFlags } from '../../gateway-client.ts';
import { formatTable } from '../../table.ts';
import { jsonFlag, printResult } from '../../terminal.ts';
import { commandExitCodes } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';

type Figures = Pick<NetworkResponse['nodes'][number], 'links' | 'lossRatio' | 'roundTripSeconds'>;

/** Rows of each table without `--all`. */
const maxRows = 30;
const figureTitles = ['LINKS', 'LOSS', 'ROUND TRIP'];

export const networkCommand = defineCommand({
  name: 'network',
  group: 'Every day',
  rank: 8,
  summary: 'show loss, delay and cuts between the nodes',
  details: 'The exit code is 3 if the network has a fault.',
  examples: ['network --url http://127.0.0.1:8080'],
  flags: {
    ...queryFlags,
    all: { help: `list all rows, not only the worst ${maxRows} of each table` },
    ...jsonFlag,
  },
  async run({ all, json, ...target }): Promise<number> {
    const api = await MonitorClient.open(target);
    const answer = await api.ask('getNetwork');
    const rows = all ? Number.POSITIVE_INFINITY : maxRows;
    printResult(json, answer, formatNetwork(answer, rows));
    return answer.findings.length === 0 ? commandExitCodes.done : commandExitCodes.unhealthy;
  },
});

export function formatNetwork(answer: NetworkResponse, rows: number): string {
  const { asOf, nodes, zones, badLinks, findings } = answer;
  const names = new Map(nodes.map(({ id, name }) => [id, name]));
  const zoneRows = zones.map((pair) => ({ ...pair, name: [...new Set(pair.zones)].join(' to ') })).sort(worstFirst);
  const tables = [
    tableOf(
      ['BAD LINK FROM', 'TO', 'FAULT'],
      badLinks.map((link) => [names.get(link.from) ?? link.from, names.get(link.to) ?? link.to, faultText(link)]),
      rows,
    ),
    tableOf(
      ['ZONES', ...figureTitles],
      zoneRows.map((pair) => [pair.name, ...cellsOf(pair)]),
      rows,
    ),
    tableOf(
      ['MACHINE', 'ZONE', ...figureTitles],
      [...nodes].sort(worstFirst).map((node) => [node.name, node.zone ?? '-', ...cellsOf(node)]),
      rows,
    ),
  ];
  const verdicts = findings.map((finding) => `${printable(describeGroup([finding], asOf.time))}\n`);
  return [
    `${verdicts.join('') || summaryWithoutFindings(answer)}${gapsOf(answer)}`,
    ...tables.filter((table) => table !== ''),
    `Answered by the machine ${printable(asOf.name)} at ${printable(asOf.time)}\n`,
  ].join('\n');
}

function summaryWithoutFindings({ nodes, badLinks }: NetworkResponse): string {
  if (badLinks.length > 0) return 'Some links are reported as bad; there is no verdict yet.\n';
  const links = Math.ceil(nodes.reduce((sum, node) => sum + (node.links ?? 0), 0) / 2);
  return links === 0 ? 'No link is measured.\n' : `No fault is found on ${links} ${links === 1 ? 'link' : 'links'}.\n`;
}

function gapsOf({ nodes }: NetworkResponse): string {
  const count = nodes.filter(({ lossRatio }) => lossRatio === null).length;
  if (count === 0) return '';
  return `Loss is not measured on ${count} of ${nodes.length} machines: they use TCP, or do not report.\n`;
}

function worstFirst(a: Figures & { name: string }, b: Figures & { name: string }): number {
  return (b.lossRatio ?? 1) - (a.lossRatio ?? 1) || compareNames(a, b);
}

function percent(ratio: number | null): string {
  return ratio === null ? 'not measured' : `${(100 * ratio).toFixed(1)} %`;
}

function duration(seconds: number | null): string {
  if (seconds === null) return 'not measured';
  const { number, unit } = formatMetric(seconds, 's', 'round_trip');
  return `${number} ${unit}`;
}

function cellsOf({ links, lossRatio, roundTripSeconds }: Figures): string[] {
  return [String(links ?? '-'), percent(lossRatio), duration(roundTripSeconds)];
}

function faultText(link: NetworkResponse['badLinks'][number]): string {
  const { fault, lossRatio = null, roundTripSeconds = null, usualRoundTripSeconds = null } = link;
  if (fault === 'loss') return `${percent(lossRatio)} loss`;
  if (fault === 'delay') return `${duration(roundTripSeconds)}, usually ${duration(usualRoundTripSeconds)}`;
  return fault === 'mtu' ? 'large packets vanish' : fault;
}

/** Empty without rows. Nodes choose their names and zones, so control characters are replaced. */
function tableOf(header: readonly string[], rows: readonly (readonly string[])[], limit: number): string {
  if (rows.length === 0) return '';
  const shown = [header, ...rows.slice(0, limit)].map((cells) => cells.map((cell) => printable(cell)));
  const rest = rows.length > limit ? `... and ${rows.length - limit} more (--all shows them)\n` : '';
  return `${formatTable(shown)}${rest}`;
}
