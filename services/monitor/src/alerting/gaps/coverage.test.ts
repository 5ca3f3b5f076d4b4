import { type Finding, placeOfGap } from '@starling/monitor/api';
import { Registry } from 'prom-client';
import { expect, it } from 'vitest';
import {
  allIds,
  clientId,
  machineId,
  peerId,
  published,
  type Scene,
  sinceMs,
  usualNames,
  viewOf,
} from '../../../../../test/documents/examples/scene.ts';
import { blindSpotsKind } from '@starling/telemetry/records';
import { completeFinding } from '../../core/findings/finder.ts';
import { findingKinds } from '../../core/findings/finding-kinds.ts';
import { quietIf } from '../../core/findings/quiet.ts';
import { type Entrance, entrancesKind } from '../../records/entrances/record.ts';
import { notificationsKind, receiversKind, senderKind } from '../../records/notification-records.ts';
import { workloadsKind } from '../../records/kubernetes/workloads-record.ts';
import { Coverage } from './coverage.ts';
import { sightFindings } from './findings.ts';
import { addGapMetrics } from './node.ts';
import { gapCauses } from './sources.ts';

const lost = { what: 'ports', reason: 'EACCES', reasonName: 'unreadable', sinceMs, isLost: true };

function coverageOf(scene: Scene, findings: readonly Finding[] = [], snapshot?: object): Coverage {
  const { asOf, nodes, record } = viewOf(usualNames, scene);
  const attributes = { kind: 'mount', source: '/iso', reason: 'it is read-only' };
  const metrics = { a: { name: 'starling.source.unmeasured', attributes } };
  return new Coverage({
    network: {
      asOf: () => asOf,
      statuses: () => nodes,
      record,
      metrics: () => metrics,
      snapshotOf: () => snapshot,
      nodesWithoutSnapshots: () => [machineId],
    } as never,
    policy: () => null,
    findings: () => findings,
    countExpected: () => ({
      ports: 4,
      mounts: 2,
      resolvers: 2,
      omitted: 0,
      nodesWithoutPorts: [clientId],
      nodesWithoutMounts: [],
    }),
  });
}

it('the list unites blind spots, unmeasured sources and untold findings, with the gravest gaps first', () => {
  const draft = { subject: machineId, cause: 'unit-failed', severity: 'warning', text: 'redis has failed' } as const;
  const findings = [quietIf({ muted: true }), quietIf({ 'often-harmless': true })].map((quiet) =>
    completeFinding({ ...draft, ...quiet }, { nameOf: String }),
  );
  const coverage = coverageOf({ records: [published(blindSpotsKind, [lost], [machineId, peerId])] }, findings);
  expect(coverage.describe().gaps.map((gap) => [gap.state, gap.reason, gap.subject, gap.machines.join()])).toEqual([
    ['failing', 'no-receiver', 'messages', ''],
    ['failing', 'unreadable', 'ports', 'db-1,web-1'],
    ['open', 'muted', 'redis has failed', 'db-1'],
    ['accepted', 'not-expected', 'ports', 'app-1'],
    ['accepted', 'not-measured', 'mount /iso', 'app-1,db-1,web-1'],
  ]);
  expect(coverage.gaps(peerId).map(({ reason }) => reason)).toEqual(['no-receiver', 'unreadable', 'not-measured']);
});

it('the line of the scope names what is watched, what is not, and that nobody is notified', () => {
  const records = [published(blindSpotsKind, [{ what: 'waits', reason: 'ss is not installed' }], allIds)];
  expect(coverageOf({ records }).scope().text).toBe(
    'Watched: CPU, memory, disks, 4 ports, 2 mounts, DNS on 2 machines. Not watched: waits (ss is not installed), ' +
      'ports on 1 machine, what services answer (no checks). No machine sends notifications.',
  );
});

it('a network of pods and a program says that no pod sends notifications', () => {
  const pod = { labels: { 'starling.replica': 'true' } };
  const coverage = coverageOf({ machine: pod, peer: pod, client: { labels: { 'starling.mode': 'library' } } });
  const { messages, gaps } = coverage.describe();
  expect([messages.text, gaps[0]?.text]).toEqual(['no pod sends notifications', 'no pod sends notifications']);
  expect(coverage.scope().text).toMatch(/ No pod sends notifications\.$/);
});

it('losses with one reason are one finding, and a loss of an earlier day is another finding', () => {
  const records = [
    published(blindSpotsKind, [lost, { ...lost, what: 'mounts' }], [machineId, peerId]),
    published(blindSpotsKind, [{ ...lost, sinceMs: sinceMs - 86_400_000 }], [clientId]),
  ];
  expect(sightFindings(viewOf(usualNames, { records })).map(({ text }) => text)).toEqual([
    'no longer watches ports on db-1 and web-1 and mounts on db-1 and web-1 (EACCES)',
    'no longer watches ports on app-1 (EACCES)',
  ]);
});

it.each([
  ['shut-down', 1],
  ['retired', 0],
] as const)('the loss of a machine that is %s gives %i findings', (stopReason, count) => {
  const scene = { machine: { state: 'left', stopReason }, records: [published(blindSpotsKind, [lost])] } as const;
  expect(sightFindings(viewOf(usualNames, scene))).toHaveLength(count);
});

it.each([
  ['page', []],
  ['not-found', [{ subject: 'shop.example', state: 'open', machines: ['db-1'] }]],
] as const)('a site whose usual answer is "%s" has the gaps %j', (usual, expected) => {
  const entrances = [{ ...(entrancesKind.examples[1]?.entrances[0] as Entrance), name: 'shop.example', usual }];
  const records = [published(entrancesKind, { scope: '', isNotifying: true, omitted: 0, entrances })];
  const { gaps } = coverageOf({ records }).describe();
  expect(gaps.filter(({ reason }) => reason === 'no-known-page')).toMatchObject(expected);
});

it.each([
  [{}, [{ state: 'open', machines: ['db-1'] }]],
  [undefined, []],
])('a node without snapshots is named only while some member has a snapshot (%j)', (snapshot, expected) => {
  const { gaps } = coverageOf({}, [], snapshot).describe();
  expect(gaps.filter(({ reason }) => reason === 'no-snapshots')).toMatchObject(expected);
});

it('one prober of a cluster cannot invent the loss of a site', () => {
  const site = { name: 'shop.example', declaredBy: 'Ingress shop/web', reason: 'limit', sinceMs } as const;
  const listOf = (isLost: boolean, nodes: readonly string[]) => {
    const unwatched = [isLost ? { ...site, loss: 'confirmed' as const } : site];
    const notes = { controllers: [], unwatched, omitted: 0 };
    return published(entrancesKind, { scope: 'k', isNotifying: true, omitted: 0, entrances: [], notes }, nodes);
  };
  const countWith = (reporters: readonly string[]): number =>
    sightFindings(viewOf(usualNames, { records: [listOf(true, reporters), listOf(false, allIds)] })).length;
  expect([countWith([machineId]), countWith([machineId, clientId])]).toEqual([0, 1]);
});

it.each(['own-certificate-expired', 'certificate-expired', 'no-data', 'rules-invalid'])(
  'the finding %s is a gap that needs attention',
  (cause) => {
    const draft = { subject: machineId, cause, severity: 'warning', text: 'it is blind' } as const;
    const { gaps } = coverageOf({}, [completeFinding(draft, { nameOf: String })]).describe();
    expect(gaps.filter(({ reason }) => reason === cause)).toMatchObject([{ state: 'failing', machines: ['db-1'] }]);
  },
);

const sendersAt = (nodes: readonly string[]): Scene => ({
  records: [published(notificationsKind, [], nodes), published(receiversKind, ['pager'], nodes)],
});

it('a node that is cut off from every sender does not claim that messages get out', () => {
  const asOf = { node: clientId, cutOffSince: new Date(sinceMs).toISOString() };
  const unheard = coverageOf({ ...sendersAt([machineId]), asOf }).describe();
  expect(unheard.messages.text).toBe('unknown, because this node is cut off from every sender');
  expect(unheard.gaps[0]).toMatchObject({ reason: 'senders-unheard', state: 'failing', since: asOf.cutOffSince });
  const sending = coverageOf({ ...sendersAt([clientId]), asOf }).describe();
  expect(sending.messages.text).toBe('1 machine sends to pager; no delivery is failing');
});

it('a receiver that fails for several senders is named once', () => {
  const draft = { cause: 'notifications-failing', severity: 'warning', text: 'pager fails' } as const;
  const findings = [machineId, peerId].map((subject) => completeFinding({ ...draft, subject }, { nameOf: String }));
  const { messages } = coverageOf(sendersAt([machineId, peerId]), findings).describe();
  expect(messages.text).toBe('2 machines send to pager; pager fails');
});

it.each([
  [3, ' on a, b and c'],
  [4, ' on a, b and 2 more'],
])('a gap of %i machines is%s', (machineCount, place) => {
  expect(placeOfGap({ machines: ['a', 'b', 'c', 'd'].slice(0, machineCount), machineCount })).toBe(place);
});

it('each cause that the list shows is a kind of finding', () => {
  expect([...gapCauses.keys()].filter((cause) => !findingKinds.has(cause))).toEqual([]);
});

it('Prometheus gets the number of gaps of each reason, and the failing gaps apart', async () => {
  const registry = new Registry();
  const records = [published(blindSpotsKind, [lost, { ...lost, what: 'mounts', isLost: false }], [peerId])];
  addGapMetrics(registry, () => coverageOf({ records }).gaps(peerId));
  expect((await registry.metrics()).match(/^starling.*unreadable.*/gm)).toEqual([
    'starling_gaps{reason="unreadable"} 2',
    'starling_gaps_failing{reason="unreadable"} 1',
  ]);
});

it('senders in one cluster are a gap, unless a heartbeat or a sender in another cluster exists', () => {
  const inCluster = (scope: string, ids: string[]) =>
    published(workloadsKind, { scope, isNotifying: true, reports: [] }, ids);
  const hasGap = (...records: NonNullable<Scene['records']>): boolean =>
    coverageOf({ records: [published(notificationsKind, [], [machineId, peerId]), ...records] })
      .gaps()
      .some(({ reason }) => reason === 'no-sender-outside');
  const oneCluster = inCluster('east', [machineId, peerId]);
  expect(hasGap(oneCluster)).toBe(true);
  expect(hasGap(oneCluster, published(senderKind, { heartbeat: 'working', sending: [] }, [peerId]))).toBe(false);
  expect(hasGap(inCluster('east', [machineId]), inCluster('west', [peerId]))).toBe(false);
});

it('records under an unknown root are a gap of the node that rejects them', () => {
  const gapsAfter = (reason: string): string[] => {
    const draft = { subject: machineId, cause: 'records-rejected', severity: 'warning', text: '' } as const;
    const finding = completeFinding({ ...draft, evidence: { reason } }, { nameOf: String });
    return coverageOf({}, [finding])
      .describe()
      .gaps.map((gap) => `${gap.reason} ${gap.machines.join()}`);
  };
  expect(gapsAfter('credential-untrusted-chain')).toContain('untrusted-members db-1');
  expect(gapsAfter('malformed')).not.toContain('untrusted-members db-1');
});
