/** Runs the commands of docs/start/hosts.md on machines with a real systemd and sshd. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { buildPackages } from '../../../scripts/packaging/build.mjs';
import { canMakeNamespaces } from '../../hosts/incidents/fleet/namespace.ts';
import { InstallPage, ntfyProgram } from '../../support/install-page.ts';
import { isInstalled } from '../../support/installed.mjs';
import { Containers } from './containers.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const canRun = canMakeNamespaces && isInstalled('apt-get') && process.arch === 'x64';
const hosts = ['web-1', 'web-2', 'web-3', 'web-4'];
const poll = { timeout: 120_000, interval: 2_000 };

it.runIf(canRun)('the page about hosts leads to four hosts and a message', { timeout: 900_000 }, async () => {
  // The machines have dpkg, but none of the state of apt.
  const page = new InstallPage(['start/hosts.md', 'monitor/notifications.md#On hosts'], {
    'https://ntfy.sh': 'http://laptop:9099',
    'sudo ': '',
    'apt install': 'dpkg -i',
  });
  const scratch = mkdtempSync(join(tmpdir(), 'starling-manual-'));
  onTestFinished(() => rmSync(scratch, { recursive: true, force: true }));
  const shared = join(scratch, 'shared');
  mkdirSync(shared);
  writeFileSync(join(shared, 'ntfy.cjs'), ntfyProgram('/root/messages'));
  const packed = await promisify(execFile)('npm', ['pack', '--silent', '--pack-destination', scratch], { cwd: root });
  buildPackages({ tarball: join(scratch, packed.stdout.trim()), processor: 'x64', folder: shared, isCompressed: true });
  const machines = await Containers.start(join(scratch, 'machines'), shared, [...hosts, 'laptop']);
  onTestFinished(() => machines.stop());

  const installPackage = page.take(/\.deb$/);
  await Promise.all(hosts.map((host) => machines.run(host, `cd /mnt; ${installPackage}`)));
  await machines.run('laptop', `cd /mnt; ${page.take(/\/opt\/starling/)}`);
  await machines.run('laptop', 'setsid -f /opt/starling/bin/node /mnt/ntfy.cjs >/dev/null 2>&1');

  expect(await machines.run('laptop', page.take(/^starling (?:init|invite|sign-in)/))).toContain('#sign-in=');
  await machines.run('laptop', 'ssh web-4 "cat >web-4.invitation" <web-4.invitation');
  await machines.run('web-4', page.take(/^starling join/));
  const status = `${page.take(/^starling status/)} || true`;
  for (const host of hosts) await expect.poll(() => machines.run('laptop', status), poll).toContain(host);
  await machines.run('laptop', page.take(/^starling (?:receivers|notify test)/));
  expect(await machines.run('laptop', 'cat messages')).toMatch(/test/i);
  const { stdout, stderr } = await machines.try('laptop', page.take(/^starling doctor/));
  expect(stdout, stderr).toMatch(/^Watched: .*\nMessages: \d machines send to ntfy/);
  // These machines have no npm. install.test.ts installs the tarball.
  expect(page.remaining.filter((line) => !line.includes('npm install --global'))).toEqual([]);
});
