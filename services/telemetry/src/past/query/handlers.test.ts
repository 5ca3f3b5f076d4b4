import { setImmediate } from 'node:timers/promises';
import { describeFlaws, describeMissingMachines, type NodeStatus, seriesCsv } from '@starling/contract';
import { expect, it } from 'vitest';
import type { SeriesReading } from '../series.ts';
import { seriesHandlers } from './handlers.ts';
import { OwnAnswers } from './own-answers.ts';
import { encodeQuestion } from './payloads.ts';
import { rangeOf } from './request.ts';
import { minuteMs, startMs, usage, VirtualStore } from '../series.fixture.ts';

const nowMs = startMs + 61 * minuteMs;
const hour = {
  from: new Date(startMs).toISOString(),
  to: new Date(startMs + 60 * minuteMs).toISOString(),
  points: '1',
};

const scheduler = {
  after: (_delayMs: number, work: () => unknown) => {
    work();
    return { cancel: () => undefined };
  },
};

/** Each machine measures for an hour. `gone` has failed, `earlier` runs an earlier release, and `mute` never answers. */
async function network(machines: Record<string, (minute: number) => readonly SeriesReading[]>, hidesNames = false) {
  const clock = { now: () => ({ wallMs: nowMs, monotonicMs: 0 }) };
  const nodes = Object.keys(machines).map(
    (name) => ({ id: name, name, state: name === 'gone' ? 'failed' : 'alive', labels: {} }) as NodeStatus,
  );
  const history = async (_range: unknown, { node }: { node: string }) =>
    node === 'gone' ? [{ node, name: node, metric: 'memory{service="db"}', means: [1_000], maxima: [1_000] }] : [];
  const view = { asOf: () => ({ node: 'a', name: 'a', time: '' }), statuses: () => nodes, metrics: () => ({}) };
  const answerers = new Map<string, OwnAnswers>();
  for (const [self, read] of Object.entries(machines)) {
    const machine = await new VirtualStore().start();
    await machine.run(60, () => read(machine.monotonicMs / minuteMs), minuteMs);
    if (hidesNames) await machine.store.close().then(() => machine.start());
    if (self !== 'mute')
      answerers.set(
        self,
        new OwnAnswers({ self, store: machine.store, hidesNames, history, network: view, clock, scheduler }),
      );
  }
  const { getSeries, listSeries } = seriesHandlers({
    self: 'a',
    clock,
    history,
    network: view,
    nodesWithout: () => ['earlier'],
    removedMachines: () => ('successor' in machines ? [{ name: 'old', untilMs: startMs + 20 * minuteMs }] : []),
    asker: {
      ask: async (asked, question) => {
        const payloads = new Map<string, Uint8Array>();
        for (const [id, answerer] of answerers)
          if (asked.includes(id)) payloads.set(id, await answerer.answer('a', encodeQuestion(question)));
        if (question.type === 'values' && question.chosen.length > 0) payloads.delete('late');
        return payloads;
      },
    },
  });
  return {
    chart: async (query: Record<string, string>) =>
      getSeries({
        params: {},
        query: { ...(!query['metric'] && { metric: 'memory', combine: 'sum' }), ...hour, ...query },
      }),
    list: async (query: Record<string, string>) => listSeries({ params: {}, query }),
  };
}

it('a workload adds up over its machines, also where it is too small for a line of its own', async () => {
  const { chart } = await network({
    a: () => [usage('db', 900), usage('web', 10)],
    b: () => [usage('db', 5), usage('web', 300), usage('cache', 20)],
  });
  expect(await chart({ by: 'service', limit: '1' })).toMatchObject({
    lines: [{ name: 'db', series: 2, values: [905] }],
    rest: { series: 3, values: [330] },
    machines: { answered: 2, unanswered: [], notAsked: 0 },
  });
  expect((await chart({ filter: 'service=w*,service="cache"' })).lines).toEqual([
    { name: 'b', node: 'b', series: 2, values: [320] },
    { name: 'a', node: 'a', series: 1, values: [10] },
  ]);
});

it('a machine that misses the second question is named, because its share of a line stays in the rest', async () => {
  const { chart } = await network({ a: () => [usage('db', 900)], late: () => [usage('db', 5), usage('web', 300)] });
  const answer = await chart({ by: 'service', limit: '1' });
  expect(answer).toMatchObject({ lines: [{ values: [900] }], rest: { values: [305] } });
  expect(describeMissingMachines(answer.machines).join()).toMatch(/^Incomplete: late /);
});

it('a workload that moves to another machine does not count twice, and times average', async () => {
  const memory = gauge('starling.service.memory.usage', { service: 'db' }, 600);
  const time = (value: number): SeriesReading => ({
    metric: { name: 'time', attributes: {}, unit: 's', type: 'gauge' },
    value,
    source: 'sites',
  });
  const { chart } = await network({
    a: (minute) => [time(1), ...(minute <= 20 ? [memory] : [])],
    b: (minute) => [time(3), ...(minute > 20 ? [memory] : [])],
  });
  expect((await chart({ metric: memory.metric.name, by: 'service' })).lines[0]?.values[0]).toBeCloseTo(600, -1.5);
  expect((await chart({ metric: 'time', by: 'none' })).lines[0]?.values).toEqual([2]);
  expect((await chart({ metric: 'time', by: 'none', statistic: 'max' })).lines[0]?.values).toEqual([3]);
});

it('the peak of a sum adds only the series that existed at the same time', async () => {
  const { chart } = await network({
    a: (minute) => [usage('web', 10), ...(minute <= 20 ? [usage('db', 600)] : [])],
    b: (minute) => [...(minute > 40 ? [usage('cache', 30)] : []), ...(minute > 22 ? [usage('db', 700)] : [])],
  });
  expect((await chart({ by: 'service', statistic: 'max' })).lines[0]?.values).toEqual([700]);
  expect((await chart({ by: 'machine', statistic: 'max' })).lines.map(({ values }) => values)).toEqual([[730], [610]]);
});

it('an answer names the missing machines, fills in from the replicated history, and keeps a name a text in CSV', async () => {
  const { chart } = await network({
    a: () => [usage('db', 1), usage('=cmd', 2)],
    gone: () => [],
    earlier: () => [],
    mute: () => [],
  });
  const answer = await chart({ by: 'service' });
  expect(seriesCsv(answer)).toBe(
    `time,"db","'=cmd",incomplete\n${hour.from},1001,2,"gone (not running), earlier (keeps no series), mute (no answer in time)"\n`,
  );
  expect(describeMissingMachines(answer.machines)).toEqual([
    'Missing: earlier (keeps no series).',
    'From the replicated history: gone (not running).',
    'Missing: mute (no answer in time).',
  ]);
});

function gauge(name: string, attributes: Record<string, string>, value: number | undefined): SeriesReading {
  return { metric: { name, attributes, unit: '1', type: 'gauge' }, value, source: 'file' };
}

it('an answer marks the time of a removed machine, of an unknown value, and of series beyond a limit', async () => {
  const { chart } = await network({
    a: (minute) => [gauge('queue_length', {}, minute > 30 && minute <= 40 ? undefined : 5)],
    successor: (minute) => [{ ...gauge('queue_length', {}, 7), isCut: minute <= 10 }],
  });
  const answer = await chart({ metric: 'queue_length', by: 'none', points: '6', combine: 'sum' });
  expect(answer.lines[0]?.values).toEqual([12, 12, 12, 7, 12, 12]);
  expect(describeFlaws(answer)).toEqual([
    'Incomplete between 2027-01-01 00:00 UTC and 2027-01-01 00:20 UTC: old (removed from the network with its series).',
    'Incomplete between 2027-01-01 00:30 UTC and 2027-01-01 00:40 UTC: a (not measured).',
    'Incomplete between 2027-01-01 00:00 UTC and 2027-01-01 00:10 UTC: successor (some series are left out; see starling doctor).',
  ]);
  expect(seriesCsv(answer).split('\n').slice(3, 5).join()).toMatch(/Z,12,,.*Z,7,"a \(not measured\)"$/);
  // The time without a value does not count as zero.
  expect((await chart({ metric: 'queue_length', node: 'a' })).lines[0]?.values).toEqual([5]);
});

it('a gauge of a user adds up only on request, and a mean that nobody has chosen says so', async () => {
  const disks = (minute: number) => [
    gauge('wear', { disk: 'a' }, 40),
    ...(minute > 30 ? [gauge('wear', { disk: 'b' }, 20)] : []),
  ];
  const { chart } = await network({ a: disks, b: () => [gauge('wear', { disk: 'a' }, 30)] });
  const describe = async (query: Record<string, string>): Promise<string[]> => {
    const answer = await chart({ metric: 'wear', ...query });
    return [...answer.lines.map(({ name, values }) => `${name} ${values[0]?.toFixed(0)}`), ...describeFlaws(answer)];
  };
  expect(await describe({ by: 'machine,labels' })).toEqual(['a: disk=a 40', 'b: disk=a 30', 'a: disk=b 20']);
  expect(await describe({ combine: 'mean' })).toEqual(['a 33', 'b 30']);
  expect(await describe({ combine: 'sum' })).toEqual(['a 50', 'b 30']);
  expect(await describe({})).toEqual(['a 33', 'b 30', expect.stringContaining('shows the mean of several series')]);
});

it('the search finds a metric by a label, unless the machine hides the names that it has stored', async () => {
  const machines = { a: () => [usage('shop/db', 1), usage('blog', 1)], b: () => [usage('shop/web', 1)] };
  const labels = [{ name: 'service', values: ['shop/db', 'shop/web'], hasMore: false }];
  expect((await (await network(machines)).list({ search: 'SHOP mem' })).metrics).toMatchObject([
    { name: 'memory', machines: 2, labels },
  ]);
  expect((await (await network(machines, true)).list({})).metrics).toEqual([]);
});

it('a chart has the unit that most machines measure at present', async () => {
  const inUnit = (unit: string, value: number): SeriesReading[] => [
    { metric: { name: 'memory', attributes: {}, unit, type: 'gauge' }, value, source: 'app shop' },
  ];
  const changed = (minute: number) => (minute <= 30 ? inUnit('1', 7) : inUnit('By', 100));
  const { chart } = await network({ a: () => inUnit('s', 1), b: changed, c: changed });
  const from = new Date(startMs + 30 * minuteMs).toISOString();
  expect(await chart({ by: 'none', from })).toMatchObject({ metric: { unit: 'By' }, lines: [{ values: [200] }] });
  expect(describeMissingMachines((await chart({})).machines)).toEqual([
    'Missing: a (the metric has another unit there).',
  ]);
});

it('a burst of questions from a member takes one turn of the event loop for each answer', async () => {
  const { store } = await new VirtualStore().start();
  const timers: (() => unknown)[] = [];
  const answers = new OwnAnswers({
    self: 'a',
    store,
    hidesNames: false,
    history: async () => [],
    network: { metrics: () => ({}), statuses: () => [] },
    clock: { now: () => ({ wallMs: nowMs, monotonicMs: 0 }) },
    scheduler: { after: (delayMs, work) => scheduler.after(delayMs, () => timers.push(work)) },
  });
  const question = encodeQuestion({ type: 'list', filter: [], search: '', maxBytes: 0 });
  let answered = 0;
  for (let i = 0; i < 3; i++) void answers.answer('greedy', question).then(() => (answered += 1));
  for (const expected of [0, 1, 2, 3]) {
    await setImmediate();
    expect(answered).toBe(expected);
    timers.shift()?.();
  }
});

it('a bad request gets the reason', async () => {
  const { chart } = await network({ a: () => [] });
  const bad = {
    metric: ['', 'Name a metric'],
    filter: ['service=~db', 'expected label=value'],
    by: ['a,b', 'one label'],
    limit: ['21', 'from 1 to 20'],
    node: ['z', 'No node'],
  };
  for (const [name, [value = '', reason]] of Object.entries(bad))
    await expect(chart({ [name]: value })).rejects.toThrow(reason);
});

it.each([
  [1, 1],
  [24, 5],
  [48, 30],
  [30 * 24, 120],
  [366 * 24, 1_440],
])('a range of %i hours has steps of %i minutes', (hours, minutes) => {
  expect(rangeOf(nowMs - hours * 60 * minuteMs, nowMs, 400, nowMs).stepMs).toBe(minutes * minuteMs);
});

it.each(['7d', '30d', '1y'])('a period of %s ends within its last step, and takes in no later value', async (from) => {
  const { chart } = await network({ a: (minute) => [usage('db', minute <= 30 ? 10 : minute <= 40 ? 100 : 5_000)] });
  const answer = await chart({ from, to: new Date(startMs + 39.5 * minuteMs).toISOString(), points: '400' });
  expect(answer.to).toBe('2027-01-01T00:40:00.000Z');
  expect(answer.lines[0]?.values.at(-1)).toBeCloseTo(from === '7d' ? 100 : 32.5, -0.5);
});
