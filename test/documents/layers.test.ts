/** The folders of the features import only downwards, as docs/develop/architecture.md describes them. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';

const sources = join(import.meta.dirname, '..', '..', 'services', 'monitor', 'src');

/** The shared folders, lowest first. */
const lowerFolders = ['machine', 'platform', 'records', 'core'];
const areas = ['alerting', 'host', 'kubernetes', 'members', 'past', 'traffic'];
/** The features in `core/`, lowest first. */
const coreFeatures = ['core/rules', 'core/policy', 'core/causes', 'core/incidents'];
/** An entrance is probed as a check, so these two features use each other. */
const probingFeatures = ['traffic/checks', 'traffic/entrances'];

const files = readdirSync(sources, { recursive: true, encoding: 'utf8' }).filter((file) =>
  /(?<!\.test|\.fixture)\.ts$/.test(file),
);
const imports = files.flatMap((importer) =>
  [...readFileSync(join(sources, importer), 'utf8').matchAll(/\b(?:from |import ?\(?)'(\.[^']+)'/g)].map(
    ([, specifier = '']) => ({ importer, imported: join(dirname(importer), specifier) }),
  ),
);

const folderOf = (file: string): string => (file.includes('/') ? (file.split('/')[0] ?? '') : '');
const featureOf = (file: string): string => file.split('/').slice(0, 2).join('/');

/** Returns the floor of a file. The six areas share one floor, and the lists that register them are above it. */
function floorOf(file: string): number {
  // The watchers load the Kubernetes client, so only the node imports them, on demand.
  if (folderOf(file) === 'watchers') return lowerFolders.length + 2;
  if (folderOf(file) === '') return lowerFolders.length + 1;
  return areas.includes(folderOf(file)) ? lowerFolders.length : lowerFolders.indexOf(folderOf(file));
}

/** Returns the rule that an import breaks, or null. */
function brokenRuleOf(importer: string, imported: string): string | null {
  // Each feature declares its kinds of findings as data, and kind-lists.ts collects the kinds for the table of kinds.
  if (importer === 'core/findings/kind-lists.ts' && imported.endsWith('/kinds.ts')) return null;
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
  ['host/jobs/node.ts', 'traffic/checks/record.ts', 'imports another area'],
  ['host/jobs/node.ts', 'host/docker/node.ts', 'imports another feature'],
  ['host/jobs/node.ts', 'record-kinds.ts', 'imports upwards'],
  ['core/feature.ts', 'host/jobs/kinds.ts', 'imports upwards'],
  ['core/findings/kind-lists.ts', 'host/jobs/node.ts', 'imports upwards'],
  ['core/rules/node.ts', 'core/incidents/tracker.ts', 'imports upwards'],
  ['records/fields.ts', 'core/feature.ts', 'imports upwards'],
  ['platform/sustained.ts', 'records/fields.ts', 'imports upwards'],
  ['host/jobs/node.ts', 'core/feature.ts', null],
])('when %s imports %s, the broken rule is: %s', (importer, imported, rule) => {
  expect(brokenRuleOf(importer, imported)).toBe(rule);
});

it('the features have no other folders than the six areas, the four shared folders and the watchers', () => {
  const folders = readdirSync(sources, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  expect(folders.map(({ name }) => name).sort()).toEqual([...areas, ...lowerFolders, 'watchers'].sort());
});

it('no file of the features imports upwards or sideways, not even a type', () => {
  const violations = imports.flatMap(({ importer, imported }) => {
    const rule = brokenRuleOf(importer, imported);
    return rule === null ? [] : `${importer} ${rule}: ${imported}`;
  });
  expect(imports.length).toBeGreaterThan(1_000);
  expect(violations, 'Move the shared thing down, or pass it in node-features.ts').toEqual([]);
});

/** Returns the areas, and the core, that import a file of `records/` directly or through other such files. */
function readersOf(record: string, visited = new Set([record])): string[] {
  const importers = imports.filter(({ imported }) => imported === record);
  return importers.flatMap(({ importer }) => {
    const folder = folderOf(importer);
    if (folder !== 'records') return folder === 'core' || areas.includes(folder) ? folder : [];
    return visited.has(importer) ? [] : readersOf(importer, visited.add(importer));
  });
}

it('a record that only one area reads lies in that area', () => {
  const records = files.filter((file) => folderOf(file) === 'records');
  const unshared = records.filter((record) => new Set(readersOf(record)).size < 2);
  expect(records).toContain('records/stalls.ts');
  expect(unshared, 'Move the file to its feature, or to the folder `common` of its area').toEqual([]);
});

it('the core imports no other records of features than the listed ones', () => {
  const found = imports
    .filter(({ importer, imported }) => folderOf(importer) === 'core' && folderOf(imported) === 'records')
    // The view of the finders is only a type, and knows no kind of record.
    .filter(({ imported }) => imported !== 'records/finder-view.ts')
    .map(({ importer, imported }) => `${importer} ${imported}`);
  const allowed = [
    // These two records correct the state of a node in the view itself, before any finder gets that view.
    'core/findings/finder.ts records/expired-certificates.ts',
    'core/findings/finder.ts records/stalls.ts',
    // One file reads the sentences that earlier releases have stored (own-texts.test.ts).
    'core/causes/leads.ts records/earlier-texts.ts',
    'core/rules/condition-monitor.ts records/earlier-texts.ts',
    'core/rules/findings.ts records/earlier-texts.ts',
    // The policy is one document for all features, and its routes are checked against the receivers that nodes have.
    'core/policy/doubts.ts records/notification-records.ts',
    'core/policy/findings.ts records/notification-records.ts',
    'core/policy/sections/routes.ts records/notification-records.ts',
    // An entrance is probed as a check of the policy, and two areas need to know which nodes have consented to that.
    'core/policy/check-definition.ts records/entrances/agreed.ts',
    'core/policy/outside-probers.ts records/entrances/agreed.ts',
    'core/policy/outside-probers.ts records/kubernetes/workloads-record.ts',
  ];
  expect(found.sort(), 'Give the kind of finding an `endOf`, or pass a function in record-advisers.ts').toEqual(
    allowed.sort(),
  );
});

it('in the core, only the ranking of causes compares the kind of a finding with a name', () => {
  const comparison = /\bcause(?: [!=]== |\.startsWith\()'|\.test\((?:\w+\.)?cause\)/;
  const comparing = files.filter(
    (file) => folderOf(file) === 'core' && comparison.test(readFileSync(join(sources, file), 'utf8')),
  );
  expect(comparing.sort(), 'Add a trait to `FindingKind`').toEqual([
    'core/causes/broad-faults.ts',
    'core/causes/evidence.ts',
    'core/causes/fault.ts',
    'core/causes/objections.ts',
  ]);
});
