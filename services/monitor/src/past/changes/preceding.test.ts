import type { NodeStatus } from '@starling/contract';
import { describeGroup, type Finding } from '@starling/monitor/api';
import { describe, expect, it } from 'vitest';
import { graphOf } from '../../core/causes/graph.fixture.ts';
import { readPolicy, type PolicyInForce } from '../../core/policy/policy.ts';
import { completeFinding, type FindingDraft, finderViewOf } from '../../core/findings/finder.ts';
import { JournalPublisher } from './journal-publisher.ts';
import { watchPolicyChanges } from './policy-changes.ts';
import { withPrecedingChanges } from './preceding.ts';
import { type JournalEntry, type ChangeType, type JournalRecord, journalKind, makeChange } from './record.ts';

const startMs = Date.UTC(2026, 11, 22, 6, 12);
const now = new Date(startMs + 60_000).toISOString();

/** Builds a journal entry for a change that happened this many minutes before the fault began. */
const before = (minutes: number, type: ChangeType, subject = '', detail = ''): JournalEntry =>
  makeChange(type, startMs - minutes * 60_000, subject, detail);

interface Machine extends Partial<JournalRecord> {
  readonly fault?: string;
  readonly culprit?: string;
  readonly status?: Partial<NodeStatus>;
}

const graph = graphOf({
  'check//database': ['port/db-1/5432', { subject: 'resolver/db-1/', isAssumed: true }],
  'port/db-1/5432': ['unit/db-1/postgresql.service'],
  // A name server on db-2 is only assumed to matter, so the changes of db-2 do not concern the check.
  'resolver/db-1/': ['unit/db-2/postgresql.service'],
});

/** Returns the text of each finding, keyed by the name of the machine or service. Each test node's id is its name. */
function sentencesOf(
  machines: Readonly<Record<string, Machine>>,
  extra: readonly FindingDraft[] = [],
): Record<string, string> {
  const entries = Object.entries(machines);
  const nodes = entries.map(
    ([name, { status }]) => ({ id: name, name, state: 'alive', labels: {}, version: '1', ...status }) as NodeStatus,
  );
  const journalOf = (node: string): Uint8Array =>
    journalKind.encode({ isObserving: true, kernel: '6.8.0-51', system: 'Debian 12', changes: [], ...machines[node] });
  const view = finderViewOf({
    asOf: { node: 'a', name: 'a', time: now },
    nodes,
    record: (kind, node) => kind.decode(journalOf(node)) ?? undefined,
  });
  const drafts = entries.flatMap(([name, { fault, culprit = '' }]) =>
    fault === undefined ? [] : { ...draftOf(name, fault), evidence: { culprit } },
  );
  const findings = [...drafts, ...extra].map((draft) => completeFinding(draft, view));
  const describeOne = (finding: Finding): string =>
    describeGroup([finding], now).replace(/^.*, since 06:12 UTC(?:; )?/, '');
  return Object.fromEntries(
    withPrecedingChanges(findings, view, graph).map((finding) => [finding.name, describeOne(finding)]),
  );
}

function draftOf(subject: FindingDraft['subject'], text: string): FindingDraft {
  const since = new Date(startMs).toISOString();
  return { subject, cause: 'fault', severity: 'critical', phrases: ['fails', 'fail'], text, since };
}

describe('a finding of one machine', () => {
  it('names a rollout before an edit of the same second, because Docker rounds its times down', () => {
    const changes = [
      before(0.2, 'rollout', 'container shop/web'),
      before(0.19, 'edited', '/etc/shop.yaml', 'container shop/web'),
    ];
    expect(sentencesOf({ a: { changes, fault: 'fails', culprit: 'container shop/web' } })['a']).toMatch(
      /rolled out.*shop\.yaml/,
    );
  });

  it('names older changes of the service that grows, if the finding is a forecast', () => {
    const changes = [before(300, 'restarted', 'checkout.service'), before(20, 'upgraded', 'openssl')];
    const text = 'memory will run out in about 3 hours; growing: checkout.service';
    const drafts = [{ ...draftOf('a', text), cause: 'running-out' }, draftOf('b', text)].map((draft) => ({
      ...draft,
      evidence: { culprit: 'checkout.service' },
    }));
    expect(sentencesOf({ a: { changes }, b: { changes }, c: { changes } }, drafts)).toEqual({
      a: '5 h before: checkout.service was restarted',
      b: '',
    });
  });

  const noise = [
    before(9, 'upgraded', 'openssl, time, most, systemd'),
    before(8, 'installed', 'starling'),
    before(7, 'version', '0.3.0', '0.2.0'),
    before(3, 'restarted', 'cron.service'),
    before(2, 'policy', '4348f084'),
    before(1, 'mounted', '/mnt'),
  ];

  it.each<[string, Partial<FindingDraft>, JournalEntry, string]>([
    [
      'port 5432 (postgres) is closed',
      { evidence: { unit: 'postgresql.service' } },
      before(4, 'edited', '/etc/postgresql/pg_hba.conf', 'postgresql.service'),
      '/etc/postgresql/pg_hba.conf was changed',
    ],
    [
      'memory is in use; most: worker.service, 1 GiB',
      { evidence: { culprit: 'worker.service' } },
      before(4, 'started', 'worker.service'),
      'worker.service was started',
    ],
    ['Failed systemd unit: nginx.service', {}, before(4, 'boot'), 'the machine was rebooted'],
    ['/data is full', { about: 'disk/a//data' }, before(4, 'mounted', '/data'), '/data was mounted'],
    ['its clock is wrong', { cause: 'clock' }, before(4, 'clock-step', '1 h back'), 'the clock was set 1 h back'],
  ])(
    '"%s" names an earlier change only if that change is of its own subject or of the whole machine',
    (text, fields, change, named) => {
      const draft = { ...draftOf('a', text), ...fields };
      expect(sentencesOf({ a: { changes: noise } }, [draft])).toEqual({ a: '' });
      expect(sentencesOf({ a: { changes: [...noise, change] }, b: { changes: [before(1, 'boot')] } }, [draft])).toEqual(
        {
          a: `4 min before: ${named}`,
        },
      );
    },
  );

  it.each([
    ['app-1.service', before(4, 'restarted', 'app-5.service')],
    ['redis.service', before(4, 'started', 'redis-exporter-7.service')],
    ['redis.service', before(4, 'upgraded', 'redis-exporter')],
  ])('about %s names no change of another service whose name begins alike', (unit, change) => {
    const draft = { ...draftOf('a', 'fails'), about: `unit/a/${unit}` };
    expect(sentencesOf({ a: { changes: [change] } }, [draft])).toEqual({ a: '' });
  });

  it('names any change of the two minutes before it, whatever the name of that change is', () => {
    const changes = [...noise, before(1, 'upgraded', 'libssl3'), before(0.5, 'restarted', 'nftables.service')];
    expect(sentencesOf({ a: { fault: 'x', changes }, b: { changes: [before(1, 'boot')] } })).toEqual({
      a: '1 min before: libssl3 was upgraded; 1 min before: nftables.service was restarted',
    });
  });

  it('takes no restart after its start as the moment at which an earlier edit took effect', () => {
    const sentenceWith = (endMs: number) =>
      sentencesOf({ a: { fault: 'x', changes: [{ ...before(300, 'edited', '/etc/shop.conf'), endMs }] } });
    expect([sentenceWith(startMs - 2_000), sentenceWith(startMs + 40_000)]).toEqual([
      { a: '5 h before: /etc/shop.conf was changed' },
      { a: '' },
    ]);
  });

  it('offers only the history of a swapped link if no probe shows that the former release worked', () => {
    const swap = { ...before(1, 'linked', '/srv/shop/current', 'v2'), former: 'v1' };
    expect(sentencesOf({ a: { fault: 'x', changes: [swap] } })['a']).toBe(
      '1 min before: /srv/shop/current now points to v2; history, on a: ls -lt /srv/shop',
    );
  });

  it('names an edited file before the files that were touched later, and these before a restart', () => {
    const changes = [before(1.5, 'edited', '/etc/a'), before(1, 'touched', '/etc/b'), before(0.6, 'restarted', 'x')];
    expect(sentencesOf({ a: { fault: 'x', changes } })['a']).toMatch(
      /^[^;]*\/etc\/a was changed; [^;]*\/etc\/b was touched$/,
    );
  });

  it('names the start of a deployment, but not the recovery from an outage', () => {
    const draft = { ...draftOf({ type: 'network', nodes: [], name: 'database' }, 'fails'), about: 'check//database' };
    const after = (stopMinutes: number) => {
      const changes = [
        before(stopMinutes, 'stopped', 'postgresql.service'),
        before(2, 'started', 'postgresql.service'),
      ];
      return sentencesOf({ 'db-1': { changes } }, [draft])['database'];
    };
    expect(after(2.5)).toContain('postgresql.service was started');
    expect(after(20)).toBe('');
  });

  it('names a new release of Starling only if the finding is about Starling', () => {
    expect(sentencesOf({ a: { changes: noise } }, [{ ...draftOf('a', 'x'), cause: 'crash-loop' }])).toEqual({
      a: '7 min before: Starling 0.3.0 replaced 0.2.0',
    });
  });

  it('does not name the upgrade of the package starling before the fault of another service', () => {
    const sentenceAfter = (name: string) =>
      sentencesOf({ a: { changes: [before(0.5, 'upgraded', name)] } }, [draftOf('a', 'x')])['a'];
    expect([sentenceAfter('openssl'), sentenceAfter('starling')]).toEqual([expect.stringContaining('openssl'), '']);
  });

  it('names neither older nor later changes, nor the end of the service itself', () => {
    const changes = [
      before(16, 'upgraded', 'postgresql-16'),
      before(0.4, 'port-closed', '5432', 'postgres'),
      before(-0.5, 'restarted', 'postgresql.service'),
    ];
    const draft = { ...draftOf('a', 'port 5432 (postgres) has stopped listening'), about: 'port/a/5432' };
    expect(sentencesOf({ a: { changes } }, [draft])).toEqual({ a: '' });
  });

  it('corrects the times of a machine whose clock is wrong', () => {
    const status = { clockOffsetSeconds: 3_600 };
    expect(sentencesOf({ a: { fault: 'x', status, changes: [before(-57, 'boot')] } })).toEqual({
      a: '3 min before: the machine was rebooted',
    });
  });

  it('names a mark of the network and a mark of its machine, whichever node took them', () => {
    const changes = [before(5, 'mark', 'deploy 42'), before(2, 'mark', 'new \u202econfig', 'a')];
    expect(sentencesOf({ a: { fault: 'x' }, b: { fault: 'x' }, c: { changes, isObserving: false } })).toEqual({
      a: '2 min before: "new \ufffdconfig" was marked; 5 min before: "deploy 42" was marked',
      b: '5 min before: "deploy 42" was marked',
    });
  });

  it('names no pod whose start is in a stored journal', () => {
    const crash = [{ ...draftOf('a', 'crashes'), evidence: { workload: 'shop/web' } }];
    const sentenceAfter = (type: 'started' | 'rollout') =>
      sentencesOf({ a: { changes: [before(3, type, 'shop/web')] } }, crash);
    expect([sentenceAfter('started'), sentenceAfter('rollout')]).toEqual([
      { a: '' },
      { a: '3 min before: shop/web was rolled out' },
    ]);
  });
});

it('a finding about a service names the changes of the machines and workloads on its path, and no others', () => {
  const about = (name: string, text: string): FindingDraft => ({
    ...draftOf({ type: 'network', nodes: [], name }, text),
    about: `${name.includes('/') ? 'workload' : 'check'}//${name}`,
  });
  const machines = {
    'db-1': { changes: [before(4, 'upgraded', 'vim'), before(1, 'upgraded', 'postgresql-16')] },
    'db-2': { changes: [before(0.5, 'upgraded', 'bind9')] },
    'db-10': { changes: [before(2, 'rollout', 'shop/web'), before(1, 'rollout', 'shop/web-admin')] },
  };
  expect(
    sentencesOf(machines, [about('database', 'tcp://db-1:5432 refuses'), about('shop/web', 'has no ready pod')]),
  ).toEqual({
    database: '1 min before, on db-1: postgresql-16 was upgraded',
    'shop/web': '2 min before, on db-10: shop/web was rolled out',
  });
});

it('a policy concerns only the rules and checks that it has changed', async () => {
  const policies = await Promise.all(
    [
      'rules: { cpu-busy: { above: 0.5 }, inodes-used: { above: 0.5 } }\nchecks: { a: "tcp://a:1", b: "tcp://b:1" }',
      'checks: { a: "tcp://a:1", b: "tcp://b:2" }\nrules: { cpu-busy: { above: 0.5 }, inodes-used: { above: 0.6 } }',
    ].map(async (text) => ((await readPolicy(text)) as unknown as { value: PolicyInForce }).value),
  );
  const changes = watchPolicyChanges(() => policies[0] ?? null);
  policies.shift();
  const concerns = (cause: string, check = ''): boolean =>
    changes.has(policies[0]?.version ?? '', { cause, evidence: { check } } as unknown as Finding);
  expect([concerns('cpu-busy'), concerns('check-down', 'a')]).toEqual([false, false]);
  expect([concerns('inodes-used'), concerns('check-down', 'b')]).toEqual([true, true]);
});

describe('machines with the same fault', () => {
  const rebooted = { fault: 'loses packets', kernel: '6.8.0-52', changes: [before(200, 'kernel', '6.8.0-52')] };
  const three = (machine: Machine): Record<string, Machine> => ({ a: machine, b: machine, c: machine });

  it('name a change that only they had, even hours before', () => {
    expect(sentencesOf({ ...three(rebooted), d: {} })['a']).toBe(
      'all 3, and no other machine, were rebooted into kernel 6.8.0-52 today',
    );
  });

  it('name a shared change once, and one further change', () => {
    const changes = [before(9, 'boot'), before(5, 'upgraded', 'openssl', '3.1'), before(2, 'mounted', '/mnt')];
    expect(
      sentencesOf({
        a: { fault: 'x', culprit: 'openssl', changes },
        b: { fault: 'x', culprit: 'openssl', changes },
        c: {},
      })['a'],
    ).toBe(
      'both, and no other machine, had this change today: openssl was upgraded; 9 min before: the machine was rebooted',
    );
  });

  it.each([{ ...before(30, 'upgraded', 'nginx, curl', '1.2'), others: 5 }, before(30, 'packages')])(
    'name no package that a healthy machine may have got in a run of the type $type',
    (run) => {
      const upgraded = { fault: 'x', culprit: 'openssl', changes: [before(30, 'upgraded', 'openssl', '3.1')] };
      expect(sentencesOf({ ...three(upgraded), d: { changes: [run] } })['a']).toBe('');
    },
  );

  it('name a trait that only they have', () => {
    expect(sentencesOf({ ...three({ fault: 'x', system: 'Ubuntu 24.04' }), d: {} })['a']).toBe(
      'all 3, and no other machine, run Ubuntu 24.04',
    );
  });

  it.each<[string, Record<string, Machine>]>([
    ['a healthy machine has run that kernel for longer', { d: { kernel: '6.8.0-52' }, e: {} }],
    ['the changes of a healthy machine are unknown', { d: { isObserving: false }, e: {} }],
    ['one of them lacks the change', { d: { fault: 'loses packets' }, e: {} }],
    ['no machine is healthy', {}],
  ])('name nothing if %s', (_case, others) => {
    expect(sentencesOf({ ...three(rebooted), ...others })['a']).toBe('');
  });
});

it.each([10, 1_000, 10_000])(
  'the journals of %i machines that change all the time cost a node at most 1 kB/s',
  (nodeCount) => {
    const sizes: number[] = [];
    const publisher = new JournalPublisher({
      header: { isObserving: true, kernel: '6.8.0-51', system: 'Debian 12' },
      showsNames: true,
      nodeCount: () => nodeCount,
      publish: (kind, value) => sizes.push(kind.encode(value).length),
    });
    const changes = Array.from({ length: 40 }, (_, i) => before(i, 'restarted', `worker-${i}.service`));
    const seconds = 20 * nodeCount;
    for (let second = 0; second < seconds; second += seconds / 200) publisher.update([...changes], 1_000 * second);
    const firstBurstBytes = 4 * journalKind.maxBytes;
    const bytesPerSecond = ((sizes.reduce((sum, size) => sum + size) - firstBurstBytes) * nodeCount) / seconds;
    expect(bytesPerSecond).toBeLessThanOrEqual(1_000);
    expect(bytesPerSecond).toBeGreaterThan(800);
  },
);

it('a new release comes before old edits that its restart has read too', () => {
  const edits = ['/etc/a', '/etc/b'].map((path) => ({ ...before(10, 'edited', path, 'shop.service'), endMs: startMs }));
  const changes = [...edits, before(0.1, 'linked', '/srv/shop/current', 'releases/42')];
  expect(sentencesOf({ a: { changes, fault: 'fails', culprit: 'shop.service' } })['a']).toContain('releases/42');
});
