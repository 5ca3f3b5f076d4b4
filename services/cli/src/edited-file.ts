/** Edits a file that a person maintains, such as a policy or `node.env`. */
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';

/** The errors after which a file can still be written in place: of a foreign owner, a closed folder or a mounted file. */
const replacementErrors: readonly string[] = ['EPERM', 'EACCES', 'EROFS', 'EBUSY', 'EINVAL'];

/**
 * Replaces the content of a file by a text in UTF-8, and keeps its owner and its links. The group and the mode stay too, unless `access` names
 * others. Readers see the old content or the new one, unless the file can only be written in place. Returns whether the
 * content has changed.
 */
export function editTextFile(
  path: string,
  text: string,
  access: { readonly mode?: number; readonly group?: number | null } = {},
): boolean {
  const bytes = Buffer.from(text);
  const target = fs.realpathSync(path);
  const { uid, gid, mode: presentMode, nlink } = fs.statSync(target);
  const group = access.group ?? gid;
  const mode = access.mode ?? presentMode & 0o7777;
  const isChanged = !fs.readFileSync(target).equals(bytes);
  if (isChanged && nlink === 1 && tryToReplace(target, bytes, { uid, group, mode })) return true;
  if (group !== gid) fs.chownSync(target, -1, group);
  if (mode !== (presentMode & 0o7777)) fs.chmodSync(target, mode);
  if (isChanged) overwrite(target, bytes);
  return isChanged;
}

function tryToReplace(path: string, bytes: Buffer, owner: { uid: number; group: number; mode: number }): boolean {
  // People keep drafts under names such as `policy.yaml.new`, so the name is random.
  const unfinished = `${path}.${randomUUID().slice(0, 8)}`;
  try {
    fs.writeFileSync(unfinished, bytes, { flag: 'wx', mode: 0o600, flush: true });
    fs.chownSync(unfinished, owner.uid, owner.group);
    fs.chmodSync(unfinished, owner.mode);
    fs.renameSync(unfinished, path);
    return true;
  } catch (error) {
    if (fs.existsSync(unfinished)) fs.rmSync(unfinished);
    if (replacementErrors.includes((error as NodeJS.ErrnoException).code ?? '')) return false;
    throw error;
  }
}

/** Writes the added bytes first, so that a full disk fails the edit before any of the old content is overwritten. */
function overwrite(path: string, bytes: Buffer): void {
  const { size } = fs.statSync(path);
  try {
    fs.appendFileSync(path, bytes.subarray(size));
  } catch (error) {
    fs.truncateSync(path, size);
    throw error;
  }
  fs.writeFileSync(path, bytes, { flag: 'r+', flush: true });
  fs.truncateSync(path, bytes.length);
}
