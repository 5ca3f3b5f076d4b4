import { renameSync, utimesSync } from 'node:fs';
import type { NodeStatus } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { completeFinding, finderViewOf } from '../../core/findings/finder.ts';
import type { Machine } from '../../machine/machine.ts';
import { formatState, parseState } from '../../../../telemetry/src/feature/state.ts';
import { addressesOf } from './addresses.ts';
import { typeDefinitions } from './change-types.ts';
import { withoutNames } from './journal.ts';
import type { MachineFacts } from './machine-facts.ts';
import { ChangingMachine, dpkgLines } from './machine.fixture.ts';
import { emptyObserverState, MachineObserver, type ObserverState } from './observer.ts';
import { withPrecedingChanges } from './preceding.ts';
import type { PresentThing } from './presence.ts';
import { type JournalEntry, journalKind, maxChanges } from './record.ts';
import { RunningWorkloads } from './running-workloads.ts';
import { journalFile } from './stored-journal.ts';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const startMs = Date.UTC(2026, 11, 22, 6);

let elapsedMs: number;
let clockErrorMs: number;
let bootedAtMs: number;
let facts: MachineFacts;
let ports: PresentThing[];
let machine: ChangingMachine;
let reader: Machine;
let workloads: RunningWorkloads;
let observer: MachineObserver;

const wallMs = (): number => startMs + elapsedMs + clockErrorMs;
const observe = (): void => {
  const running = reader.inventory(0).workloads();
  const lists = { workloads: running && workloads.list(running), ports, mounts: null, addresses: null };
  observer.observe({ monotonicMs: elapsedMs, wallMs: wallMs() }, lists);
};
const describeChange = (change: JournalEntry): string => typeDefinitions[change.type].describe(change);
const texts = (): string[] => observer.journal.changes.map(describeChange);

function startNode(state: ObserverState = emptyObserverState): void {
  const opened = machine.tree.open();
  reader = { ...opened, uptimeMs: () => elapsedMs - bootedAtMs };
  workloads = new RunningWorkloads(reader);
  observer = new MachineObserver(
    { machine: reader, facts: () => facts },
    parseState(journalFile, formatState(journalFile, state)),
  );
  observe();
}

function pass(durationMs: number, stepMs = 30_000): void {
  for (const endMs = elapsedMs + durationMs; elapsedMs < endMs; observe()) elapsedMs += stepMs;
}

/** Returns a finding about this machine that begins now, annotated with the changes that preceded it. */
function findingNow(): Finding | undefined {
  const time = new Date(wallMs()).toISOString();
  const journal = journalKind.encode({ isObserving: true, kernel: '', system: '', changes: observer.journal.changes });
  const view = finderViewOf({
    asOf: { node: 'a', name: 'a', time },
    nodes: [{ id: 'a', name: 'a', state: 'alive', labels: {} } as NodeStatus],
    record: (kind) => kind.decode(journal) ?? undefined,
  });
  const finding = completeFinding(
    {
      subject: 'a',
      cause: 'fault',
      severity: 'critical',
      phrases: ['fails', 'fail'],
      text: 'port 80 (nginx) fails',
      evidence: { service: 'nginx' },
      since: time,
    },
    view,
  );
  return withPrecedingChanges([finding], view)[0];
}

beforeEach(() => {
  elapsedMs = -hourMs;
  clockErrorMs = 0;
  bootedAtMs = -2 * hourMs;
  facts = { bootId: 'a', kernel: '6.8.0-51', name: 'db-1', version: '0.4.0', policy: '' };
  ports = [{ key: '5432', subject: '5432', detail: 'postgres' }];
  machine = new ChangingMachine(wallMs);
  machine.startUnit('postgresql@16-main.service');
  machine.startUnit('nginx.service');
  elapsedMs = 0;
  startNode();
});
afterEach(() => machine.tree.remove());

describe('packages', () => {
  it('one run is one change, which names the package that runs here and counts the others', () => {
    for (const name of ['libpq5', 'curl-minimal', 'tzdata', 'postgresql-common', 'postgresql-16']) {
      machine.upgrade(name);
      pass(30_000);
    }
    expect(texts()).toEqual(['postgresql-16, curl-minimal and 3 more packages were upgraded']);
    expect(observer.journal.changes).toMatchObject([{ atMs: startMs, detail: '1.1-1' }]);
  });

  it('a removal and an installation are named although the same run upgrades another package', () => {
    machine.log(dpkgLines(wallMs(), 'remove', 'nginx', '1.22', '<none>'));
    machine.log(dpkgLines(wallMs(), 'install', 'ufw', '<none>', '0.36'));
    pass(30_000);
    machine.upgrade('tzdata');
    pass(30_000);
    expect(texts().sort()).toEqual(['nginx was removed', 'tzdata was upgraded', 'ufw was installed']);
  });

  it.each([-8, 0, 5.75])('a run is dated correctly on a machine whose time zone is %f hours from UTC', (hours) => {
    machine.upgrade('openssl', hours * hourMs);
    pass(30_000);
    expect(observer.journal.changes).toMatchObject([{ subject: 'openssl', atMs: startMs }]);
  });

  it('a run is found after the log was rotated, and after the node was stopped, and is listed once', () => {
    machine.upgrade('openssl');
    pass(10 * minuteMs);
    machine.rotateLog();
    machine.log(dpkgLines(wallMs(), 'install', 'htop', '<none>', '3.2'));
    pass(10 * minuteMs);
    machine.log(dpkgLines(wallMs(), 'remove', 'nano', '7.2', '<none>'));
    startNode(observer.state);
    startNode(observer.state);
    expect(texts()).toEqual(['openssl was upgraded', 'htop was installed', 'nano was removed']);
  });

  it.each([
    ['a pod leaves out the packages of its image', '', ['nano was upgraded']],
    ['a pod with the files of its host lists earlier runs', '/host', ['openssl was upgraded', 'nano was upgraded']],
  ])('%s', (_, root, expected) => {
    machine.upgrade('openssl');
    elapsedMs += 10 * minuteMs;
    const host = { ...reader.host, system: { ...reader.host.system, container: 'pod' as const } };
    observer = new MachineObserver({ machine: { ...reader, host, root }, facts: () => facts }, emptyObserverState);
    pass(10 * minuteMs);
    machine.upgrade('nano');
    observe();
    expect(texts()).toEqual(expected);
  });

  it('a log that only administrators can read still shows that packages were changed', () => {
    machine.upgrade('openssl');
    vi.spyOn(reader, 'read').mockReturnValueOnce('');
    const note = vi.spyOn(reader.reads, 'note');
    observe();
    expect(texts()).toEqual(['packages were changed']);
    expect(note).toHaveBeenCalledWith('the names of changed packages', '/var/log/dpkg.log cannot be read');
  });

  it('an old run keeps its date in a log that was copied today', () => {
    machine.log(dpkgLines(startMs - 72 * hourMs, 'upgrade', 'openssl', '1.0-1', '1.1-1'));
    pass(30_000);
    expect(observer.journal.changes).toMatchObject([{ subject: 'openssl', atMs: startMs - 72 * hourMs }]);
  });

  it.each(['/var/lib/rpm/rpmdb.sqlite', '/usr/lib/sysimage/rpm/Packages.db'])(
    'a machine without dpkg reports that its package database %s has changed',
    (database) => {
      machine.removeLog();
      machine.tree.write(database, 'a');
      pass(minuteMs);
      expect(texts()).toEqual([]);
      utimesSync(machine.tree.root + database, wallMs() / 1_000, wallMs() / 1_000);
      pass(minuteMs);
      expect(texts()).toEqual(['packages were changed']);
    },
  );
});

describe('units, containers and pods', () => {
  it('a restart between two scans is found, and a stop is dated by the last scan that saw the unit', () => {
    machine.startUnit('nginx.service');
    pass(minuteMs);
    machine.stopUnit('postgresql@16-main.service');
    pass(30_000);
    expect(texts()).toEqual(['nginx.service was restarted', 'postgresql@16-main.service stopped']);
    expect(observer.journal.changes[1]?.atMs).toBe(startMs + minuteMs);
  });

  it('an enabled unit counts at once, and a container after it has lived for ten minutes', () => {
    machine.enableUnit('redis.service');
    machine.startUnit('redis.service');
    machine.startGroup(`/system.slice/docker-${'ab'.repeat(32)}.scope`);
    pass(9 * minuteMs);
    expect(texts()).toEqual(['redis.service was started']);
    pass(2 * minuteMs);
    expect(texts().sort()).toEqual(['container abababababab was started', 'redis.service was started']);
  });

  it('a pod that is added or removed is no change', () => {
    const old = machine.startPod('shop/web-7d9c8b6f5d-x2x7k');
    startNode();
    machine.startPod('shop/web-56f4cb8d97-mm2lp');
    pass(15 * minuteMs);
    machine.tree.removeGroup(old);
    pass(minuteMs);
    expect(texts()).toEqual([]);
  });

  it('control groups that are unreadable for a while are no change', () => {
    const hierarchy = `${machine.tree.root}/sys/fs/cgroup`;
    renameSync(hierarchy, `${hierarchy}-hidden`);
    pass(minuteMs);
    renameSync(`${hierarchy}-hidden`, hierarchy);
    pass(minuteMs);
    expect(texts()).toEqual([]);
  });

  it('what starts during a boot is no change', () => {
    bootedAtMs = 0;
    startNode();
    machine.enableUnit('redis.service');
    machine.startUnit('redis.service');
    pass(15 * minuteMs);
    expect(texts()).toEqual([]);
  });

  it('fifty units that stop do not displace an upgrade', () => {
    const units = Array.from({ length: 50 }, (_, i) => `worker-${i}.service`);
    for (const unit of units) machine.enableUnit(unit);
    for (const unit of units) machine.startUnit(unit);
    startNode();
    machine.upgrade('containerd');
    pass(minuteMs);
    for (const unit of units) machine.stopUnit(unit);
    pass(30_000);
    expect(texts()).toHaveLength(maxChanges);
    expect(texts()[0]).toBe('containerd was upgraded');
  });
});

describe('routine', () => {
  const jobs: Readonly<Record<string, (minute: number) => () => void>> = {
    'a unit that cron starts': () => {
      machine.startUnit('report.service');
      return () => machine.stopUnit('report.service');
    },
    'a unit that cron starts again before a scan has seen it end': () => {
      machine.startUnit('report.service');
      return () => undefined;
    },
    'an enabled unit with a timer': () => {
      machine.enableUnit('backup.service');
      machine.tree.write('/usr/lib/systemd/system/backup.timer', '');
      machine.startUnit('backup.service');
      return () => machine.stopUnit('backup.service');
    },
    'a container': (minute) => {
      const path = `/system.slice/docker-${String(minute).padEnd(64, 'f')}.scope`;
      machine.startGroup(path);
      return () => machine.tree.removeGroup(path);
    },
    'the pod of a CronJob': (minute) => {
      const path = machine.startPod(`shop/report-${29_965_456 + minute}-x2x7k`);
      return () => machine.tree.removeGroup(path);
    },
    'a port': () => {
      ports.push({ key: '873', subject: '873' });
      return () => ports.pop();
    },
  };

  it.each(Object.entries(jobs))('%s, every minute, is never in the journal', (_name, run) => {
    const seen: string[] = [];
    for (let minute = 0; minute < 20; minute++) {
      const end = run(minute);
      pass(30_000);
      seen.push(...texts());
      end();
      pass(30_000);
      seen.push(...texts());
    }
    expect(seen).toEqual([]);
  });

  it.each(Object.entries(jobs))('%s, every minute, is named by none of 20 findings', (_name, run) => {
    const findings = Array.from({ length: 20 }, (_, minute) => {
      const end = run(minute);
      pass(30_000);
      const finding = findingNow();
      end();
      pass(30_000);
      return finding;
    });
    expect(findings.map((finding) => finding?.changes)).toEqual(Array.from({ length: 20 }, () => undefined));
    machine.startUnit('nginx.service');
    pass(30_000);
    expect(findingNow()?.changes).toMatchObject([{ text: 'nginx.service was restarted' }]);
  });

  it('deployments that restart a unit at irregular times are all listed', () => {
    const gapsMinutes = [95, 260, 130, 410, 83, 310, 180, 545, 120, 220];
    for (const gap of gapsMinutes) {
      machine.startUnit('nginx.service');
      pass(gap * minuteMs, gap * minuteMs);
    }
    expect(texts()).toHaveLength(gapsMinutes.length);
  });

  it('a daily restart with a random delay is routine', () => {
    for (const gap of [24 * 60 + 35, 24 * 60 - 20, 1]) {
      machine.startUnit('nginx.service');
      pass(gap * minuteMs, gap * minuteMs);
    }
    expect(texts()).toEqual([]);
  });

  it('a daily restart leaves the journal on its second day, and a restart at another time is listed', () => {
    for (let day = 0; day < 2; day++) {
      machine.startUnit('nginx.service');
      pass(day < 1 ? 24 * hourMs : 7 * hourMs, hourMs);
      startNode(observer.state);
    }
    expect(texts()).toEqual([]);
    machine.startUnit('nginx.service');
    pass(30_000);
    expect(texts()).toEqual(['nginx.service was restarted']);
  });
});

describe('facts of the machine', () => {
  it('a new kernel is dated by the boot, and a new name and version by the start of the node', () => {
    elapsedMs = 10 * minuteMs;
    bootedAtMs = 9 * minuteMs;
    facts = { bootId: 'b', kernel: '6.8.0-52', name: 'db-2', version: '0.5.0', policy: '5f0c2a91' };
    startNode(observer.state);
    expect(texts()).toEqual([
      'the machine was rebooted into kernel 6.8.0-52',
      'db-1 was renamed to db-2',
      'Starling 0.5.0 replaced 0.4.0',
      'a new policy was applied',
    ]);
    expect(observer.journal.changes[0]?.atMs).toBe(startMs + 9 * minuteMs);
  });

  it('a restart of the node alone is no change, and a reboot is one', () => {
    startNode(observer.state);
    expect(texts()).toEqual([]);
    facts = { ...facts, bootId: 'b' };
    startNode(observer.state);
    expect(texts()).toEqual(['the machine was rebooted']);
  });

  it('a clock step is a change, and the earlier changes keep their age', () => {
    machine.upgrade('chrony');
    pass(minuteMs);
    clockErrorMs = -2 * hourMs;
    pass(30_000);
    expect(texts()).toEqual(['chrony was upgraded', 'the clock was set 2 h 00 min back']);
    expect(wallMs() - (observer.journal.changes[0]?.atMs ?? 0)).toBe(90_000);
  });

  it('a suspend is no clock step', () => {
    clockErrorMs += hourMs;
    bootedAtMs -= hourMs;
    pass(minuteMs);
    expect(texts()).toEqual([]);
  });
});

it('a change of an address names only the interface, and a new temporary IPv6 address is no change', () => {
  const info = { netmask: '', mac: '', cidr: null, internal: false, scopeid: 0 };
  const listOf = (ipv6: string): PresentThing[] =>
    addressesOf({
      eth0: [
        { ...info, address: '192.0.2.7', family: 'IPv4' },
        { ...info, address: ipv6, family: 'IPv6' },
      ],
      veth12ab: [{ ...info, address: '10.0.0.1', family: 'IPv4' }],
    });
  expect(listOf('2001:db8:0:1:aa:bb:cc:dd')).toEqual(listOf('2001:db8:0:1::2'));
  expect(listOf('2001:db8::2').map(({ subject, detail }) => [subject, detail])).toEqual([
    ['eth0', undefined],
    ['eth0', undefined],
  ]);
});

it('a node that hides consumers hides the names of packages, units and programs', () => {
  machine.upgrade('openssl');
  machine.upgrade('libssl3');
  machine.startUnit('nginx.service');
  ports = [];
  pass(30_000);
  const hidden = observer.journal.changes.map(withoutNames);
  expect(hidden.map(describeChange).sort()).toEqual([
    '2 packages were upgraded',
    'a service was restarted',
    'port 5432 stopped listening',
  ]);
  expect(JSON.stringify(hidden)).not.toMatch(/ssl|nginx|postgres|1\.1/);
});

it.each(['', '{}', 'null', '{"journal":"zz","occurrences":{},"facts":null,"packages":null}'])(
  'the stored text %j is reported as damaged',
  (text) => expect(() => parseState(journalFile, text)).toThrow(),
);
