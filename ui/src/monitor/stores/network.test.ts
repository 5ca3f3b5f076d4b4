import { afterEach, expect, it, vi } from 'vitest';
import { headlineOf } from '@starling/monitor/api';
import { findingOf } from '../../../../test/support/findings.ts';
import { changesOf, idOf, nodeOf, snapshotOf } from '../../domain/sample-network.fixture.ts';
import { MonitorRig } from './monitor-rig.fixture.ts';

let rig: MonitorRig;

afterEach(() => {
  rig.leave();
  expect(rig.warnings).toEqual([]);
});

const settled = (): Promise<unknown> => vi.advanceTimersByTimeAsync(0);

it('requests the incidents of the chosen target after the first snapshot', async () => {
  rig = new MonitorRig('?from=node-2');
  rig.receive(JSON.stringify(snapshotOf([nodeOf(0)])));
  await settled();
  expect(rig.asked).toEqual([
    '/v1/gateway',
    '/v1/events?target=node-2&from=24h&all=true',
    '/v1/incidents?target=node-2&from=24h',
  ]);
});

it.each([
  [['certificate-expired'], true],
  [['certificate-expired', 'cut-off'], false],
])('with the findings %j, an expired certificate explains why a node is alone: %s', (causes, expected) => {
  rig = new MonitorRig();
  rig.receive(
    JSON.stringify({ ...snapshotOf([nodeOf(0)]), findings: causes.map((cause) => findingOf(idOf(0), cause)) }),
  );
  expect(rig.network.isCertificateExpired.value).toBe(expected);
});

it.each([
  ['the incident log', (): unknown => ({ asOf: snapshotOf([]).asOf, incidents: [] }), []],
  ['the events of a node without that log', (): unknown => new Response('{}', { status: 404 }), ['node-1 is hot.']],
])('takes the past problems of the timeline from %s', async (_, answer, texts) => {
  rig = new MonitorRig();
  rig.answers.set('/v1/incidents?from=24h', answer());
  const message = snapshotOf([nodeOf(0)]);
  const event = { type: 'condition', node: idOf(1), name: 'node-1', time: message.asOf.time, text: 'node-1 is hot.' };
  rig.receive(JSON.stringify({ ...message, events: [event] }));
  await settled();
  expect(rig.network.entries.value.map(({ text }) => text)).toEqual(texts);
});

it('says that a missing zone is cut off while the gateway sees one of its nodes report', () => {
  rig = new MonitorRig();
  const nodes = [nodeOf(0), nodeOf(1, { state: 'failed' }), nodeOf(2, { state: 'failed' })];
  const zone = findingOf('', 'zone-unreachable:b', {
    subject: { type: 'zone', nodes: [idOf(1), idOf(2)], name: 'b' },
    text: 'b is cut off or down: both are missing',
    phrases: ['is cut off or down', 'are cut off or down'],
  });
  rig.receive(JSON.stringify({ ...snapshotOf(nodes), findings: [zone] }));
  const headlineIfRunning = (number: number) => {
    const sides = [{ name: 'far', reporting: [idOf(number)], findings: [] }];
    const disagreement = {
      shown: 'node-0',
      other: 'far',
      since: '2026-11-24T12:00:00Z',
      total: 1,
      differences: [],
      sides,
    };
    rig.receive(JSON.stringify({ type: 'disagreement', disagreement }));
    return headlineOf(nodes, rig.network.findings.value, String);
  };
  expect(headlineIfRunning(9)).toBe('b is cut off or down.');
  expect(headlineIfRunning(2)).toBe('b is cut off.');
  expect(rig.network.attention.value).toMatchObject([
    { title: 'b is cut off', text: 'node-2 is running, but out of reach of node-0; no side reaches node-1' },
  ]);
});

it('says how long a node has been silent by now', async () => {
  rig = new MonitorRig();
  await settled();
  rig.receive(JSON.stringify(snapshotOf([nodeOf(0), nodeOf(1, { state: 'suspect', ageSeconds: 4 })])));
  await vi.advanceTimersByTimeAsync(20_000);
  rig.receive(JSON.stringify(changesOf({ nodes: [nodeOf(0, { sequence: 11 })] })));
  expect(rig.network.findings.value[0]?.text).toMatch(/^no update for 2[34] s$/);
});
