/** Installs the contenders as their users do. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../../scripts/setup.ts';
import { hostOf, nameOf } from './group.mjs';

const installTimeoutMs = 300_000;
const quietly = ['--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error'];

/** Packs this checkout, installs the tarball in the empty folder, and writes a folder there for each member. */
export function installStarling(folder, memberCount) {
  const npm = (cwd, ...args) => execFileSync('npm', args, { cwd, encoding: 'utf8', stdio: 'pipe' }).trim();
  const tarball = npm(root, 'pack', '--silent', `--pack-destination=${folder}`);
  writeFileSync(join(folder, 'package.json'), '{}');
  npm(folder, 'install', ...quietly, `./${tarball}`);

  const env = { PATH: process.env.PATH, HOME: folder };
  const starling = (args, input) =>
    execFileSync(join(folder, 'node_modules/.bin/starling'), args, { cwd: folder, env, input, stdio: 'pipe' });
  starling(['init', '--seeds', `${hostOf(0)}:9740,${hostOf(1)}:9740`]);
  for (let index = 0; index < memberCount; index++)
    starling(['join', '-', '--dir', nameOf(index)], starling(['invite', nameOf(index), '--notify', 'none']));
}

/** Returns why each peer cannot run here, or null for a peer that can. */
export function findObstacles() {
  const packages = installPackages();
  const hasSerf = spawnSync('serf', ['version']).status === 0;
  return { gossipsub: packages, serf: hasSerf ? packages : 'the program serf is missing (apt-get install serf)' };
}

/** Returns why the packages are not there, or null. npm writes the file that is checked when it has installed everything. */
function installPackages() {
  const cwd = import.meta.dirname;
  if (existsSync(join(cwd, 'node_modules/.package-lock.json'))) return null;
  const { status, error, stderr } = spawnSync('npm', ['ci', ...quietly], {
    cwd,
    encoding: 'utf8',
    timeout: installTimeoutMs,
  });
  if (status === 0) return null;
  if (error?.code === 'ETIMEDOUT') return `its packages were not installed within ${installTimeoutMs / 1_000} s`;
  return `its packages cannot be installed: ${error?.message ?? stderr.trim().split('\n')[0]}`;
}
