/** Runs prepare.ts with the variables that npm sets, beside imitations of its imports that only print their steps. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const imitation = `
  export const root = import.meta.dirname;
  export const fail = (message) => (console.log(message), process.exit(1));
  export const requirePackages = () => {};
  export const requireBuild = () => console.log('built');`;

function prepare(variables: Readonly<Record<string, string>>): { status: number | null; stdout: string } {
  const checkout = realpathSync(mkdtempSync(join(tmpdir(), 'starling-prepare-')));
  onTestFinished(() => rmSync(checkout, { recursive: true }));
  const script = join(checkout, 'prepare.ts');
  cpSync(join(import.meta.dirname, 'prepare.ts'), script);
  for (const name of ['setup.ts', 'build.ts']) writeFileSync(join(checkout, name), imitation);
  const env = { INIT_CWD: checkout, npm_command: 'install', ...variables };
  return spawnSync(process.execPath, [script], { env, encoding: 'utf8' });
}

const globalGitUrl = { _PACOTE_NO_PREPARE_: 'git+file:///starling', npm_config_global: 'true' };

it.each([
  ['npm pack', { npm_command: 'pack' }],
  ['an installation into another project', { INIT_CWD: tmpdir() }],
  ['a global installation from a git URL', { ...globalGitUrl, npm_config_install_links: 'true' }],
])('%s builds the checkout', (_title, variables) => {
  expect(prepare(variables)).toMatchObject({ status: 0, stdout: 'built\n' });
});

it('npm ci in the checkout builds nothing', () => {
  expect(prepare({ npm_command: 'ci' })).toMatchObject({ status: 0, stdout: '' });
});

it('a global installation from a git URL asks for --install-links', () => {
  expect(prepare(globalGitUrl)).toMatchObject({ status: 1, stdout: expect.stringContaining('Add --install-links') });
});
