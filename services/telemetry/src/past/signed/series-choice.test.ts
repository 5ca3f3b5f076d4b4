import { mainMetrics } from '@starling/contract';
import { limits, metricId } from '@starling/gossip';
import { expect, it } from 'vitest';
import { maxConditions } from '../../records/conditions.ts';
import { maxNodesForAllSeries } from './history-publisher.ts';
import { gaugeNamed as gauge, VirtualNode } from './history.fixture.ts';
import { encodeRecap, maxIncidents, recapSteps } from '../format/recap.ts';
import { chooseSeries } from './series-choice.ts';

const cpu = gauge('system.cpu.utilization');
const load = gauge('system.cpu.load_average.1m');
const data = gauge('system.filesystem.utilization', { 'system.filesystem.mountpoint': '/data' });
const queue = gauge('queue_length');

/**
 * Returns the series in the published history after 5 minutes. The queue metric fires an alert during the first minute.
 */
async function publishedSeries(nodeCount: number) {
  const node = Object.assign(new VirtualNode(), { nodeCount });
  const history = await node.start({ phase: 0 });
  const condition = { id: 'long', severity: 'warning', sinceMs: 0, value: 1, threshold: 0, text: 'long' } as const;
  const readings = [cpu, load, data, queue, gauge('other')].map((metric) => ({ metric, value: 0.5 }));
  history.onConditions([{ ...condition, metric: queue.name }]);
  node.runUntil(history, 60, () => readings);
  history.onConditions([]);
  node.runUntil(history, 300, () => readings);
  return Object.fromEntries(node.shown?.series.map(({ metric, hour }) => [metric, hour.slice(0, 4)]) ?? []);
}

const values = [0.5, 0.5, 0.5, 0.5];

it('publishes the load, a data disk, and the series of a condition also after its end', async () => {
  const expected = [cpu, load, data, queue].map((metric) => [metricId(metric), values]);
  expect(await publishedSeries(maxNodesForAllSeries)).toEqual(Object.fromEntries(expected));
});

it('publishes only the main metrics and those of conditions in a large network', async () => {
  const essential = { [cpu.name]: values, [queue.name]: values };
  expect(await publishedSeries(maxNodesForAllSeries + 1)).toEqual(essential);
});

it('makes room for the series of a condition', () => {
  const recorded = Array.from({ length: limits.maxRecapSeries }, (_, i) => `disk${i}`);
  const chosen = chooseSeries({ judged: ['queue', ''], recorded, fileSystems: ['new'] });
  expect(chosen).toHaveLength(limits.maxRecapSeries);
  expect(chosen).toEqual(expect.arrayContaining([...mainMetrics, 'queue']));
  expect(chosen).not.toContain('new');
});

it.each([
  [7, 7, []],
  [8, 8, ['process.memory.usage']],
  [12, 9, ['process.cpu.time', 'process.memory.usage']],
])('keeps of %i series with a condition %i, in place of %j', (count, kept, displaced) => {
  const judged = Array.from({ length: count }, (_, i) => `queue${i}`);
  const chosen = chooseSeries({ judged, recorded: mainMetrics, fileSystems: [] });
  expect(judged.filter((id) => chosen.includes(id))).toHaveLength(kept);
  expect(mainMetrics.filter((id) => !chosen.includes(id))).toEqual(displaced);
});

it('chooses no more than the publisher accepts, however long the ids are', () => {
  const judged = Array.from({ length: maxConditions }, (_, i) => `${i}`.padEnd(250 + i, 'x'));
  const [hour, day] = [recapSteps.hour, recapSteps.day].map(({ max }) => new Array<number>(max).fill(1)) as [
    number[],
    number[],
  ];
  const series = chooseSeries({ judged, recorded: [], fileSystems: [] }).map((metric) => ({
    metric,
    hour,
    day,
    dayMaxima: day,
  }));
  const incident = { type: 'warning', sinceMs: 1, untilMs: 2, id: 'a', text: 'b'.repeat(26) } as const;
  const incidents = Array.from({ length: maxIncidents }, () => incident);
  const predecessor = { nodeId: '0e'.repeat(32), ownSteps: 300 };
  const bytes = encodeRecap({ endMs: Date.now(), lag: 0, predecessor, series, incidents }).length;
  // The history must leave room in a gossip message for the header and for the largest set of live values.
  expect(bytes).toBeLessThanOrEqual(limits.maxBundleBytes - 512 - 1_058);
});
