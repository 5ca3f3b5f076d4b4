/** A file that is missing from its list would compile and never run. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import * as receivers from '../../services/monitor/src/alerting/notifications/receivers/index.ts';

const services = join(import.meta.dirname, '..', '..', 'services');
const features = join(services, 'monitor', 'src');
const foldersWithIndex = ['telemetry/src/measuring/collectors', 'cli/src/commands', 'cli/src/monitor/commands'].map(
  (folder) => join(services, folder),
);
const receiverFolder = join(features, 'alerting', 'notifications', 'receivers');

const contains = (file: string, pattern: RegExp) => existsSync(file) && pattern.test(readFileSync(file, 'utf8'));

/** The files of the features with this name that export something of this type. */
const featureFiles = (name: string, exported: RegExp) =>
  readdirSync(features, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith(`/${name}`) && contains(join(features, file), exported),
  );
const receiverFiles = readdirSync(receiverFolder).filter((file) =>
  contains(join(receiverFolder, file), /export const \w+: Receiver\b/),
);

it.each([
  ['node-features.ts', features, featureFiles('node.ts', /export const \w+Feature\b/)],
  ['record-kinds.ts', features, featureFiles('record.ts', /export const \w+Kind\b/)],
  ...foldersWithIndex.map((folder): [string, string, string[]] => [
    'index.ts',
    folder,
    readdirSync(folder).filter((file) => /^(?!index)[\w-]+\.ts$/.test(file)),
  ]),
  ['index.ts', receiverFolder, receiverFiles],
])('%s in %s has a line for each file', (list, folder, files) => {
  const text = readFileSync(join(folder, list), 'utf8');
  expect(files.length).toBeGreaterThan(2);
  expect(files.filter((file) => !text.includes(`'./${file}'`))).toEqual([]);
});

it.each([
  ['charts/starling/values.schema.json', (type: string) => new RegExp(`[(|]${type}[|)].*https`)],
  ['docs/monitor/notifications.md', (type: string) => new RegExp(`\`${type}:`)],
  ['services/monitor/src/alerting/notifications/node.ts', (type: string) => new RegExp(`\`${type}:\`|a ${type}, or`)],
])('%s has the prefix of each receiver', (file, patternOf) => {
  // The scheme of a mail address takes the place of a prefix.
  const types = Object.values(receivers).flatMap(({ type }) => (type === 'mail' ? [] : type));
  expect(types.filter((type) => !contains(join(services, '..', file), patternOf(type)))).toEqual([]);
});
