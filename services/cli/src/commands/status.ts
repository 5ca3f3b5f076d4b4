/** `starling status`: whether the network is whole, and a table of the nodes. */
import {
  compareNames,
  describeMixedVersions,
  type Disagreement,
  disagreementText,
  fallbackText,
  type GatewayStatus,
  groupByVersion,
  isExpected,
  type NodesResponse,
  nounOfMembers,
  paths,
  type PeersResponse,
  presenceSentenceOf,
  printable,
  printableJson,
  schemas,
  tcpReasonTexts,
} from '@starling/contract';
import { ApiClient } from '../api-client.ts';
import { defineCommand } from '../command.ts';
import { fetchFrom, isHostFolder, queryFlags } from '../gateway-client.ts';
import { formatMemberTable } from '../member-table.ts';
import { jsonFlag, timeOf } from '../terminal.ts';
import { commandExitCodes } from '../usage.ts';

/** Rows of the table without `--all`. */
export const maxRows = 30;

export const statusDeclaration = {
  name: 'status',
  group: 'Every day',
  rank: 1,
  summary: 'show whether the network is whole, and what needs attention',
  details: 'The exit code is 3 if a node is missing.',
  examples: ['status --url http://127.0.0.1:8080'],
  flags: { ...queryFlags, all: { help: `list all nodes, not only the first ${maxRows}` }, ...jsonFlag },
} as const;

export const status = defineCommand({
  ...statusDeclaration,
  async run({ all, json, ...target }): Promise<number> {
    const api = await ApiClient.open(target);
    const answer = await api.ask('listNodes');
    const { asOf, nodes } = answer;
    if (target.from === undefined) await explainFallback(api.url, asOf.time);
    if (json) process.stdout.write(`${printableJson(answer)}\n`);
    else {
      const headline = presenceSentenceOf(nodes, (iso) => timeOf(iso, asOf.time));
      const members = formatMembers(answer, all ? nodes.length : maxRows);
      process.stdout.write(`${headline}\n${members}${formatTcpPeers(await api.ask('listPeers'))}`);
    }
    const isMissing = nodes.some((node) => node.state === 'failed' && isExpected(node));
    return isMissing ? commandExitCodes.unhealthy : commandExitCodes.done;
  },
});

/** Says on stderr whose view it is while the designated node does not answer. */
export async function explainFallback(gateway: string, now: string): Promise<void> {
  if (isHostFolder(gateway)) return;
  const { fallback } = await fetchFrom<GatewayStatus>(gateway, paths.gateway, schemas.gatewayStatus);
  if (fallback !== null) process.stderr.write(`${fallbackText(fallback, (iso) => timeOf(iso, now))}\n`);
}

interface MemberDetails {
  /** What the other sides of a partition see. */
  readonly disagreement?: Disagreement | null;
  /** The ids of the nodes that run on those sides. */
  readonly cutOff?: ReadonlySet<string>;
}

/** Returns a table of at most `rows` nodes by name, and says who has answered and how many views agree. */
export function formatMembers(
  { asOf, agreement, nodes }: NodesResponse,
  rows: number,
  { disagreement = null, cutOff = new Set() }: MemberDetails = {},
): string {
  const agreeing = `${agreement.agreeing} of ${agreement.total} views`;
  const consensus =
    disagreement === null
      ? `${agreeing} agree`
      : `${agreeing} on its side agree\n${disagreementText(disagreement, (iso) => timeOf(iso, asOf.time))}`;
  const sorted = nodes.toSorted(compareNames);
  const omitted = Math.max(0, nodes.length - rows);
  const versions = describeMixedVersions(groupByVersion(nodes), nodes);
  return [
    `\n${formatMemberTable(sorted.slice(0, rows), cutOff)}`,
    omitted === 0 ? '' : `... and ${omitted} more (--all shows them)\n`,
    versions === null ? '' : `\n${versions}\n`,
    `\nAnswered by the ${nounOfMembers(nodes.filter(({ id }) => id === asOf.node))} ${printable(asOf.name)} at ${printable(asOf.time)}; ${consensus}\n`,
  ].join('');
}

/** A line for each connection of the answering node that uses TCP instead of QUIC. */
export function formatTcpPeers({ asOf, peers }: PeersResponse): string {
  const lines = peers.flatMap(({ id, name, tcpReason }) =>
    tcpReason === undefined
      ? []
      : `${printable(asOf.name)} is connected to ${printable(name ?? id)} over TCP: ${tcpReasonTexts[tcpReason]}.\n`,
  );
  return lines.join('');
}
