import { existsSync } from 'node:fs';
import { join } from 'node:path';

const folders = ['/usr/bin', '/usr/sbin', '/usr/local/bin', '/bin', '/sbin'];

/** @param {string} program */
export function isInstalled(program) {
  return folders.some((folder) => existsSync(join(folder, program)));
}
