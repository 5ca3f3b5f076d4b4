/** Dependencies that packages declare, compared with their imports. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';

const root = join(import.meta.dirname, '..', '..');
const packages = [...readdirSync(join(root, 'services')).map((name) => join('services', name)), 'ui'];

function* sources(folder: string): Generator<string> {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) yield* sources(path);
    else if (/\.(ts|vue)$/.test(entry.name) && !/\.(test|fixture)\.ts$/.test(entry.name)) yield path;
  }
}

/** Names of the workspace packages that a package imports, sorted. */
function importedBy(folder: string): string[] {
  const names = [...sources(join(root, folder, 'src'))].flatMap((path) =>
    [...readFileSync(path, 'utf8').matchAll(/(?:\bfrom |\bimport\()'(@starling\/[a-z]+)/g)].map(
      ([, name]) => name as string,
    ),
  );
  return [...new Set(names)].sort();
}

it.each(packages)('%s declares exactly the workspace packages that it imports', (folder) => {
  const { dependencies = {}, devDependencies = {} } = JSON.parse(
    readFileSync(join(root, folder, 'package.json'), 'utf8'),
  ) as { dependencies?: Record<string, string>; devDependencies?: Record<string, string> };
  const declared = Object.keys({ ...dependencies, ...devDependencies }).filter((name) => name.startsWith('@starling/'));
  const ownName = `@starling/${basename(folder)}`;
  expect(declared.sort()).toEqual(importedBy(folder).filter((name) => name !== ownName));
});
