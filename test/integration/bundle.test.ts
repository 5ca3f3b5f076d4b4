import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const cli = join(import.meta.dirname, '..', '..', 'services', 'cli');

function writeChunk(folder: string, name: string, code: string): void {
  writeFileSync(join(folder, `bundle-${name}.js`), `(function (exports, require) {\n${code}\n})`);
}

/** Returns a folder with the loader, two chunks that print `old`, and their code cache. */
function createCachedBundle(): string {
  const folder = mkdtempSync(join(tmpdir(), 'starling-bundle-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  copyFileSync(join(cli, 'bundle-loader.cjs'), join(folder, 'bundle.cjs'));
  writeChunk(folder, 'main', "console.log(require('./bundle-word.js').word);");
  writeChunk(folder, 'word', "exports.word = 'old';");
  writeFileSync(join(folder, 'start.cjs'), "require('./bundle.cjs').load();");
  execFileSync(process.execPath, [join(cli, 'write-code-cache.cjs'), join(folder, 'bundle.cjs')]);
  return folder;
}

function runBundle(folder: string): string {
  return execFileSync(process.execPath, [join(folder, 'start.cjs')], { encoding: 'utf8' }).trim();
}

it('a bundle runs a changed chunk, although the code cache of a chunk of equal length exists', () => {
  const folder = createCachedBundle();
  expect(runBundle(folder)).toBe('old');
  writeChunk(folder, 'word', "exports.word = 'new';");
  expect(runBundle(folder)).toBe('new');
});

it('a bundle runs from its source if the files of its code cache are no code cache', () => {
  const folder = createCachedBundle();
  const caches = readdirSync(join(folder, 'code-cache'));
  expect(caches).toHaveLength(2);
  for (const name of caches) writeFileSync(join(folder, 'code-cache', name), 'written by another program');
  expect(runBundle(folder)).toBe('old');
});
