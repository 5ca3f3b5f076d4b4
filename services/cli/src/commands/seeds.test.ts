import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seedListCodec, seedsKind } from '@starling/telemetry/kinds';
import { expect, it, onTestFinished } from 'vitest';
import { runInProcess } from '../../../../test/support/command-in-process.ts';
import { serveForTest } from '../../../../test/support/receiver-imitations.ts';
import { OperatorFolder } from '../hosts/operator-folder.ts';
import { hostOfDestination } from '../hosts/seeds.ts';

it('each call retires all earlier seeds, and changes the seeds of later invitations', async () => {
  const folder = new OperatorFolder(mkdtempSync(join(tmpdir(), 'starling-seeds-')));
  onTestFinished(() => rmSync(folder.path, { recursive: true }));
  await folder.create('starling', ['web-1:9740', 'web-2:9740']);
  const asOf = { node: 'ab'.repeat(32), name: 'web-3', time: '2027-01-01T00:00:00.000Z' };
  let entries = '';
  const url = await serveForTest((request, response) => {
    entries = new URL(request.url ?? '', 'http://gateway').searchParams.get('entry') ?? entries;
    response.end(JSON.stringify({ asOf, seeds: [], entries }));
  });
  const replace = (seeds: string) => runInProcess(['seeds', seeds, '--url', url, '--dir', folder.path]);

  await replace('web-2,web-7');
  expect(await replace('web-8')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('The seeds are now web-8:9740.'),
  });
  expect((await replace('web 9:0')).code).not.toBe(0);

  const signed = seedsKind.decode(Buffer.from(entries, 'base64url'))?.map(({ value }) => seedListCodec.decode(value));
  expect(signed).toEqual([{ seeds: ['web-8:9740'], retired: ['web-2:9740', 'web-7:9740', 'web-1:9740'] }]);
  expect(folder.network().seeds).toEqual(['web-8:9740']);
});

it.each([
  ['root@web-1', 'web-1'],
  ['ssh://admin@192.0.2.1:2222', '192.0.2.1'],
  ['ssh://admin@[2001:db8::1]:2222', '[2001:db8::1]'],
  ['root@2001:db8::1', '[2001:db8::1]'],
])('the SSH destination %s stands in for a seed as %s', (destination, host) => {
  expect(hostOfDestination(destination)).toBe(host);
});
