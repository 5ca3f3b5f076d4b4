/** The series of text files on a node's own `/metrics`, in its rules, and in the gossip. */
import { expect } from 'vitest';
import { hosts } from './rig/layouts.ts';
import { textFileFolder } from './rig/node.ts';
import { story } from './rig/story.ts';

const lines = [
  'balance_euros 123456.78',
  'offset_seconds 4.2e-10',
  'lag_seconds +Inf',
  '# TYPE job_seconds summary',
  'job_seconds{quantile="0.99"} 76',
  '# TYPE size histogram',
  'size_bucket{le="+Inf"} 9',
  '{"queue.length"} 218',
  'system_uptime_seconds 1',
  'nodejs_gc_duration_seconds_count 1',
  ...Array.from({ length: 70 }, (_, i) => `depth{i="${i}"} ${i}`),
];
const rules = {
  lag: { metric: 'lag_seconds', above: 60, over: '20s', optional: true },
  slow: { metric: 'job_seconds', where: { quantile: '0.99' }, above: 60, optional: true },
};

story(
  'a node serves its text files as they are, its rules see the same values, and every node serves them too',
  { machines: hosts(2), policy: { rules } },
  async ({ fleet, untilFindings, starling }) => {
    const { files } = fleet.machine('host-2');
    files.write(`${textFileFolder}/own.prom`, `${lines.join('\n')}\n`);
    await untilFindings([/job_seconds.* is 76 s/, /lag_seconds is \+Inf/]);
    await fleet.run('1m');

    const page = (await fleet.metrics('host-2')).replaceAll(/node="host-2",id="\w+",?/g, '').replaceAll('{}', '');
    const served = page.split('\n');
    expect(served).toEqual(expect.arrayContaining([...lines.slice(0, 7), 'queue_length 218', 'depth{i="69"} 69']));
    expect(served).toEqual(
      expect.arrayContaining(['exported_system_uptime_seconds 1', 'exported_nodejs_gc_duration_seconds_count 1']),
    );
    const families = served.filter((line) => line.startsWith('# TYPE')).map((line) => line.split(' ')[2]);
    expect(new Set(families).size).toBe(families.length);

    const { nodes } = await fleet.api('listNodes', { from: 'host-1' });
    const gossiped = nodes.find(({ name }) => name === 'host-2')?.values;
    expect(gossiped).toMatchObject({ balance_euros: 123_456.78 });
    expect(gossiped).not.toHaveProperty('offset_seconds');
    const ofNetwork = (await fleet.networkMetrics('host-1')).replaceAll(/node="host-2",id="\w+",?/g, '');
    expect(ofNetwork.replaceAll('{}', '').split('\n')).toEqual(
      expect.arrayContaining([...lines.slice(0, 7), 'queue_length 218', 'depth{i="69"} 69']),
    );
    expect((await starling('doctor')).output).not.toContain('no room');

    const sessions = Array.from({ length: 2_000 }, (_, i) => `sessions{i="${i}"} ${fleet.random()}\n`);
    files.write(`${textFileFolder}/large.prom`, sessions.join(''));
    await fleet.run('1m');
    const besideNetwork = await fleet.metrics('host-2', 'beside=network');
    expect(besideNetwork.match(/^(?:sessions|depth)\{node="host-2",i=/gm)).toEqual(
      sessions.map(() => 'sessions{node="host-2",i='),
    );
    expect((await fleet.networkMetrics('host-1')).match(/^(?:sessions|depth)\{/gm)).toHaveLength(70);
    expect(besideNetwork).toMatch(/^starling_user_series_dropped\{.*\} 2000$/m);
    expect((await starling('doctor')).output).toMatch(/largest metrics on host-2.*no room for sessions\n/);

    files.remove(`${textFileFolder}/large.prom`);
    files.write(`${textFileFolder}/own.prom`, 'lag_seconds 1\njob_seconds{quantile="0.99"} 1\n');
    await untilFindings([]);
    // Fewer series cause no early snapshot, so the last snapshot still lacks the large metric.
    await fleet.run('1m');
    expect((await starling('doctor')).output).not.toContain('no room');
  },
);

const privateLines = [
  'peer_lag{peer="10.0.0.5:5432"} 90',
  'peer_lag{peer="10.0.0.6:5432"} 80',
  'pool_size{dsn="postgres://shop:hunter2@db/orders"} 4',
  '# TYPE mail_seconds histogram',
  'mail_seconds_bucket{to="greta@example.com",le="1"} 2',
  'mail_seconds_bucket{to="greta@example.com",le="+Inf"} 3',
  'mail_seconds_count{to="greta@example.com"} 3',
];

story(
  'no private part of a label of a text file leaves the node, and a rule still selects by the written label',
  {
    machines: hosts(2),
    policy: { rules: { lag: { metric: 'peer_lag', where: { peer: '10.0.0.5:5432' }, above: 60, optional: true } } },
  },
  async ({ fleet, untilFindings }) => {
    const host = fleet.machine('host-2');
    host.files.write(`${textFileFolder}/own.prom`, `${privateLines.join('\n')}\n`);
    const findings = await untilFindings([/peer_lag.* is 90/]);
    await fleet.run('2m');

    const peersOf = (page: string): string[] => page.match(/(?<=^peer_lag\{.*)peer=.*$/gm)?.sort() ?? [];
    const page = await fleet.networkMetrics('host-1');
    const peers = peersOf(page);
    expect(peers).toEqual(Array(2).fill(expect.stringMatching(/^peer="ADDRESS:5432 \(\w{8}\)"\} [89]0$/)));
    expect(page.match(/^mail_seconds_\w+\{.*to="\*{3} \(/gm)).toHaveLength(3);
    const ownPage = await fleet.metrics('host-2');
    expect(peersOf(ownPage)).toEqual(peers);
    const nodes = await fleet.api('listNodes', { from: 'host-1' });
    const chart = await fleet.api('getSeries', { from: 'host-1', query: { metric: 'peer_lag', by: 'peer' } });
    expect(JSON.stringify(chart)).toContain('ADDRESS:5432');
    expect(JSON.stringify([page, ownPage, nodes, chart, findings, fleet.takeTexts()])).not.toMatch(
      /10\.0\.0\.[56]:5432|hunter2|greta/,
    );

    host.node.restart();
    await fleet.run('2m');
    expect(peersOf(await fleet.networkMetrics('host-1'))).toEqual(peers);
    await untilFindings([/peer_lag.* is 90/]);
  },
);
