/** Finds and reads the documents of the repository. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const root = join(import.meta.dirname, '..', '..');
export const skippedFolders = new Set(['node_modules', 'dist', 'test-results', 'coverage', '.git', '.starling']);

/** Paths relative to the root of the repository. */
export function* filesIn(folder: string, name: RegExp): Generator<string> {
  for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isDirectory() && !skippedFolders.has(entry.name)) yield* filesIn(path, name);
    else if (name.test(entry.name)) yield path;
  }
}

export const documents = [...filesIn('.', /\.md$/)].sort();
/** Returns the text of a file, without the spaces that align the columns of tables. */
export const textOf = (document: string): string =>
  readFileSync(join(root, document), 'utf8').replaceAll(/ +\|/g, ' |');

/** The anchors that GitHub gives to headings. */
export function anchorsOf(text: string): readonly string[] {
  return [...text.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .trim()
      .replaceAll(' ', '-'),
  );
}
