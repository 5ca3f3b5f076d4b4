/**
 * Installs the packages and builds the sources when needed. `npm start` and `npm test` run it first, so it is plain
 * JavaScript without dependencies.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');

/** Overrides the flags that a calling `npm install --global` or `npm pack --dry-run` leaves in the environment. */
const local = ['--global=false', '--dry-run=false'];

/** Exits with a message when this version of Node.js cannot run Starling. */
export function requireNode() {
  // `engines` in package.json names the same version.
  if (Number.parseInt(process.versions.node, 10) >= 26) return;
  fail(`Node.js 26 or newer is needed; this is ${process.versions.node}. Install a newer Node.js and try again.`);
}

/**
 * Runs `npm ci` when the packages are missing or older than the lock file. Exits with a message on Windows, where Node.js
 * cannot start npm without a shell, and where the demo would lack signals such as SIGSTOP.
 */
export function requirePackages() {
  if (process.platform === 'win32') fail('On Windows, run Starling inside WSL 2, the Windows Subsystem for Linux.');
  const installed = join(root, 'node_modules', '.package-lock.json');
  if (existsSync(installed) && statSync(installed).mtimeMs >= statSync(join(root, 'package-lock.json')).mtimeMs) return;
  step('Installing packages (npm ci)', 'npm', [
    'ci',
    ...local,
    '--include=dev',
    '--prefer-offline',
    '--no-audit',
    '--no-fund',
    '--loglevel=error',
  ]);
}

/** Compiles the services incrementally, and builds the bundles and the page when their sources have changed. */
export function requireBuild() {
  step('Building the services', process.execPath, [
    join(root, 'node_modules', '@typescript', 'native', 'bin', 'tsc'),
    '-b',
    // The check of the types takes longer than the compilation. `npm test -- --only checks` does that check.
    '--noCheck',
  ]);
  requireBundles();
  const sources = [...sourcesOf('ui'), 'ui/index.html', 'ui/vite.config.ts', 'package-lock.json'];
  if (isNewerThan(join(root, 'ui', 'dist', 'index.html'), sources)) return;
  step('Building the page', 'npm', ['run', 'build', ...local, '--silent', '-w', 'ui', '--', '--logLevel', 'warn']);
}

/** Bundles the programs whose sources have changed. */
export function requireBundles() {
  const script = 'services/cli/bundle.mjs';
  const stale = ['node', 'gateway', 'cli', 'network'].filter((name) => {
    const sources = [
      ...sourcesOf(`services/${name}`),
      script,
      'services/cli/bundle-loader.cjs',
      'services/cli/bundle-library.mjs',
      'package-lock.json',
    ];
    return !isNewerThan(join(root, 'services', name, 'dist', 'bundle.js'), sources);
  });
  if (stale.length > 0) step(`Bundling ${stale.join(', ')}`, process.execPath, [join(root, script), ...stale]);
}

/** The sources of a workspace, and of the workspaces that it depends on. */
function sourcesOf(workspace) {
  const manifest = `${workspace}/package.json`;
  const { dependencies = {} } = JSON.parse(readFileSync(join(root, manifest), 'utf8'));
  const others = Object.keys(dependencies)
    .filter((name) => name.startsWith('@starling/'))
    .flatMap((name) => sourcesOf(name.replace('@starling', 'services')));
  return [...new Set([manifest, `${workspace}/src`, ...others])];
}

/** Runs a command in the root folder, and exits when it fails. */
export function step(title, command, args) {
  const started = Date.now();
  process.stdout.write(`${title} ...\n`);
  const { status, error } = spawnSync(command, args, { cwd: root, stdio: 'inherit' });
  if (status !== 0) fail(`${title} failed${error ? `: ${error.message}` : ''}. See the output above.`);
  process.stdout.write(`${title}: done in ${((Date.now() - started) / 1000).toFixed(1)} s\n`);
}

function isNewerThan(result, sources) {
  return existsSync(result) && sources.every((source) => newest(join(root, source)) <= statSync(result).mtimeMs);
}

function newest(path) {
  if (!existsSync(path)) return 0;
  const stat = statSync(path);
  if (!stat.isDirectory()) return stat.mtimeMs;
  return readdirSync(path).reduce((latest, name) => Math.max(latest, newest(join(path, name))), 0);
}

export function fail(message) {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}
