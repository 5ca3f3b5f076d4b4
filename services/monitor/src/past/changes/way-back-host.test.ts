import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { GoodProbes } from './good-probes.ts';
import { type JournalEntry, makeChange } from './record.ts';
import type { ComposeService, Transition } from './transition.ts';
import { wayBackOf } from './way-back.ts';

const probes = new GoodProbes([[{ firstMs: 0, lastMs: 500_000, maxPauseMs: 60_000 }]]);
const transition: Transition = { sinceMs: 0, to: 'new', fromId: 'a', toId: 'b', restarts: [], compose: [] };

function wayBackAfter(entry: JournalEntry): ReturnType<typeof wayBackOf> {
  const change = { ...entry, node: 'a', signer: 'a' };
  return wayBackOf(change, [change], probes);
}

function swapOf(link: string, former: string, restarts: string[] = []): JournalEntry {
  return { ...makeChange('linked', 600_000, link), former, transition: { ...transition, restarts } };
}

function rolloutOf(subject: string, fields: Partial<ComposeService>): JournalEntry {
  const files = { folder: '/srv/shop', files: ['compose.yaml'], envFiles: [] };
  const compose = [{ project: 'shop', service: 'web', replicas: 1, ...files, ...fields }];
  return { ...makeChange('rollout', 600_000, subject), former: 'shop:1', transition: { ...transition, compose } };
}

it.each([
  ['a link of the system', swapOf('/etc/alternatives/java', '/srv/old')],
  ['a detour to a link of the system', swapOf('/srv/../lib', '/srv/old')],
  ['a release in an open folder', swapOf('/srv/shop/current', '../../tmp/old')],
  ['a pattern of units', swapOf('/srv/shop/current', 'old', ['*.service'])],
  ['a container whose name holds a command', rolloutOf('container a; echo b #', {})],
])('a journal with %s gets only a history', (_case, entry) => {
  expect(wayBackAfter(entry)?.isHistory).toBe(true);
});

it.each<Partial<ComposeService>>([
  { files: ['compose.yaml', '/tmp/override.yaml'] },
  { envFiles: ['../../var/tmp/shop.env'] },
  { folder: '/var/lib/starling' },
])('a project with %j has no command, because others can write there', (fields) => {
  expect(wayBackAfter(rolloutOf('container shop/web', fields))).toEqual({
    text: 'run shop/web with the image shop:1 again',
  });
});

it('the command for Compose has all files and profiles, and its note warns of missing variables', () => {
  const fields = { folder: '/srv/my shop', files: ['compose.yaml', 'live.yaml'], envFiles: ['live.env'] };
  expect(wayBackAfter(rolloutOf('container shop/web', fields))).toMatchObject({
    command: expect.stringContaining(
      "-p shop --profile '*' --env-file '/srv/my shop/live.env' -f '/srv/my shop/compose.yaml' -f '/srv/my shop/live.yaml' -f - up",
    ),
    note: expect.stringContaining('variables'),
  });
});

it('the command for a link replaces no file', () => {
  const folder = mkdtempSync(`${tmpdir()}/way-back-`);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(`${folder}/orders`, 'data');
  const command = wayBackAfter(swapOf('/srv/shop/orders', '/srv/shop'))?.command ?? '';
  expect(command).toContain('ln -sfn');
  execFileSync('sh', ['-c', `${command.replaceAll('/srv/shop', '"$0"')} || true`, folder]);
  expect(readFileSync(`${folder}/orders`, 'utf8')).toBe('data');
});
