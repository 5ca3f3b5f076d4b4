/** A mute stops the messages about one finding for good, and hides no harm. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { OperatorFolder } from '../../services/cli/src/hosts/operator-folder.ts';
import { cluster } from '../protocol/simulator/src/toy-crypto.ts';
import { runCommand } from './rig/command-line.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';

it('a muted service stays visible and silent, and is still named as the cause of a failing check', async () => {
  const folder = new OperatorFolder(mkdtempSync(join(tmpdir(), 'starling-mutes-')));
  onTestFinished(() => rmSync(folder.path, { recursive: true }));
  await folder.create(cluster, ['host-1:9740']);
  // With one machine, a command need not wait for other nodes while the virtual time stands still.
  const settings = { STARLING_OPERATOR_KEYS: folder.signer().id };
  const fleet = await Fleet.start({ machines: hosts(1, () => ({ services: [nginx], settings })), warmUp: '12m' });
  const host = fleet.machine('host-1');
  const run = async (...args: string[]): Promise<string> =>
    (await runCommand(host, [...args, '--dir', folder.path])).output;
  const crash = async (): Promise<void> => {
    host.service('nginx').kill();
    await fleet.run('2m');
  };
  const recover = async (): Promise<void> => {
    host.service('nginx').start();
    await fleet.run('12m');
  };

  await crash();
  await recover();
  expect(fleet.takeTexts()).toHaveLength(2);
  const [incident] = (await fleet.api('listWholeIncidents')).incidents;
  const name = 'unit-failed-nginx-service-host-1';
  const withoutKey = await runCommand(host, ['mute', incident?.id ?? '', '--dir', folder.file('none')]);
  expect(withoutKey).toEqual({
    code: 1,
    output: expect.stringContaining('starling mute --rule unit-failed:nginx.service,port-closed:80 --machine host-1\n'),
  });
  expect(await run('mute', '--rule', 'overloded')).toMatch(/did you mean overloaded\?\nNothing was changed/);
  expect(await run('mute', incident?.id ?? '', '--reason', 'a test server')).toMatch(
    new RegExp(`^\\+ +${name}: .*applied by 1 of 1.*mute remove ${name}\n$`, 'ms'),
  );

  await crash();
  expect(fleet.takeTexts()).toEqual([expect.stringContaining(`Warning: the mute ${name} was added`)]);
  expect((await runCommand(host, ['status'])).output).toMatch(/nginx.*muted for good \(a test server\)/s);
  expect(await run('mute', 'list')).toMatch(/on host-1 +2 +a test server\n$/);
  await recover();

  await run('check', 'add', 'shop', 'http://host-1/');
  await fleet.run('2m');
  await crash();
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: (?=.*nginx)(?=.*shop)/s)]);

  writeFileSync(folder.file('older.yaml'), 'checks:\n');
  expect(await run('apply', folder.file('older.yaml'), '--dry-run')).toContain(
    `The policy keeps the check shop, and the mute ${name}, which`,
  );
  await recover();
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved/)]);

  await run('check', 'remove', 'shop');
  await crash();
  expect(fleet.takeTexts()).toEqual([]);
  await run('mute', 'remove', name);
  await fleet.run('6m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: .*nginx/)]);
});

it('a muted warning sends a message when it becomes critical', async () => {
  const fleet = await Fleet.start({
    machines: hosts(1),
    policy: {
      mutes: { disk: { rule: ['filesystem-full:/', 'filesystem-filling', 'running-out'], severity: 'warning' } },
    },
    warmUp: '1m',
  });
  const disk = fleet.machine('host-1').mount('/');
  disk.usedBytes = 0.92 * disk.sizeBytes;
  await fleet.run('3m');
  expect(fleet.findings()).toContainEqual(expect.objectContaining({ cause: 'filesystem-full', isQuiet: true }));
  const { incidents } = await fleet.api('listIncidents');
  expect(incidents.find(({ finding }) => finding.cause === 'filesystem-full')?.finding.quietReasons).toEqual(['muted']);
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: the mute disk was added/)]);
  disk.usedBytes = 0.995 * disk.sizeBytes;
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: .*full/)]);
});
