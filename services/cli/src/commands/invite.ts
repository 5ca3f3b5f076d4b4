/** `starling invite`: signs the certificates of one host, or of one program. */
import { fchmodSync, fstatSync } from 'node:fs';
import { defineCommand, type Values } from '../command.ts';
import { openPortsIfInvited } from '../compose/closed-ports.ts';
import { composeFolder } from '../hosts/container.ts';
import { HostFolder } from '../hosts/host-folder.ts';
import { formatInvitation, isHostName, typedLabelsError } from '../hosts/invitation.ts';
import { makeInvitation } from '../hosts/keyed-invitation.ts';
import { type InvitationOrder, OperatorFolder, operatorFlags } from '../hosts/operator-folder.ts';
import { findStandInSeeds, hostOfDestination } from '../hosts/seeds.ts';
import { type HostKeys, joinRemotely, requestKeys } from '../hosts/ssh.ts';
import { commandName } from '../installation.ts';
import { jsonFlag, printResult } from '../terminal.ts';
import { CommandError, commandExitCodes, UsageError } from '../usage.ts';

export const inviteDeclaration = {
  name: 'invite',
  group: 'Machines',
  rank: 2,
  summary: 'admit a host or a program: over SSH, or with an invitation on standard output',
  details:
    'With --ssh, the keys are made on the host and never leave it. An invitation contains them, so it is a lasting secret. A new invitation renews the certificates of the node and of its gateway.',
  examples: [
    'invite web-1 --ssh root@web-1 --page',
    'invite web-3 > web-3.invitation',
    'invite kitchen --program > kitchen.invitation',
  ],
  arguments: { name: { help: 'the name of the host or the program', required: true } },
  flags: {
    ssh: { value: 'destination', help: 'join the host through ssh, such as root@web-1 or ssh://admin@web-1:2222' },
    page: {
      help: 'also serve the web UI on this host',
    },
    program: {
      help: 'admit a program that uses the library; it can publish and listen, but cannot run a node or use the API',
    },
    labels: { value: 'labels', list: true, help: 'labels of the host, such as zone=a,rack=7' },
    days: { value: 'number', help: 'the lifetime of the certificates; by default that of the root' },
    ...operatorFlags,
    ...jsonFlag,
  },
} as const;

type InviteValues = Values<typeof inviteDeclaration.arguments, typeof inviteDeclaration.flags>;

export interface InvitationPlan {
  readonly folder: OperatorFolder;
  readonly order: Omit<InvitationOrder, 'nodeKey' | 'pageKey'>;
  readonly hasPage: boolean;
  /** The first fields of the result for `--json`. */
  readonly result: object;
}

export const invite = defineCommand({
  ...inviteDeclaration,
  async run(values): Promise<number> {
    const { ssh, json } = values;
    const folder = openFolder(values);
    if (invitesProgram(folder, values)) return printInvitation(await planProgramInvitation(folder, values), json);
    const plan = await planInvitation(folder, values);
    if (ssh === undefined) return printInvitation(plan, json);
    const invitation = await signHostKeys(plan, ssh, await requestKeys(ssh, plan.hasPage));
    return reportJoin(plan, await joinRemotely(ssh, invitation, json ? process.stderr : process.stdout), json);
  },
});

/** Reports a wrong flag or a wrong folder before any host is contacted. @throws CommandError, UsageError */
export function openFolder({ name, days, labels = '', dir }: InviteValues): OperatorFolder {
  checkFlags(name, days, labels);
  const folder = new OperatorFolder(dir);
  folder.network();
  return folder;
}

/**
 * Returns true with `--program`, and for the name of an admitted program, so that a renewal never adds the rights of a node.
 * @param nodeFlags further flags that only a node can use, by name
 * @throws CommandError, UsageError
 */
export function invitesProgram(
  folder: OperatorFolder,
  { name, program, ssh, page }: InviteValues,
  nodeFlags: Readonly<Record<string, unknown>> = {},
): boolean {
  const admitted = folder.admittedHost(name);
  if (!program && admitted?.isProgram !== true) return false;
  const [flag] = Object.entries({ ssh, page, ...nodeFlags }).find(([, value]) => Boolean(value)) ?? [];
  if (flag !== undefined && program) throw new UsageError(`Use either --program or --${flag}, which is for a node.`);
  if (flag !== undefined)
    throw new CommandError(
      `${name} is a program, and --${flag} is for a node. Choose another name, or run "${commandName()} revoke ${name}" first.`,
    );
  if (folder.hasInvitedPage(name) || admitted?.sshDestination !== undefined)
    throw new CommandError(`${name} is a host with a node. Give the program a name of its own.`);
  return true;
}

/** The invitation of a program has no gateway, and removes the receivers that the program's folder may have. */
export async function planProgramInvitation(folder: OperatorFolder, values: InviteValues): Promise<InvitationPlan> {
  const plan = await planInvitation(folder, values);
  return { ...plan, order: { ...plan.order, isProgram: true, notify: '' } };
}

export async function planInvitation(
  folder: OperatorFolder,
  { name, page, labels = '', days }: InviteValues,
): Promise<InvitationPlan> {
  const standInSeeds = await findStandInSeeds(folder, name);
  const order = { name, labels, standInSeeds, onlyRenewsPage: !page, days: Number(days ?? Number.POSITIVE_INFINITY) };
  return { folder, order, hasPage: page || folder.hasInvitedPage(name), result: { name } };
}

/** Prints an invitation that contains the keys of the host. */
export async function printInvitation(
  { folder, order, hasPage, result }: InvitationPlan,
  json: boolean,
): Promise<number> {
  const invitation = await makeInvitation(folder, order, hasPage);
  if (process.env['STARLING_IMAGE'] !== undefined && openPortsIfInvited(new HostFolder(composeFolder), folder))
    process.stderr.write('The node of this host restarts, and opens TCP and UDP port 9740 and TCP port 9741.\n');
  protectOutputFile();
  printResult(json, { ...result, state: 'invited', invitation }, invitation);
  process.stderr.write(
    `This invitation is a lasting secret: it admits a host until "${commandName()} revoke ${order.name}". Delete all copies when the host has joined.\n`,
  );
  return commandExitCodes.done;
}

/** Returns the invitation for a host that has made its own keys. */
export async function signHostKeys(
  { folder, order }: InvitationPlan,
  ssh: string,
  { keys }: HostKeys,
): Promise<string> {
  const [nodeKey = Buffer.alloc(0), pageKey = null] = keys;
  const route = { sshHost: hostOfDestination(ssh), sshDestination: ssh };
  return formatInvitation(await folder.invite({ ...order, ...route, nodeKey, pageKey }));
}

/** Prints the result of `--ssh` for `--json`, and returns the exit code of the remote `join`. */
export function reportJoin({ result }: InvitationPlan, exitCode: number, json: boolean): number {
  printResult(json, { ...result, state: exitCode === commandExitCodes.done ? 'joined' : 'no-peer' }, '');
  return exitCode;
}

/** @throws UsageError */
function checkFlags(name: string, days: string | undefined, labels: string): void {
  if (!isHostName(name))
    throw new UsageError(
      `"${name}" cannot be the name of a host: use 1 to 63 letters, digits, dots, hyphens and underscores.`,
    );
  if (days !== undefined && !/^[1-9]\d*$/.test(days))
    throw new UsageError(`--days takes a whole number above 0, not "${days}".`);
  const error = typedLabelsError(labels);
  if (error !== null) throw new UsageError(`--labels: ${error}.`);
}

/** The shell has created the file behind standard output with the umask, which usually lets all users read it. */
function protectOutputFile(): void {
  const output = fstatSync(1);
  if (output.isFile() && output.uid === process.getuid?.()) fchmodSync(1, 0o600);
}
