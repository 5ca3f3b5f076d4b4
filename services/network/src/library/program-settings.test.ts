import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { NetworkOptions } from './api.ts';
import { checkOptions, readProgramSettings } from './program-settings.ts';

const directories = { certificateDir: '/tls', trustDir: '/roots', dataDir: '/data' };
const kubernetes = { namespace: 'starling', release: 'starling' };

it('a program needs no folder if its options name the directories', () => {
  const labels = { route: 'a,b=c' };
  const options = { ...directories, name: 'orders-1', cluster: 'shop', seeds: ['a:9740', 'b:9740'], labels };
  expect(readProgramSettings(options)).toMatchObject({ ...options, followsOwnAddress: true, warnings: [] });
});

it('an option replaces the setting of the folder, and the other settings stay', () => {
  const dir = mkdtempSync(join(tmpdir(), 'starling-settings-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  writeFileSync(join(dir, 'node.env'), 'STARLING_NAME=kitchen\nSTARLING_SEEDS=a:9740\nSTARLING_LABELS=zone=a\n');
  expect(readProgramSettings({ dir, seeds: [], dataDir: '/data' })).toMatchObject({
    name: 'kitchen',
    labels: { zone: 'a' },
    seeds: [],
    dataDir: '/data',
    trustDir: join(dir, 'trust'),
  });
});

it('an option replaces what the release gives to a pod', () => {
  const defaults = { cluster: 'west', seeds: ['gossip:9740'], listen: '[::]:9740', ephemeral: true };
  expect(readProgramSettings({ kubernetes, dataDir: '/data', listen: '[::]:9750' }, defaults)).toMatchObject({
    cluster: 'west',
    seeds: ['gossip:9740'],
    listen: { port: 9_750 },
    isReplica: true,
  });
});

it.each([
  [{}, 'pass dataDir with either kubernetes, or certificateDir and trustDir.'],
  [{ kubernetes: 'starling', dataDir: '/data' }, 'The option kubernetes must name a Helm release'],
  [{ kubernetes }, 'The option kubernetes needs the option dataDir'],
  [{ kubernetes, ...directories }, 'The option kubernetes replaces the option certificateDir.'],
  [{ ...directories, seed: [] }, '"seed" is no option of startNetwork; did you mean seeds?'],
  [{ ...directories, seeds: 'a:9740' }, 'The option seeds must be an array of strings.'],
  [{ ...directories, signal: new AbortController() }, 'The option signal must be an AbortSignal.'],
  [{ ...directories, name: '' }, 'The option name must be a string that is not empty.'],
  [{ ...directories, name: 'two words' }, 'The option name is invalid: '],
  [{ ...directories, labels: { port: 80 } }, 'The label "port" must be a string'],
])('the options %j are rejected with their cause', (options, message) => {
  const read = (given: NetworkOptions): unknown => [checkOptions(given), readProgramSettings(given)];
  expect(() => read(options as NetworkOptions)).toThrow(message);
});
