/** Any node charts the services of all machines, and says which machines are missing. */
import { expect, it } from 'vitest';
import { longSpans } from '../../services/telemetry/src/past/format/long-recap.ts';
import { runCommand } from './rig/command-line.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';
import { textFileFolder } from './rig/node.ts';
import { story } from './rig/story.ts';

const memory = { metric: 'starling.service.memory.usage', by: 'service', filter: 'service=indexer', from: '10m' };

story(
  'a service has a past on any node, across a restart and beside a dead machine',
  { machines: hosts(3) },
  async ({ fleet, expectMessages }) => {
    for (const name of ['host-2', 'host-3'])
      fleet.machine(name).install({ name: 'indexer', memoryBytes: 2e8, cpu: 0.25 }).start();
    // A new node asks its peers for what they remember. After that, it asks only when a reader wants a chart.
    const readQuestionCounters = async () => (await fleet.metrics('host-1')).match(/^.*kind="question".*/gm);
    await fleet.run('150s');
    const afterHandover = await readQuestionCounters();
    await fleet.run('90s');
    expect((await fleet.metrics('host-2')).match(/^starling_service_cpu.*/gm)?.join('\n')).toMatch(
      /^starling_service_cpu_cores\{service_name="indexer"[^}]*\} 0\.2/m,
    );
    expect(await readQuestionCounters()).toEqual(afterHandover);
    const before = await fleet.api('getSeries', { query: memory, from: 'host-1' });
    expect(before).toMatchObject({
      lines: [{ name: 'indexer', series: 2 }],
      machines: { answered: 3, unanswered: [] },
    });
    expect(before.lines[0]?.values.at(-2)).toBeCloseTo(4e8, -7);

    fleet.machine('host-2').node.restart();
    await fleet.run('20s');
    const range = { from: before.from, to: before.asOf.time };
    const after = await fleet.api('getSeries', { query: { ...memory, ...range }, from: 'host-1' });
    expect(after.lines[0]?.values.slice(0, 9)).toEqual(before.lines[0]?.values.slice(0, 9));

    const host2 = fleet.machine('host-2');
    expect((await runCommand(host2, ['history', 'host-2', '--search', 'indexer'])).output).toContain(
      'service: indexer',
    );
    expect(
      (await runCommand(host2, ['history', 'host-2', '--metric', memory.metric, '--by', 'service'])).output,
    ).toMatch(/^indexer +[ ▁-█]+ last step 191 MiB/m);
    expect((await runCommand(host2, ['history', 'host-2', '--by', 'none', '--csv'])).output).toMatch(
      /^time,"CPU busy"\n/,
    );

    fleet.machine('host-3').cutPower();
    await expectMessages([/host-3 is missing/], '1m');
    const cpu = await fleet.api('getSeries', { query: { metric: 'system.cpu.utilization' }, from: 'host-1' });
    expect(cpu.lines.map(({ name }) => name).sort()).toEqual(['host-1', 'host-2', 'host-3']);
    expect(cpu.machines.unanswered).toMatchObject([{ name: 'host-3', reason: 'gone', isFilledIn: true }]);
  },
);

story(
  'a rule alerts on the memory of a service, and reports no missing data when the service moves',
  {
    machines: hosts(2),
    policy: {
      rules: {
        large: { metric: memory.metric, where: { service: 'indexer' }, above: '1GB', text: '{service} has {value}' },
      },
    },
  },
  async ({ fleet, expectMessages }) => {
    const causes = async () => (await fleet.api('listFindings')).findings.map(({ cause }) => cause);
    const first = fleet.machine('host-1').install({ name: 'indexer', memoryBytes: 2e8 });
    first.start();
    await fleet.run('2m');
    fleet.takeTexts();
    fleet
      .machine('host-2')
      .install({ name: 'indexer', memoryBytes: 2 ** 31 })
      .start();
    first.stop();
    await expectMessages([/host-2: indexer has 2(?:\.00)? GiB/], '3m');
    expect(await causes()).not.toContain('no-data');
  },
);

story(
  'a chart keeps the marks of a limit and of a reset counter across a restart of the node',
  { machines: hosts(1), settings: { STARLING_SERIES_LIMIT: '200' } },
  async ({ fleet }) => {
    const { files, node } = fleet.machine('host-1');
    const tables = (count: number): string =>
      Array.from({ length: count }, (_, i) => `table_rows{table="t${i}"} 1\n`).join('');
    const write = (commits: number, tableCount: number): void => {
      files.write(`${textFileFolder}/commits.prom`, `# TYPE commits_total counter\ncommits_total ${commits}\n`);
      files.write(`${textFileFolder}/tables.prom`, tables(tableCount));
    };
    write(5_000, 200);
    await fleet.run('3m');
    write(3, 2);
    await fleet.run('2m');
    node.restart();
    await fleet.run('20s');
    const reasonsOf = async (metric: string) =>
      (await fleet.api('getSeries', { query: { metric, from: '4m' } })).incomplete?.map(({ reason }) => reason);
    expect([await reasonsOf('table_rows'), await reasonsOf('commits_total')]).toEqual([['limit'], ['not-measured']]);
  },
);

story('a node warns once of a file of series that has lost its values', { machines: hosts(1) }, async ({ fleet }) => {
  const { node } = fleet.machine('host-1');
  await fleet.run('11m');
  for (const isErased of [false, true, false]) {
    node.stop();
    await fleet.run('10s');
    if (isErased) node.blockFiles.files.get('series-0')?.clear();
    node.log.length = 0;
    node.start();
    await fleet.run('70s');
    expect(node.log.join().includes('series-0 is damaged')).toBe(isErased);
  }
});

it('a node with the limit 0 signs its month for its peers, and answers no question', async () => {
  const fleet = await Fleet.start({ machines: [], settings: { STARLING_SERIES_LIMIT: '0' }, warmUp: 0 });
  await fleet.run(longSpans.month.stepMs - 120_000 - fleet.nowMs);
  fleet.add({ name: 'host-1' });
  const host = fleet.add({ name: 'host-2' });
  await fleet.run('4m');
  host.node.restart();
  await fleet.run('90s');
  const month = await fleet.api('getDecodedRecord', { params: { id: 'host-2', kind: 'month' }, from: 'host-1' });
  expect(JSON.stringify(month.value)).toContain('system.memory.utilization');
  const { machines } = await fleet.api('getSeries', { query: { metric: 'system.memory.utilization' }, from: 'host-1' });
  expect(machines.unanswered.map(({ reason }) => reason)).toEqual(['no-store', 'no-store']);
});

it.each([
  ['a minute after its first start', 0],
  ['later', 4],
])(
  'the sum of a gauge that moves while its machine is off, %s, is right or marked at each zoom',
  async (_, minutes) => {
    const fleet = await Fleet.start({ machines: hosts(2), warmUp: '1s' });
    const file = `${textFileFolder}/pool.prom`;
    const former = fleet.machine('host-2');
    const startMs = 60_000 * (Math.floor(former.wallMs() / 60_000) + minutes);
    const runUntil = (seconds: number) => fleet.run(startMs + 1_000 * seconds - former.wallMs());
    former.files.write(file, 'pool_connections 100\n');
    await runUntil(60);
    former.shutDown();
    former.files.remove(file);
    fleet.machine('host-1').files.write(file, 'pool_connections 100\n');
    await runUntil(160);
    former.boot('1s');
    await runUntil(250);
    const range = { from: new Date(startMs).toISOString(), to: new Date(startMs + 239_000).toISOString() };
    for (const points of ['1', '4']) {
      const query = { metric: 'pool_connections', by: 'none', combine: 'sum', points, ...range } as const;
      const { lines, stepSeconds, incomplete = [] } = await fleet.api('getSeries', { query, from: 'host-1' });
      expect(lines[0]?.values).toHaveLength(Number(points));
      const isMarked = (atMs: number) =>
        incomplete.some(({ from, to }) => Date.parse(from) <= atMs && atMs < Date.parse(to));
      const unmarked = lines[0]?.values.filter((_value, step) => !isMarked(startMs + 1_000 * stepSeconds * step));
      for (const value of unmarked ?? []) expect(value).toBeCloseTo(100, -1);
    }
  },
);

story(
  'the search finds a Unix time of a text file, and its chart shows the age',
  { machines: hosts(2) },
  async ({ fleet }) => {
    const metric = 'backup_last_success_timestamp_seconds';
    const host = fleet.machine('host-2');
    host.files.write(
      `${textFileFolder}/backup.prom`,
      `${metric}{disk="a"} ${Math.floor(host.wallMs() / 1_000) - 7_200}\n`,
    );
    await fleet.run('3m');
    const { metrics } = await fleet.api('listSeries', { query: { search: metric }, from: 'host-1' });
    expect(metrics).toMatchObject([{ name: `${metric}:age`, unit: 's', labels: [{ name: 'disk', values: ['a'] }] }]);
    const { lines } = await fleet.api('getSeries', { query: { metric: `${metric}:age`, from: '10m' }, from: 'host-1' });
    expect(lines).toMatchObject([{ name: 'host-2' }]);
    expect(lines[0]?.values.at(-2)).toBeGreaterThan(7_260);
    expect(lines[0]?.values.at(-2)).toBeLessThan(7_380);
    expect((await runCommand(host, ['history', 'host-2', '--metric', metric, '--by', 'none'])).output).toContain(
      `${metric}:age`,
    );
    const absent = 'dump_timestamp_seconds:age';
    const ofAbsent = await runCommand(host, ['history', 'host-2', '--metric', absent, '--by', 'none']);
    expect(ofAbsent.output).toContain(`No series of ${absent} has a value`);
  },
);
