import { Reader, Writer } from '@starling/gossip/format';
import { describe, expect, it } from 'vitest';
import { gaugeNamed, VirtualNode } from '../signed/history.fixture.ts';
import { parseFile, parseHistory } from '../signed/history-store.ts';
import { incrementKind } from './increment.ts';
import { readValues, type PackedValues, writeValues } from './packed-values.ts';
import { recapDetailKind, recapDetailOf, withDetail } from './recap-detail.ts';
import { decodeRecap, encodeRecap, type Recap } from './recap.ts';

const roundTrip = (values: PackedValues): PackedValues =>
  readValues(new Reader(writeValues(new Writer(), values).finish()), 400).decode();
const worstError = (read: PackedValues = [], original: PackedValues): number =>
  Math.max(
    ...original.map((value, i) => (value === read[i] ? 0 : Math.abs((read[i] ?? Number.NaN) / (value ?? 0) - 1))),
  );
/** Returns ordinary traffic rates, between 100 and 200 kB/s. */
const usual = (count: number): number[] => Array.from({ length: count }, (_, i) => 150_000 + 50_000 * Math.sin(i));

describe('packed values', () => {
  it.each<[string, PackedValues, number]>([
    ['rates beside a peak of 1,000 times their size', [...usual(300), 1.5e8, 0, undefined], 0.022],
    ['values that span nine powers of ten', [1, 30, 1e3, 4e5, 1e9], 0.045],
    ['a disk that fills', [0.5, 0.501, 0.7, 0.9], 0.002],
    ['Unix times', [1_800_000_000, 1_800_000_100], 1e-9],
    ['temperatures around zero', [-20, 0, 15.5, 40], 0.01],
    ['one negative value', [-3], 1e-9],
    ['the largest numbers', [-1e308, 1e308], 0.01],
    ['no values', [undefined, 0], 0],
  ])('%s stay within their error, and stay the same when written again', (_name, values, maxError) => {
    const read = roundTrip(values);
    expect(worstError(read, values)).toBeLessThanOrEqual(maxError);
    expect(roundTrip(read)).toEqual(read);
  });
});

describe('a value of 731 among values of 1.2 million', () => {
  const series = { metric: 'stock', hour: [0, 731, 1.2e6, 1.2e6, 1.2e6, 1.2e6], day: [], dayMaxima: [] };
  const recap: Recap = { endMs: 5, lag: 0, series: [series] };
  const afterIncrement = (steps: number): PackedValues | undefined =>
    incrementKind.decode(incrementKind.encode({ recapEndMs: 1, endMs: 2, steps, series: [series] }))?.series[0]?.hour;

  it('keeps its size in a recap with its detail, and in a short increment', () => {
    const detail = recapDetailKind.decode(recapDetailKind.encode(recapDetailOf(recap)));
    const restored = withDetail(decodeRecap(encodeRecap(recap)) as Recap, detail);
    expect(worstError(restored.series[0]?.hour, series.hour)).toBeLessThan(0.045);
    expect(worstError(afterIncrement(6), series.hour)).toBeLessThan(0.045);
  });

  it('does not read as zero without a detail', () => {
    for (const hour of [decodeRecap(encodeRecap(recap))?.series[0]?.hour, afterIncrement(60)])
      expect(hour?.map((value) => value === 0)).toEqual([true, false, false, false, false, false]);
  });
});

describe('one maximum of 125 MB/s among values between 100 and 200 kB/s', () => {
  const series = { metric: 'rate', hour: usual(120), day: usual(288), dayMaxima: [125e6, ...usual(287)] };
  const calm = { metric: 'calm', hour: usual(120), day: usual(288), dayMaxima: usual(288) };
  const recap: Recap = { endMs: 5, lag: 0, series: [calm, series] };
  const linear = decodeRecap(encodeRecap(recap)) as Recap;
  const detail = recapDetailKind.decode(recapDetailKind.encode(recapDetailOf(recap)));

  it('flattens the recap, and the detail restores that series alone', () => {
    expect(new Set(linear.series[1]?.day).size).toBe(1);
    expect(detail?.series.map(({ index }) => index)).toEqual([1]);
    const restored = withDetail(linear, detail).series[1];
    expect(worstError(restored?.day, series.day)).toBeLessThan(0.005);
    expect(worstError(restored?.dayMaxima, series.dayMaxima)).toBeLessThan(0.022);
  });

  it('is not taken from the detail of another recap', () => {
    expect(new Set(withDetail({ ...linear, endMs: 6 }, detail).series[1]?.day).size).toBe(1);
  });

  it('does not flatten an increment', () => {
    const values = { hour: usual(20), day: usual(2), dayMaxima: [125e6, 2e5] };
    const read = incrementKind.decode(incrementKind.encode({ recapEndMs: 1, endMs: 2, steps: 20, series: [values] }));
    expect(worstError(read?.series[0]?.hour, values.hour)).toBeLessThan(0.005);
  });

  it('is published and saved with its detail, in a file that a released node reads', async () => {
    const node = new VirtualNode();
    const metric = gaugeNamed('process.memory.usage');
    const history = await node.start();
    node.runUntil(history, 3_000, (second) => [{ metric, value: second === 600 ? 125e6 : 1e5 + 30 * second }]);
    await history.close();
    const text = node.files.whole.text ?? '';
    expect(new Set(parseHistory(text).series[0]?.day).size).toBe(10);
    expect(new Set(parseFile(text, decodeRecap).series[0]?.day).size).toBe(2);
    expect(node.secondsOf('recap-detail').at(-1)).toBe(node.secondsOf('recap').at(-1));
  });
});
