import { encodeSlowSample } from '@starling/gossip';
import { expect, it } from 'vitest';
import { RecentSamples, recentSampleLimits } from './recent-samples.ts';

const metrics = Array.from({ length: 100 }, (_, i) => ({ id: `m${i}`, exponent: -1, isCounter: false }));
const ids = new Set(['m7', 'm99']);
const valuesOf = (seed: number) =>
  encodeSlowSample({ descriptorSequence: 1, multiples: metrics.map((_, i) => (i === 3 ? undefined : seed * 100 + i)) });

it('returns the wanted metrics of the wanted nodes', async () => {
  const samples = new RecentSamples();
  for (const node of ['a', 'b']) samples.add(node, metrics, valuesOf(node === 'a' ? 1 : -2), 1_000);
  const ofOne = await samples.read(0, ids, { node: 'b' });
  expect(ofOne.get('b')).toEqual(
    new Map([
      ['m7', { timesMs: [1_000], waitedMs: [0], values: [-19.3], unbrokenMs: [0], incarnations: [0] }],
      ['m99', { timesMs: [1_000], waitedMs: [0], values: [-10.1], unbrokenMs: [0], incarnations: [0] }],
    ]),
  );
  expect(ofOne.get('a')).toBeUndefined();
  const ofAll = await samples.read(0, ids);
  expect(['a', 'b'].map((node) => ofAll.get(node)?.get('m7')?.values)).toEqual([[10.7], [-19.3]]);
  expect((await samples.read(0, new Set(['m3']))).get('a')).toEqual(
    new Map([['m3', { timesMs: [], waitedMs: [], values: [], unbrokenMs: [], incarnations: [] }]]),
  );
});

it('drops the oldest samples beyond its age and size', async () => {
  const samples = new RecentSamples();
  const values = valuesOf(1);
  const timesMs = async () => (await samples.read(0, new Set(['m0']))).get('a')?.get('m0')?.timesMs ?? [];
  const perChunk = Math.floor(recentSampleLimits.chunkBytes / (values.length + 17));
  const max = perChunk * recentSampleLimits.chunks;
  for (let i = 0; i < max + 10; i++) samples.add('a', metrics, values, i);
  expect([(await timesMs())[0], (await timesMs()).length]).toEqual([perChunk, max + 10 - perChunk]);
  const laterMs = max + recentSampleLimits.ageMs + 10;
  for (let i = 0; i < perChunk; i++) samples.add('a', metrics, values, laterMs);
  expect((await timesMs()).filter((atMs) => atMs < max - perChunk)).toEqual([]);
});
