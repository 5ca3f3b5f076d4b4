import type { Incident, RecapSeries } from '../past/format/recap.ts';
import { incrementKind } from '../past/format/increment.ts';
import { beforeEach, describe, expect, it } from 'vitest';
import { other } from '../../../../test/support/network-view.ts';
import {
  apply,
  behindMs,
  cpu,
  descriptor,
  now,
  pass,
  publish,
  sampleEachSecond,
  sequence,
  startView,
  time,
  view,
} from './other-node.fixture.ts';

beforeEach(startView);

describe('the history of a node', () => {
  it('continues its recap with its samples, whatever its clock says', async () => {
    const endMs = now.wallMs - behindMs;
    const series = { metric: 'system.cpu.utilization', hour: [0.1, undefined, 0.3], day: [], dayMaxima: [] };
    publish({ recap: { endMs, lag: 0, series: [series], incidents: [] } });
    const startMs = now.wallMs;
    sampleEachSecond([40, 50, 90]);
    const range = { fromMs: startMs - 90_000, stepMs: 30_000, steps: 4 };
    expect(await view.history(range, { node: other, metric: 'system.cpu.utilization' })).toEqual([
      {
        ...{ node: other, name: 'plover', metric: 'system.cpu.utilization' },
        ...{ means: [0.1, null, 0.3, 0.6], maxima: [0.1, null, 0.3, 0.9] },
      },
    ]);
  });

  it('continues its recap with its increment, even if its clock was corrected in between', async () => {
    const [fromMs, recapEndMs] = [now.wallMs - 30_000, now.wallMs - behindMs];
    const series = [{ metric: cpu.name, hour: [0.25], day: [], dayMaxima: [] }];
    publish({ recap: { endMs: recapEndMs, lag: 0, series } });
    pass(60_000);
    const newer = [{ hour: [0.5, 1], day: [], dayMaxima: [] }];
    const payload = incrementKind.encode({ recapEndMs, endMs: now.wallMs, steps: 2, series: newer });
    publish({ timeMs: now.wallMs, records: [{ kind: incrementKind.number, payload }] });
    const [history] = await view.history({ fromMs, stepMs: 30_000, steps: 3 }, { node: other, metric: cpu.name });
    expect(history?.means).toEqual([0.25, 0.5, 1]);
  });

  it('has every metric of the node on request', async () => {
    const range = { fromMs: now.wallMs, stepMs: 60_000, steps: 1 };
    const series = { metric: 'gone', hour: [0.1], day: [], dayMaxima: [] };
    publish({ recap: { endMs: now.wallMs - behindMs, lag: 0, series: [series], incidents: [] } });
    sampleEachSecond([10, 10]);
    const metrics = (await view.history(range, { node: other, metric: '*' })).map(({ metric }) => metric);
    expect(metrics).toEqual([cpu.name, time.name, 'gone']);
  });

  it('has no join at the time when this node first saw it, once its recap has the true one', async () => {
    apply({ type: 'member-changed', origin: other, state: 'alive', previous: null, incarnation: 1 });
    const joins = async () => (await view.events(0)).map(({ type, time }) => [type, now.wallMs - Date.parse(time)]);
    expect(await joins()).toEqual([['joined', 0]]);
    const sinceMs = now.wallMs - behindMs - 3_000_000;
    const incidents: Incident[] = [{ type: 'stopped', sinceMs, untilMs: sinceMs, id: '', text: '1' }];
    publish({ recap: { endMs: now.wallMs - behindMs, lag: 0, series: [], incidents } });
    expect(await joins()).toEqual([['joined', 3_000_000]]);
  });

  it('has the rates of counters, and the samples from before a restart', async () => {
    const range = { fromMs: now.wallMs, stepMs: 60_000, steps: 1 };
    sampleEachSecond([10, 10, 10]);
    publish({ descriptor }, 2);
    sampleEachSecond([30], sequence);
    const meansOf = async (metric: string) =>
      (await view.history(range, { node: other, metric })).map(({ means }) => means);
    expect(await meansOf('process.cpu.time')).toEqual([[0.25]]);
    expect(await meansOf('system.cpu.utilization')).toEqual([[0.15]]);
  });
});

describe('the network at a past moment', () => {
  it('has the nodes with their state and values', async () => {
    const series = { metric: 'system.cpu.utilization', hour: [0.1, undefined, 0.3], day: [], dayMaxima: [] };
    publish({ recap: { endMs: now.wallMs - behindMs, lag: 0, series: [series], incidents: [] } });
    const ago = async (seconds: number) => (await view.nodesAt(now.wallMs - 1_000 * seconds))[0];
    expect(await ago(100)).toBeUndefined();
    expect(await ago(70)).toMatchObject({ name: 'plover', state: 'alive', values: { 'system.cpu.utilization': 0.1 } });
    const missingSince = new Date(now.wallMs - 60_000).toISOString();
    expect(await ago(40)).toMatchObject({ state: 'failed', stateSinceSeconds: 20, missingSince, values: {} });
    expect(await ago(10)).toMatchObject({
      state: 'alive',
      stateSinceSeconds: 20,
      values: { 'system.cpu.utilization': 0.3 },
    });
  });

  it('has a gap where the node did not run, although the mean of five minutes covers it', async () => {
    const series = { metric: cpu.name, hour: [0.1, undefined, 0.3], day: [0.2], dayMaxima: [0.3] };
    publish({ recap: { endMs: now.wallMs - behindMs, lag: 0, series: [series], incidents: [] } });
    const range = { fromMs: now.wallMs - 90_000, stepMs: 30_000, steps: 3 };
    expect((await view.history(range, { node: other, metric: cpu.name }))[0]?.means).toEqual([0.1, null, 0.3]);
    expect((await view.nodesAt(now.wallMs - 40_000))[0]?.state).toBe('failed');
  });

  it('has a node that left as such', async () => {
    sampleEachSecond([40]);
    apply({ type: 'member-changed', origin: other, state: 'left', previous: 'alive', incarnation: 1 });
    pass(60_000);
    expect((await view.nodesAt(now.wallMs - 30_000))[0]).toMatchObject({
      ...{ state: 'left', stopReason: 'shut-down', ageSeconds: 30 },
      leftSince: new Date(now.wallMs - 60_000).toISOString(),
    });
  });

  /**
   * Publishes a history with a downtime, whose start and end are given in seconds ago. Returns a function that reads
   * the node's state at a past moment.
   */
  function withAbsence(type: Incident['type'], [since, until]: [number, number], values: Partial<RecapSeries>) {
    const endMs = now.wallMs - behindMs;
    const incidents = [{ type, sinceMs: endMs - 1_000 * since, untilMs: endMs - 1_000 * until, id: '', text: '1' }];
    const series = [{ metric: cpu.name, hour: [], day: [], dayMaxima: [], ...values }];
    publish({ recap: { endMs, lag: 0, series, incidents } });
    return async (seconds: number) => (await view.nodesAt(now.wallMs - 1_000 * seconds))[0];
  }

  it('has a reboot as a shutdown, and no failure where the gap in the values is a little longer', async () => {
    const ago = withAbsence('stopped', [130, 40], { hour: [0.1, undefined, undefined, undefined, undefined, 0.1] });
    const leftSince = new Date(now.wallMs - 130_000).toISOString();
    expect(await ago(100)).toMatchObject({ state: 'left', stopReason: 'shut-down', leftSince, ageSeconds: 30 });
    expect([(await ago(140))?.state, (await ago(35))?.state]).toEqual(['alive', 'alive']);
  });

  it.each([
    ['stopped', 'left', 'shut-down'],
    ['lost', 'failed', 'stopped-answering'],
  ] as const)('has a node that was %s for less than a mean of five minutes as %s', async (type, state, stopReason) => {
    const ago = withAbsence(type, [500, 400], { day: [0.1, 0.1], dayMaxima: [0.1, 0.1] });
    expect(await ago(450)).toMatchObject({ state, stopReason });
    expect((await ago(450))?.values).toEqual({});
    expect((await ago(350))?.state).toBe('alive');
  });

  it('has a node that was away before its oldest value', async () => {
    expect((await withAbsence('lost', [90_000, 30], { hour: [0.1] })(3_600))?.state).toBe('failed');
  });

  it('has a killed node as alive until its last sample, although it saved its recap earlier', async () => {
    sampleEachSecond([40, 40, 40]);
    pass(60_000);
    const ago = withAbsence('lost', [90, 0], { hour: [0.1, undefined, undefined, undefined] });
    expect([(await ago(61))?.state, (await ago(30))?.state]).toEqual(['alive', 'failed']);
  });

  it('has the newest values until the next ones arrive', async () => {
    sampleEachSecond([40]);
    pass(500);
    expect((await view.nodesAt(now.wallMs))[0]?.values['system.cpu.utilization']).toBe(0.4);
  });
});
