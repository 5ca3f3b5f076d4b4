/** `starling invite`: signs the certificates of one host. */
import { fchmodSync, fstatSync } from 'node:fs';
import { defineCommand } from '../command.ts';
import { openPortsIfInvited } from '../compose/closed-ports.ts';
import { composeFolder } from '../hosts/container.ts';
import { HostFolder } from '../hosts/host-folder.ts';
import { formatInvitation, isHostName, typedLabelsError } from '../hosts/invitation.ts';
import { makeInvitation } from '../hosts/keyed-invitation.ts';
import { OperatorFolder, operatorFlags } from '../hosts/operator-folder.ts';
import { adoptPage, proposePageUrl } from '../monitor/hosts/page-entry.ts';
import {
  describeUnusableAddresses,
  invitedSenders,
  readNotifyFlag,
  readReceiversFile,
  receiverNames,
  rejectNewUnusableAddresses,
  savedReceivers,
} from '../monitor/hosts/receivers.ts';
import { findStandInSeeds, hostOfDestination } from '../hosts/seeds.ts';
import { defaultReceivers } from '../monitor/hosts/senders.ts';
import { joinRemotely, requestKeys, UnfinishedJoinError } from '../hosts/ssh.ts';
import { commandName } from '../installation.ts';
import { jsonFlag, linePrinter, printResult } from '../terminal.ts';
import { CommandError, commandExitCodes, UsageError } from '../usage.ts';

export const invite = defineCommand({
  name: 'invite',
  group: 'Machines',
  summary: 'admit a host: over SSH, or with an invitation on standard output',
  details:
    'With --ssh, the keys are made on the host and never leave it. An invitation contains them, so it is a lasting secret. A new invitation renews the certificates of the node and of its gateway.',
  examples: ['invite web-1 --ssh root@web-1 --page', 'invite web-3 > web-3.invitation'],
  arguments: { name: { help: 'the name of the host', required: true } },
  flags: {
    ssh: { value: 'destination', help: 'join the host through ssh, such as root@web-1 or ssh://admin@web-1:2222' },
    page: {
      help: 'also serve the web UI on this host; with --ssh, the first such host opens its port 8080 if it has only private addresses',
    },
    labels: { value: 'labels', list: true, help: 'labels of the host, such as zone=a,rack=7' },
    notify: {
      value: 'addresses',
      list: true,
      help: 'receivers that this host sends notifications to, or "none"; by default those of init, while fewer than three senders run',
    },
    sender: { help: 'give this host the receivers of init even if three senders run, as when it replaces one of them' },
    logs: { help: 'let this host quote new error lines of its services, masked, to all members and receivers' },
    'public-sites': {
      help: "let this host request the public names of your Kubernetes clusters' sites, which any author of an Ingress chooses",
    },
    days: { value: 'number', help: 'the lifetime of the certificates; by default that of the root' },
    ...operatorFlags,
    ...jsonFlag,
  },
  async run({
    name,
    ssh,
    page,
    labels = '',
    notify,
    sender,
    logs,
    'public-sites': requestsPublicSites,
    days,
    dir,
    json,
  }): Promise<number> {
    checkFlags(name, days, labels);
    const folder = new OperatorFolder(dir);
    // A wrong folder is reported before the host is contacted.
    folder.network();
    const receivers = await chooseReceivers(folder, name, notify, sender);
    announceReceivers(name, receivers ?? '');
    const standInSeeds = await findStandInSeeds(folder, name);
    const hasPage = page || folder.hasInvitedPage(name);
    const order = {
      name,
      labels,
      notify: receivers,
      readsLogs: logs,
      requestsPublicSites,
      standInSeeds,
      onlyRenewsPage: !page,
      days: Number(days ?? Number.POSITIVE_INFINITY),
    };
    const result = { name, receivers: receiverNames(receivers ?? '') };
    if (ssh === undefined) {
      const invitation = await makeInvitation(folder, order, hasPage);
      if (process.env['STARLING_IMAGE'] !== undefined && openPortsIfInvited(new HostFolder(composeFolder), folder))
        process.stderr.write('The node of this host restarts, and opens TCP and UDP port 9740 and TCP port 9741.\n');
      protectOutputFile();
      printResult(json, { ...result, state: 'invited', invitation }, invitation);
      process.stderr.write(
        `This invitation is a lasting secret: it admits a host until "${commandName()} revoke ${name}". Delete all copies when the host has joined.\n`,
      );
      return commandExitCodes.done;
    }
    const { keys, addresses } = await requestKeys(ssh, hasPage);
    const [nodeKey = Buffer.alloc(0), pageKey = null] = keys;
    const wasSender = invitedSenders(folder, Date.now()).includes(name);
    const ownPageUrl = page ? await proposePageUrl(folder, ssh, addresses) : undefined;
    const route = { sshHost: hostOfDestination(ssh), sshDestination: ssh };
    const invitation = await folder.invite({ ...order, ...route, ownPageUrl, nodeKey, pageKey });
    const output = json ? process.stderr : process.stdout;
    const exitCode = await joinRemotely(ssh, formatInvitation(invitation), output).catch((failure: unknown) => {
      if (!(failure instanceof UnfinishedJoinError)) folder.setSender(name, wasSender);
      throw failure;
    });
    if (ownPageUrl !== undefined && folder.network().defaultPageUrl === undefined)
      for (const line of await adoptPage(folder, ownPageUrl, { name, destination: ssh })) linePrinter(json)(line);
    printResult(json, { ...result, state: exitCode === commandExitCodes.done ? 'joined' : 'no-peer' }, '');
    return exitCode;
  },
});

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

function announceReceivers(name: string, receivers: string): void {
  if (receivers) process.stderr.write(`${name} will send notifications to ${receiverNames(receivers).join(', ')}.\n`);
  for (const sentence of describeUnusableAddresses(receivers)) process.stderr.write(`${sentence}\n`);
}

/** Returns the receivers of the invitation; undefined lets the host keep its receivers. */
async function chooseReceivers(
  folder: OperatorFolder,
  name: string,
  notify: string | undefined,
  isSender: boolean,
): Promise<string | undefined> {
  if (!isSender)
    return notify === undefined ? defaultReceivers(folder, name, Date.now()) : readOwnReceivers(folder, name, notify);
  if (notify !== undefined) throw new UsageError('Use either --sender or --notify.');
  const receivers = savedReceivers(folder);
  if (receivers === '')
    throw new CommandError(`${folder.path} has no receivers. Name them with --notify in place of --sender.`);
  return receivers;
}

/** The folder does not store a host's own addresses, so every address of a sender counts as an address that it already has. */
function readOwnReceivers(folder: OperatorFolder, name: string, notify: string): string {
  const receivers = readNotifyFlag(notify);
  if (!invitedSenders(folder, Date.now()).includes(name))
    rejectNewUnusableAddresses(receivers, readReceiversFile(folder), '--notify');
  return receivers;
}

/** The shell has created the file behind standard output with the umask, which usually lets all users read it. */
function protectOutputFile(): void {
  const output = fstatSync(1);
  if (output.isFile() && output.uid === process.getuid?.()) fchmodSync(1, 0o600);
}
