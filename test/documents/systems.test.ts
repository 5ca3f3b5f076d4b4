/** The README and `npm start` agree on the operating systems. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const root = join(import.meta.dirname, '..', '..');

it("on Windows, npm start ends with the README's sentence about WSL", () => {
  const asWindows = `--import=data:text/javascript,Object.defineProperty(process,'platform',{value:'win32'})`;
  const args = [asWindows, 'scripts/start.ts', '--help'];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' });

  expect({ status, stdout }).toEqual({ status: 1, stdout: '' });
  expect(stderr).toMatch(/^On Windows, .*WSL.*\.\n$/);
  expect(readFileSync(join(root, 'README.md'), 'utf8').replaceAll('\n', ' ')).toContain(stderr.trim());
});
