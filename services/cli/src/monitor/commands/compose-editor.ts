/** `starling compose-editor`: the service of compose.yaml that signs the web UI's edits of the policy. */
import { defineCommand } from '../../command.ts';
import { composeOwners } from '../../compose/permissions.ts';
import { OperatorFolder } from '../../hosts/operator-folder.ts';
import { editorFolders, editorSocketName } from '../compose/editor-files.ts';
import { serveEditor, signingEditor } from '../policy/editor.ts';
import { CommandError, commandExitCodes } from '../../usage.ts';

export const composeEditor = defineCommand({
  name: 'compose-editor',
  group: 'Unlisted',
  summary: 'sign the edits of the web UI of compose.yaml',
  async run(): Promise<number> {
    if (process.env['STARLING_IMAGE'] === undefined)
      throw new CommandError('Only compose.yaml runs this command. Run "docker compose up -d".');
    const editor = signingEditor(new OperatorFolder(undefined));
    const close = await serveEditor(`${editorFolders.socket}/${editorSocketName}`, composeOwners.page, editor);
    await new Promise((resolve) => process.once('SIGTERM', resolve).once('SIGINT', resolve));
    await close();
    return commandExitCodes.done;
  },
});
