/** Findings of rules: their messages, their start, and their entries in the incident log. */
import { expect } from 'vitest';
import { hosts } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';
import { textFileFolder } from './rig/node.ts';
import { story } from './rig/story.ts';
import { toMs } from './rig/time.ts';

const queueRule = { metric: 'queue', above: 1, optional: true, text: 'The queue is full' };
const withQueueRule = { machines: hosts(3), policy: { rules: { 'queue-full': queueRule } } };
const setQueue = ({ files }: Machine, length: number): void =>
  files.write(`${textFileFolder}/queue.prom`, `queue ${length}\n`);

const metric = 'backup_last_success_timestamp_seconds';
const backupRule = { metric, measure: 'age', above: '25h', text: 'The backup is {value} old' };

story(
  'a backup job that no longer runs is one message, also across a restart of its node',
  { machines: hosts(3), policy: { rules: { 'backup-old': backupRule } }, warmUp: '10s' },
  async ({ fleet, untilFindings, expectMessages, starling }) => {
    const host = fleet.machine('host-2');
    const file = `${textFileFolder}/backup.prom`;
    const succeed = (hoursAgo: number): void =>
      host.files.write(file, `${metric} ${Math.floor(host.wallMs() / 1_000) - hoursAgo * 3_600}\n`);

    succeed(30);
    const [before] = await untilFindings(['host-2: The backup is 1 d 6 h old']);
    await expectMessages([/host-2: The backup is 1 d 6 h old/]);
    expect((await starling('rules', 'host-2')).output).toContain(
      `backup-old: age of ${metric} above 90000 (1 series)\n  warning   ${metric}: The`,
    );
    expect((await starling('rules', 'host-1')).output).toContain(
      `(no series)\n  doubtful  there is no metric ${metric}`,
    );

    host.node.stop();
    await fleet.run('3s');
    host.files.remove(file);
    host.node.start();
    await fleet.run('10s');
    const [after] = await untilFindings(['host-2: The backup is 1 d 6 h old']);
    expect(after?.since).toBe(before?.since);

    succeed(0);
    await expectMessages([/^Resolved: host-2 no longer has this problem.*: "The backup/]);
  },
);

story(
  'the start of a finding and its events stay where they are while the clock of its host is wrong',
  withQueueRule,
  async ({ fleet, untilFindings }) => {
    const stepping = fleet.machine('host-2');
    const startOn = (from: string): number =>
      Date.parse(fleet.findings(from).find(({ cause }) => cause === 'queue-full')?.since ?? '');
    setQueue(stepping, 2);
    await untilFindings(['host-2: The queue is full']);
    const startMs = startOn('host-1');

    stepping.clockOffsetMs = -toMs('30m');
    fleet.add({ name: 'late' });
    await fleet.run('2m');
    for (const from of ['host-1', 'late']) expect(fleet.findings(from).map(({ cause }) => cause)).toContain('clock');
    expect(startOn('host-1')).toBe(startMs);
    expect(Math.abs(startOn('late') - startMs)).toBeLessThan(2_000);
    for (const from of ['host-1', 'late', 'host-2']) {
      const { asOf, events } = await fleet.api('listEvents', { from });
      const agesMs = events.map(({ time }) => Date.parse(asOf.time) - Date.parse(time));
      expect(agesMs.length).toBeGreaterThan(0);
      expect(agesMs.filter((ageMs) => ageMs < -2_000 || ageMs > fleet.nowMs)).toEqual([]);
    }

    stepping.clockOffsetMs = 0;
    await untilFindings(['host-2: The queue is full']);
    expect(startOn('host-1')).toBe(startMs);
    expect(Math.abs(startOn('host-2') - startMs)).toBeLessThan(2_000);
  },
);

story(
  'a crash loop and a resolved finding are in the past of a node that has crashed since',
  withQueueRule,
  async ({ fleet, untilFindings, starling }) => {
    const observer = fleet.machine('host-1');
    setQueue(observer, 9);
    for (let crashes = 0; crashes < 2; crashes++) {
      fleet.machine('host-2').node.kill();
      await fleet.run('10s');
    }
    await untilFindings(['host-1: The queue is full', /^host-2: .* keeps crashing/]);
    setQueue(observer, 0);
    await untilFindings([/^host-2: .* keeps crashing/]);
    await fleet.run('2m');
    observer.node.kill();
    await fleet.run('20s');

    const { incidents } = await fleet.api('listIncidents', { query: { cause: 'queue-full' } });
    expect(incidents).toMatchObject([{ outcome: 'resolved', worstValue: 9, source: 'observed' }]);
    const { output } = await starling('incidents', incidents[0]?.id ?? '');
    expect(output).toMatch(/^host-1: The queue is full\n\nWhy +Threshold: above 1\n[^]*\nWhat to do +To change a rule/);
  },
);

const hardware = {
  '/proc/sys/net/netfilter/nf_conntrack_count': '10\n',
  '/proc/sys/net/netfilter/nf_conntrack_max': '1000\n',
  '/sys/devices/system/edac/mc/mc0/ue_count': '0\n',
  '/sys/class/net/bonding_masters': 'bond0\n',
  '/sys/class/net/bond0/flags': '0x1403\n',
  '/sys/class/net/bond0/bonding/slaves': 'eth0 eth1\n',
  '/sys/class/net/eth0/bonding_slave/mii_status': 'up\n',
  '/sys/class/net/eth1/bonding_slave/mii_status': 'up\n',
};

function write({ files }: Machine, texts: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(texts)) files.write(path, text);
}

story(
  'a memory leak, a kernel limit, CPU steal and hardware faults are announced once each',
  {
    machines: hosts(3, () => ({
      services: [{ name: 'worker', memoryBytes: 5e9, cpu: 3 }],
      prepare: (machine) => write(machine, hardware),
    })),
  },
  async ({ fleet }) => {
    const [healthy, broken, leaking] = fleet.machines as [Machine, Machine, Machine];
    // The healthy host loads one large file into its memory, and has a little steal.
    healthy.steal = 0.05;
    fleet.after('1m', () => (healthy.service('worker').memoryBytes = 7e9));
    broken.steal = 0.6;
    write(broken, {
      '/proc/sys/net/netfilter/nf_conntrack_count': '960\n',
      '/sys/devices/system/edac/mc/mc0/ue_count': '2\n',
      '/sys/class/net/eth1/bonding_slave/mii_status': 'down\n',
    });
    leaking.service('worker').leakedBytesPerSecond = 0.001 * leaking.memoryBytes;
    await fleet.run('5m');

    const announced = fleet.webhookBodies.flatMap(({ findings }) => findings.map(({ sentence }) => sentence));
    expect(announced.sort()).toEqual(
      [
        /^host-2: 9\d\.\d % of the kernel's limit of conntrack entries is in use/,
        /^host-2: The hypervisor withheld \d+\.\d % of the CPU time/,
        /^host-2: Uncorrectable memory errors since the boot: 2/,
        /^host-2: bond0 has lost a link: eth1/,
        /^host-3: memory will run out in about \d+ minutes/,
      ].map((pattern) => expect.stringMatching(pattern)),
    );
  },
);
