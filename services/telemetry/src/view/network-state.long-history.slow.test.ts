import { metricId } from '@starling/gossip';
import { beforeAll, describe, expect, it } from 'vitest';
import { createView, other } from '../../../../test/support/network-view.ts';
import { dayMs, hourMs, received, VirtualMachine } from '../past/signed/long/long-history.fixture.ts';
import { longKinds } from '../past/format/long-recap.ts';
import { SeriesRecorder } from '../past/store/series-recorder.ts';
import { SeriesStore } from '../past/store/series-store.ts';
import { readRange } from '../../../node/src/api/time-query.ts';

const metric = metricId(received);
const { now, core, view, apply } = createView();
const deathMs = Date.UTC(2027, 1, 5, 14);
const startMs = deathMs - 400 * dayMs;
const peakMs = startMs + 200 * dayMs;
/** The simulated machine was switched off for 8 hours, ten days before it failed for good. */
const outage = { fromMs: deathMs - 10 * dayMs - 8 * hourMs, toMs: deathMs - 10 * dayMs };

/** Returns a simulated traffic rate in bytes per second: a weekly and a yearly wave, and a single peak. */
function rateAt(atMs: number): number {
  const days = (atMs - startMs) / dayMs;
  return atMs === peakMs ? 150e6 : 150_000 + 30_000 * Math.sin(days) + 20_000 * Math.sin(days / 58);
}

const historySince = async (from: string) => {
  const range = readRange({ from }, 1, now.wallMs);
  const [series] = await view.history(range, { node: other, metric });
  return (series?.means ?? []).map((mean, i) => ({
    atMs: range.fromMs + i * range.stepMs,
    mean,
    max: series?.maxima[i],
  }));
};

describe('a node that joins after a host with 400 days of history has died', () => {
  beforeAll(async () => {
    const host = new VirtualMachine(startMs);
    let total = 0;
    const read = () => [{ metric: received, value: (total += 7_200 * rateAt(host.wallMs)) }];
    // Only the store records, so the node first reads its excerpt in the last run.
    const recorder = new SeriesRecorder();
    const store = new SeriesStore(host.disk);
    await store.opened;
    for (; host.wallMs < deathMs; host.wallMs += 2 * hourMs) {
      const values = recorder.measure(read(), host.wallMs);
      if (host.wallMs < outage.fromMs || host.wallMs >= outage.toMs)
        store.record(values, true, { wallMs: host.wallMs + 60_000, monotonicMs: host.wallMs });
      await store.settled();
    }
    await store.close();
    await host.start();
    await host.run(120_000, 60_000, () => []);
    now.wallMs = deathMs + 2 * dayMs;
    const descriptor = { name: 'db-1', version: '1', labels: {}, metrics: [received], slowMetrics: [] };
    const records = (['month', 'year'] as const).map((span) => ({
      kind: longKinds[span].number,
      payload: host.records.get(span) ?? new Uint8Array(),
    }));
    const bundle = { origin: other, via: other, sequence: 1, timeMs: deathMs, ageMs: 2 * dayMs, descriptor, records };
    apply(core.merge(bundle, now.monotonicMs));
  }, 60_000);

  it('draws each day of its year within 5 %, beside a peak of 1,000 times the usual value', async () => {
    const days = (await historySince('1y')).filter(({ atMs }) => atMs + dayMs <= deathMs);
    expect(days.length).toBeGreaterThan(360);
    for (const { atMs, mean, max } of days) {
      const rates = Array.from({ length: 12 }, (_, i) => rateAt(atMs + 2 * i * hourMs));
      const trueMean = rates.reduce((sum, rate) => sum + rate) / rates.length;
      expect(Math.abs((mean ?? 0) / trueMean - 1)).toBeLessThan(0.05);
      expect(Math.abs((max ?? 0) / Math.max(...rates) - 1)).toBeLessThan(0.05);
    }
    expect(Math.max(...days.map(({ max }) => max ?? 0))).toBeGreaterThan(140e6);
  });

  it('draws its month by two hours, with gaps for an outage and for the time after the death', async () => {
    const gapsMs = (await historySince('30d')).flatMap(({ atMs, mean }) => (mean === null ? atMs : []));
    expect(gapsMs.filter((atMs) => atMs < deathMs - 6 * hourMs)).toEqual(
      [0, 2, 4, 6].map((hours) => outage.fromMs + hours * hourMs),
    );
    expect(gapsMs.filter((atMs) => atMs >= deathMs)).toHaveLength(24);
  });

  it('leaves the coarse values out of a range within the last day', async () => {
    now.wallMs -= 2 * dayMs;
    now.monotonicMs -= 2 * dayMs;
    expect(await historySince('24h')).toEqual([]);
  });
});
