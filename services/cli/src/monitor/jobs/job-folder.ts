/** Finds the folder in which the node of this host reads text files. */
import { existsSync } from 'node:fs';
import { isFileError } from '../../files.ts';
import { HostFolder, systemMetricsFolder } from '../../hosts/host-folder.ts';
import { CommandError } from '../../usage.ts';

/** @throws CommandError */
export function textFileFolderOf(dir: string | undefined): string {
  const fromEnvironment = process.env['STARLING_TEXTFILES'];
  if (dir === undefined && fromEnvironment) return fromEnvironment;
  const host = new HostFolder(dir);
  let folder: string | undefined;
  try {
    folder = host.variables('node')['STARLING_TEXTFILES'];
  } catch (error) {
    // Only root and the node can read the settings of a system host, but any member of starling-metrics can run a job.
    if (!isFileError(error) || dir !== undefined) throw error;
  }
  if (folder) return folder;
  if (dir === undefined && existsSync(systemMetricsFolder)) return systemMetricsFolder;
  throw new CommandError(`${host.settingsFile('node')} does not set STARLING_TEXTFILES. Set it, or use --textfiles`);
}
