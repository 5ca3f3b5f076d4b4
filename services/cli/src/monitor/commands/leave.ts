/** Extends `starling leave` by a warning if the network needs the host as a sender. */
import type { Command } from '../../command.ts';
import { leaveCommand } from '../../commands/leave.ts';
import type { HostFolder } from '../../hosts/host-folder.ts';
import { MonitorClient } from '../monitor-client.ts';
import { describeCostOfLeaving, fetchSenders } from '../hosts/senders.ts';

export const leave: Command = {
  ...leaveCommand(findCost),
  details:
    'It says farewell to the other nodes, stops node and gateway, and deletes their certificates, the identity and the history. It revokes nothing. If the network needs the host as a sender of notifications, the command says so, and asks for confirmation at a terminal. For a host that is already dead, use "forget".',
};

/** Says what the other hosts lose with this host as a sender of notifications. Returns null if they lose nothing. */
async function findCost(host: HostFolder, name: string, mayHavePeers: boolean): Promise<string | null> {
  if (!mayHavePeers || !host.runningSettings()['STARLING_NOTIFY']) return null;
  return fetchSenders((id) => new MonitorClient(host.path).ask(id)).then(
    describeCostOfLeaving,
    () => `${name} sends notifications, and its node does not say whether another sender runs.`,
  );
}
