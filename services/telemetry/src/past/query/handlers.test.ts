import { setImmediate } from 'node:timers/promises';
import { describeFlaws, describeMissingMachines, type NodeStatus, seriesCsv } from '@starling/contract';
import { expect, it } from 'vitest';
import type { SeriesReading } from '../series.ts';
import { seriesHandlers } from './handlers.ts';
import { OwnAnswers } from './own-answers.ts';
import { encodeQuestion, encodeRefusal } from './payloads.ts';
import { answerAboutEvents } from './own-events.ts';
import { decodeEventsAnswer, type EventsAnswer } from './event-payloads.ts';
import { rangeOf, readEventsQuery } from './request.ts';
import { minuteMs, startMs, usage, VirtualStore, waits } from '../series.fixture.ts';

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

/** Each machine measures for an hour. `gone` has failed, `earlier` runs an earlier release, and `mute` never answers.
 * `released` runs release 0.10.0. */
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
        if (question.type === 'events' && payloads.has('released'))
          payloads.set('released', encodeRefusal('old-release'));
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

const counted = (name: string, value: number, attributes: Record<string, string>): SeriesReading => ({
  metric: { name, attributes, unit: '1', type: 'counter' },
  value,
  source: 'app',
});
const p90 = { metric: 'wait_seconds', quantile: '0.9', by: 'none' };

it('a quantile merges machines with different buckets, and weighs a late bucket by its events', async () => {
  const { chart } = await network({
    a: (minute) => waits({ '0:1': 100 * minute, ...(minute >= 50 && { '4:8': 30 * (minute - 50) }) }),
    b: (minute) => waits({ '0:2': 25 * minute, '2:4': 20 * minute }),
  });
  // Of 8,855 events, 7,375 lie below 2 s, and 1,180 between 2 s and 4 s.
  expect(await chart(p90)).toMatchObject({
    metric: { title: 'p90 of wait_seconds', unit: 's' },
    quantile: 0.9,
    lines: [{ values: [expect.closeTo(3, 1)] }],
  });
  expect((await chart({ ...p90, by: 'machine' })).lines).toMatchObject([
    { name: 'a', values: [expect.closeTo(0.945, 2)] },
    { name: 'b', values: [3.55] },
  ]);
});

it.each([2, 40, 300])('the events of %d days ago include a short burst, and no outage of the node', async (days) => {
  const machine = await new VirtualStore().start();
  const minute = (): number => machine.monotonicMs / minuteMs;
  const fast = (): SeriesReading[] => waits({ '0:1': 100 * minute() });
  await machine.run(70, fast, minuteMs);
  await machine.run(11, () => [...fast(), ...waits({ '4:8': 1_000 * (minute() - 71) })], minuteMs);
  await machine.run(640, fast, minuteMs);
  machine.wait(days * 86_400);
  await machine.run(2, fast, minuteMs);
  const to = new Date(startMs + 720 * minuteMs).toISOString();
  const { store, wallMs } = machine;
  const { question } = readEventsQuery({ ...p90, ...hour, to }, 1, wallMs);
  const own = { store, series: [...store.series], unit: '', nowMs: wallMs };
  const payload = await answerAboutEvents(question, { ...own, labelsOf: (one) => one.attributes });
  const [line] = (decodeEventsAnswer(payload, question) as EventsAnswer).lines;
  expect(line?.parts.get('0:1')?.[0]).toBeCloseTo(72_000, -3.5);
  expect(line?.parts.get('4:8')?.[0]).toBeCloseTo(10_000, -3.5);
});

it('a step without events has no quantile and no share, also in CSV', async () => {
  const totalAt = (minute: number): number => Math.min(minute, 20);
  const { chart } = await network({
    a: (minute) => [...waits({ '0:1': totalAt(minute) }), counted('requests', totalAt(minute), { status: '200' })],
  });
  expect(seriesCsv(await chart({ ...p90, points: '2' }))).toBe(
    'time,"p90 of wait_seconds"\n2027-01-01T00:00:00.000Z,0.9\n2027-01-01T00:30:00.000Z,\n',
  );
  const share = await chart({ metric: 'requests', share: 'status=5*', points: '2' });
  expect(share.lines).toMatchObject([{ values: [0, null] }]);
});

it('the busiest line has the events of all machines, and the rest has its own quantile', async () => {
  const { chart } = await network({
    a: (minute) => waits({ '0:1': 80 * minute }, { route: '/' }),
    b: (minute) => [
      ...waits({ '1:2': 20 * minute }, { route: '/' }),
      ...waits({ '2:3': 50 * minute }, { route: '/pay' }),
    ],
  });
  expect(await chart({ ...p90, by: 'labels', limit: '1' })).toMatchObject({
    lines: [{ name: 'route=/', values: [1.5] }],
    rest: { values: [2.9] },
  });
});

it('a histogram with too many buckets for one answer gets longer steps, which the other machines follow', async () => {
  const names = Array.from({ length: 600 }, (_, index) => `${index}:${index + 1}`);
  const { chart } = await network({
    a: (minute) => waits(Object.fromEntries(names.map((name) => [name, minute]))),
    b: (minute) => waits({ '0:1': 400 * minute }),
  });
  const { stepSeconds, lines, to } = await chart({ ...p90, points: '60' });
  expect([stepSeconds, to]).toEqual([120, hour.to]);
  expect(lines[0]?.values).toEqual(Array.from({ length: 30 }, () => 500));
});

const histogram = (service: string) => (minute: number) => [
  ...waits({ '0:1': 600 * minute }, { service }),
  counted('wait_seconds_sum', 300 * minute, { service, status: '200' }),
  counted('wait_seconds_count', 540 * minute, { service, status: '200' }),
  counted('wait_seconds_count', 60 * minute, { service, status: '503' }),
];

it('a histogram is listed as one metric, whose name also gives the rate and a share of its events', async () => {
  const { chart, list } = await network({ a: histogram('shop'), b: histogram('blog') });
  expect((await list({})).metrics).toMatchObject([
    {
      name: 'wait_seconds',
      unit: 's',
      isHistogram: true,
      machines: 2,
      labels: [{ name: 'service' }, { name: 'status' }],
    },
  ]);
  expect((await chart({ metric: 'wait_seconds{service="shop"}' })).lines).toMatchObject([{ name: 'a', values: [10] }]);
  expect(
    await chart({ metric: 'wait_seconds', share: 'status=5*', filter: 'status=2*,status=5*', by: 'none' }),
  ).toMatchObject({
    share: 'status=5*',
    metric: { name: 'wait_seconds_count:ratio', unit: '1' },
    lines: [{ values: [0.1] }],
  });
});

it('a node of release 0.10.0 adds to the rate of a histogram, and marks a quantile as incomplete', async () => {
  const { chart } = await network({ a: histogram('shop'), released: (minute) => histogram('shop')(minute).slice(1) });
  expect((await chart({ metric: 'wait_seconds', by: 'none' })).lines).toMatchObject([{ values: [20] }]);
  const answer = await chart(p90);
  expect(answer.incomplete).toContainEqual(expect.objectContaining({ name: 'released', reason: 'outdated' }));
  expect(describeFlaws(answer)[0]).toBe('Missing: released (needs release 0.11.0 for quantiles and shares).');
});

it('a refused histogram has no quantile, and its chart says why', async () => {
  const names = Array.from({ length: 2_001 }, (_, index) => `${index}:${index + 1}`);
  const { chart } = await network({
    a: (minute) => (minute > 57 ? waits(Object.fromEntries(names.map((name) => [name, minute]))) : []),
  });
  expect(await chart(p90)).toMatchObject({ lines: [], incomplete: [{ name: 'a', reason: 'limit' }] });
});

it('a histogram that has lost a bucket to a newer histogram has no quantile for the time of that bucket', async () => {
  const machine = await new VirtualStore().start(200);
  const filling = Array.from({ length: 198 }, (_, index) => usage(`${index}`, 1));
  const total = (): number => machine.monotonicMs;
  await machine.run(10, () => [...filling, ...waits({ '0:1': total(), '8:9': total() })], minuteMs);
  await machine.run(70, () => [...filling, ...waits({ '0:1': total() })], minuteMs);
  await machine.run(2, () => [
    ...filling,
    ...waits({ '0:1': total() }),
    ...waits({ '1:2': total() }, { service: 'new' }),
  ]);
  const { question } = readEventsQuery({ ...p90, ...hour, points: '3' }, 1, nowMs);
  const { store } = machine;
  const series = [...store.series].filter(({ entry }) => entry.name === 'wait_seconds_bucket');
  const payload = await answerAboutEvents(question, {
    store,
    series,
    labelsOf: (one) => one.attributes,
    unit: '',
    nowMs,
  });
  const parts = new Map([['0:1', Float64Array.of(0, 1.2e6, 1.2e6)]]);
  expect(decodeEventsAnswer(payload, question)).toMatchObject({ lines: [{ parts }] });
});

it('a wrong request for a quantile or a share names its mistake', async () => {
  const { chart } = await network({ a: () => [usage('db', 1)] });
  const mistakes = [
    [{ quantile: '99' }, 'quantile=99: expected a number between 0 and 1'],
    [{ quantile: '0.0' }, 'expected a number between 0 and 1'],
    [{ quantile: '0.9' }, 'memory is no histogram'],
    [{ share: 'service=db' }, 'memory is no counter'],
    [{ share: '' }, 'share: expected labels'],
    [{ share: '5xx' }, 'share: expected label=value'],
    [{ share: 'a=b', quantile: '0.9' }, 'either a quantile or a share'],
    [{ quantile: '0.9', statistic: 'max' }, 'has no maximum'],
  ] as const;
  for (const [query, text] of mistakes) await expect(chart({ metric: 'memory', ...query })).rejects.toThrow(text);
});
