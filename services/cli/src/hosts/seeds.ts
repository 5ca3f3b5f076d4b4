/** The seeds of the operator's folder, and the running hosts that stand in for them in an invitation. */
import { listOf } from '@starling/contract';
import { seedListCodec, seedsKind } from '@starling/telemetry/kinds';
import { parseSeed } from '@starling/runtime';
import { ApiClient } from '../api-client.ts';
import { useGateway } from '../gateway-client.ts';
import { commandName } from '../installation.ts';
import { readSavedGateway } from '../saved-gateway.ts';
import { verifiedEntries } from '../signed-entries.ts';
import { listenAddressOf } from './addresses.ts';
import type { OperatorFolder } from './operator-folder.ts';

const maxStandIns = 3;

/** Splits the seeds that a user has typed, and adds the default port. */
export function readSeedsFlag(seeds: string): string[] {
  return seeds
    .split(/[\s,]+/)
    .filter((seed) => seed !== '')
    .map((seed) => (/^(?:[^:]+|\[.*\])$/.test(seed) ? `${seed}:9740` : seed));
}

/**
 * If the gateway of `connect` says that no seed runs, returns a few running hosts as further seeds for one invitation,
 * and tells the user. The network gives away no address, so a host is named as the operator has invited it.
 */
export async function findStandInSeeds(folder: OperatorFolder, invitedName: string): Promise<string[]> {
  const { seeds } = folder.network();
  const running = await runningNamesWithoutSeed(folder);
  // A later invitation of a name replaces the earlier one.
  const hostsByName = new Map(folder.invitations().map(({ name, sshHost }) => [name, sshHost ?? name]));
  const standIns = [...hostsByName]
    .filter(([name]) => name !== invitedName && running.has(name))
    .map(([name, host]) => `${host}:${listenAddressOf({ name, seeds }, []).split(':').at(-1)}`)
    .filter((seed) => parseSeed(seed).ok && !seeds.includes(seed))
    .slice(-maxStandIns);
  if (standIns.length > 0)
    process.stderr.write(
      `No seed is a running member, so ${invitedName} will also try ${listOf(standIns)}. To name new seeds for all nodes: ${commandName()} seeds HOST,HOST\n`,
    );
  return standIns;
}

/** Returns no names if a seed runs, or if no gateway answers. An invitation must not depend on a gateway. */
async function runningNamesWithoutSeed(folder: OperatorFolder): Promise<ReadonlySet<string>> {
  try {
    const gateway = readSavedGateway(folder);
    if (gateway === null) return new Set();
    const api = new ApiClient(useGateway(gateway));
    const { asOf } = await api.ask('getSelf');
    if (asOf.noSeedSince === undefined && !(await usesStandIns(api, folder, asOf.name))) return new Set();
    const { nodes } = await api.ask('listNodes');
    return new Set(nodes.flatMap(({ name, state }) => (state === 'alive' ? name : [])));
  } catch {
    return new Set();
  }
}

/** A node that was invited with stand-ins counts them as its running seeds, until `starling seeds` retires them. */
async function usesStandIns(api: ApiClient, folder: OperatorFolder, nodeName: string): Promise<boolean> {
  const { standInSeeds = [] } = folder.admittedHosts(Date.now()).find(({ name }) => name === nodeName) ?? {};
  if (standInSeeds.length === 0) return false;
  const { entries } = await api.ask('getSeeds');
  const [entry] = verifiedEntries(seedsKind, entries, folder.network());
  const { seeds = [], retired = [] } = (entry && seedListCodec.decode(entry.value)) ?? {};
  return standInSeeds.some((seed) => !seeds.includes(seed) && !retired.includes(seed));
}

/** Returns the host of an SSH destination, such as `root@web-1` or `ssh://admin@[2001:db8::1]:2222`, as a seed has it. */
export function hostOfDestination(destination: string): string {
  const host = destination.replace(/^ssh:\/\/(.*?)(?::\d+)?\/?$/, '$1').replace(/^.*@/, '');
  return host.includes(':') && !host.startsWith('[') ? `[${host}]` : host;
}
