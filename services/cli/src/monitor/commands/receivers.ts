/** `starling receivers`: replaces the receivers of notifications on all senders. */
import { text as readAll } from 'node:stream/consumers';
import { listOf } from '@starling/contract';
import { defineCommand } from '../../command.ts';
import { changeHosts, describeUnchanged, destinationOf, sshUserFlag } from '../../hosts/host-change.ts';
import { OperatorFolder, operatorFlags } from '../../hosts/operator-folder.ts';
import {
  describeUnusableAddresses,
  readNotifyFlag,
  readReceiversFile,
  receiverNames,
  rejectNewUnusableAddresses,
  saveReceivers,
  wantedSenders,
} from '../hosts/receivers.ts';
import { commandName } from '../../installation.ts';
import { jsonFlag, printResult } from '../../terminal.ts';
import { commandExitCodes } from '../../usage.ts';

export const receiversCommand = defineCommand({
  name: 'receivers',
  group: 'Messages',
  summary: 'replace the receivers of notifications on all senders',
  details:
    'The addresses travel through ssh, and the senders restart one after the other. A network without senders gets three. The exit code is 3 if a sender lacks the change.',
  examples: ['receivers ntfy:https://ntfy.sh/YOUR-TOPIC', 'receivers - < receivers.txt', 'receivers none'],
  arguments: {
    addresses: {
      help: 'receivers, separated by commas; "none" removes them, and "-" reads standard input',
      required: true,
    },
  },
  flags: { ...sshUserFlag, ...operatorFlags, ...jsonFlag },
  async run({ addresses, 'ssh-user': sshUser, dir, json }): Promise<number> {
    const folder = new OperatorFolder(dir);
    const { cluster } = folder.network();
    const notify = readNotifyFlag(addresses === '-' ? (await readAll(process.stdin)).trim() : addresses, 'receivers');
    rejectNewUnusableAddresses(notify, readReceiversFile(folder), 'receivers');
    saveReceivers(folder, notify);
    const hosts = folder.admittedHosts(Date.now());
    const senders = hosts.filter(({ isSender }) => isSender === true);
    const hasLogin = hosts.filter((host) => destinationOf(host, sshUser) !== undefined);
    const newSenders = (hasLogin.length > 0 ? hasLogin : hosts).slice(0, wantedSenders);
    const chosen = senders.length > 0 || notify === '' ? senders : newSenders;
    const outcome = await changeHosts(chosen, { cluster, notify }, sshUser);
    for (const name of outcome.changed) folder.setSender(name, notify !== '');
    const receivers = receiverNames(notify);
    const lines = [
      `Receivers: ${receivers.join(', ') || 'none'}.`,
      ...describeUnusableAddresses(notify),
      ...(outcome.changed.length === 0 ? [] : [`Changed: ${listOf(outcome.changed)}.`]),
      ...(chosen.length === 0 ? ['This folder has invited no sender, so only later invitations change.'] : []),
      ...describeUnchanged(outcome, 'set STARLING_NOTIFY in node.env there and restart the node'),
      ...(notify === '' || outcome.changed.length === 0
        ? []
        : [`To try them: ${commandName()} notify test --from ${outcome.changed[0]}`]),
    ];
    printResult(json, { receivers, ...outcome }, `${lines.join('\n')}\n`);
    return outcome.unchanged.length === 0 ? commandExitCodes.done : commandExitCodes.unhealthy;
  },
});
