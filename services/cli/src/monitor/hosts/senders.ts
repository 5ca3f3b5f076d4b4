/** Learns from the running network which hosts send notifications, and decides whether an invited host joins them. */
import { listOf, printable } from '@starling/contract';
import { useGateway } from '../../gateway-client.ts';
import { commandName } from '../../installation.ts';
import { readSavedGateway } from '../../saved-gateway.ts';
import type { OperatorFolder } from '../../hosts/operator-folder.ts';
import { MonitorClient } from '../monitor-client.ts';
import { invitedSenders, savedReceivers, wantedSenders } from './receivers.ts';
import { type Ask, openSeedApis, seedApiUrls } from './seed-api.ts';

export interface NetworkSenders {
  /** The name of the node that has answered. */
  readonly askedNode: string;
  /** The names of all senders that the node knows, including absent senders. */
  readonly known: readonly string[];
  readonly running: readonly string[];
  /** The names of the receivers that no running sender but the asked node has. */
  readonly onlyOwnReceivers: readonly string[];
}

/** An invited sender that has not joined counts for this long, so that a batch of invitations gets only the lacking senders. */
const joinMs = 10 * 60_000;

export async function fetchSenders(ask: Ask): Promise<NetworkSenders> {
  const [{ asOf, nodes }, { receivers }] = await Promise.all([ask('listNodes'), ask('listReceivers')]);
  const runs = new Set(nodes.flatMap(({ name, state }) => (state === 'alive' || state === 'suspect' ? name : [])));
  const known = [...new Set(receivers.flatMap(({ senders }) => senders))].sort();
  const isOther = (name: string): boolean => name !== asOf.name && runs.has(name);
  return {
    askedNode: asOf.name,
    known,
    running: known.filter((name) => runs.has(name)),
    onlyOwnReceivers: receivers.flatMap(({ name, senders }) =>
      senders.includes(asOf.name) && !senders.some(isOther) ? name : [],
    ),
  };
}

/** Asks the gateway of `connect`, and then the seeds. Resolves to null if nobody answers. */
export async function askNetworkForSenders(
  folder: OperatorFolder,
  seedUrls: readonly string[] = seedApiUrls(folder),
): Promise<NetworkSenders | null> {
  const askGateway = async (): Promise<NetworkSenders | null> => {
    const gateway = readSavedGateway(folder);
    return gateway && fetchSenders((id) => new MonitorClient(useGateway(gateway)).ask(id));
  };
  const askSeeds = async (): Promise<NetworkSenders> =>
    Promise.any((await openSeedApis(folder, seedUrls)).map(fetchSenders));
  return (await askGateway().catch(() => null)) ?? askSeeds().catch(() => null);
}

/**
 * Returns the saved receivers if the host is a sender already or the network lacks senders, and otherwise undefined. If no
 * node answers, the folder's own count decides, so that an outage does not hand the secret addresses to every new host.
 */
export async function defaultReceivers(
  folder: OperatorFolder,
  name: string,
  nowMs: number,
): Promise<string | undefined> {
  const receivers = savedReceivers(folder);
  if (receivers === '') return undefined;
  const invited = invitedSenders(folder, nowMs);
  if (invited.length < wantedSenders || invited.includes(name)) return receivers;
  const senders = await askNetworkForSenders(folder);
  if (senders === null) {
    process.stderr.write(
      `${name} gets no receivers, because this folder has invited the senders ${listOf(invited)}. No gateway and no seed says whether they still run. If one is gone, repeat this command with --sender.\n`,
    );
    return undefined;
  }
  const joining = folder
    .admittedHosts(nowMs)
    .filter((host) => host.isSender === true && !senders.known.includes(host.name))
    .filter(({ issuedAt }) => nowMs - Date.parse(issuedAt) < joinMs);
  return senders.running.length + joining.length < wantedSenders ? receivers : undefined;
}

/** Says what the network loses when the asked node leaves. Returns null if that node is no sender, or if enough senders stay. */
export function describeCostOfLeaving({ askedNode, running, onlyOwnReceivers }: NetworkSenders): string | null {
  if (!running.includes(askedNode)) return null;
  const others = running.filter((name) => name !== askedNode).map(printable);
  const name = printable(askedNode);
  const remedy = `To add a sender, run on the operator's computer: ${commandName()} invite NAME --sender`;
  if (others.length === 0)
    return `${name} is the last running sender. Without it, nobody is notified of any outage. ${remedy}`;
  const lost = listOf(onlyOwnReceivers.map(printable));
  if (lost !== '')
    return `Only ${name} sends notifications to ${lost}. Without it, no message arrives there. ${remedy}`;
  if (others.length >= wantedSenders) return null;
  return `${name} sends notifications. Without it, only ${listOf(others)} ${others.length === 1 ? 'does' : 'do'}. ${remedy}`;
}
