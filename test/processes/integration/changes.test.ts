/** Real nodes, of which one sees a machine whose packages, units, pods and kernel the test changes. */
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { HistoryResponse } from '@starling/contract';
import type { ChangesResponse } from '@starling/monitor/api';
import { expect, it, onTestFinished } from 'vitest';
import { ChangingMachine } from '../../../services/monitor/src/past/changes/machine.fixture.ts';
import { noRules } from '../../support/cluster-process.ts';
import { storeYear } from '../../support/stored-past.ts';
import { type NodeProcess, ProcessNetwork } from './node-process.ts';
import { NotificationServer } from './notification-server.ts';
import { get, poll, starling } from './notifying-hosts.ts';

const changesAt = async (host: NodeProcess): Promise<string[]> =>
  (await get<ChangesResponse>(host, '/v1/changes'))?.changes.map(({ text }) => text) ?? [];

it('messages name what changed before a fault, and the journal and the year outlive their host', async () => {
  const [network, receiver] = await Promise.all([ProcessNetwork.open(), NotificationServer.open()]);
  const machine = new ChangingMachine(Date.now);
  onTestFinished(async () => {
    receiver.close();
    await network.close();
    machine.tree.remove();
  });
  const boot = (kernel: string, uptimeSeconds: number): void => {
    machine.tree.write('/proc/sys/kernel/osrelease', `${kernel}\n`);
    machine.tree.write('/proc/uptime', `${uptimeSeconds} 1.00\n`);
  };
  const rules = join(network.folder, 'rules.json');
  const textFiles = join(network.folder, 'metrics');
  const setQueue = (length: number): void => {
    writeFileSync(join(textFiles, 'next'), `queue{workload="shop/web",server="nginx"} ${length}\n`);
    renameSync(join(textFiles, 'next'), join(textFiles, 'queue.prom'));
  };
  const queue = { metric: 'queue', above: 10, text: 'The queue of {workload} is long' };
  writeFileSync(rules, JSON.stringify({ ...(JSON.parse(noRules) as object), queue }));
  mkdirSync(textFiles);
  setQueue(0);
  boot('6.8.0-51', 86_400);
  // The memory stays at 80 %, as in the stored year. A much lower value would make the rounding of the year coarser.
  machine.tree.write('/proc/meminfo', 'MemTotal: 8000000 kB\nMemAvailable: 1600000 kB\n');
  machine.startUnit('nginx.service');
  machine.startPod('shop/web-7d9c8b6f5d-x2x7k');

  const common = { STARLING_RULES: rules, STARLING_SAMPLE_INTERVAL: '1s', STARLING_API_PLAINTEXT: 'true' };
  const webhook = `http://127.0.0.1:${receiver.port}/secret-path?token=secret-token`;
  const sender = await network.start('web-1', [], { ...common, STARLING_NOTIFY: webhook });
  const witness = await network.start('web-2', [sender.address], common);
  const program = await network.prepare('db-1', [sender.address, witness.address], {
    ...common,
    STARLING_CHANGES: 'true',
    STARLING_HOST_ROOT: machine.tree.root,
    STARLING_TEXTFILES: textFiles,
  });
  storeYear(program.dataDir, Date.now());
  let database = network.run(program);
  await expect.poll(() => get(sender, '/v1/self'), poll).toMatchObject({ counts: { alive: 3 } });

  // The next regular scan is up to 30 s away, so the condition itself must cause the scan.
  machine.startUnit('nginx.service');
  machine.startPod('shop/web-56f4cb8d97-mm2lp');
  setQueue(15);
  await expect.poll(() => receiver.about('db-1', 'queue'), poll).toHaveLength(1);
  const [first] = receiver.about('db-1', 'queue');
  // A new pod is no change of its machine. Only the watchers of a cluster report rollouts.
  expect(first?.text).toMatch(
    /db-1: The queue .* is long, since .*\nThreshold: above .*\nChanged .* before, on db-1: nginx.service was restarted$/,
  );

  await database.kill('SIGTERM');
  boot('6.8.0-52', 0.01);
  database = network.run(program);
  await expect.poll(() => changesAt(sender), poll).toContain('the machine was rebooted into kernel 6.8.0-52');
  machine.upgrade('postgresql-16');
  await expect.poll(() => changesAt(sender), poll).toContain('postgresql-16 was upgraded');
  await expect
    .poll(() => get(sender, '/v1/nodes/db-1/records/year'), poll)
    .toMatchObject({ value: { stepMs: 86_400_000 } });
  await database.kill();
  await expect.poll(() => receiver.about('db-1', 'missing'), poll).not.toHaveLength(0);
  const death = receiver.about('db-1', 'missing').at(-1);
  // Time selects a change, so the upgrade of the same minute is named too.
  expect(death?.text).toContain(' before, on db-1: postgresql-16 was upgraded');
  expect(death?.text).toContain(' before, on db-1: the machine was rebooted into kernel 6.8.0-52');
  // The log names the receiver, but not the secrets in its address.
  await expect.poll(() => sender.output, poll).toContain('Notified: ');
  expect(sender.output + witness.output).not.toMatch(/secret-path|secret-token/);

  expect(await starling(sender, 'mark', 'deploy\n42')).toMatch(/^Marked "deploy 42" for the whole network at /);
  await witness.kill('SIGTERM');
  const newcomer = await network.start('web-3', [sender.address], common);
  await expect.poll(() => changesAt(newcomer), poll).toHaveLength(4);
  expect(await starling(newcomer, 'changes', 'db-1')).toMatch(
    /db-1 +postgresql-16 was upgraded \(postgresql-16 1\.1-1\)\n.* UTC +\(all\) +"deploy 42" was marked\n$/,
  );
  const year = (): Promise<HistoryResponse | null> =>
    get(newcomer, '/v1/nodes/db-1/history?from=1y&metric=starling.check.up');
  await expect
    .poll(async () => (await year())?.series?.[0]?.means.filter((mean) => mean === 1).length, poll)
    .toBeGreaterThan(360);
  expect(Object.values((await year())?.metrics ?? {})).toMatchObject([{ attributes: { check: 'shop' } }]);
  const rows = (await starling(newcomer, 'history', 'db-1', '--since', '1y', '--csv')).split('\n');
  const means = rows
    .filter((row) => row.includes('"system.memory.utilization"'))
    .map((row) => Number(row.split(',')[3]));
  expect([means[10], means[300]]).toEqual([expect.closeTo(0.4, 2), expect.closeTo(0.8, 2)]);
});
