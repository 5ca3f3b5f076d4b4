/** Installs the contenders as their users do. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../../scripts/setup.ts';
import { isInstalled } from '../../support/installed.mjs';
import { goProgramIn, hostOf, nameOf } from './group.mjs';

const installTimeoutMs = 480_000;
const servers = { serf: 'serf', nats: 'nats-server' };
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

/** Installs the named peers. Returns why each peer cannot run here, or null for a peer that can. */
export function installPeers(folder, peers) {
  const isInGo = (peer) => peer.startsWith('go-');
  const go = peers.some(isInGo) ? buildGoMember(folder) : null;
  const packages = peers.every(isInGo) ? null : installPackages();
  const obstacleOf = (peer) => {
    const server = servers[peer];
    if (server === undefined || isInstalled(server)) return isInGo(peer) ? go : packages;
    return `the program ${server} is missing (node test/support/tools.mjs ${server})`;
  };
  return Object.fromEntries(peers.map((peer) => [peer, obstacleOf(peer)]));
}

/** Returns why the member cannot be built, or null. After the first build, Go's cache leaves only the linking. */
function buildGoMember(folder) {
  if (!isInstalled('go')) return 'Go is missing';
  const args = ['build', '-buildvcs=false', '-o', goProgramIn(folder)];
  return runInstaller('go', args, join(import.meta.dirname, 'go-gossipsub'));
}

/** Returns why the packages are not there, or null. */
function installPackages() {
  const cwd = import.meta.dirname;
  // npm writes this file when it has installed everything.
  const installedFile = join(cwd, 'node_modules/.package-lock.json');
  const installed = existsSync(installedFile) ? JSON.parse(readFileSync(installedFile, 'utf8')).packages : {};
  const wanted = Object.entries(JSON.parse(readFileSync(join(cwd, 'package.json'), 'utf8')).dependencies);
  if (wanted.every(([name, version]) => installed[`node_modules/${name}`]?.version === version)) return null;
  return runInstaller('npm', ['ci', ...quietly], cwd);
}

function runInstaller(program, args, cwd) {
  const { status, error, stderr } = spawnSync(program, args, { cwd, encoding: 'utf8', timeout: installTimeoutMs });
  if (status === 0) return null;
  const command = `"${program} ${args[0]}"`;
  if (error?.code === 'ETIMEDOUT') return `${command} has not ended within ${installTimeoutMs / 1_000} s`;
  return `${command} has failed: ${error?.message ?? stderr.trim().split('\n').slice(-3).join(' ')}`;
}
