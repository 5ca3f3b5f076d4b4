/** The glossary links each type to its file, so a type that was moved or renamed shows here. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const folder = join(import.meta.dirname, '..', '..', 'docs', 'develop');
const glossary = readFileSync(join(folder, 'glossary.md'), 'utf8');
const codeLink = /\[`(\w+)`\]\(([^)]+\.ts)\)/g;

it('each name that the glossary links to a file is exported by that file', () => {
  const links = [...glossary.matchAll(codeLink)];
  const missing = links.filter(([, name = '', file = '']) => {
    const declaration = new RegExp(`^export (?:interface|type|function) ${name}\\b`, 'm');
    return !declaration.test(readFileSync(join(folder, file), 'utf8'));
  });
  expect(links.length).toBeGreaterThan(20);
  expect(missing.map(([link]) => link)).toEqual([]);
});

it('each term of the glossary has a type', () => {
  const rows = glossary.match(/^\| [a-z].*/gm) ?? [];
  expect(rows.length).toBeGreaterThan(15);
  expect(rows.filter((row) => row.match(codeLink) === null)).toEqual([]);
});
