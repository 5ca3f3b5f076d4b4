/**
 * Compares the operator's folder with the network before `replace-root` changes anything. The folder may be an old backup, so
 * it can lack hosts and revocations. The network may have members that a thief of the root's key has added, so no host is
 * invited because the network lists it.
 */
import { findNodes, printable, stateText } from '@starling/contract';
import { mergeRevocations, type Revocation, revocationsIn, revocationsKind } from '@starling/telemetry/kinds';
import { ApiClient } from '../api-client.ts';
import { commandName } from '../installation.ts';
import { verifiedEntries } from '../signed-entries.ts';
import { CommandError, UsageError } from '../usage.ts';
import { isHostName } from './invitation.ts';
import { fetchKeyedNodes, type KeyedNode } from './members.ts';
import type { IssuedInvitation, OperatorFolder } from './operator-folder.ts';
import type { KnownHost } from './root-replacement.ts';

export interface NetworkAnswer {
  /** Null if no node has answered. */
  readonly api: ApiClient | null;
  readonly nodes: readonly KeyedNode[];
  /** The revocations of the folder, and the revocations in the network that its operator keys have signed. */
  readonly revoked: readonly Revocation[];
}

export interface ReplacementPlan {
  /** The hosts that get the new root, each with its node if the network lists one. */
  readonly hosts: readonly (KnownHost & { readonly node: KeyedNode | undefined; readonly wasRevoked: boolean })[];
  /** The nodes that get no invitation, and stay expected. */
  readonly leftOut: readonly KeyedNode[];
  /** The nodes that the operator has named in `--without`. */
  readonly dismissed: readonly KeyedNode[];
}

export interface TypedNames {
  readonly hosts: string | undefined;
  readonly without: string | undefined;
}

/** Says on the standard error if no node answers. */
export async function askNetwork(
  folder: OperatorFolder,
  flags: Parameters<typeof ApiClient.openAsOperator>[0],
): Promise<NetworkAnswer> {
  const own = folder.revocations();
  try {
    const api = await ApiClient.openAsOperator(flags);
    const nodes = await fetchKeyedNodes(api);
    const { entries } = await api.ask('listRevocations');
    const signed = folder.exists ? revocationsIn(verifiedEntries(revocationsKind, entries, folder.network())) : [];
    return { api, nodes, revoked: mergeRevocations(own, signed) };
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    process.stderr.write(
      `No node answers, so only the folder is known, which may lack hosts and revocations. ${error.message}\n`,
    );
    return { api: null, nodes: [], revoked: own };
  }
}

/** @param known the admitted hosts of the folder @throws CommandError */
export function planReplacement(
  known: readonly KnownHost[],
  invitations: readonly IssuedInvitation[],
  { nodes, revoked }: Omit<NetworkAnswer, 'api'>,
  typed: TypedNames,
): ReplacementPlan {
  const keysOf = (name: string): string[] => invitations.flatMap((one) => (one.name === name ? one.key : []));
  const isExpelled = (name: string): boolean => {
    const newest = invitations.filter((one) => one.name === name).at(-1);
    // A revoked key that the folder lacks belongs to a newer invitation, or to a stranger if the host is still a member.
    const isMember = nodes.some(({ key }) => keysOf(name).includes(key ?? ''));
    const isOfLaterKey = ({ key, atMs }: Revocation): boolean =>
      !isMember && !keysOf(name).includes(key ?? '') && atMs > Date.parse(newest?.issuedAt ?? '1970');
    return revoked.some((one) => one.key === newest?.key || (one.name === name && isOfLaterKey(one)));
  };
  const hosts = new Map(known.flatMap((host) => (isExpelled(host.name) ? [] : [[host.name, host] as const])));
  // A typed name is the operator's decision, so that host is invited even if it was revoked.
  for (const host of parseTypedHosts(typed.hosts)) {
    const { name, destination } = host;
    const own = known.find((one) => one.name === name) ?? host;
    hosts.set(name, { ...own, destination: destination ?? own.destination });
  }
  // One invitation serves one machine. A node can call itself anything, so its key counts before its name.
  const nodeOf = (name: string): KeyedNode | undefined => {
    const keys = keysOf(name);
    const rankOf = (node: KeyedNode): number => 2 * (keys.indexOf(node.key ?? '') + 1) + Number(node.state === 'alive');
    const candidates = nodes.filter((node) => node.name === name || keys.includes(node.key ?? ''));
    return candidates.sort((a, b) => rankOf(b) - rankOf(a))[0];
  };
  const dismissed = namesIn(typed.without).flatMap((text) => {
    const named = new Set([...findNodes(nodes, text), ...(hosts.has(text) ? [nodeOf(text) ?? []].flat() : [])]);
    if (!hosts.delete(text) && named.size === 0 && keysOf(text).length === 0)
      throw new UsageError(`--without: no host and no node is called "${printable(text)}".`);
    return [...named];
  });
  const planned = [...hosts.values()]
    .map((host) => ({ ...host, node: nodeOf(host.name), wasRevoked: isExpelled(host.name) }))
    .filter(({ node }) => node === undefined || !dismissed.includes(node));
  const covered = new Set([...planned.map(({ node }) => node), ...dismissed]);
  return {
    hosts: planned,
    dismissed,
    leftOut: nodes.filter((node) => !covered.has(node) && node.stopReason !== 'retired'),
  };
}

/** @param running the machines that the hosts know; the command itself may have asked no node, or another network */
export function leftOutNamesOf({ hosts, leftOut, dismissed }: ReplacementPlan, running: readonly string[]): string[] {
  const planned = [...hosts, ...hosts.flatMap(({ node }) => node ?? []), ...leftOut, ...dismissed];
  return [...leftOut.map(({ name }) => name), ...running.filter((name) => !planned.some((one) => one.name === name))];
}

/** @param isCompared false if no node has answered */
export function describePlan({ hosts, leftOut, dismissed }: ReplacementPlan, isCompared: boolean): string {
  const section = (title: string, lines: readonly string[]): string =>
    lines.length === 0 ? '' : `${title}\n${lines.map((line) => `  ${line}\n`).join('')}`;
  const hostLines = hosts.map(({ name, node, destination, wasRevoked }) => {
    const state = node === undefined ? 'not in the network' : describeNode(node, name);
    const route = destination === undefined ? 'by an invitation file' : `by ssh to ${destination}`;
    const warning = `. ${name} was revoked: a revoked node stays rejected, and must run "${commandName()} leave" before it joins`;
    return `${name}: ${isCompared ? `${state}, ` : ''}${route}${wasRevoked && node === undefined ? warning : ''}`;
  });
  const nodeLine = (node: KeyedNode): string => `${printable(node.name)}: ${describeNode(node, node.name)}`;
  return [
    section('These hosts get the new root:', hostLines),
    section('These machines are left out on purpose, and will be forgotten:', dismissed.map(nodeLine)),
    section(
      'These machines get no invitation, and will be reported as not trusted. Name your own hosts in --hosts, and the others in --without:',
      leftOut.map(nodeLine),
    ),
  ].join('');
}

function describeNode(node: KeyedNode, knownName: string): string {
  const newName = node.name === knownName ? '' : `, now called ${printable(node.name)}`;
  return `${stateText(node)} (node ${node.id.slice(0, 16)}${newName})`;
}

function namesIn(typed = ''): string[] {
  return typed.split(/[\s,]+/).filter((text) => text !== '');
}

/** @throws UsageError */
function parseTypedHosts(typed: string | undefined): KnownHost[] {
  return namesIn(typed).map((item) => {
    const [name = '', destination, ...rest] = item.split('=');
    if (!isHostName(name) || destination === '' || rest.length > 0)
      throw new UsageError(`--hosts takes NAME or NAME=SSH-DESTINATION, not "${printable(item)}".`);
    return { name, destination, hasPage: undefined, isSender: false, days: Number.POSITIVE_INFINITY };
  });
}
