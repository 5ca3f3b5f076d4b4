/** A test runs each command that the web UI prints, in its kind of installation. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { type Installation, installations } from '@starling/contract';
import { monitorCommands } from '@starling/monitor/api';
import { expectAdditionsIn, printedEdits } from '../support/printed-commands.ts';

const root = join(import.meta.dirname, '..', '..');
const read = (file: string): string => readFileSync(join(root, file), 'utf8');

const runners: Readonly<Record<Installation, readonly string[]>> = {
  host: ['test/processes/package/hosts.test.ts', 'test/processes/integration/policy.test.ts'],
  compose: ['test/hosts/compose/starling.test.ts', 'test/hosts/compose/remedies.test.ts'],
  kubernetes: ['test/hosts/kubernetes/readme.test.ts', 'test/documents/chart/printed-upgrades.test.ts'],
  demo: ['test/processes/integration/local-cluster.test.ts', 'test/documents/printed-commands.test.ts'],
};

it.each(installations)('each command for the installation %s has a test that runs it', (installation) => {
  const tests = runners[installation].map(read).join('\n').replaceAll(/\s+/g, '');
  const tasks = Object.entries(monitorCommands).flatMap(([task, row]) => (installation in row ? task : []));
  const calls = [...tasks.map((task) => `printed('${installation}','${task}'`), `printedEdits('${installation}')`];
  expect(calls.filter((call) => !tests.includes(call))).toEqual([]);
});

it('the lines for the policy file of a demo are a policy', async () => {
  const lines = printedEdits('demo').additions.map(({ text }) => text);
  await expectAdditionsIn(lines.join('\n'));
});
