import { expect, it } from 'vitest';
import { shareOf, whole } from '../query/coverage.ts';
import { SeriesRecorder } from './series-recorder.ts';
import { minuteMs, startMs, usage, VirtualStore, waits } from '../series.fixture.ts';
import { decodeValue, encodeValue } from './value-code.ts';
import { fileBytes, positionOfTier } from './layout.ts';
import { SeriesStore } from './series-store.ts';

const many = (count: number, source: string, value = 1) =>
  Array.from({ length: count }, (_, i) => usage(`${source}-${i}`, value, source));
const countOf = ({ store }: VirtualStore, source: string) =>
  [...store.series].filter(({ entry }) => entry.source === source).length;

it('a value keeps four digits, and a count below 10,000 stays exact', () => {
  const values = [0, 218, 9_999, -0.25, 0.001, 1e-9, 123_456, 9_999.6, 1e40, Number.NaN];
  expect(values.map(encodeValue).map(decodeValue)).toEqual([
    0,
    218,
    9_999,
    -0.25,
    0.001,
    1e-9,
    123_500,
    10_000,
    expect.closeTo(9.999e30, -20),
    NaN,
  ]);
});

it('a restart loses nothing, and a power cut only the open minute, at each resolution', async () => {
  const machine = await new VirtualStore().start();
  await machine.run(40, () => [usage('db', 100)]);
  await machine.run(0.5, () => [usage('db', 900)]);
  await machine.store.close();
  await machine.start();
  expect((await machine.values(1, 42))['db']).toEqual([...Array(40).fill(100), 900, null]);
  expect(await machine.values(30, 2, 'max')).toEqual({ db: [100, 900] });
  expect(await machine.values(1_440, 1)).toEqual({ db: [110] });

  const syncs = machine.disk.syncs;
  await machine.run(39.5, () => [usage('db', 200)]);
  expect(machine.disk.syncs - syncs).toBeLessThanOrEqual(40);
  await machine.start();
  expect((await machine.values(1, 80))['db']?.slice(41, 79)).toEqual(Array(38).fill(200));
});

it('a new, paused or deleted series shows only its own values, at each resolution and after a restart', async () => {
  const machine = await new VirtualStore().start();
  await machine.run(1_000, () => [usage('old', 7), usage('paused', 30)], minuteMs);
  await machine.run(20.5, () => [usage('old', 7)]);
  await machine.run(0.5, () => [usage('paused', 30), usage('new', 200)]);
  await machine.store.close();
  await machine.start();
  await machine.run(500, () => [usage('paused', 30), usage('new', 200)], minuteMs);
  for (const stepMinutes of [1, 5, 30, 120, 1_440]) {
    const lines = Object.entries(await machine.values(stepMinutes, Math.ceil(1_500 / stepMinutes)));
    const shown = lines.map(([name, values]) => [name, ...new Set(values.filter((value) => value !== null))].join(' '));
    expect(shown).toEqual(['old 7', 'paused 30', 'new 200']);
  }
});

it('the files keep a year of days, and do not grow', async () => {
  const machine = await new VirtualStore().start();
  await machine.run(370 * 1_440, () => [usage('db', 5)], 240 * minuteMs);
  await machine.store.close();
  await machine.start();
  expect((await machine.values(1_440, 370))['db']).toEqual(Array(370).fill(5));
  expect(Math.max(...(machine.disk.files.get('series-0')?.keys() ?? []))).toBeLessThan(fileBytes);
});

it.each([1_500 * minuteMs, -1_500 * minuteMs, -57 * 365 * 1_440 * minuteMs])(
  'a clock that is wrong by %i ms destroys no values',
  async (errorMs) => {
    const machine = await new VirtualStore().start();
    await machine.run(20, () => [usage('db', 1)]);
    machine.wallMs += errorMs - 20 * minuteMs;
    await machine.run(20, () => [usage('db', 7)]);
    machine.wallMs -= errorMs - 20 * minuteMs;
    await machine.run(5, () => [usage('db', 2)]);
    await machine.store.close();
    await machine.start();
    expect((await machine.values(1, 45))['db']).toEqual([
      ...Array(20).fill(1),
      ...Array(20).fill(null),
      ...Array(5).fill(2),
    ]);
  },
);

it('a clock that keeps jumping between two days destroys no earlier day and no earlier half hour', async () => {
  const machine = await new VirtualStore().start();
  await machine.run(2 * 1_440, () => [usage('db', 1)], 10 * minuteMs);
  for (let jumps = 0; jumps < 1_600; jumps++) {
    machine.wallMs += (jumps % 2 === 0 ? 5 : -5) * 1_440 * minuteMs;
    await machine.run(1, () => [usage('db', 7)], minuteMs);
  }
  await machine.store.close();
  await machine.start();
  expect([await machine.values(1_440, 2), await machine.values(30, 2)]).toEqual([{ db: [1, 1] }, { db: [1, 1] }]);
});

it('damage costs only the damaged minute and the damaged series', async () => {
  const machine = await new VirtualStore().start();
  await machine.run(4, () => [usage('web', 1), usage('db', 2)]);
  await machine.store.close();
  for (const position of [0, positionOfTier(0) + 1_024])
    machine.disk.files.get('series-0')?.get(position)?.fill(9, 24, 26);
  await machine.start();
  await machine.run(1, () => [usage('new', 3)]);
  expect(await machine.values(1, 5)).toEqual({ db: [2, null, 2, 2, null], new: [null, null, null, null, 3] });
});

it.each([
  ['intact', () => undefined, []],
  ['filled with zeros', (blocks: Map<number, Uint8Array>) => blocks.clear(), ['series-0']],
  ['damaged in an entry', (blocks: Map<number, Uint8Array>) => blocks.get(0)?.fill(9, 24, 26), ['series-0']],
  [
    'damaged in a row',
    (blocks: Map<number, Uint8Array>) => blocks.get(positionOfTier(0))?.fill(9, 24, 26),
    ['series-0'],
  ],
])('a start names a file that is %s only if it has lost values', async (_, damage, names) => {
  const machine = await new VirtualStore().start();
  await machine.run(15, () => [usage('db', 2)]);
  await machine.store.close();
  damage(machine.disk.files.get('series-0') ?? new Map());
  expect((await machine.start()).store.damagedFiles).toEqual(names);
});

it('a crash within the first minute of a new file leaves no damage, and no series', async () => {
  const machine = await new VirtualStore().start();
  await machine.run(15, () => many(200, 'app'));
  const values = new SeriesRecorder().measure(many(201, 'app'), machine.monotonicMs);
  machine.store.record(values, true, { wallMs: machine.wallMs + 1_000, monotonicMs: machine.monotonicMs + 1_000 });
  await machine.store.settled();
  const restarted = new SeriesStore(machine.disk);
  await restarted.opened;
  expect([restarted.capacity, restarted.series.size, restarted.damagedFiles]).toEqual([400, 200, []]);
});

it('values wait in memory while the disk is full, and are saved afterwards', async () => {
  const machine = await new VirtualStore().start();
  machine.disk.writeError = () => 'ENOSPC';
  await machine.run(10, () => [usage('db', 1)]);
  expect([machine.store.obstacles.error, await machine.values(5, 2)]).toEqual(['ENOSPC', { db: [1, 1] }]);
  machine.disk.writeError = () => null;
  await machine.run(5, () => [usage('db', 1)]);
  expect(machine.store.obstacles.error).toBeNull();
  expect(await (await machine.start()).values(5, 2)).toEqual({ db: [1, 1] });
});

it.each([
  [1e6, 0, 'no-room'],
  [16 * 2 ** 20, 200, 'no-room'],
  [64e6, 600, 'no-room'],
  [1e9, 2_000, 'limit'],
])('a volume of %i bytes keeps %i series, and the rest is a gap', async (diskBytes, kept, refusal) => {
  const machine = new VirtualStore();
  machine.disk.diskBytes = diskBytes;
  const readings = many(2_001, 'app');
  await (await machine.start()).run(6, () => readings);
  expect([machine.store.series.size, machine.store.obstacles.refusal]).toEqual([kept, refusal]);
});

it('a greedy source gives room to the other sources, whose new series show none of its values', async () => {
  const machine = await new VirtualStore().start(200);
  const greedy = many(300, 'greedy', 9);
  await machine.run(2, () => greedy);
  await machine.run(2, () => [...greedy, ...many(30, 'small')]);
  await machine.store.close();
  await machine.start(200);
  expect([countOf(machine, 'greedy'), countOf(machine, 'small')]).toEqual([170, 30]);
  expect((await machine.values(1, 4))['small-0']).toEqual([null, null, 1, 1]);
  expect((await machine.values(30, 1, 'max'))['small-0']).toEqual([1]);
});

it('a source with ever new names replaces its own ended series, and spares the ended series of a smaller source', async () => {
  const machine = await new VirtualStore().start(200);
  await machine.run(1, () => [...many(5, 'small'), ...many(195, 'jobs')]);
  await machine.run(61, () => []);
  await machine.run(1, () => many(200, 'next').map((reading) => ({ ...reading, source: 'jobs' })));
  const names = Object.keys(await machine.values(1, 1));
  expect(['small', 'jobs', 'next'].map((start) => names.filter((name) => name.startsWith(start)).length)).toEqual([
    5, 0, 195,
  ]);
});

it('a new series takes its slot from the largest source, so that a nightly job keeps its past', async () => {
  const machine = await new VirtualStore().start(200);
  const tables = many(199, 'tables');
  await machine.run(1, () => [usage('backup', 5), ...tables]);
  await machine.run(65, () => tables);
  await machine.run(1, () => [usage('cleanup', 1), ...tables]);
  expect([(await machine.values(1, 1))['backup'], countOf(machine, 'services')]).toEqual([[5], 2]);
  expect(machine.store.losses.cutOf('memory')).toMatchObject({ fromMs: 0, untilMs: machine.wallMs });
});

it.each([3, 25, 44, 57])(
  'a constant is right when the node starts and restarts at second %i of a minute',
  async (second) => {
    const machine = new VirtualStore();
    const readings = many(450, 'app', 218);
    machine.wallMs += 1_000 * second;
    for (let run = 0; run < 2; run++) {
      await machine.start();
      const recorder = new SeriesRecorder();
      // Every tenth measurement is complete, and the application first answers after 20 s.
      for (let age = 0; age < 120; age++) {
        machine.wallMs += 1_000;
        machine.monotonicMs += 1_000;
        const isComplete = age % 10 === 0;
        const values = recorder.measure(isComplete && age >= 20 ? readings : [], machine.monotonicMs);
        machine.store.record(values, isComplete, machine, recorder.gaps);
        await machine.store.settled();
      }
      await machine.store.close();
    }
    for (const stepMinutes of [1, 2, 30]) {
      const lines = Object.values(await machine.values(stepMinutes, 5));
      expect(lines).toHaveLength(450);
      expect(new Set(lines.flat().filter((value) => value !== null))).toEqual(new Set([218]));
      // A step in which only some series have a value would give too low a sum.
      expect(new Set(lines.map(String)).size).toBe(1);
    }
  },
);

it.each([
  [1, 2, 20],
  [30, 0, 1_640],
])(
  'a series that begins during a restart is absent before it, in steps of %i minutes',
  async (minutes, step, seconds) => {
    const machine = await new VirtualStore().start();
    await machine.run(2, () => [usage('db', 1)], 10_000);
    await machine.run(0.5, () => [usage('db', 1)], 40_000);
    await machine.store.close();
    await (await machine.start()).run(30, () => [usage('db', 1), usage('new', 1)], 10_000);
    const range = { fromMs: startMs, stepMs: minutes * minuteMs, steps: 3 };
    const covered: number[] = [];
    await machine.store.read([...machine.store.series], range, 'mean', (_, { partial }) => {
      covered.push(Math.round(60 * minutes * shareOf(partial.get(step) ?? whole)));
    });
    expect(covered).toEqual([60 * minutes, seconds]);
  },
);

it('a series continues under its new labels, also after a restart, but never as the series of another source', async () => {
  const machine = await new VirtualStore().start();
  await machine.run(2, () => [usage('db', 1, 'exporter a')]);
  const formerAttributes = [{ service: 'never-stored' }, { service: 'db' }];
  const relabelled = [
    { ...usage('of-b', 9, 'exporter b'), formerAttributes },
    { ...usage('of-a', 2, 'exporter a'), formerAttributes },
  ];
  await machine.run(2, () => relabelled);
  await machine.store.close();
  await machine.start();
  expect(await machine.values(1, 4)).toEqual({ 'of-a': [1, 1, 2, 2], 'of-b': [null, null, 9, 9] });
});

const bucketsOf = (machine: VirtualStore, count: number, service = 'shop') =>
  waits(Object.fromEntries(Array.from({ length: count }, (_, i) => [`${i}:${i + 1}`, machine.monotonicMs])), {
    service,
  });

it('a histogram that does not fit is refused whole, and leaves its room to a smaller histogram', async () => {
  const machine = await new VirtualStore().start(600);
  await machine.run(2, () => [...bucketsOf(machine, 501), ...many(100, 'app'), ...bucketsOf(machine, 450, 'blog')]);
  expect([countOf(machine, 'buckets of shop'), countOf(machine, 'buckets of blog')]).toEqual([0, 450]);
  expect(machine.store.obstacles.histograms).toMatchObject([{ name: 'wait_seconds_bucket', refusal: 'limit' }]);
});

it('a histogram that outgrows the store keeps its past, and gets no further values', async () => {
  const machine = await new VirtualStore().start(200);
  await machine.run(3, () => bucketsOf(machine, 200));
  await machine.run(3, () => bucketsOf(machine, 201));
  expect(await machine.values(1, 6)).toEqual({ shop: [1_000, 1_000, 1_000, 1_000, null, null] });
  expect(machine.store.obstacles.histograms).toHaveLength(1);
});

it('in a full store, an ended series gives way before a histogram, which then goes whole', async () => {
  const machine = await new VirtualStore().start(200);
  await machine.run(2, () => [...bucketsOf(machine, 190), ...many(10, 'ended')]);
  await machine.run(62, () => bucketsOf(machine, 190), minuteMs);
  await machine.run(1, () => [...bucketsOf(machine, 190), ...many(10, 'new')]);
  expect([countOf(machine, 'buckets of shop'), countOf(machine, 'new')]).toEqual([190, 10]);
  await machine.run(1, () => [...bucketsOf(machine, 190), ...many(11, 'new')]);
  expect([countOf(machine, 'buckets of shop'), countOf(machine, 'new')]).toEqual([0, 11]);
});
