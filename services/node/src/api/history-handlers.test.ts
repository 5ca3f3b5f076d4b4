import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { mainMetrics } from '@starling/contract';
import { expect, it } from 'vitest';
import { createView } from '../../../../test/support/network-view.ts';
import { historyHandlers } from './history-handlers.ts';
import { jsonBody } from './json-body.ts';

it('streams the past of a large network, with the same series and their definitions', async () => {
  const { now, core, view, apply } = createView();
  const [metric] = mainMetrics;
  const metrics = [{ name: metric, attributes: {}, unit: '1', type: 'gauge' as const, exponent: -2 }];
  for (let i = 0; i < 120; i++) {
    const origin = i.toString(16).padStart(64, '0');
    const descriptor = { name: `node-${i}`, version: '1', labels: {}, metrics, slowMetrics: [] };
    const sample = { descriptorSequence: 1, multiples: [i] };
    apply(core.merge({ origin, via: origin, sequence: 1, descriptor, sample }, now.monotonicMs));
  }
  const { getHistory } = historyHandlers(view, { now: () => now });
  const read = async (query: object) => jsonBody(await getHistory({ params: {}, query } as never));
  const streamed = await read({ from: '1m', step: '1m' });
  const whole = JSON.parse((await read({ from: '1m', step: '1m', metric })) as string);
  expect(whole.series).toHaveLength(120);
  expect(Object.keys(whole.metrics)).toEqual([metric]);
  expect(streamed).toBeInstanceOf(Readable);
  expect(await json(streamed as Readable)).toEqual(whole);
});
