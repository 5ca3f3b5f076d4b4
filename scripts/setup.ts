/** Installs the packages when needed. `npm start` and `npm test` run this file first, so it imports only Node.js. */
import { spawnSync } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';

export const root = join(import.meta.dirname, '..');

/**
 * Runs `npm ci` when the packages are missing or older than the lock file. Exits with a message on Windows, where Node.js
 * cannot start npm without a shell, and where the demo would lack signals such as SIGSTOP.
 */
export function requirePackages(): void {
  if (process.platform === 'win32') fail('On Windows, run Starling inside WSL 2, the Windows Subsystem for Linux.');
  const installed = join(root, 'node_modules', '.package-lock.json');
  if (existsSync(installed) && statSync(installed).mtimeMs >= statSync(join(root, 'package-lock.json')).mtimeMs) return;
  step('Installing packages (npm ci)', 'npm', [
    'ci',
    // A calling `npm install --global` or `npm pack --dry-run` leaves these two flags in the environment.
    '--global=false',
    '--dry-run=false',
    '--include=dev',
    '--prefer-offline',
    '--no-audit',
    '--no-fund',
    '--loglevel=error',
  ]);
}

/** Runs a command in the root folder, and exits when it fails. */
export function step(title: string, command: string, args: readonly string[]): void {
  const started = Date.now();
  process.stdout.write(`${title} ...\n`);
  const { status, error } = spawnSync(command, args, { cwd: root, stdio: 'inherit' });
  if (status !== 0) fail(`${title} failed${error ? `: ${error.message}` : ''}. See the output above.`);
  process.stdout.write(`${title}: done in ${((Date.now() - started) / 1000).toFixed(1)} s\n`);
}

export function fail(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}
