import type { EventsResponse } from '@starling/contract';
import { type IncidentsResponse, monitorRoutes } from '@starling/monitor/api';
import type { FindingDraft } from '../core/findings/finder.ts';
import { expect, it } from 'vitest';
import { contractError } from '../../../../test/support/contract-check.ts';
import { createMonitorView, findingsOfView } from '../../../../test/support/monitor-view.ts';
import { other } from '../../../../test/support/network-view.ts';
import { incidentHandlers } from './incident-handlers.ts';
import { VirtualTime } from '../../../telemetry/src/feature/virtual-time.fixture.ts';
import { IncidentKeeper } from './incident-keeper.ts';
import { commonHandlers } from './common-handlers.ts';
import { networkEvents } from '../network-incidents.ts';

/** The finding of the example in docs/develop/extending.md. Its feature knows nothing of incidents. */
const reboot: FindingDraft = { subject: other, cause: 'reboot-required', severity: 'warning', text: 'needs a reboot' };

/** Starts a node with these files, this many seconds after the first start. */
async function startNode(files = new Map<string, string>(), afterSeconds = 0) {
  const { now, core, view, apply } = createMonitorView();
  now.wallMs += afterSeconds * 1_000;
  const descriptor = { name: 'plover', version: '1', labels: {}, metrics: [], slowMetrics: [] };
  apply(core.merge({ origin: other, via: other, sequence: 1, descriptor }, now.monotonicMs));
  const state = { drafts: [] as FindingDraft[], computations: 0, writes: [] as string[], isArchiveFailing: false };
  const findings = findingsOfView(view);
  findings.add({ findings: () => (state.computations++, state.drafts) });
  const time = new VirtualTime();
  const keeper = new IncidentKeeper({
    findings,
    view,
    scheduler: time.scheduler,
    clock: { now: () => now },
    storage: ({ name }) => ({
      read: async (parse) => (files.has(name) ? parse(files.get(name) ?? '') : null),
      get hasWriteError() {
        return state.isArchiveFailing && name === 'incidents.json';
      },
      async write(text) {
        if (this.hasWriteError) return;
        files.set(name, text);
        state.writes.push(name);
      },
    }),
  });
  await keeper.start();
  const pass = async (seconds: number): Promise<void> => {
    for (let i = 0; i < seconds; i++) {
      now.monotonicMs += 1_000;
      now.wallMs += 1_000;
      findings.invalidate();
      keeper.tick(now);
      await Promise.resolve();
    }
  };
  const clock = { now: () => now };
  const handlers = {
    ...incidentHandlers(view, findings, clock),
    ...commonHandlers(view, () => findings.incidents(), clock),
  };
  const list = async (query = {}) => (await handlers.listIncidents({ params: {}, query })) as IncidentsResponse;
  const events = async () => ((await handlers.listEvents({ params: {}, query: {} })) as EventsResponse).events;
  const sentencesAt = async (at: string) => (await handlers.nodesAt(at)).findings?.map(({ sentence }) => sentence);
  return { files, state, view, apply, findings, keeper, time, handlers, pass, list, events, sentencesAt };
}

it('a new feature gets its past without any code, although nobody looked and the node then crashed', async () => {
  const first = await startNode();
  await first.pass(60);
  first.state.drafts = [reboot];
  await first.pass(120);
  first.state.drafts = [];
  await first.pass(60);
  const texts = ['plover: needs a reboot.', 'Resolved: plover no longer has this problem: "needs a reboot".'];
  expect(first.view.timeline().flatMap(({ text, conditions }) => (conditions ? text : []))).toEqual(texts);

  const node = await startNode(first.files, 300);
  expect(await Promise.all(['270s', '3m', '1m'].map(node.sentencesAt))).toEqual([[], ['plover: needs a reboot'], []]);
  expect((await node.events()).map(({ text }) => text)).toEqual(texts);
  const answer = await node.list();
  expect(answer.incidents).toMatchObject([{ durationSeconds: 120, outcome: 'resolved', source: 'observed' }]);
  expect(contractError(monitorRoutes.listIncidents.response, answer)).toBeNull();
});

it.each([
  [{ ...reboot, isCondition: true }, 'condition'],
  [{ ...reboot, cause: 'clock' }, 'clock'],
  [{ ...reboot, cause: 'key-shared' }, 'equivocation'],
])('the stream gets the start and the end of %j from the log', async (draft, type) => {
  const { state, view, pass } = await startNode();
  state.drafts = [draft];
  await pass(20);
  state.drafts = [];
  await pass(20);
  expect(view.timeline().filter(({ conditions }) => conditions !== undefined)).toMatchObject([
    { type, text: 'plover: needs a reboot.', conditions: [draft.cause] },
    { type: 'recovered', conditions: [draft.cause] },
  ]);
});

it('an incident with a victim is found by the id of either finding, with its cause', async () => {
  const { state, pass, list, handlers } = await startNode();
  const disk = { ...reboot, cause: 'filesystem-full', severity: 'critical', about: `disk/${other}//srv` } as const;
  state.drafts = [{ ...reboot, about: `unit/${other}/db` }, disk];
  await pass(20);
  const { incidents } = await list();
  expect(incidents).toHaveLength(2);
  for (const { id } of incidents) {
    const answer = await handlers.getIncident({ params: { id }, query: {} });
    const whole = { cause: { finding: { cause: disk.cause } }, affected: [{ finding: { cause: reboot.cause } }] };
    expect(answer).toMatchObject({ incident: { id }, whole });
    expect(contractError(monitorRoutes.getIncident.response, answer)).toBeNull();
  }
});

it('an incident stays open across a restart while its machine is absent, and ends when the machine is back', async () => {
  const first = await startNode();
  first.state.drafts = [reboot];
  await first.pass(60);
  const node = await startNode(first.files, 90);
  const outcomesAfter = async (state: 'failed' | 'alive', previous: 'failed' | 'alive') => {
    node.apply({ type: 'member-changed', origin: other, state, previous, incarnation: 1 });
    await node.pass(60);
    return (await node.list({ cause: reboot.cause })).incidents.map(({ outcome }) => outcome);
  };
  expect(await outcomesAfter('failed', 'alive')).toEqual(['open']);
  expect(await outcomesAfter('alive', 'failed')).toEqual(['resolved']);
});

it('a healthy node computes its findings every ten seconds, and writes nothing', async () => {
  const { state, pass } = await startNode();
  await pass(1_000);
  expect(state).toMatchObject({ computations: 100, writes: [] });
});

it.each([
  [25, 40],
  [400, 5],
])('a node with %d findings computes them %d times in 40 s of constant changes', async (count, computations) => {
  const { state, findings, pass } = await startNode();
  state.drafts = Array.from({ length: count }, (_, i) => ({ ...reboot, id: `reboot-required:${i}` }));
  for (let second = 0; second < 40; second++) {
    findings.hasStateChanged = true;
    await pass(1);
  }
  expect(state.computations).toBe(computations);
});

it('a lasting finding is written when it begins, whenever its age has doubled, and later every ten minutes', async () => {
  const { state, pass } = await startNode();
  state.drafts = [reboot];
  await pass(1_500);
  expect(state.writes).toHaveLength(7);
  await pass(1_200);
  expect(state.writes).toHaveLength(9);
});

it('closed incidents move to the archive, and the two files together lose nothing', async () => {
  const { state, files, pass } = await startNode();
  for (let i = 0; i < 70; i++) {
    state.drafts = [{ ...reboot, id: `reboot-required:${i}` }];
    await pass(10);
  }
  await pass(10);
  expect(state.writes.filter((name) => name === 'incidents.json')).toHaveLength(1);
  expect(files.get('incidents-recent.json')).not.toContain('reboot-required:0');
  expect((await (await startNode(files, 800)).list()).incidents).toHaveLength(70);
});

it('closed incidents stay in the recent file while the archive cannot be written', async () => {
  const { state, files, pass } = await startNode();
  state.isArchiveFailing = true;
  for (let i = 0; i < 70; i++) {
    state.drafts = [{ ...reboot, id: `reboot-required:${i}` }];
    await pass(10);
  }
  await pass(10);
  expect((await (await startNode(files, 800)).list()).incidents).toHaveLength(70);
});

it('the list can be narrowed by time, node and cause, and omits transient causes unless they are named', async () => {
  const { state, pass, list } = await startNode();
  const ofNetwork = { type: 'network' as const, nodes: [], name: 'the network' };
  await pass(40);
  state.drafts = [reboot, { ...reboot, cause: 'silent' }];
  await pass(60);
  state.drafts = [{ ...reboot, subject: ofNetwork, cause: 'no-sender' }];
  await pass(600);
  const causes = async (query: object) => (await list(query)).incidents.map(({ finding }) => finding.cause);
  expect(await Promise.all([{}, { from: '5m' }, { node: 'plover' }, { cause: 'silent' }].map(causes))).toEqual([
    ['no-sender', 'reboot-required'],
    ['no-sender'],
    ['reboot-required'],
    ['silent'],
  ]);
  await expect(list({ node: 'nobody' })).rejects.toMatchObject({ problem: 'unknown-node' });
});

it('one incident comes with advice, and an unknown id is an error that names the next step', async () => {
  const { state, pass, list, handlers } = await startNode();
  state.drafts = [{ ...reboot, cause: 'unit-failed' }];
  await pass(10);
  const get = async (id = '') => handlers.getIncident({ params: { id }, query: {} });
  expect((await get((await list()).incidents[0]?.id)).advice).toContain('systemctl status');
  await expect(get('00000000-1')).rejects.toThrow(/does not know this incident. Ask another node/);
});

it('a condition keeps its start and its events keep their age while the clocks of its node and of this node are set', async () => {
  const { now, core, view, apply } = createMonitorView();
  const findings = findingsOfView(view);
  const startMs = now.wallMs;
  let sequence = 0;
  const sinceAfter = (errorMs: number, sinceMs: number) => {
    now.wallMs += 10_000;
    now.monotonicMs += 10_000;
    const conditions = [
      { id: 'disk', severity: 'warning', metric: 'm', value: 1, threshold: 0, text: 'full', sinceMs },
    ];
    const bundle = {
      origin: other,
      via: other,
      ageMs: 0,
      sequence: ++sequence,
      timeMs: now.wallMs + errorMs,
      conditions,
    };
    apply(core.merge(bundle as never, now.monotonicMs));
    return findings.current().map(({ since }) => Date.parse(since ?? '') - startMs);
  };
  const yearMs = 365 * 86_400_000;
  expect(sinceAfter(-yearMs, startMs - yearMs)).toEqual([0]);
  // The record may still have the start that the wrong clock gave.
  expect([sinceAfter(0, startMs - yearMs), sinceAfter(-2 * yearMs, startMs - yearMs)]).toEqual([[0], [0]]);

  apply({ type: 'views-compared', agreeing: 1, total: 1, views: 1 } as never);
  view.addEvent({ type: 'condition', node: other, name: null, time: new Date(now.wallMs).toISOString(), text: '' });
  now.wallMs -= yearMs;
  apply({ type: 'views-compared', agreeing: 1, total: 1, views: 1 } as never);
  const ages = [...view.timeline(), ...(await networkEvents(view, 0, { node: other, logged: findings.incidents() }))]
    .filter(({ type, node }) => type === 'condition' && node === other)
    .map(({ time }) => now.wallMs - Date.parse(time));
  expect(ages).toEqual([0, 30_000]);
});

it('a reader of a large network gets the findings that were computed last, and new findings within seconds', async () => {
  const { state, view, findings, time } = await startNode();
  view.nodeCount = () => 10_000;
  findings.current();
  state.drafts = [reboot];
  findings.invalidate();
  expect([findings.recent(), findings.incidents(), findings.lastKnown(), state.computations]).toEqual([[], [], [], 1]);
  await time.advance(5_000);
  expect([findings.recent().map(({ cause }) => cause), state.computations]).toEqual([['reboot-required'], 2]);
});

it('a reader causes no computation while the node catches up with a large network', async () => {
  const { state, view, apply, findings, time } = await startNode();
  view.nodeCount = () => 10_000;
  apply({ type: 'catch-up-changed', isActive: true });
  findings.current();
  findings.invalidate();
  findings.recent();
  await time.advance(5_000);
  expect(state.computations).toBe(1);
});

it('a node computes its findings every 30 s among 1,000 machines whose state does not change', async () => {
  const { state, view, pass, time } = await startNode();
  view.nodeCount = () => 1_000;
  for (let second = 0; second < 300; second++) {
    await pass(1);
    await time.advance(1_000);
  }
  expect(state.computations).toBe(10);
});

it('the members that a joining node downloads cause no computation each second', async () => {
  const { state, apply, findings, pass } = await startNode();
  apply({ type: 'catch-up-changed', isActive: true });
  findings.current();
  findings.hasStateChanged = true;
  await pass(5);
  expect(state.computations).toBe(1);
  apply({ type: 'catch-up-changed', isActive: false });
  await pass(1);
  expect(state.computations).toBe(2);
});

it('a slowed node waits longer after a change before it computes its findings', async () => {
  const { state, findings, keeper, pass } = await startNode();
  findings.current();
  findings.hasStateChanged = true;
  keeper.slowdown = 8;
  await pass(7);
  expect(state.computations).toBe(1);
  await pass(1);
  expect(state.computations).toBe(2);
});

it('a computation in slices shows nothing before its end, and misses no change in between', async () => {
  const { state, view, findings } = await startNode();
  view.nodeCount = () => 10_000;
  findings.current();
  while (state.computations < 2) expect(findings.computeSlice()).toBe(false);
  state.drafts = [reboot];
  findings.invalidate();
  while (!findings.computeSlice()) expect(findings.recent()).toEqual([]);
  expect(findings.recent()).toEqual([]);
  expect(findings.current().map(({ cause }) => cause)).toEqual(['reboot-required']);
});
