/** The folders of the features import only downwards, as docs/develop/architecture.md describes them. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';

const sources = join(import.meta.dirname, '..', '..', 'services', 'monitor', 'src');

/** The shared folders, lowest first. */
const lowerFolders = ['platform', 'records', 'core'];
const areas = ['alerting', 'host', 'kubernetes', 'members', 'past', 'traffic'];
/** The features in `core/`, lowest first. */
const coreFeatures = ['core/rules', 'core/policy', 'core/causes', 'core/incidents'];
/** An entrance is probed as a check, so these two features use each other. */
const probingFeatures = ['traffic/checks', 'traffic/entrances'];

const folderOf = (file: string): string => (file.includes('/') ? (file.split('/')[0] ?? '') : '');
const featureOf = (file: string): string => file.split('/').slice(0, 2).join('/');

/** Returns the floor of a file. The six areas share one floor, and the lists that register them are above it. */
function floorOf(file: string): number {
  if (folderOf(file) === '') return lowerFolders.length + 1;
  return areas.includes(folderOf(file)) ? lowerFolders.length : lowerFolders.indexOf(folderOf(file));
}

/** Returns the rule that an import breaks, or null. */
function brokenRuleOf(importer: string, imported: string): string | null {
  // Each feature declares its kinds of findings as data, and kind-lists.ts collects the kinds for the table of kinds.
  if (importer === 'core/findings/kind-lists.ts' && imported.endsWith('/kinds.js')) return null;
  if (floorOf(imported) > floorOf(importer)) return 'imports upwards';
  const features = [featureOf(importer), featureOf(imported)] as const;
  if (features.every((feature) => coreFeatures.includes(feature)))
    return coreFeatures.indexOf(features[1]) > coreFeatures.indexOf(features[0]) ? 'imports upwards' : null;
  if (!areas.includes(folderOf(importer)) || !areas.includes(folderOf(imported))) return null;
  if (folderOf(importer) !== folderOf(imported)) return 'imports another area';
  if (features[0] === features[1] || features.every((feature) => probingFeatures.includes(feature))) return null;
  // The folder `common` of an area has what several of its features share.
  if (features[1].endsWith('/common')) return null;
  // The real requests of a site belong to its entrance.
  if (features[0] === 'traffic/requests' && probingFeatures.includes(features[1])) return null;
  return 'imports another feature';
}

it.each([
  ['host/jobs/node.ts', 'traffic/checks/record.js', 'imports another area'],
  ['host/jobs/node.ts', 'host/docker/node.js', 'imports another feature'],
  ['host/jobs/node.ts', 'record-kinds.js', 'imports upwards'],
  ['core/feature.ts', 'host/jobs/kinds.js', 'imports upwards'],
  ['core/findings/kind-lists.ts', 'host/jobs/node.js', 'imports upwards'],
  ['core/rules/node.ts', 'core/incidents/tracker.js', 'imports upwards'],
  ['records/fields.ts', 'core/feature.js', 'imports upwards'],
  ['platform/sustained.ts', 'records/fields.js', 'imports upwards'],
  ['host/jobs/node.ts', 'core/feature.js', null],
])('when %s imports %s, the broken rule is: %s', (importer, imported, rule) => {
  expect(brokenRuleOf(importer, imported)).toBe(rule);
});

it('the features have no other folders than the six areas and the three shared folders', () => {
  const folders = readdirSync(sources, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  expect(folders.map(({ name }) => name).sort()).toEqual([...areas, ...lowerFolders].sort());
});

it('no file of the features imports upwards or sideways, not even a type', () => {
  const files = readdirSync(sources, { recursive: true, encoding: 'utf8' }).filter((file) =>
    /(?<!\.test|\.fixture)\.ts$/.test(file),
  );
  const imports = files.flatMap((importer) =>
    [...readFileSync(join(sources, importer), 'utf8').matchAll(/\b(?:from |import ?\(?)'(\.[^']+)'/g)].map(
      ([, specifier = '']) => ({ importer, imported: join(dirname(importer), specifier) }),
    ),
  );
  const violations = imports.flatMap(({ importer, imported }) => {
    const rule = brokenRuleOf(importer, imported);
    return rule === null ? [] : `${importer} ${rule}: ${imported}`;
  });
  expect(imports.length).toBeGreaterThan(1_000);
  expect(violations, 'Move the shared thing down, or pass it in node-features.ts').toEqual([]);
});
