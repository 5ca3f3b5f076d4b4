/** `starling invitations`: what became of each invitation. */
import { printable, stateWords } from '@starling/contract';
import { ApiClient } from '../api-client.ts';
import { type Command, defineCommand } from '../command.ts';
import { gatewayFlags } from '../gateway-client.ts';
import { fetchKeyedNodes } from '../hosts/members.ts';
import { OperatorFolder, operatorFlags } from '../hosts/operator-folder.ts';
import { commandName } from '../installation.ts';
import { formatTable } from '../table.ts';
import { jsonFlag, printResult } from '../terminal.ts';
import { commandExitCodes } from '../usage.ts';

export const invitations = invitationsCommand(() => '');

/** @param describeProblems returns lines for the end of the list. It gets the names of the hosts that have joined. */
export function invitationsCommand(
  describeProblems: (folder: OperatorFolder, joined: readonly string[]) => string,
): Command {
  return defineCommand({
    name: 'invitations',
    group: 'Machines',
    summary: 'list the invitations, and show those that no node uses',
    examples: ['invitations --url http://127.0.0.1:8080'],
    flags: { ...gatewayFlags, ...operatorFlags, ...jsonFlag },
    async run({ url, from, dir, json }): Promise<number> {
      const folder = new OperatorFolder(dir);
      folder.network();
      const api = await ApiClient.openAsOperator({ url, from, dir });
      const { revocations } = await api.ask('listRevocations');
      const nodes = await fetchKeyedNodes(api);
      const list = folder.invitations().map((invitation) => {
        const node = nodes.find(({ key }) => key === invitation.key) ?? null;
        const isRevoked = revocations.some(({ key }) => key === invitation.key);
        const idleState = Date.parse(invitation.expiresAt) < Date.now() ? 'expired' : 'unused';
        return { ...invitation, state: isRevoked ? 'revoked' : node === null ? idleState : 'used', node };
      });
      const rows = list.map(({ name, state, node, issuedAt, expiresAt, key, pageKey }) => [
        name,
        node === null ? state : `used by ${printable(node.name)} (${stateWords[node.state]})`,
        issuedAt.slice(0, 10),
        expiresAt.slice(0, 10),
        key.slice(0, 16),
        pageKey?.slice(0, 16) ?? '-',
      ]);
      const table = formatTable([['NAME', 'STATE', 'ISSUED', 'EXPIRES', 'KEY', 'PAGE KEY'], ...rows]);
      const advice = list.some(({ state }) => state === 'unused')
        ? `\nAn unused invitation still admits a host. To withdraw one: ${commandName()} revoke KEY\n`
        : '';
      const used = list.flatMap(({ name, state }) => (state === 'used' ? name : []));
      printResult(json, { invitations: list }, table + advice + describeProblems(folder, used));
      return commandExitCodes.done;
    },
  });
}
