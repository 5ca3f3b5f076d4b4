/** Finds the files that the programs store, in a folder and in the sources. */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { type Release, releases, root } from './releases.ts';

export const fixtures = join(import.meta.dirname, 'fixtures');

/** Returns the releases whose fixture has a file or folder of this name. */
export function releasesWith(name: string): Release[] {
  return releases.filter((release) => existsSync(join(fixtures, release, name)));
}

/** Returns the relative paths of all regular files below a folder, sorted. */
export function filesIn(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(folder, join(parentPath, name)))
    .sort();
}

/** A spare file reserves disk space, and holds only line feeds. So a fixture has only the sizes of its spare files. */
const spareSizesFile = 'spare-sizes.json';

/** Replaces the spare files of a new fixture by their sizes. */
export function packSpareFiles(fixture: string): void {
  const sizes = filesIn(fixture)
    .filter((name) => /\.spare-\d$/.test(name))
    .map((name) => ({ name, text: readFileSync(join(fixture, name), 'latin1') }))
    .filter(({ text }) => !/[^\n]/.test(text))
    .map(({ name, text }) => [name, text.length] as const);
  writeFileSync(join(fixture, spareSizesFile), `${JSON.stringify(Object.fromEntries(sizes), null, 2)}\n`);
  for (const [name] of sizes) rmSync(join(fixture, name));
}

/** Writes the spare files into a copy of a fixture. */
export function unpackSpareFiles(copy: string): void {
  if (!existsSync(join(copy, spareSizesFile))) return;
  const sizes = JSON.parse(readFileSync(join(copy, spareSizesFile), 'utf8')) as Record<string, number>;
  for (const [name, size] of Object.entries(sizes)) writeFileSync(join(copy, name), '\n'.repeat(size));
}

/** Compresses the series files of a new fixture. Each has 5.4 MB, and consists mostly of zeros. */
export function packSeriesFiles(fixture: string): void {
  for (const name of filesIn(fixture).filter((file) => /\/data\/series-\d$/.test(file))) {
    writeFileSync(join(fixture, `${name}.gz`), gzipSync(readFileSync(join(fixture, name))));
    rmSync(join(fixture, name));
  }
}

/** Restores the series files in a copy of a fixture. */
export function unpackSeriesFiles(copy: string): void {
  for (const name of filesIn(copy).filter((file) => file.endsWith('.gz'))) {
    writeFileSync(join(copy, unpackedName(name)), gunzipSync(readFileSync(join(copy, name))));
    rmSync(join(copy, name));
  }
}

/** Returns the name under which the programs know a file of a fixture. */
export function unpackedName(name: string): string {
  return name.replace(/\.gz$/, '');
}

/** Matches the options of a stored file, and the declaration of a replicated kind, which has a file of its name. */
const declaration =
  /\bname: '(?<file>[\w.-]+)',\s+maxBytes\b[^\n]*?,\s+content:|\b(?:replicatedKind\(|EntryKind = )\{\s+name: '(?<kind>[\w-]+)'/g;

/** Nodes hand these states to each other, and never store them. */
const unstoredStates = ['silence-keys'];

/** Returns the files of the data directory that the sources declare, including files that only some nodes write. */
export function declaredDataFiles(): string[] {
  const sources = ['gossip', 'network', 'telemetry', 'monitor', 'node']
    .map((service) => join(root, 'services', service, 'src'))
    .flatMap((folder) => filesIn(folder).map((name) => join(folder, name)))
    .filter((path) => !/\.(?:test|fixture)\.ts$/.test(path));
  const declared = sources
    .flatMap((path) => [...readFileSync(path, 'utf8').matchAll(declaration)])
    .map(({ groups }) => groups?.['file'] ?? `${groups?.['kind']}.json`)
    .filter((name) => !unstoredStates.includes(name));
  return [...new Set(['identity.key', 'incarnation', ...declared])].sort();
}
