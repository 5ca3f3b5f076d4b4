/** The scan on a real file system. No program can backdate `ctime`, so the rig reports the settled files as old. */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { Host } from '../../../../telemetry/src/machine/host.ts';
import { openFiles, openSystemHost } from '@starling/telemetry/machine';
import { openMachine } from '../../machine/machine.ts';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { toListedChange } from './change-types.ts';
import { describeChangedFiles } from './file-changes.ts';
import { FileScan } from './file-scan.ts';
import { GoodProbes } from './good-probes.ts';
import { MachineJournal, withoutNames } from './journal.ts';
import { LocalFiles, scanLimits } from './local-files.ts';
import { type JournalEntry, makeChange } from './record.ts';
import { RoutineFiles } from './routine-files.ts';
import { wayBackOf } from './way-back.ts';

const dayMs = 86_400_000;
const textOf = (change: JournalEntry): string => toListedChange({ ...change, node: 'a', signer: 'a' }, String).text;

/** Returns the way back from each change, for a site whose probes have passed until ten seconds ago. */
function waysBackOf(entries: readonly JournalEntry[]): ReturnType<typeof wayBackOf>[] {
  const probes = new GoodProbes([[{ firstMs: Date.now() - dayMs, lastMs: Date.now() - 10_000, maxPauseMs: 60_000 }]]);
  const changes = entries.map((entry) => ({ ...entry, node: 'a', signer: 'a' }));
  return changes.map((change) => wayBackOf(change, changes, probes));
}

/** Returns a machine whose files lie in a temporary folder, and whose unit `shop` has the given properties. */
function openRig(properties = '') {
  const folder = mkdtempSync(join(tmpdir(), 'starling-scan-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const system = openSystemHost();
  const touched: string[] = [];
  const oldCtimesMs = new Map<string, number>();
  const oldMtimesMs = new Map<string, number | undefined>();
  const state = { mounts: '1 0 8:1 / / rw - ext4 /dev/sda1 rw\n', isSettling: false };
  const host: Host = {
    ...system,
    read: (path) => (path === '/proc/self/mountinfo' ? state.mounts : system.read(folder + path)),
    readAsync: (path) => system.readAsync(folder + path),
    stat: (path) => system.stat(folder + path),
    listDirectories: (path) => system.listDirectories(folder + path),
    watch: (path, onChange) => system.watch(folder + path, onChange),
    run: async () => `Id=shop.service\n${properties}`,
    listAsync: (path) => system.listAsync(folder + path),
    inspect: async (path) => {
      touched.push(path);
      const status = await system.inspect!(folder + path);
      if (state.isSettling) oldCtimesMs.set(path, status.ctimeMs);
      if (state.isSettling) oldMtimesMs.set(path, status.mtimeMs);
      const aged = (timeMs = 0, oldMs = -1): number => (timeMs === oldMs ? timeMs - 60 * dayMs : timeMs);
      const mtimeMs = aged(status.mtimeMs, oldMtimesMs.get(path));
      return { ...status, ctimeMs: aged(status.ctimeMs, oldCtimesMs.get(path)), mtimeMs };
    },
  };
  const clock = { now: () => ({ wallMs: Date.now(), monotonicMs: 0 }) };
  const write = (...paths: string[]): void => {
    for (const path of paths) {
      mkdirSync(dirname(folder + path), { recursive: true });
      writeFileSync(folder + path, 'password=hunter2');
    }
  };
  const link = (path: string, target: string): void => {
    symlinkSync(target, `${folder}/next`);
    renameSync(`${folder}/next`, folder + path);
  };
  write('/run/systemd/system/x', '/etc/hosts');
  const machine = openMachine(openFiles({ host, root: '', clock, scheduler: new VirtualTime().scheduler }));
  const fileScan = new FileScan(machine);
  const scan = () => fileScan.scan(['shop.service']);
  /** Returns once the file system's clock has moved on by more than a millisecond. */
  const tick = (): void => {
    write('/tick');
    const startMs = statSync(`${folder}/tick`).ctimeMs;
    while (statSync(`${folder}/tick`).ctimeMs <= startMs + 1) write('/tick');
  };
  /** Makes all present files 60 days old, and returns once the file system's clock has ticked. */
  const settle = async (): Promise<void> => {
    state.isSettling = true;
    await scan();
    state.isSettling = false;
    tick();
  };
  const texts = async (): Promise<string[]> => (await scan()).changes.map(textOf).sort();
  return { folder, machine, state, touched, write, link, tick, scan, settle, texts };
}

it('the scan names edited, closed and removed files, joins a batch, and leaves out what programs write', async () => {
  const rig = openRig(
    'WorkingDirectory=!/opt/shop\nExecStart={ path=/bin/shop ; argv[]=/bin/shop -D /var/lib/shop ; }\n',
  );
  rig.write(
    '/etc/shop/secret.yml',
    '/etc/nginx/sites/old',
    '/etc/nginx/sites/kept',
    '/opt/shop/a.js',
    '/var/lib/shop/1',
  );
  await rig.settle();
  expect(await rig.texts()).toEqual([]);

  rig.write('/etc/hosts', '/etc/.hosts.swp', '/etc/ld.so.cache', '/var/lib/shop/1', '/opt/shop/log/today');
  rig.write(...Array.from({ length: 50 }, (_, i) => `/opt/shop/lib/${i % 5}/${i}.js`));
  chmodSync(`${rig.folder}/etc/shop/secret.yml`, 0o000);
  rmSync(`${rig.folder}/etc/nginx/sites/old`);
  expect(await rig.texts()).toEqual([
    '/etc/hosts was changed',
    '/etc/shop/secret.yml was touched',
    '50 files in /opt/shop/lib were changed',
    'the folder /etc/nginx/sites was changed',
  ]);

  const journal = new MachineJournal();
  for (const change of (await rig.scan()).changes) journal.add(change);
  const { changes } = journal;
  for (const change of (await rig.scan()).changes) journal.add(change);
  expect(journal.changes).toBe(changes);
  expect(JSON.stringify(changes.map(withoutNames))).not.toMatch(/etc|shop/);
});

it('an installation that writes all over /etc is one change', async () => {
  const rig = openRig();
  await rig.settle();
  rig.write(...[0, 1, 2, 3, 4, 5].map((level) => `/etc/rc${level}.d/S01shop`));
  expect(await rig.texts()).toEqual(['6 files in /etc were changed']);
});

it('an edit before a restart is not swallowed by an earlier installation whose files that restart reads too', () => {
  const file = (path: string, ctimeMs: number, appliedAtMs?: number) => ({
    path,
    root: dirname(path),
    type: 'file' as const,
    size: 1,
    unit: '',
    ctimeMs,
    ...(appliedAtMs && { appliedAtMs }),
  });
  const files = [
    ...Array.from({ length: 100 }, (_, i) => file(`/etc/${i}/settings`, 1_000)),
    file('/etc/shop/plugins', 2_000, 241_000),
    file('/etc/shop/themes', 2_000, 241_000),
    file('/etc/shop/database', 240_000, 241_000),
  ];
  const journal = new MachineJournal();
  for (const change of describeChangedFiles(files, String)) journal.add(change);
  expect(journal.changes.map((change) => [textOf(change), change.endMs])).toEqual([
    ['100 files in /etc were changed', undefined],
    ['2 files in /etc/shop were changed', 241_000],
    ['/etc/shop/database was changed', 241_000],
  ]);
});

it('a swapped link is one change, whose way back is the former target while that target exists', async () => {
  const rig = openRig('WorkingDirectory=/srv/shop/current\n');
  rig.write('/srv/shop/releases/41/main.js');
  rig.link('/srv/shop/current', 'releases/41');
  await rig.settle();
  rig.write('/srv/shop/releases/42/main.js');
  rig.link('/srv/shop/current', 'releases/42');

  const { changes } = await rig.scan();
  expect(changes.map(textOf)).toEqual(['/srv/shop/current now points to releases/42']);
  expect(waysBackOf(changes)).toMatchObject([
    { command: 'test -d /srv/shop/releases/41 && test -L /srv/shop/current && ln -sfn releases/41 /srv/shop/current' },
  ]);
  rmSync(`${rig.folder}/srv/shop/releases/41`, { recursive: true });
  expect(waysBackOf((await rig.scan()).changes)).toMatchObject([
    { command: 'ls -lt /srv/shop/releases', isHistory: true },
  ]);
});

it.each([
  ['one bad release', ['42']],
  ['two bad releases', ['42', '43']],
  ['a rollback by somebody else, and another bad release', ['42', '41', '43']],
  ['a rollback by somebody else to a bad release', ['42', '43', '42']],
])('the way back from %s repairs the site, also when it runs twice or late', async (_case, releases) => {
  const rig = openRig();
  rig.write('/srv/shop/releases/41/index.html');
  rig.link('/srv/shop/current', 'releases/41');
  await rig.settle();
  const journal = new MachineJournal();
  const offered = async (): Promise<string[]> => {
    for (const change of (await rig.scan()).changes) journal.add(change);
    return [...new Set(waysBackOf(journal.changes).flatMap((wayBack) => wayBack?.command ?? []))];
  };
  const deploy = (release: string): Promise<string[]> => {
    rig.tick();
    mkdirSync(`${rig.folder}/srv/shop/releases/${release}`, { recursive: true });
    rig.link('/srv/shop/current', `releases/${release}`);
    return offered();
  };
  const visit = (): string => readFileSync(`${rig.folder}/srv/shop/current/index.html`, 'utf8');
  let commands: string[] = [];
  for (const release of releases) commands = await deploy(release);
  expect(commands).toHaveLength(1);
  expect(visit).toThrow('ENOENT');
  const run = (): unknown =>
    spawnSync('sh', ['-c', commands.join().replaceAll(' /srv/', ` ${rig.folder}/srv/`)]).status;

  rig.tick();
  expect([run(), visit(), run(), visit()]).toEqual([0, 'password=hunter2', 0, 'password=hunter2']);
  expect(await offered()).toEqual([]);
  rig.write('/srv/shop/releases/44/index.html');
  await deploy('44');
  rmSync(`${rig.folder}/srv/shop/releases/41`, { recursive: true });
  expect([run(), visit()]).toEqual([1, 'password=hunter2']);
});

it('a renewed certificate behind a link is no release, and has no way back', async () => {
  const rig = openRig();
  rig.write('/opt/tls/1.pem', '/opt/tls/2.pem');
  rig.link('/opt/tls/site.pem', '1.pem');
  await rig.settle();
  rig.link('/opt/tls/site.pem', '2.pem');
  expect(waysBackOf((await rig.scan()).changes)).toEqual([undefined]);
});

it.each([
  ['chown -R "$(id -u)" shop', '29 files in /srv/shop were touched'],
  ['cp -al shop ../backup', '29 files in /srv/shop were touched'],
])('after `%s`, the one edited file is still named, and first', async (script, touched) => {
  const rig = openRig('WorkingDirectory=/srv/shop\n');
  rig.write(...Array.from({ length: 30 }, (_, i) => `/srv/shop/${i}.php`));
  await rig.settle();
  rig.write('/srv/shop/7.php');
  rig.tick();
  execFileSync('sh', ['-c', script], { cwd: `${rig.folder}/srv` });
  const { changes } = await rig.scan();
  expect(changes.map(textOf)).toEqual(['/srv/shop/7.php was changed', touched]);
  expect(changes.map(({ units }) => units)).toEqual([['shop.service'], ['shop.service']]);
});

it('a link in /etc that is made anew with the same target is only touched', async () => {
  const rig = openRig();
  rig.link('/etc/motd', 'static/motd');
  rig.link('/etc/static', '/nix/1');
  await rig.settle();
  rig.link('/etc/motd', 'static/motd');
  rig.link('/etc/static', '/nix/2');
  expect(await rig.texts()).toEqual(['/etc/motd was touched', '/etc/static was changed']);
});

it('a full journal drops touched files before an edited file', () => {
  const journal = new MachineJournal();
  journal.add(makeChange('edited', 1, '/etc/hosts'));
  for (let i = 0; i < 60; i++) journal.add(makeChange('touched', 2 + i, `/srv/${i}`));
  expect(journal.changes[0]?.subject).toBe('/etc/hosts');
});

it('a scan names the folder of a service that it leaves out because FUSE provides that folder', async () => {
  const rig = openRig('WorkingDirectory=/mnt/user/shop\n');
  rig.write('/mnt/user/shop/main.js');
  rig.state.mounts += '2 1 0:9 / /mnt/user rw - fuse.shfs shfs rw\n';
  expect((await rig.scan()).gap).toBe('/mnt/user is on a network or FUSE file system');
});

it('a changed file that a container mounts belongs to that container, but the data of the container is left out', async () => {
  const rig = openRig();
  const Mounts = [
    { Type: 'bind', Source: '/home/greta/shop/nginx.conf', Destination: '/etc/nginx/nginx.conf' },
    { Type: 'bind', Source: '/etc/hosts', Destination: '/host/etc/hosts' },
    { Type: 'bind', Source: '/srv/mysql', Destination: '/var/lib/mysql' },
  ];
  const list = [{ Id: 'a', Names: ['/proxy'], ImageID: 'b', State: 'running', Status: '', Mounts }];
  rig.machine.host.askEngine = async (_address, _path, onLine) => Buffer.from(onLine ? '' : JSON.stringify(list));
  await rig.machine.engine.start('unix:///docker.sock');
  await rig.settle();
  rig.write('/home/greta/shop/nginx.conf', '/srv/mysql/ibdata1');
  expect(await rig.texts()).toEqual(['a file of proxy was changed']);
  rig.write('/etc/hosts');
  const owners = (await rig.scan()).changes.map(({ subject, units }) => [subject, units]);
  expect(Object.fromEntries(owners)).toEqual({ '/etc/hosts': undefined, '/home/***': ['container proxy'] });
});

it('no path below a home folder, and no address or token in a name, enters the journal', async () => {
  const rig = openRig('EnvironmentFiles=/home/greta/shop/.env (ignore_errors=no)\n');
  await rig.settle();
  rig.write('/home/greta/shop/.env', '/etc/peers/192.0.2.7.conf', '/etc/keys/x81KqP0zR7vT2mQ9');
  expect(await rig.texts()).toEqual([
    '/etc/keys/*** was changed',
    '/etc/peers/ADDRESS.conf was changed',
    'a file of shop was changed',
  ]);
  expect(JSON.stringify(await rig.scan())).not.toMatch(/greta|hunter2/);
});

it('the scan touches no network mount, not even through a link, and survives a circle of links', async () => {
  const rig = openRig('WorkingDirectory=/srv/shop/current\nEnvironmentFiles=/srv/circle\n');
  rig.write('/mnt/nfs/shop/main.js', '/etc/shared/file', '/srv/shop/notes');
  rig.link('/srv/shop/current', '../../mnt/nfs/shop');
  rig.link('/srv/circle', 'circle');
  rig.state.mounts += '2 1 0:9 / /mnt/nfs rw - nfs4 nas:/ rw\n3 1 0:8 / /etc/shared rw - fuse.sshfs nas:/ rw\n';
  await rig.scan();
  expect(rig.touched).toContain('/mnt');
  expect(rig.touched.filter((path) => /nfs|shared/.test(path))).toEqual([]);

  rig.state.mounts = '';
  expect(await rig.scan()).toEqual({ changes: [], gap: 'the table of mounts cannot be read' });
});

it('the scan reads the command line of a service without a blocking call', async () => {
  const rig = openRig('MainPID=42\n');
  rig.write('/opt/shop/shop.ini', '/proc/42/cmdline');
  writeFileSync(`${rig.folder}/proc/42/cmdline`, 'shop\0--config=/opt/shop/shop.ini\0');
  const read = vi.spyOn(rig.machine.host, 'read');
  expect(await rig.texts()).toContain('/opt/shop/shop.ini was changed');
  expect(read.mock.calls.join()).not.toContain('cmdline');
});

it('a link reveals no path below a home folder, also if /home is itself a link', async () => {
  const rig = openRig('WorkingDirectory=/home/greta/shop/current\nEnvironmentFiles=/home/greta/diary.env\n');
  rig.write('/mnt/users/greta/diary.env', '/mnt/users/greta/shop/autumn/a', '/mnt/users/greta/shop/winter/a', '/srv/a');
  rig.link('/home', 'mnt/users');
  const deploy = (release: string): void => {
    rig.link('/mnt/users/greta/shop/current', release);
    rig.link('/srv/shop', `../home/greta/shop/${release}`);
  };
  deploy('autumn');
  await rig.settle();
  deploy('winter');
  rig.write('/home/greta/diary.env');
  const { changes } = await rig.scan();
  expect(changes.map(textOf).sort()).toEqual([
    '/srv/shop now points to /home/***',
    'a file of shop was changed',
    'a link was swapped',
  ]);
  expect(JSON.stringify(changes)).not.toMatch(/greta|diary|autumn|winter/);
});

it('a link that keeps its target is no new release, and hides no change in its release', async () => {
  const rig = openRig('WorkingDirectory=/srv/shop/current\n');
  rig.write('/srv/shop/releases/42/main.js');
  rig.link('/srv/shop/current', 'releases/42');
  await rig.settle();
  rig.link('/srv/shop/current', 'releases/42');
  chmodSync(`${rig.folder}/srv/shop/releases/42/main.js`, 0o000);
  expect(await rig.texts()).toEqual(['/srv/shop/releases/42/main.js was touched']);
});

it('a rotated log or a pid file is no change of its folder', async () => {
  const rig = openRig('WorkingDirectory=/opt/shop\n');
  rig.write('/opt/shop/main.js', '/opt/shop/shop.log');
  await rig.settle();
  renameSync(`${rig.folder}/opt/shop/shop.log`, `${rig.folder}/opt/shop/shop.log.1`);
  rig.write('/etc/agent.pid');
  expect(await rig.texts()).toEqual([]);
});

it('a folder that gets a new file every few seconds holds data', () => {
  const common = { type: 'file', size: 1, root: '/opt/shop', unit: '' } as const;
  const files = Array.from({ length: 200 }, (_, i) => ({ ...common, path: `/opt/shop/in/${i}`, ctimeMs: 5_000 * i }));
  expect(describeChangedFiles(files, String)).toEqual([]);
  expect(describeChangedFiles(files.slice(0, 9), String).map(textOf)).toEqual(['9 files in /opt/shop/in were changed']);
});

it('a scan that cannot read /etc says so', async () => {
  const rig = openRig();
  expect((await rig.scan()).gap).toBeNull();
  rig.state.mounts = '1 0 0:9 / / rw - virtiofs root rw\n';
  expect(await rig.scan()).toEqual({ changes: [], gap: '/etc cannot be listed, or is not on a local file system' });
});

it('a scan of an endless tree ends at its limit, and says so', async () => {
  const { machine } = openRig();
  const inspect = async () => ({ type: 'folder', ctimeMs: 0, size: 0 }) as const;
  const files = new LocalFiles({ ...machine, host: { ...machine.host, inspect, listAsync: async () => ['a', 'b'] } });
  expect((await files.walk('/etc', { maxEntries: Infinity })).length).toBeLessThan(scanLimits.calls);
  expect(files.gap).toBe('a scan reads at most 15000 files');
});

it.each<[string, number[], number[], boolean]>([
  ['a job writes it every five minutes', [0, 300, 604], [7, 7, 7], true],
  ['the node has missed a run of the job', [0, 60, 120, 240], [], true],
  ['a person edits it three times', [0, 300, 420], [7, 7, 7], false],
  ['a person edits it between two runs of a job', [0, 60, 120, 180, 240, 300, 360, 385], [], false],
  ['a run of the job brings another size', [0, 300, 600], [7, 7, 9], false],
  [
    'it is rewritten every ten seconds with any size',
    [0, 10, 30, 40, 60, 70, 130, 150],
    [7, 7, 7, 7, 7, 7, 7, 9],
    true,
  ],
  ['it changes irregularly all the time', [0, 50, 130, 170, 290, 330, 400, 420], [], true],
])('if %s, a file is routine or not', (_case, seconds, sizes, isRoutine) => {
  const routine = new RoutineFiles();
  for (const [index, second] of seconds.entries())
    routine.note({ path: '/etc/x', type: 'file', ctimeMs: 1_000 * second, size: sizes[index] ?? 7 }, 1_000 * second);
  expect(routine.isRoutine('/etc/x')).toBe(isRoutine);
  expect(routine.followedPaths(dayMs)).toEqual([]);
});

it.each([
  ['Type=simple', ['shop.service']],
  ['Type=oneshot\nRemainAfterExit=yes', ['shop.service']],
  ['Type=oneshot\nRemainAfterExit=no', []],
])('a way back restarts a service, but runs no job again: %j', async (type, restarts) => {
  const reload = `ExecReload={ start_time=[Mon ${new Date(Date.now() + 30_000).toISOString().slice(0, 19).replace('T', ' ')} UTC] }`;
  const rig = openRig(`WorkingDirectory=/srv/shop/current\n${type}\n${reload}\n`);
  rig.write('/srv/shop/releases/41/main.js', '/srv/shop/releases/42/main.js');
  rig.link('/srv/shop/current', 'releases/41');
  await rig.settle();
  rig.link('/srv/shop/current', 'releases/42');
  expect((await rig.scan()).changes.find(({ type }) => type === 'linked')?.transition?.restarts).toEqual(restarts);
});
