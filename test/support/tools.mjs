/**
 * The programs that tests need, and where they come from. Each stage in test/stages.ts names its programs, and `npm test`
 * installs the missing programs. To install some programs by name: `node test/support/tools.mjs nginx helm4`.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findBrowser } from '../processes/ui/browser-path.mjs';
import { findHelm } from './helm.mjs';
import { findProgram, isInstalled, toolCache } from './installed.mjs';

/** On two busy cores, Go needs more than ten minutes to build Prometheus. */
const timeoutMs = 25 * 60_000;

/**
 * @typedef {object} Tool
 * @property {string} [apt] The Debian package to install.
 * @property {string} [unpack] The Debian package of a server. It is only unpacked, because apt would start it as a service.
 * @property {boolean} [hasLibraries] True if the packages on which the unpacked package depends must be installed.
 * @property {string} [conda] The package and version from conda-forge, for a program that Debian lacks.
 * @property {string} [script] The script that builds the program with Go, relative to this file.
 * @property {string} [program] The name of the program in the conda-forge package, if the table has another name for it.
 */

/**
 * The key is the name of the program. Its tests are skipped unless `isInstalled(name)`.
 * @type {Record<string, Tool>}
 */
const tools = {
  actionlint: { conda: 'actionlint=1.7.12' },
  amtool: { unpack: 'prometheus-alertmanager' },
  apache2: { apt: 'apache2-bin' },
  busybox: { apt: 'busybox-static' },
  caddy: { conda: 'caddy=2.11.2' },
  chromium: { apt: 'chromium' },
  curl: { apt: 'curl' },
  'docker-buildx': { conda: 'docker-buildx=0.34.1' },
  'docker-compose': { conda: 'docker-compose=5.5.1' },
  dockerd: { unpack: 'docker.io', hasLibraries: true },
  dnsmasq: { unpack: 'dnsmasq-base' },
  faketime: { apt: 'faketime' },
  haproxy: { unpack: 'haproxy', hasLibraries: true },
  helm3: { conda: 'kubernetes-helm=3.19.0', program: 'helm' },
  helm4: { conda: 'kubernetes-helm=4.2.0', program: 'helm' },
  ip: { apt: 'iproute2' },
  'mkfs.ext4': { apt: 'e2fsprogs' },
  'mkfs.xfs': { apt: 'xfsprogs' },
  'nats-server': { unpack: 'nats-server' },
  nft: { apt: 'nftables' },
  nginx: { unpack: 'nginx' },
  ntfy: { conda: 'ntfy=2.21.0' },
  openssl: { apt: 'openssl' },
  promtool: { script: 'build-prometheus.sh' },
  ps: { apt: 'procps' },
  'redis-server': { unpack: 'redis-server', hasLibraries: true },
  serf: { unpack: 'serf' },
  'stress-ng': { apt: 'stress-ng' },
  traefik: { conda: 'traefik=3.7.1' },
  'traefik-3.7.13': { script: '../hosts/kubernetes/build-traefik.sh' },
};

/**
 * Returns the names of those programs that this machine lacks.
 * @param {readonly string[]} names
 */
export function missingTools(names) {
  return [...new Set(names)].filter(isMissing);
}

/** @param {string} name */
export function describeMissingTool(name) {
  const { apt, unpack, conda, script } = tools[name];
  if (script !== undefined) return `${name} is missing, so its tests were skipped. To run them: install Go`;
  const remedy = conda === undefined ? `apt-get install ${apt ?? unpack}` : `put ${name} or micromamba on the PATH`;
  return `${name} is missing, so its tests were skipped. To run them: ${remedy}`;
}

/** @param {string} name */
function isMissing(name) {
  if (name === 'chromium') return findBrowser() === undefined;
  if (name === 'helm3' || name === 'helm4') return findHelm(name === 'helm3' ? 3 : 4) === undefined;
  if (name === 'promtool') return !hasPromtool3();
  return !isInstalled(name);
}

/** A range of Prometheus 2 includes its start, so rules can pass with that release and fail for users. */
function hasPromtool3() {
  const { stdout, stderr } = spawnSync(findProgram('promtool') ?? 'promtool', ['--version'], { encoding: 'utf8' });
  return /version 3\./.test(`${stdout}${stderr}`);
}

/**
 * Installs the programs as far as this machine allows. A failure is printed, and only leads to skipped tests.
 * @param {readonly string[]} names
 */
export function installTools(names) {
  for (const name of names) if (tools[name].conda !== undefined) fetchFromCondaForge(name, tools[name].conda);
  for (const name of names) if (tools[name].script !== undefined) buildWithGo(name, tools[name].script);

  const installed = names.flatMap((name) => tools[name].apt ?? []);
  const unpacked = names.flatMap((name) => tools[name].unpack ?? []);
  if (installed.length + unpacked.length === 0 || process.getuid?.() !== 0 || !existsSync('/usr/bin/apt-get')) return;
  run('Reading the package lists', 'apt-get', ['update', '-qq']);
  if (installed.length > 0) installDebianPackages(installed);
  for (const name of unpacked) unpackDebianPackage(name, tools[name]?.hasLibraries === true);
}

/** @param {readonly string[]} names */
function installDebianPackages(names) {
  const hasShell = spawnSync('apt-cache', ['show', 'chromium-headless-shell']).status === 0;
  const browser = [hasShell ? 'chromium-headless-shell' : 'chromium', 'fonts-dejavu-core'];
  const packages = names.flatMap((name) => (name === 'chromium' ? browser : name));
  const options = ['-y', '-qq', '--no-install-recommends', '-o', 'DPkg::Lock::Timeout=120'];
  run(`Installing ${packages.join(', ')}`, 'apt-get', ['install', ...options, ...packages]);
}

/**
 * Unpacks the programs and the shared files of a package, without its units and its configuration.
 * @param {string} name
 * @param {boolean} hasLibraries
 */
function unpackDebianPackage(name, hasLibraries) {
  const folder = mkdtempSync(join(tmpdir(), 'starling-package-'));
  const libraries = 'apt-get satisfy -y -qq --no-install-recommends "$(dpkg-deb --field ./*.deb Depends)" &&';
  const script = `apt-get download -qq -o APT::Sandbox::User=root "$1" && ${hasLibraries ? libraries : ''}
    dpkg-deb --fsys-tarfile ./*.deb | tar -x -C / --wildcards './usr/*bin/*' './usr/share/*'`;
  run(`Unpacking ${name}`, 'sh', ['-c', script, 'sh', name], folder);
  rmSync(folder, { recursive: true });
}

/**
 * Puts a program into the cache. A program with shared libraries keeps its whole environment there.
 * @param {string} name
 * @param {string} specification
 */
function fetchFromCondaForge(name, specification) {
  const manager = ['micromamba', 'mamba', 'conda'].find(isInstalled);
  if (manager === undefined) return;
  mkdirSync(toolCache, { recursive: true });
  const { program = name } = tools[name];
  const folder = mkdtempSync(join(toolCache, `${name}-`));
  const prefix = join(folder, 'environment');
  const options = ['--quiet', '--yes', '--override-channels', '--channel=conda-forge', `--prefix=${prefix}`];
  const isFetched = run(`Fetching ${name}`, manager, ['create', '--no-deps', ...options, specification]);
  if (isFetched) renameSync(join(prefix, 'bin', program), join(toolCache, name));
  rmSync(folder, { recursive: true });
}

/**
 * @param {string} name
 * @param {string} script
 */
function buildWithGo(name, script) {
  mkdirSync(toolCache, { recursive: true });
  run(`Building ${name}`, fileURLToPath(new URL(script, import.meta.url)), [join(toolCache, name)]);
}

/**
 * Runs a command, and prints its output only if it fails. Returns whether it succeeded.
 * @param {string} title
 * @param {string} command
 * @param {readonly string[]} args
 * @param {string} [cwd]
 */
function run(title, command, args, cwd) {
  const startMs = Date.now();
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  const { status, stdout, stderr, error } = spawnSync(command, args, {
    cwd,
    env,
    encoding: 'utf8',
    timeout: timeoutMs,
  });
  const seconds = ((Date.now() - startMs) / 1000).toFixed(1);
  const outcome = status === 0 ? `done in ${seconds} s` : `failed\n${error?.message ?? stdout + stderr}`;
  process.stdout.write(`${title}: ${outcome}\n`);
  return status === 0;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const names = process.argv.slice(2);
  const unknown = names.find((name) => !Object.hasOwn(tools, name));
  if (unknown !== undefined) {
    process.stderr.write(`${unknown} is not in the table of test/support/tools.mjs. Add it there.\n`);
    process.exit(1);
  }
  installTools(names.filter(isMissing));
}
