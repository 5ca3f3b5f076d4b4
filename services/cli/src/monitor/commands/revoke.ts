/** Extends `starling revoke` and `starling invitations` by warnings about silences and about senders. */
import { printable } from '@starling/contract';
import { invitationsCommand } from '../../commands/invitations.ts';
import { revokeCommand } from '../../commands/revoke.ts';
import type { OperatorFolder } from '../../hosts/operator-folder.ts';
import { commandName } from '../../installation.ts';
import { MonitorClient } from '../monitor-client.ts';
import { invitedSenders } from '../hosts/receivers.ts';

export const revoke = revokeCommand(({ url, target }, known) => silenceWarnings(new MonitorClient(url, target), known));

export const invitations = invitationsCommand(describeAbsentSenders);

/** A node that has forgotten the signer of a silence may not know its key, and so cannot tell whether it is revoked. */
async function silenceWarnings(api: MonitorClient, known: ReadonlySet<string | null>): Promise<string[]> {
  try {
    const { silences } = await api.ask('listSilences');
    return silences
      .filter(({ signer }) => !known.has(signer))
      .map(
        ({ id, by, signer }) =>
          `Silence ${printable(id)} by ${printable(by)} may still count, because the key of its node is unknown. If that is the revoked host, run: ${commandName()} revoke ${signer}\n`,
      );
  } catch (error) {
    return [`Cannot read the silences, so those of a forgotten host may still count: ${(error as Error).message}\n`];
  }
}

function describeAbsentSenders(folder: OperatorFolder, joined: readonly string[]): string {
  const absentSenders = invitedSenders(folder, Date.now()).filter((sender) => !joined.includes(sender));
  return absentSenders.length === 0
    ? ''
    : `These hosts count as senders of notifications, but have not joined: ${absentSenders.join(', ')}. After "revoke", the next hosts that you invite take their places.\n`;
}
