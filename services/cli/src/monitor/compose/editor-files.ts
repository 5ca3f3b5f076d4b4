/** The files of the service of compose.yaml that signs the web UI's edits of the policy. */
import { chmodSync, existsSync, lchownSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Owners } from '../../compose/permissions.ts';
import { makeFolder, writeFileAtomically } from '../../files.ts';
import type { OperatorFolder } from '../../hosts/operator-folder.ts';

/** The volumes of the policy editor. */
export const editorFolders = { key: '/editor-key', socket: '/editor-socket' } as const;
export const editorSocketName = 'editor.sock';

/** Gives the policy editor the operator key and the public facts of the network, but not the key of the authority. */
export function assignEditorFiles(
  operator: OperatorFolder,
  folders: { readonly key: string; readonly socket: string },
  owners: Owners,
): void {
  if (!existsSync(folders.key) || !existsSync(folders.socket)) return;
  lchownSync(folders.socket, owners.editor, owners.page);
  chmodSync(folders.socket, 0o750);
  // An operator may keep the key elsewhere, and the editor must then lose its copy.
  const copy = join(folders.key, 'starling');
  rmSync(copy, { recursive: true, force: true });
  if (!operator.exists) return;
  makeFolder(copy, 0o755);
  for (const name of ['operator.key', 'network.json'].filter((file) => existsSync(operator.file(file)))) {
    writeFileAtomically(join(copy, name), readFileSync(operator.file(name), 'utf8'), 0o400);
    lchownSync(join(copy, name), owners.editor, owners.editor);
  }
}
