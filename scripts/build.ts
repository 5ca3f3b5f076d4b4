/** `npm run build`: bundles the programs, the library and the web UI, as far as their sources have changed. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fail, root } from './setup.ts';

const allWorkspaces = ['ui', 'services/node', 'services/cli', 'services/gateway', 'services/network'];

/** Builds the outdated workspaces side by side, and exits if a build fails. */
export async function requireBuild(workspaces: readonly string[] = allWorkspaces): Promise<void> {
  const outdated = workspaces.filter(isOutdated);
  if (outdated.length === 0) return;
  const started = Date.now();
  process.stdout.write(`Building ${outdated.join(', ')} ...\n`);
  const results = await Promise.all(outdated.map(build));
  if (results.includes(false)) fail('The build failed. See the output above.');
  process.stdout.write(`Building: done in ${((Date.now() - started) / 1000).toFixed(1)} s\n`);
}

/** Returns whether the build succeeded. */
async function build(workspace: string): Promise<boolean> {
  const args =
    workspace === 'ui'
      ? [join(root, 'node_modules', 'vite', 'bin', 'vite.js'), 'build', '--logLevel=warn']
      : [join(root, 'scripts', 'bundle.ts')];
  // Vitest sets NODE_ENV to `test`, with which Vite would bundle Vue's larger build for development.
  const env = { ...process.env, NODE_ENV: 'production' };
  const child = spawn(process.execPath, args, { cwd: join(root, workspace), env, stdio: 'inherit' });
  const [code] = await once(child, 'close');
  return code === 0;
}

function isOutdated(workspace: string): boolean {
  const isUi = workspace === 'ui';
  const result = join(root, workspace, 'dist', isUi ? 'index.html' : 'bundle.js');
  if (!existsSync(result)) return true;
  const recipe = isUi ? ['ui/index.html', 'ui/public', 'ui/vite.config.ts'] : ['scripts'];
  const builtMs = statSync(result).mtimeMs;
  const inputs = new Set([...sourcesOf(workspace), ...recipe, 'package-lock.json']);
  return inputs.values().some((input) => lastChangeMs(join(root, input)) > builtMs);
}

/** Returns the sources of a workspace, and of the workspaces that it depends on. */
function sourcesOf(workspace: string): string[] {
  const manifest = `${workspace}/package.json`;
  const { dependencies = {} } = JSON.parse(readFileSync(join(root, manifest), 'utf8')) as { dependencies?: object };
  const others = Object.keys(dependencies)
    .filter((name) => name.startsWith('@starling/'))
    .flatMap((name) => sourcesOf(name.replace('@starling', 'services')));
  return [manifest, `${workspace}/src`, ...others];
}

function lastChangeMs(path: string): number {
  const stat = statSync(path);
  if (!stat.isDirectory()) return stat.mtimeMs;
  const names = readdirSync(path).filter((name) => !name.endsWith('.test.ts'));
  return Math.max(0, ...names.map((name) => lastChangeMs(join(path, name))));
}

if (import.meta.main) await requireBuild();
