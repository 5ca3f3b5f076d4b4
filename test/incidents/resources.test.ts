/** Faults that no namespace can stage: real nodes read them from made-up /proc and /sys trees. All are staged at once. */
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { resourceCauses } from '../../services/features/src/resources/causes.js';
import { eventually } from '../support/eventually.js';
import { Fleet, incident } from './fleet/fleet.js';
import type { Host } from './fleet/host.js';

type Files = Readonly<Record<string, string>>;

const tree = '/srv/tree';
const memoryAt = (share: number): Files => ({
  'proc/meminfo': `MemTotal: 8000000 kB\nMemAvailable: ${Math.round(8e6 * Math.max(0.01, 1 - share))} kB\n`,
});
/** The counters of one busy CPU, of whose time the hypervisor has withheld `stolenSeconds`. */
const cpuAt = (seconds: number, stolenSeconds: number): Files => ({
  'proc/stat': `cpu  ${Math.round(100 * (seconds - stolenSeconds))} 0 0 0 0 0 0 ${Math.round(100 * stolenSeconds)} 0 0\n`,
});
const healthy: Files = {
  ...memoryAt(0.62),
  'proc/uptime': '86400.00 0.00\n',
  'proc/sys/net/netfilter/nf_conntrack_count': '10\n',
  'proc/sys/net/netfilter/nf_conntrack_max': '1000\n',
  'sys/devices/system/edac/mc/mc0/ue_count': '0\n',
  'sys/class/net/bonding_masters': 'bond0\n',
  'sys/class/net/bond0/flags': '0x1403\n',
  'sys/class/net/bond0/bonding/slaves': 'eth0 eth1\n',
  'sys/class/net/eth0/bonding_slave/mii_status': 'up\n',
  'sys/class/net/eth1/bonding_slave/mii_status': 'up\n',
};

/** Replaces each file atomically, since the node may read it at any moment. */
function write(host: Host, files: Files): void {
  for (const [name, text] of Object.entries(files)) {
    const path = host.pathOf(`${tree}/${name}`);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(`${path}.new`, text);
    renameSync(`${path}.new`, path);
  }
}

incident('a memory leak, a kernel limit, CPU steal and hardware faults are one message each', async () => {
  const fleet = await Fleet.start({
    hosts: 3,
    senders: [1],
    settings: { STARLING_HOST_ROOT: tree, STARLING_EXPECTATIONS: 'false', STARLING_PROBES: 'false' },
    rules: Object.fromEntries(Object.entries(resourceCauses).flatMap(([name, { rule }]) => (rule ? [[name, {}]] : []))),
    prepare: (host) => write(host, { ...healthy, ...cpuAt(0, 0) }),
  });
  write(fleet.host(2), {
    // This share stays below the critical threshold, whose crossing would be a second message.
    'proc/sys/net/netfilter/nf_conntrack_count': '960\n',
    'sys/devices/system/edac/mc/mc0/ue_count': '2\n',
    'sys/class/net/eth1/bonding_slave/mii_status': 'down\n',
  });
  const startMs = performance.now();
  const timer = setInterval(() => {
    const seconds = (performance.now() - startMs) / 1_000;
    // Host 1 stays healthy: it loads one large file into its memory, and has a little steal.
    write(fleet.host(1), { ...memoryAt(seconds < 60 ? 0.62 : 0.85), ...cpuAt(seconds, 0.05 * seconds) });
    write(fleet.host(2), cpuAt(seconds, 0.6 * seconds));
    write(fleet.host(3), { ...memoryAt(0.62 + 0.001 * seconds), ...cpuAt(seconds, 0) });
  }, 500);
  onTestFinished(() => clearInterval(timer));

  const expected = [
    /^host-2: 9\d\.\d % of the kernel's limit of conntrack entries is in use/,
    /^host-2: Uncorrectable memory errors since the boot: 2/,
    /^host-2: bond0 has lost a link: eth1/,
    /^host-2: The hypervisor withheld \d+\.\d % of the CPU time/,
    /^host-3: memory will run out in about \d+ minutes/,
  ];
  const lines = () => fleet.messages.flatMap(({ text }) => text.split('\n'));
  const hasAll = () => expected.every((pattern) => lines().some((line) => pattern.test(line)));
  await eventually(() => `each fault has a message: ${lines().join('; ')}`, hasAll, 240_000, 1_000);
  await fleet.finalTexts();
  clearInterval(timer);
  expect(lines()).toHaveLength(expected.length);
});
