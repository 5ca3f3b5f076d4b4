import { type Incident, type Recap, recapKind } from '@starling/telemetry/kinds';
import { beforeEach, describe, expect, it } from 'vitest';
import { findingOf } from '../../../test/support/findings.ts';
import { other, third } from '../../../test/support/network-view.ts';
import {
  apply,
  behindMs,
  cpu,
  now,
  pass,
  publish,
  sampleEachSecond,
  startView,
  view,
} from '../../telemetry/src/view/other-node.fixture.ts';
import type { Finding } from './api/index.ts';
import type { LoggedIncident } from './core/incidents/incident.ts';
import { networkEvents } from './network-incidents.ts';

beforeEach(startView);

describe('the events of the last week', () => {
  const texts = async () =>
    (await networkEvents(view, 0, { node: other })).map(({ type, time, text }) => [
      type,
      (Date.parse(time) - startMs) / 1_000,
      text,
    ]);
  let startMs: number;

  beforeEach(() => {
    startMs = now.wallMs;
    const atMs = (seconds: number) => startMs - behindMs + 1_000 * seconds;
    const incidents: Incident[] = [
      { type: 'stopped', sinceMs: atMs(-900), untilMs: atMs(-900), id: '', text: '1' },
      { type: 'lost', sinceMs: atMs(-600), untilMs: atMs(-500), id: '', text: '2' },
      { type: 'critical', sinceMs: atMs(-90), untilMs: null, id: 'disk', text: '/ is full' },
    ];
    publish({
      recap: { endMs: atMs(0), lag: 0, series: [{ metric: cpu.name, hour: [0.1], day: [], dayMaxima: [] }], incidents },
    });
  });

  it('are those that a node published, at the times when they happened', async () => {
    expect(await texts()).toEqual([
      ['joined', -900, 'plover joined.'],
      ['failed', -600, 'plover is missing: no records for too long.'],
      ['recovered', -500, 'plover is running again, with version 2 instead of 1.'],
      ['condition', -90, 'plover: / is full.'],
    ]);
  });

  it('include what changed since then', async () => {
    pass(60_000);
    const cpuHigh = { id: 'cpu', severity: 'warning', metric: 'm', value: 1, threshold: 0 } as const;
    publish({ conditions: [{ ...cpuHigh, sinceMs: now.wallMs - behindMs - 5_000, text: 'CPU is busy' }] });
    pass(10_000);
    apply({ type: 'member-changed', origin: other, state: 'failed', previous: 'alive', incarnation: 1 });
    expect((await texts()).slice(4)).toEqual([
      ['condition', 55, 'plover: CPU is busy.'],
      ['recovered', 60, 'Resolved: plover no longer has this problem: "/ is full".'],
      ['failed', 60, 'plover is missing: no records for too long.'],
    ]);
  });

  it('have the severity of a condition', async () => {
    expect((await networkEvents(view, 0)).at(-1)).toMatchObject({ conditions: ['disk'], severity: 'critical' });
  });

  it('include the logged incidents, except an absence that the node has published itself', async () => {
    const logged = (finding: Finding, seconds: number): LoggedIncident => {
      const atMs = startMs + 1_000 * seconds;
      return {
        id: '',
        outcome: 'resolved',
        source: 'observed',
        startMs: atMs,
        lastMs: atMs + 20_000,
        finding,
        steps: [],
      };
    };
    const missing = findingOf(other, 'missing', { name: 'plover' });
    const zone = findingOf('', 'zone-unreachable:b', { subject: { type: 'zone', nodes: [third], name: 'b' } });
    const incidents = [logged(missing, -550), logged(missing, -450), logged(zone, -300)];
    const timesOf = async (type: string, node?: string) =>
      (await networkEvents(view, 0, { node, logged: incidents })).flatMap((event) =>
        event.type === type ? (Date.parse(event.time) - startMs) / 1_000 : [],
      );
    expect(await timesOf('failed')).toEqual([-600, -450]);
    expect([await timesOf('condition'), await timesOf('condition', other)]).toEqual([[-300, -90], [-90]]);
  });

  it('include what only the stream has if all events are wanted, and no event twice', async () => {
    const time = new Date(now.wallMs).toISOString();
    for (const type of ['refused', 'joined', 'condition'] as const)
      view.addEvent({ type, node: other, name: 'plover', time, text: 'seen' });
    view.addEvent({ type: 'left', node: 'forgotten', name: 'gone', time, text: 'seen' });
    const seen = async (hasAll: boolean) =>
      (await networkEvents(view, 0, { hasAll })).flatMap(({ type, text }) => (text === 'seen' ? type : []));
    expect([await seen(false), await seen(true)]).toEqual([['left'], ['refused', 'left']]);
  });

  it('have no time in the future, although the clock of the node was set back', async () => {
    publish({ timeMs: now.wallMs - 2 * behindMs, recap: view.record(recapKind, other) as Recap });
    expect(await texts()).toEqual([]);
  });

  it('say that a node shut down', async () => {
    apply({ type: 'member-changed', origin: other, state: 'left', previous: 'alive', incarnation: 1 });
    expect([(await texts()).at(-1)?.[2], view.timeline().at(-1)?.text]).toEqual([
      'plover shut down.',
      'plover shut down.',
    ]);
  });

  it('are the conditions at a past moment', async () => {
    pass(60_000);
    publish({ conditions: [] });
    const conditionsAt = async (seconds: number) =>
      (await view.nodesAt(startMs + 1_000 * seconds))[0]?.conditions?.map(({ id }) => id);
    sampleEachSecond([1]);
    expect([await conditionsAt(61), await conditionsAt(30)]).toEqual([undefined, ['disk']]);
  });
});

it('ignores times of a node that are no dates', async () => {
  const lastMs = 8.64e15;
  const incidents = [{ type: 'critical', sinceMs: lastMs, untilMs: null, id: 'disk', text: '/ is full' }] as const;
  const series = { metric: cpu.name, hour: [0.1], day: [], dayMaxima: [] };
  const condition = {
    id: 'cpu',
    severity: 'warning',
    metric: 'm',
    value: 1,
    threshold: 0,
    text: 'busy',
  } as const;
  for (const timeMs of [0, Number.MAX_SAFE_INTEGER])
    for (const endMs of [0, lastMs]) {
      publish({ timeMs, recap: { endMs, lag: 0, series: [series], incidents } });
      publish({ timeMs, conditions: [{ ...condition, sinceMs: lastMs }] });
      await expect(
        Promise.all([networkEvents(view, 0), view.nodesAt(now.wallMs), view.nodesAt(0), view.nodes()]),
      ).resolves.toHaveLength(4);
    }
});
