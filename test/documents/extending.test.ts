/** The examples in docs/develop/extending.md fit the code. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join, relative as relativeTo } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { root, textOf } from './pages.ts';

const page = textOf('docs/develop/extending.md');

const codeBlocks = (text: string, language: string): string[] =>
  Array.from(text.matchAll(new RegExp(`\`\`\`${language}\n([^]*?)\`\`\``, 'g')), ([, code = '']) => code);

it('two releases read the sized items of each other, and print what the page shows', () => {
  const [program = ''] = codeBlocks(page, 'js');
  const printed = execFileSync(process.execPath, ['--input-type=module'], { cwd: root, input: program });
  expect([printed.toString()]).toEqual(codeBlocks(page, 'text'));
});

it.each([
  ['Telemetry', 'services/telemetry/src'],
  ['The monitor', 'services/monitor/src'],
])('the examples below "%s" import only files that exist', (heading, folder) => {
  const part = page.split(/^## /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
  // The first line of an example is a comment with its path.
  const pathOf = (code: string): string => {
    const path = /\S+\.ts/.exec(code)?.[0] ?? '';
    return path.startsWith('services/') ? path : join(folder, path);
  };
  const examples = new Map(codeBlocks(part, 'ts').map((code) => [pathOf(code), code]));
  const imported = [...examples].flatMap(([path, code]) =>
    Array.from(code.matchAll(/from '(?:(\..+)\.ts|@starling\/(\w+)\/(.+))'/g), ([, relative, service, file]) =>
      relative === undefined
        ? relativeTo(root, fileURLToPath(import.meta.resolve(`@starling/${service}/${file}`)))
        : join(dirname(path), `${relative}.ts`),
    ),
  );
  expect(imported.length).toBeGreaterThan(2);
  expect(imported.filter((path) => !examples.has(path) && !existsSync(join(root, path)))).toEqual([]);
});
