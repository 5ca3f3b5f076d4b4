/** Extends `starling invite` by the receivers and the consents of the host, and by the links of messages. */
import { defineCommand } from '../../command.ts';
import {
  inviteDeclaration,
  type InvitationPlan,
  invitesProgram,
  openFolder,
  planInvitation,
  planProgramInvitation,
  printInvitation,
  reportJoin,
  signHostKeys,
} from '../../commands/invite.ts';
import type { OperatorFolder } from '../../hosts/operator-folder.ts';
import { joinRemotely, requestKeys, UnfinishedJoinError } from '../../hosts/ssh.ts';
import { linePrinter } from '../../terminal.ts';
import { CommandError, UsageError } from '../../usage.ts';
import { adoptPage, proposePageUrl } from '../hosts/page-entry.ts';
import {
  describeUnusableAddresses,
  invitedSenders,
  readNotifyFlag,
  readReceiversFile,
  receiverNames,
  rejectNewUnusableAddresses,
  savedReceivers,
} from '../hosts/receivers.ts';
import { defaultReceivers } from '../hosts/senders.ts';

const { days: daysFlag, dir: dirFlag, json: jsonFlag, ...firstFlags } = inviteDeclaration.flags;

export const invite = defineCommand({
  ...inviteDeclaration,
  flags: {
    ...firstFlags,
    page: {
      help: 'also serve the web UI on this host; with --ssh, the first such host opens its port 8080 if it has only private addresses',
    },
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
    days: daysFlag,
    dir: dirFlag,
    json: jsonFlag,
  },
  async run(values): Promise<number> {
    const { name, ssh, page, json } = values;
    const folder = openFolder(values);
    const { sender, logs, 'public-sites': publicSites } = values;
    const nodeFlags = {
      notify: values.notify && readNotifyFlag(values.notify),
      sender,
      logs,
      'public-sites': publicSites,
    };
    if (invitesProgram(folder, values, nodeFlags)) {
      const program = await planProgramInvitation(folder, values);
      return printInvitation({ ...program, result: { ...program.result, receivers: [] } }, json);
    }
    const notify = await chooseReceivers(folder, name, values.notify, sender);
    announceReceivers(name, notify ?? '');
    const settings = {
      ...(logs && { STARLING_LOGS: 'true' }),
      ...(publicSites && { STARLING_PUBLIC_SITES: 'true' }),
    };
    const { order, hasPage, result } = await planInvitation(folder, values);
    const plan = {
      folder,
      order: { ...order, notify, settings },
      hasPage,
      result: { ...result, receivers: receiverNames(notify ?? '') },
    };
    return ssh === undefined ? printInvitation(plan, json) : inviteThroughSsh(plan, ssh, page, json);
  },
});

/** The first host with `--page` gives all messages their links. A host that fails to join does not become a sender. */
async function inviteThroughSsh(plan: InvitationPlan, ssh: string, page: boolean, json: boolean): Promise<number> {
  const { folder, order } = plan;
  const { name } = order;
  const hostKeys = await requestKeys(ssh, plan.hasPage);
  const wasSender = invitedSenders(folder, Date.now()).includes(name);
  const ownPageUrl = page ? await proposePageUrl(folder, ssh, hostKeys.addresses) : undefined;
  const invitation = await signHostKeys({ ...plan, order: { ...order, ownPageUrl } }, ssh, hostKeys);
  const output = json ? process.stderr : process.stdout;
  const exitCode = await joinRemotely(ssh, invitation, output).catch((failure: unknown) => {
    if (!(failure instanceof UnfinishedJoinError)) folder.setSender(name, wasSender);
    throw failure;
  });
  if (ownPageUrl !== undefined && folder.network().defaultPageUrl === undefined)
    for (const line of await adoptPage(folder, ownPageUrl, { name, destination: ssh })) linePrinter(json)(line);
  return reportJoin(plan, exitCode, json);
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
