/** Comments name their nouns. This test rejects the unclear phrases that a search can find. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const root = join(import.meta.dirname, '..', '..');
const services = readdirSync(join(root, 'services')).map((name) => `services/${name}/src`);
const folders = [...services, 'ui/src'].filter((folder) => existsSync(join(root, folder)));

/** Matches a block comment or a run of line comments that begins on a line of its own. */
const commentPattern = /^ *\/\*[^]*?\*\/|^ *\/\/.*(?:\n *\/\/.*)*/gm;
const fragmentStart = /^(?:Of|The same|It)\b/;
const missingNoun = /\b(?:those|that of|this one|one that)\b/i;

/** Returns the unclear comments of a source file, each with its line number and its phrase. */
function findUnclearComments(source: string): string[] {
  return [...source.matchAll(commentPattern)].flatMap(({ 0: comment, index }) => {
    const words = comment.replaceAll(/^ *(?:\/\*+|\/\/|\*(?!\/))|\*\/$/gm, '');
    const text = words.replaceAll(/\s+/g, ' ').trim();
    const phrase = (fragmentStart.exec(text) ?? missingNoun.exec(text))?.[0];
    return phrase === undefined ? [] : `${source.slice(0, index).split('\n').length}: "${phrase}"`;
  });
}

it.each([
  ['/** Of this node. */', 'Of'],
  ['/**\n * The same with its values.\n */', 'The same'],
  ['// It ends after a minute.', 'It'],
  ['/** Those with a finding come first. */', 'Those'],
  ['// The clock is ahead of that\n// of the origin.', 'that of'],
  ['/** The node that this one replaces. */', 'this one'],
  ['/** Returns the one that ends first. */', 'one that'],
])('the search finds the unclear phrase in %j', (comment, phrase) => {
  expect(findUnclearComments(`const a = 1;\n${comment}\n`)).toEqual([`2: "${phrase}"`]);
});

it('the search accepts clear comments, and ignores code', () => {
  expect(findUnclearComments("/** Offset of the zone that was chosen. */\nconst text = 'one of those';")).toEqual([]);
});

it.each(folders)('the comments in %s name their nouns', (folder) => {
  const paths = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.(ts|vue)$/.test(name))
    .map((name) => join(folder, name));
  const unclear = paths.flatMap((path) =>
    findUnclearComments(readFileSync(join(root, path), 'utf8')).map((place) => `${path}:${place}`),
  );
  expect(paths.length).toBeGreaterThan(0);
  expect(unclear, 'Write a full sentence, and repeat the noun instead of the quoted phrase').toEqual([]);
});
