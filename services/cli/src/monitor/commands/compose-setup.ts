/** `starling compose-setup`: the first step of compose.yaml, which prepares the volumes of the node and the web UI. */
import { buffer } from 'node:stream/consumers';
import { decodeForeignText } from '@starling/runtime';
import { defineCommand } from '../../command.ts';
import { readChoices } from '../compose/choices.ts';
import { assignFiles, composeOwners, composePageFolder } from '../../compose/permissions.ts';
import { assignEditorFiles, editorFolders } from '../compose/editor-files.ts';
import { setUpHost } from '../compose/setup.ts';
import { composeFolder } from '../../hosts/container.ts';
import { HostFolder } from '../../hosts/host-folder.ts';
import { parseInvitation } from '../../hosts/invitation.ts';
import { OperatorFolder } from '../../hosts/operator-folder.ts';
import { CommandError, commandExitCodes } from '../../usage.ts';

export const composeSetup = defineCommand({
  name: 'compose-setup',
  group: 'Unlisted',
  summary: 'prepare the volumes of compose.yaml',
  arguments: { invitation: { help: '"-" to read an invitation from standard input', choices: ['-'] } },
  flags: {
    'new-root': { value: 'fingerprint', help: 'trust the root of the invitation in place of the present roots' },
  },
  async run({ invitation: source, 'new-root': newRoot }): Promise<number> {
    if (process.env['STARLING_IMAGE'] === undefined)
      throw new CommandError('Only compose.yaml runs this command. Run "docker compose up -d".');
    const choices = readChoices(process.env);
    const invitation =
      source === undefined
        ? choices.invitation
        : parseInvitation(decodeForeignText(await buffer(process.stdin)), 'The standard input');
    const host = new HostFolder(composeFolder);
    const print = (line: string): void => void process.stdout.write(`${line}\n`);
    const operator = new OperatorFolder(undefined);
    await setUpHost(host, operator, { ...choices, invitation, newRoot }, print);
    assignFiles(host, new HostFolder(composePageFolder), composeOwners);
    assignEditorFiles(operator, editorFolders, composeOwners);
    return commandExitCodes.done;
  },
});
