import type { ApiClient, NodeStatus } from '@starling/contract';
import type { ReplicatedEntry } from '@starling/gossip/format';
import type { Finding, MonitorRouteHandlers } from '@starling/monitor/api';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { contextOf } from '../../core/feature/context.fixture.ts';
import { unused } from '../../../../telemetry/src/feature/context.fixture.ts';
import { allExceptions } from '../../core/findings/exceptions.ts';
import type { PolicyInForce } from '../../core/policy/policy.ts';
import { finderViewOf } from '../../core/findings/finder.ts';
import { notificationsKind } from '../../records/notification-records.ts';
import { createSigner, hourMs } from '../../../../telemetry/src/replicated/replicated.fixture.ts';
import { MemoryDirectory, VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { silencesFeature } from './node.ts';
import { silencesKind } from './record.ts';

type Query = Parameters<MonitorRouteHandlers['addSilence']>[0]['query'];

const statusOf = (id: string, name = id, zone = 'a') =>
  ({ id, name, state: 'alive', labels: { zone } }) as unknown as NodeStatus;
const findings = [
  findingOf('web', 'missing'),
  findingOf('web', 'filesystem-full:/data'),
  findingOf('db', 'filesystem-full:/'),
  findingOf('', 'loss', { subject: { type: 'pair', nodes: ['web', 'db'], name: '' } }),
  findingOf('', 'zone-unreachable', { subject: { type: 'zone', nodes: ['db', 'cache'], name: '' } }),
  findingOf('other', 'shut-down'),
  findingOf('', 'no-sender', { subject: { type: 'network', nodes: [], name: '' } }),
];

/**
 * Starts the silences feature of one node. `members` are the other nodes that it knows, with the silences that they
 * publish.
 */
async function start(files = new Map<string, string>(), signer = createSigner()) {
  const self = { ...signer, name: 'self', cluster: 'starling' };
  const now = { monotonicMs: 0, wallMs: Date.UTC(2026, 11, 23) };
  const members = new Map<string, readonly ReplicatedEntry[]>();
  const revoked = new Set<string>();
  const asOf = { node: self.id, name: 'self', time: '' };
  const statuses = () => [
    ...[statusOf('web', 'web-1'), statusOf('db', 'db-1', 'b'), statusOf('cache', 'cache-1', 'b')],
    ...[...members.keys()].map((id) => statusOf(id)),
  ];
  let onRecord = (_node: string, _entries: readonly ReplicatedEntry[]) => {};
  let published: readonly ReplicatedEntry[] = [];
  const context = contextOf(
    {
      self,
      settings: { announcesSilences: true },
      clock: { now: () => now },
      publish: (_, entries) => void (published = entries as ReplicatedEntry[]),
      network: {
        asOf: () => asOf,
        statuses,
        nodeCount: () => statuses().length,
        record: <Value>(kind: unknown, id: string) =>
          (kind === silencesKind
            ? members.get(id)
            : kind === notificationsKind && id === 'db'
              ? []
              : undefined) as Value,
        onRecord: (_, listener) => (onRecord = listener as typeof onRecord),
      },
    },
    new MemoryDirectory(new VirtualTime(), files),
  );
  const policy = { checks: [{ name: 'blog' }], windows: [], mutes: [] } as unknown as PolicyInForce;
  const feature = await silencesFeature.start({
    ...context,
    policy: () => policy,
    noteLapse: () => undefined,
    findings: () => findings,
    problems: { open: () => [], ended: unused, interrupted: () => [], resume: unused },
    exceptions: allExceptions,
    isRevoked: (id) => revoked.has(id),
    handOver: (_, heir) => heir.onAsked?.(),
  });
  onTestFinished(() => feature.stop?.());
  const handlers = feature.handlers as MonitorRouteHandlers;
  const reviewed = (): readonly Finding[] =>
    feature.review?.(findings, finderViewOf({ asOf, nodes: statuses() })) ?? [];
  return {
    ...{ id: self.id, now, revoked, reviewed, published: () => published },
    review: (given: readonly Finding[]) => feature.review?.(given, finderViewOf({ asOf, nodes: statuses() })),
    announced: () => feature.findings?.(finderViewOf({ asOf, nodes: statuses() })),
    add: async (query: Query, client?: ApiClient) =>
      handlers.addSilence({ params: {}, client, query: { for: '2h', ...query } }),
    acknowledge: async (name: string, comment = 'mine', person = 'Kim') =>
      handlers.acknowledge({ params: {}, query: { name, comment }, person: { source: 'browser', name: person } }),
    cancel: async (id = '') => handlers.cancelSilence({ params: { id }, query: {} }),
    muted: () => reviewed().flatMap(({ key, silence }) => (silence === undefined ? [] : key)),
    receive: (from: string, entries: readonly ReplicatedEntry[]) => {
      now.monotonicMs += 1_000;
      members.set(from, entries);
      onRecord(from, entries);
    },
  };
}

it.each<[Query, string[]]>([
  [{ node: 'web-1' }, ['web/missing', 'web/filesystem-full:/data', 'pair/loss']],
  [{ node: 'db-1' }, ['db/filesystem-full:/', 'pair/loss']],
  [{ label: 'zone=b' }, ['db/filesystem-full:/', 'pair/loss', 'zone/zone-unreachable']],
  [{ rule: 'filesystem-full' }, ['web/filesystem-full:/data', 'db/filesystem-full:/']],
  [{ rule: 'filesystem-full:/' }, ['db/filesystem-full:/']],
  [{ node: 'web-1', rule: 'missing' }, ['web/missing']],
  [{ label: 'zone=b', rule: 'missing' }, ['zone/zone-unreachable']],
  [{ rule: 'missing' }, ['web/missing', 'zone/zone-unreachable', 'other/shut-down']],
  [{ rule: 'no-sender' }, ['network/no-sender']],
])('a silence of %o mutes %o', async (query, keys) => {
  const node = await start();
  expect((await node.add(query)).silences[0]?.findings).toEqual(keys);
  expect(node.muted()).toEqual(keys);
});

it('a zone is muted when each of its nodes has a silence, until the first one ends', async () => {
  const node = await start();
  await node.add({ node: 'db-1', rule: 'missing', for: '1h' });
  expect(node.muted()).toEqual([]);
  await node.add({ node: 'cache-1', for: '2h' });
  expect(node.muted()).toEqual(['zone/zone-unreachable']);
  expect(node.reviewed()[4]?.silence?.until).toBe('2026-12-23T01:00:00.000Z');
});

it('a finding stays, with its silence, until the silence ends', async () => {
  const node = await start();
  await node.add({ node: 'web-1', reason: 'new disk', for: '7d' });
  expect(node.reviewed()).toHaveLength(findings.length);
  expect(node.reviewed()[0]?.silence).toMatchObject({
    reason: 'new disk',
    by: 'self',
    until: '2026-12-30T00:00:00.000Z',
  });
  node.now.wallMs += 7 * 24 * hourMs;
  expect(node.muted()).toEqual([]);
});

it.each<[Query, RegExp]>([
  [{}, /Say what to silence/],
  [{ node: 'web-2' }, /No node is named "web-2"/],
  [{ label: 'zone=c' }, /No node has the label zone=c/],
  [{ label: 'zone' }, /key=value/],
  [{ rule: 'filesytem-full:/data' }, /did you mean filesystem-full/],
  [{ rule: 'Memory_Used' }, /did you mean memory-used/],
  [{ rule: 'missing,cpu-busy' }, /add a silence for each rule/],
  [{ rule: 'missing', for: '8d' }, /between 1s and 7d/],
  [{ rule: 'missing', for: '2' }, /such as 30m or 2h/],
  [{ rule: 'missing', reason: 'é'.repeat(129) }, /reason is longer than 256 bytes/],
])('%o is rejected', async (query, reason) => {
  await expect((await start()).add(query)).rejects.toThrow(reason);
});

it('a silence for which there is no room is rejected, and displaces none', async () => {
  const node = await start();
  const results = [];
  for (let i = 0; i < 120; i++) results.push(await node.add({ node: 'web-1', reason: 'new disk' }).catch(String));
  expect(results.at(-1)).toMatch(/too many silences/);
  expect(node.published().length).toBe(results.filter((result) => typeof result !== 'string').length);
  expect(node.published().length).toBeGreaterThan(90);
});

it('a silence of a rule that no node has yet is accepted with a doubt', async () => {
  const node = await start();
  expect((await node.add({ rule: 'orders-stuck' })).doubt).toContain('No rule or cause is named "orders-stuck"');
  expect((await node.add({ rule: 'cpu-busy' })).doubt).toBeUndefined();
});

it('a silence that begins later mutes nothing until then, and lasts as long as was asked', async () => {
  const node = await start();
  const { silences } = await node.add({ node: 'db-1', start: '2026-12-23T05:00+01:00' });
  expect(silences).toMatchObject([{ since: '2026-12-23T04:00:00.000Z', until: '2026-12-23T06:00:00.000Z' }]);
  expect(node.muted()).toEqual([]);
  node.now.wallMs += 4 * hourMs;
  expect(node.muted()).toContain('db/filesystem-full:/');
  for (const start of ['7d', 'tonight', '2026-12-24T05:00', '2026-12-01T05:00Z'])
    await expect(node.add({ node: 'db-1', start })).rejects.toThrow(/The start must be/);
});

it('an acknowledgement marks its incident, but neither a worse nor a later one', async () => {
  const node = await start();
  const warning = findingOf('web', 'queue', { severity: 'warning' });
  findings.push(warning);
  onTestFinished(() => void findings.pop());
  await expect(node.acknowledge('nobody')).rejects.toThrow(/No open incident/);
  await node.acknowledge(warning.key);
  const versions = [
    warning,
    { ...warning, severity: 'critical' as const },
    { ...warning, since: '2026-12-23T01:00:00Z' },
  ];
  expect(versions.map((version) => node.review([version])?.[0]?.acknowledged?.comment)).toEqual([
    'mine',
    undefined,
    undefined,
  ]);
  expect(node.muted()).toEqual([]);
});

it.each([
  ['an unchanged acknowledgement through another node changes nothing', 'mine', 'Kim', false],
  ['another comment replaces an acknowledgement', 'restarting it', 'Kim', true],
  ['another person replaces an acknowledgement', 'mine', 'Lee', true],
])('%s', async (_, comment, person, isReplaced) => {
  const first = await start();
  const second = await start();
  const warning = findingOf('web', 'queue', { severity: 'warning' });
  findings.push(warning);
  onTestFinished(() => void findings.pop());
  const before = await first.acknowledge(warning.key);
  second.receive(first.id, first.published());
  second.now.wallMs += 1_000;
  const after = await second.acknowledge(warning.key, comment, person);
  expect(after.causes[0]?.acknowledged).toMatchObject({ comment, person: { name: person } });
  expect(after.causes[0]?.acknowledged?.time !== before.causes[0]?.acknowledged?.time).toBe(isReplaced);
});

it('a silence of a check covers its findings, is not announced, and rejects a mistyped name', async () => {
  const node = await start();
  expect((await node.add({ rule: 'check:blog' })).doubt).toBeUndefined();
  expect(node.announced()).toEqual([]);
  expect(
    node.review([findingOf('web', 'check-slow:blog', { evidence: { check: 'blog' } })])?.[0]?.silence,
  ).toBeDefined();
  await expect(node.add({ rule: 'check:blogg' })).rejects.toThrow(/did you mean check:blog/);
});

it('a silence can name a workload without the id of its cluster', async () => {
  const node = await start();
  await node.add({ rule: 'workload-down:shop/db' });
  const findings = ['shop/db', 'shop/db2'].map((workload) =>
    findingOf('web', `workload-down:${workload}:7f`, { evidence: { workload } }),
  );
  expect(node.review(findings)?.map(({ silence }) => silence !== undefined)).toEqual([true, false]);
});

it('a silence of a cause covers its victims, unless the link is only possible', async () => {
  const node = await start();
  await node.add({ node: 'db-1' });
  const cause = findingOf('db', 'missing');
  const victims = (['certain', 'probable', 'possible'] as const).map((certainty) => ({
    ...findingOf('web', certainty),
    causeKey: cause.key,
    certainty,
  }));
  expect(node.review([cause, ...victims])?.map(({ silence }) => silence !== undefined)).toEqual([
    true,
    true,
    true,
    false,
  ]);
});

it('a silence of all nodes alerts for two minutes, and a silence of one node is not announced', async () => {
  const node = await start();
  await node.add({ node: 'web-1' });
  expect(node.announced()).toEqual([]);
  await node.add({ rule: 'silenced-everywhere' }, { name: 'leaf/web-3', key: 'c3'.repeat(16) });
  const text = expect.stringMatching(/^leaf\/web-3 has silenced silenced-everywhere on all machines until/) as string;
  expect(node.announced()).toMatchObject([{ text, isQuiet: false }]);
  const subject = { type: 'network' as const, nodes: [], name: '' };
  expect(node.review([findingOf('', 'silenced-everywhere', { subject })])?.[0]?.silence).toBeUndefined();
  node.now.monotonicMs += 120_000;
  expect(node.announced()).toMatchObject([{ isQuiet: true }]);
});

it.each<[Query[], string]>([
  [[{ node: 'web-1' }, { node: 'db-1' }, { node: 'cache-1' }], 'everything on all machines'],
  [
    [
      { node: 'web-1', rule: 'missing' },
      { label: 'zone=b', rule: 'missing' },
    ],
    'missing on all machines',
  ],
  [[{ label: 'namespace=shop' }, { label: 'namespace=*' }], 'everything in all namespaces'],
])('of the silences %j, only the last is announced', async (queries, words) => {
  const node = await start();
  for (const query of queries) {
    expect(node.announced()).toEqual([]);
    node.now.monotonicMs += 200_000;
    await node.add(query);
  }
  expect(node.announced()).toMatchObject([{ text: expect.stringContaining(`has silenced ${words}`), isQuiet: false }]);
});

describe('another node', () => {
  it('ends a silence when the member that asked the author for it is revoked', async () => {
    const [author, node] = [await start(), await start()];
    const client = { name: 'leaf/web-3', key: 'c3'.repeat(16) };
    expect((await author.add({ node: 'web-1', rule: 'missing' }, client)).silences[0]?.requestedBy).toBe('leaf/web-3');
    node.receive(author.id, author.published());
    expect(node.muted()).toEqual(['web/missing']);
    node.revoked.add(client.key);
    expect(node.muted()).toEqual([]);
  });

  it('keeps its own silences, and can add more, when one member fills the list', async () => {
    const [filler, node] = [await start(), await start()];
    for (let i = 0; i < 10; i++) await node.add({ node: 'web-1' });
    for (let i = 0; i < 40; i++) await filler.add({ rule: 'cpu-busy', reason: 'x'.repeat(256) }).catch(String);
    node.receive(filler.id, filler.published());
    await node.add({ node: 'db-1', reason: 'x'.repeat(256) });
    expect(node.published().filter(({ signer }) => signer === node.id)).toHaveLength(11);
    expect(node.published().length).toBeGreaterThan(30);
  });

  it('keeps a silence across its restart, when nobody knows the author', async () => {
    const files = new Map<string, string>();
    const [author, node] = [await start(), await start(files)];
    await author.add({ node: 'web-1', rule: 'missing' });
    node.receive(author.id, author.published());
    await expect.poll(() => files.has('silences.json')).toBe(true);
    expect((await start(files)).muted()).toEqual(['web/missing']);
  });

  it('accepts the silence of an unknown author only from two members', async () => {
    const [author, node] = [await start(), await start()];
    await author.add({ node: 'web-1', rule: 'missing' });
    node.receive('one', author.published());
    expect(node.muted()).toEqual([]);
    node.receive('two', author.published());
    expect(node.muted()).toEqual(['web/missing']);
  });

  it('drops the silences of a revoked author, and takes none again', async () => {
    const [author, node] = [await start(), await start()];
    await author.add({ node: 'web-1', rule: 'missing' });
    node.receive(author.id, author.published());
    expect(node.muted()).toEqual(['web/missing']);
    node.revoked.add(author.id);
    node.receive(author.id, author.published());
    expect(node.muted()).toEqual([]);
  });

  it('can cancel it, and the author cannot bring it back', async () => {
    const [author, node] = [await start(), await start()];
    const { silences } = await author.add({ node: 'web-1', rule: 'missing' });
    node.receive(author.id, author.published());
    await node.cancel(silences[0]?.id);
    node.now.wallMs += hourMs;
    node.receive(author.id, author.published());
    expect(node.muted()).toEqual([]);
    await expect(node.cancel(silences[0]?.id)).rejects.toThrow(/There is no silence/);
  });
});

it('200 cancelled silences leave room, and a node that has missed a cancellation does not bring its silence back', async () => {
  const files = new Map<string, string>();
  const signer = createSigner();
  let node = await start(files, signer);
  const absent = await start();
  const add = async (): Promise<string | undefined> => (await node.add({ node: 'web-1' })).silences[0]?.id;
  const first = await add();
  absent.receive(node.id, node.published());
  const outdated = node.published();
  await node.cancel(first);
  for (let count = 0; count < 200; count++) {
    node.now.wallMs += 1_000;
    await node.cancel(await add());
  }
  expect(node.published().map(({ key }) => key)).not.toContain(first);
  expect(absent.muted()).toContain('web/missing');
  const { wallMs } = node.now;
  await expect.poll(() => files.get('silences.json')).toBeDefined();
  node = await start(files, signer);
  node.now.wallMs = wallMs;
  node.receive(absent.id, outdated);
  absent.now.wallMs = node.now.wallMs;
  absent.receive(node.id, node.published());
  expect([node.muted(), absent.muted()]).toEqual([[], []]);
});
