import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const root = join(import.meta.dirname, '..', '..', '..');

function writeChunk(folder: string, name: string, code: string): void {
  writeFileSync(join(folder, `bundle-${name}.js`), `(function (exports, require) {\n${code}\n})`);
}

/** Returns a folder with the loader, two chunks that print `old`, and their code cache. */
function createCachedBundle(): string {
  const folder = mkdtempSync(join(tmpdir(), 'starling-bundle-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  copyFileSync(join(root, 'scripts', 'bundle-loader.cjs'), join(folder, 'bundle.cjs'));
  writeChunk(folder, 'main', "console.log(require('./bundle-word.js').word);");
  writeChunk(folder, 'word', "exports.word = 'old';");
  writeFileSync(join(folder, 'start.cjs'), "require('./bundle.cjs').load();");
  execFileSync(process.execPath, [join(root, 'scripts', 'write-code-cache.cjs'), join(folder, 'bundle.cjs')]);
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

it('V8 accepts the code cache of the node under the flags of the image', () => {
  const dockerfile = readFileSync(join(root, 'Dockerfile'), 'utf8');
  const entryPoint = /^ENTRYPOINT (.*services\/node\/.*)$/m.exec(dockerfile)?.[1] ?? '';
  const flags = (JSON.parse(entryPoint) as string[]).filter((word) => word.startsWith('--'));
  const reportCaches = `import vm from 'node:vm';
    vm.Script = class extends vm.Script {
      constructor(source, options) {
        super(source, options);
        console.error(this.cachedDataRejected === false ? 'cached' : 'compiled');
      }
    };`;
  const preload = `--import=data:text/javascript,${encodeURIComponent(reportCaches)}`;
  const program = join(root, 'services', 'node', 'dist', 'bundle.js');
  const { stderr } = spawnSync(process.execPath, [...flags, preload, program, '--help'], { env: {}, encoding: 'utf8' });
  expect(new Set(stderr.trim().split('\n'))).toEqual(new Set(['cached']));
});
