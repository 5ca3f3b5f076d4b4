/**
 * Changes the receivers, or the address or the token of the web UI, on hosts that have joined. The change travels through the user's
 * ssh to `starling join --update`, because the addresses of receivers are secrets that must stay out of the gossip.
 */
import { listOf } from '@starling/contract';
import { readPageUrl } from '@starling/runtime';
import { editTextFile } from '../edited-file.ts';
import { CommandError } from '../usage.ts';
import { ownAddresses } from './addresses.ts';
import type { HostFolder, HostProgram } from './host-folder.ts';
import type { IssuedInvitation } from './operator-folder.ts';
import { gatewaySettingsFor, isLoopbackUrl, openPortOf, pageUrlVariable } from './page-address.ts';
import { readSettingsIfPresent, updateSettingsFile, type Variables } from './settings-file.ts';
import { updateRemotely } from './ssh.ts';
import { addMissingToken, replaceToken } from './token.ts';

export interface HostChange {
  readonly name: string;
  readonly cluster: string;
  /** As in `STARLING_NOTIFY`. An empty text removes the receivers. */
  readonly notify?: string;
  readonly pageUrl?: string;
  /** The host makes a new token for its gateway. */
  readonly replacesToken?: true;
}

export interface ChangeOutcome {
  readonly changed: string[];
  /** The hosts that keep their old settings. */
  readonly unchanged: { readonly name: string; readonly reason: string }[];
}

export const sshUserFlag = {
  'ssh-user': { value: 'user', help: 'reach the hosts that were not invited with --ssh as USER@NAME' },
} as const;

/** Returns the ssh destination of an invited host, or undefined if none is known. */
export function destinationOf(host: IssuedInvitation, sshUser: string | undefined): string | undefined {
  return host.sshDestination ?? (sshUser === undefined ? undefined : `${sshUser}@${host.name}`);
}

/** Changes one host after the other, so that at most one sender restarts at a time. */
export async function changeHosts(
  hosts: readonly IssuedInvitation[],
  change: Omit<HostChange, 'name'>,
  sshUser: string | undefined,
): Promise<ChangeOutcome> {
  const outcome: ChangeOutcome = { changed: [], unchanged: [] };
  for (const host of hosts) {
    const { name } = host;
    const destination = destinationOf(host, sshUser);
    try {
      if (destination === undefined) throw new CommandError('Its ssh login is not known. Name it with --ssh-user.');
      await updateRemotely(destination, JSON.stringify({ ...change, name }));
      outcome.changed.push(name);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      outcome.unchanged.push({ name, reason: error.message });
    }
  }
  return outcome;
}

/** Returns lines about the hosts that were not changed, followed by the advice. */
export function describeUnchanged({ unchanged }: ChangeOutcome, advice: string): string[] {
  if (unchanged.length === 0) return [];
  return [
    `Not changed: ${listOf(unchanged.map(({ name }) => name))}. Repeat this command, or ${advice}.`,
    ...unchanged.map(({ name, reason }) => `  ${name}: ${reason}`),
    'On a host with Compose, change its variables and run "docker compose up -d". Revoke a host that is gone.',
  ];
}

/**
 * The error never quotes the text, which contains secrets.
 * @param canNotify returns whether the node of this release understands these receivers
 * @throws CommandError
 */
export function parseHostChange(
  text: string,
  canNotify: (receivers: string) => boolean = (receivers) => receivers === '',
): HostChange {
  try {
    const change = JSON.parse(text) as HostChange;
    const { name, cluster, notify = '', pageUrl } = change;
    const fitsInSettings = (value: unknown): boolean => typeof value === 'string' && !/["'\\\s\p{Cc}]/u.test(value);
    const isValid = canNotify(notify) && (pageUrl === undefined || readPageUrl(pageUrl).ok);
    if (isValid && [name, cluster, notify, pageUrl ?? ''].every(fitsInSettings)) return change;
  } catch {
    // The error below covers a text that is no JSON object too.
  }
  throw new CommandError('This release cannot read the change. It may lack a kind of receiver: upgrade this host.');
}

/** Writes the change into the settings files. Returns the programs that need a restart. @throws CommandError */
export function applyHostChange(host: HostFolder, change: HostChange): HostProgram[] {
  const { name, cluster, notify, pageUrl, replacesToken } = change;
  if (!host.has('node')) throw new CommandError(`This host has not joined: ${host.settingsFile('node')} is missing.`);
  const { STARLING_NAME: ownName = name, STARLING_CLUSTER: ownCluster = cluster } = host.variables('node');
  if (ownName !== name || ownCluster !== cluster)
    throw new CommandError(`The change is for ${name} in ${cluster}, but this host is ${ownName} in ${ownCluster}.`);
  if (replacesToken === true) replaceToken(host);
  // A gateway that other machines can reach does not start without a token.
  if (pageUrl !== undefined && host.has('gateway') && !isLoopbackUrl(pageUrl)) addMissingToken(host);
  const variables: Record<HostProgram, Variables> = {
    node: {
      ...(notify !== undefined && { STARLING_NOTIFY: notify }),
      ...(pageUrl !== undefined && { [pageUrlVariable]: pageUrl }),
    },
    gateway: pageUrl !== undefined && host.has('gateway') ? movedGatewaySettings(host, pageUrl) : {},
  };
  return (['node', 'gateway'] as const).filter((program) => {
    if (Object.keys(variables[program]).length === 0) return false;
    const file = host.settingsFile(program);
    return editTextFile(file, updateSettingsFile(readSettingsIfPresent(file), variables[program]));
  });
}

/**
 * A gateway keeps the address on which it listens, because `starling connect` and reverse proxies depend on that
 * address. Only a loopback URL closes a port that is open on all addresses.
 */
function movedGatewaySettings(host: HostFolder, pageUrl: string): Variables {
  const present = host.variables('gateway');
  const hasIpv6 = ownAddresses().some((address) => address.includes(':'));
  const openPort = openPortOf(present['STARLING_GATEWAY_LISTEN'] ?? '');
  return {
    ...gatewaySettingsFor(pageUrl, present, hasIpv6),
    ...(isLoopbackUrl(pageUrl) && openPort !== undefined && { STARLING_GATEWAY_LISTEN: `127.0.0.1:${openPort}` }),
  };
}
