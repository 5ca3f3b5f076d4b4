/** Scrapes a real HTTP server on loopback. Each path of the server stands for one container. */
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { metricId } from '@starling/gossip';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { ConditionMonitor } from '../../core/rules/condition-monitor.ts';
import { findUnusedPatterns } from '../../core/rules/selection.ts';
import { readPage } from '../../platform/probes/read-page.ts';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { selectSeries } from '../../../../telemetry/src/measuring/selection.ts';
import { SeriesRecorder } from '../../../../telemetry/src/past/store/series-recorder.ts';
import { Applications } from './applications.ts';
import { openMetricsPage, openTelemetryPage, pythonPage } from './client-pages.fixture.ts';
import type { Page, Target } from './target.ts';

let pages: Record<string, string | ((response: ServerResponse) => void)>;
let requested: string[];
let time: VirtualTime;
let applications: Applications;
const server = createServer(({ url = '' }, response) => {
  const page = pages[url.slice(1)];
  requested.push(url);
  if (typeof page === 'function') page(response);
  else response.writeHead(page === undefined ? 404 : 200).end(page);
});
beforeAll(() => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve)));
afterAll(() => void server.close());
beforeEach(() => {
  pages = {};
  requested = [];
  time = new VirtualTime();
  startNode();
});

function startNode(secret = 'web-1'): void {
  const tools = { userAgent: 'test', isAllowedAddress: (address: string) => address === '127.0.0.1' };
  // The request to a server that hangs ends sooner than in a node.
  const timeoutOf = (path: string, timeoutMs: number): number => (path === '/hangs' ? 20 : timeoutMs);
  applications = new Applications({
    clock: time,
    labelSecret: Buffer.from(secret),
    readPage: (request) => readPage({ ...request, timeoutMs: timeoutOf(request.path, request.timeoutMs) }, tools),
  });
}

function target(id: string, service = 'shop/web', more: Partial<Page> = {}): Target {
  const { port } = server.address() as AddressInfo;
  const page = { address: '127.0.0.1', port, path: `/${id}`, selection: [], isStillOwn: () => true, ...more };
  return { id, name: id, service, isReady: true, page };
}

/** Scrapes, and lets the time pass until the next round. */
async function rounds(targets: readonly Target[], count = 1): Promise<void> {
  for (let round = 0; round < count; round++) {
    await applications.scrape(targets);
    time.monotonicMs += 15_000;
  }
}

const values = () => Object.fromEntries(applications.series().map(({ metric, value }) => [metricId(metric), value]));
const storedCount = () => applications.series().filter(({ value }) => value !== undefined).length;
const gaps = () =>
  [...applications.obstacles].map(([service, { text }]) => `${service}: ${text.replace(/^port \d+: /, '')}`);
const lines = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_, i) => `${line(i)}\n`).join('');

it('each replica keeps its gauges, its counters, and the sum and count of its histogram', async () => {
  const page = (n: number, doneAt: number): string =>
    `queue_length{queue="bücher"} ${n}\nhit_ratio ${n / 10}\ndone_timestamp_seconds ${doneAt}\norders_total ${100 * n}\n# TYPE wait_seconds histogram\nwait_seconds_bucket{le="+Inf"} ${n}\nwait_seconds_sum ${n / 2}\nwait_seconds_count ${n}\n`;
  pages = { a: page(1, 0), b: page(2, 0) };
  await rounds([target('a'), target('b')]);
  pages = { a: page(4, 0), b: page(6, 1.8e9) };
  await rounds([target('a'), target('b')]);
  expect(values()).toEqual({
    'queue_length{queue="bücher",service="shop/web"}': 4,
    'queue_length{queue="bücher",service="shop/web",starling.replica_number="2"}': 6,
    'hit_ratio{service="shop/web"}': 0.4,
    'hit_ratio{service="shop/web",starling.replica_number="2"}': 0.6,
    'done_timestamp_seconds{service="shop/web"}': 0,
    'done_timestamp_seconds{service="shop/web",starling.replica_number="2"}': 1.8e9,
    'orders_total{service="shop/web"}': 300,
    'orders_total{service="shop/web",starling.replica_number="2"}': 400,
    'wait_seconds_sum{service="shop/web"}': 1.5,
    'wait_seconds_sum{service="shop/web",starling.replica_number="2"}': 2,
    'wait_seconds_count{service="shop/web"}': 3,
    'wait_seconds_count{service="shop/web",starling.replica_number="2"}': 4,
  });
  expect(new Set(applications.series().map(({ source }) => source))).toEqual(new Set(['app shop/web']));
  expect(gaps()).toEqual([]);
  const { descriptor } = selectSeries({ name: 'n', version: '1', labels: {} }, [], applications.readings(), []);
  expect(descriptor.slowMetrics).toEqual([]);
});

it('a counter rises evenly, and neither a restart nor a new replica makes it jump', async () => {
  const total = () => values()['orders_total{service="shop/web"}'];
  pages = { a: 'orders_total 1000\n' };
  await rounds([target('a')]);
  pages = { a: 'orders_total 1030\nerrors_total 1\n' };
  await applications.scrape([target('a')]);
  time.monotonicMs += 5_000;
  expect(total()).toBe(10);
  time.monotonicMs += 10_000;
  pages = { a: 'orders_total 4\n', b: 'orders_total 9000\n' };
  await rounds([target('a'), target('b')]);
  expect(total()).toBe(34);
  // The first error counts, and its counter stays although the restarted program has not created it yet.
  await rounds([target('a')], 25);
  expect(values()['errors_total{service="shop/web"}']).toBe(1);
});

it('a rule sees a first failure whole, and not a fraction of that failure', async () => {
  pages = { a: 'errors_total 0\n' };
  await rounds([target('a')], 2);
  pages = { a: 'errors_total 1\n' };
  await applications.scrape([target('a')]);
  time.monotonicMs += 3_000;
  expect(applications.readings()).toMatchObject([{ value: 1 }]);
});

it('a counter that appears on a known page counts from zero, and the first page counts nothing, at any size', async () => {
  pages = { a: 'jobs_total 12\n' };
  await rounds([target('a')]);
  pages = { a: 'jobs_total 12\nerrors_total 1500\n' };
  await rounds([target('a')], 2);
  applications.series();
  expect(values()).toEqual({ 'jobs_total{service="shop/web"}': 0, 'errors_total{service="shop/web"}': 1_500 });
});

it('the counter of a database that returns after a failed request continues where it was', async () => {
  for (const page of ['commits_total 5000000', undefined, 'database_up 0', 'commits_total 5000150']) {
    pages = page === undefined ? {} : { a: `${page}\n` };
    await rounds([target('a')]);
  }
  expect(values()['commits_total{service="shop/web"}']).toBe(150);
});

it('a counter is unknown while its replica fails, so that its backlog is no spike', async () => {
  const targets = [target('a'), target('b')];
  pages = { a: 'orders_total 0\n', b: 'orders_total 0\n' };
  await rounds(targets);
  delete pages['b'];
  await rounds(targets, 39);
  expect(Object.values(values())).toStrictEqual([0, undefined]);
  pages['b'] = 'orders_total 400\n';
  await rounds(targets);
  expect(Object.values(values())).toEqual([0, 400]);
});

it('a starting replica has no gauge yet, and a failing replica does not hide the values of the others', async () => {
  pages = { a: 'queue_length 50\n', b: 'queue_length 50\n' };
  await rounds([target('a'), { ...target('b'), isReady: false }]);
  expect(Object.values(values())).toEqual([50]);
  await rounds([target('a'), target('b')]);
  pages = { a: 'queue_length 70\n' };
  await rounds([target('a'), target('b')]);
  expect([Object.values(values()), gaps()]).toStrictEqual([[70, undefined], []]);
  await rounds([target('a'), target('b'), target('c')], 9);
  expect([Object.values(values()), gaps()]).toStrictEqual([[70, undefined], ['shop/web: HTTP status 404']]);
  expect(applications.series()).toMatchObject([{ isCut: true }, { isCut: true }]);
});

it('only the selected metrics are kept, and a name that the page lacks is listed', async () => {
  pages = { a: 'queue_length 1\norders_total 1\nother 1\n' };
  await rounds([target('a', 'web', { selection: ['queue_length', 'orders_*', 'queue_lenght'] })]);
  expect(Object.keys(values())).toEqual(['queue_length{service="web"}', 'orders_total{service="web"}']);
  expect(gaps()).toEqual(['web: its page lacks queue_lenght']);
});

it('an application cannot pose as the machine or as another service, and publishes no address', async () => {
  pages = { a: '{"system.cpu.utilization"} 1\nstarling_job_exit_code 1\nup{service="bank",peer="10.1.2.3:80"} 1\n' };
  await rounds([target('a')]);
  expect(Object.keys(values()).join()).toMatch(
    /^up\{exported_service="bank",peer="ADDRESS:80 \(\w{8}\)",service="shop\/web"\}$/,
  );
  expect(gaps()).toEqual(['shop/web: line 1: the name is reserved for metrics of the machine']);
});

it('a page is discarded if its address has changed hands during the request', async () => {
  let isOwn = true;
  pages = { a: (response) => ((isOwn = false), response.end('secret 1\n')) };
  await rounds([target('a', 'web', { isStillOwn: () => isOwn })]);
  expect([requested, values()]).toEqual([['/a'], {}]);
});

it('a redirect, a web page and a server that hangs become gaps after two minutes, and cost the others nothing', async () => {
  pages = {
    moved: (response) => void response.writeHead(302, { location: '/good' }).end(),
    html: '<html>password</html>\n',
    hangs: (response) => void response.write('queue_length 1\n'),
    good: 'queue_length 1\n',
  };
  const targets = [
    ...Object.keys(pages).map((id) => target(id, id)),
    { ...target('starts', 'starts'), isReady: false },
  ];
  await rounds(targets, 8);
  expect(gaps()).toEqual([]);
  await rounds(targets);
  expect(gaps()).toEqual([
    'moved: HTTP status 302',
    'html: the page is not in the Prometheus format',
    'hangs: no answer within 0.02 s',
  ]);
  expect(values()).toEqual({ 'queue_length{service="good"}': 1 });
  expect(requested.filter((url) => url === '/good')).toHaveLength(9);
});

it('a large page and a metric with many labels take only their share', async () => {
  pages = {
    large: `queue_length 1\n${`# ${'x'.repeat(1_000)}\n`.repeat(5_000)}late 1\n`,
    many: `${lines(900, (i) => `visits{user="${i}"} 1`)}queue_length 2\n`,
  };
  await rounds([target('large', 'large'), target('many', 'many')]);
  expect(gaps()).toEqual([
    'large: only the first 4 MiB are read',
    'many: only 500 of its series are kept, which leaves out visits',
  ]);
  expect(values()).toMatchObject({ 'queue_length{service="large"}': 1, 'queue_length{service="many"}': 2 });
  expect([storedCount(), applications.readings().length]).toEqual([2, 902]);
  const waiting = (id: string, service: string): Target => ({ id, name: id, service, isReady: false, page: null });
  const crowd = Array.from({ length: 200 }, (_, i) => waiting(`${i}`, i < 18 ? `app-${i}` : 'crowd'));
  await rounds([...crowd, target('many', 'many')]);
  expect(gaps()).toEqual([
    'many: only 250 of its series are kept, which leaves out visits',
    'crowd: a node reads 128 containers or pods',
  ]);
  expect(applications.readings().filter(({ metric }) => metric.name === 'visits')).toEqual([]);
});

it('an alert outlasts a deployment, reports a lasting failure, and ends when the application has left', async () => {
  const rule = { metric: 'queue_length', above: 100, expectsValues: true, text: 'long' };
  let monitor = new ConditionMonitor({ long: rule });
  const conditionsAfter = async (targets: readonly Target[], count: number): Promise<string[]> => {
    for (let round = 0; round < count; round++) {
      await rounds(targets);
      monitor.update(applications.readings(), true, time.now());
    }
    return monitor
      .save()
      .current.map(({ id }) => id)
      .sort();
  };
  pages = { a: 'queue_length 218\n', c: 'queue_length 218\n' };
  expect(await conditionsAfter([target('a')], 3)).toEqual(['long:shop/web']);
  expect(await conditionsAfter([], 8)).toEqual(['long:shop/web']);
  expect(await conditionsAfter([target('b')], 18)).toEqual(['long:shop/web']);
  expect(await conditionsAfter([target('b')], 6)).toEqual(['long:shop/web', 'no-data:long']);
  expect(await conditionsAfter([target('c')], 1)).toEqual(['long:shop/web']);
  const saved = monitor.save();
  expect(await conditionsAfter([], 24)).toEqual([]);
  // After a reboot, the application may start minutes after the node.
  monitor = new ConditionMonitor({ long: rule }, { saved });
  expect(await conditionsAfter([], 12)).toEqual(['long:shop/web']);
  expect(await conditionsAfter([], 12)).toEqual([]);
});

it('a counter that is absent for a moment is unknown meanwhile, and then continues where it was', async () => {
  const totals: (number | undefined)[] = [];
  for (const total of [5e6, 5e6 + 150, null, 5e6 + 450]) {
    pages = { a: total === null ? 'database_up 0\n' : `commits_total ${total}\n` };
    await rounds([target('a')]);
    totals.push(values()['commits_total{service="shop/web"}']);
  }
  expect(totals).toEqual([undefined, 150, undefined, 450]);
});

it('a counter that its program has deleted gets no rate of zero, and ends', async () => {
  pages = { a: 'commits_total 10\n' };
  await rounds([target('a')], 2);
  pages = { a: 'database_up 0\n' };
  await rounds([target('a')], 25);
  expect(values()['commits_total{service="shop/web"}']).toBeUndefined();
  await rounds([target('a')], 20);
  expect(Object.keys(values())).toEqual(['database_up{service="shop/web"}']);
});

it('a counter for which several workers answer in turn is unknown, and a gap', async () => {
  for (let round = 0; round < 10; round++) {
    pages = { a: `views_total ${2e5 + 40 * round + 900 * (round % 2)}\n` };
    await rounds([target('a')]);
  }
  expect([Object.values(values()), gaps()]).toEqual([
    [undefined],
    [expect.stringContaining('views_total keeps falling')],
  ]);
});

it('rollouts reuse the numbers of the replicas', async () => {
  const ids = new Set<string>();
  let running = ['a', 'b', 'c'];
  for (let pod = 0; pod < 12; pod++)
    for (running of [
      [...running, `new-${pod}`],
      [...running.slice(1), `new-${pod}`],
    ]) {
      pages = Object.fromEntries(running.map((name) => [name, 'queue_length 60\n']));
      await rounds(running.map((name) => target(name)));
      for (const id of Object.keys(values())) ids.add(id);
    }
  expect([ids.size, Object.values(values())]).toEqual([4, [60, 60, 60]]);
});

it('the replicas of an application store only its share of series, and the rules see all of them', async () => {
  const names = Array.from({ length: 11 }, (_, i) => `r${i}`);
  pages = Object.fromEntries(names.map((name) => [name, lines(500, (i) => `visits{page="${i}"} 1`)]));
  await rounds(names.map((name) => target(name)));
  expect([storedCount(), applications.readings().length]).toEqual([0, 5_500]);
  expect(gaps()).toEqual(['shop/web: only 5000 of its series are kept, which leaves out visits']);
});

it('a metric that is stored again has no spike of the events that it counted while it was left out', async () => {
  const recorder = new SeriesRecorder();
  const rates: number[] = [];
  for (const [round, gauges] of [0, 150, 150, 150, 0, 0, 0].entries()) {
    const visits = lines(300, (i) => `visits_total{page="${i}"} ${15 * round}`);
    pages = { a: round === 0 ? 'queue_length 1\n' : visits + lines(gauges, (i) => `a{i="${i}"} 1\nb{i="${i}"} 1`) };
    await rounds([target('a')]);
    const measured = recorder.measure(applications.series(), time.monotonicMs, true);
    rates.push(...measured.flatMap(({ metric, value }) => (metric.attributes['page'] === '0' ? value : [])));
  }
  expect(Math.max(...rates)).toBeCloseTo(1);
});

it('the replicas of a machine share one alert, which follows its replica to another number', async () => {
  const rule = { metric: 'queue_length', above: 100, overSeconds: 60, expectsValues: true, text: '{metric}' };
  const named = { ...rule, where: { 'starling.replica': ['*'] } };
  const monitor = new ConditionMonitor({ long: rule, named });
  const changesWith = async (lengths: Readonly<Record<string, number>>): Promise<string[]> => {
    pages = Object.fromEntries(Object.entries(lengths).map(([name, length]) => [name, `queue_length ${length}\n`]));
    const changes: string[] = [];
    for (let round = 0; round < 8; round++) {
      await rounds(Object.keys(lengths).map((name) => target(name)));
      const { begun = [], ended = [] } = monitor.update(applications.readings(), true, time.now()) ?? {};
      changes.push(...begun.map(({ id }) => `+${id}`), ...ended.map(({ id }) => `-${id}`));
    }
    return changes.sort();
  };
  const alert = () => monitor.save().current.find(({ id }) => id === 'long:shop/web');
  expect(await changesWith({ a: 60, b: 60, c: 60 })).toEqual([]);
  expect(await changesWith({ a: 60, b: 200, c: 60 })).toEqual(['+long:shop/web', '+named:shop/web:b']);
  const { sinceMs } = alert() ?? {};
  expect(await changesWith({ a: 60, b: 200, c: 200 })).toEqual(['+named:shop/web:c']);
  expect(await changesWith({ a: 60, b: 60, c: 200 })).toEqual(['-named:shop/web:b']);
  expect(alert()).toMatchObject({ sinceMs, text: 'queue_length{service="shop/web"}' });
  expect(await changesWith({ b: 60, c: 200 })).toEqual([]);
  expect(await changesWith({ b: 60, c: 60 })).toEqual(['-long:shop/web', '-named:shop/web:c']);
});

it('labels that are masked keep their series apart', async () => {
  pages = { a: lines(3, (i) => `loss_ratio{target="192.0.2.${i}"} ${Number(i === 1)}`) };
  await rounds([target('a')], 2);
  const before = values();
  expect(Object.values(before)).toEqual([0, 1, 0]);

  pages = { a: lines(3, (i) => `loss_ratio{target="192.0.2.${(i + 1) % 3}"} ${Number(i === 0)}`) };
  startNode();
  await rounds([target('a')]);
  expect(values()).toEqual(before);

  startNode('web-2');
  await rounds([target('a')]);
  expect(Object.keys({ ...before, ...values() })).toHaveLength(6);
});

it.each([{ where: { token: ['BTC'] } }, { except: { token: ['ETH'] } }])(
  'a rule with %j selects a masked label, and keeps its alert across the upgrade and a restart',
  async (filter) => {
    const rules = { high: { metric: 'price', above: 5, text: '{metric} is high', ...filter } };
    pages = { a: 'price{token="ETH"} 7\nprice{token="BTC"} 9\n' };
    await rounds([target('a')]);
    const readings = applications.readings();
    const fresh = new ConditionMonitor(rules);
    expect(fresh.update(readings, true, time.now())?.begun).toMatchObject([{ value: 9 }]);
    expect(JSON.stringify([fresh.save().current, readings])).not.toContain('BTC');

    const released = new ConditionMonitor(rules);
    const unmasked = { ...readings[1]!.metric, attributes: { token: 'BTC', service: 'shop/web' } };
    released.update([{ ...readings[1]!, metric: unmasked }], true, time.now());
    for (const earlier of [fresh, released]) {
      const restarted = new ConditionMonitor(rules, { saved: JSON.parse(JSON.stringify(earlier.save())) });
      expect(restarted.update([], true, time.now())?.ended).toEqual([]);
      expect(restarted.update(readings, true, time.now())?.begun ?? []).toEqual([]);
      expect(restarted.rules[0]?.listSeries(1)).toMatchObject([{ hasValue: true }]);
    }
  },
);

it('a wildcard cannot read a masked text, and a mistyped pattern matches no stored series', async () => {
  pages = { a: 'up{url="pg://shop:hunter2@db"} 1\n' };
  await rounds([target('a')]);
  const metrics = applications.readings().map(({ metric }) => metric);
  const url = ['pg://shop:hunter2@db', 'pg://*@db', 'pg://shop:h*', 'pq://*'];
  for (const series of [metrics, JSON.parse(JSON.stringify(metrics))])
    expect(findUnusedPatterns({ url }, series)).toEqual(['url=pg://shop:h*', 'url=pq://*']);
});

it('a wildcard still selects a masked name that looks like a mail address', async () => {
  pages = { a: 'up{broker="rabbit@mq1.example.com"} 1\n' };
  await rounds([target('a')]);
  const metrics = applications.readings().map(({ metric }) => metric);
  expect(JSON.stringify(metrics)).not.toContain('mq1');
  expect(findUnusedPatterns({ broker: ['rabbit@*', 'hare@*'] }, metrics)).toEqual(['broker=hare@*']);
});

it('an untyped series that keeps rising also gets a rate', async () => {
  for (let round = 0; round < 7; round++) {
    pages = { a: `# TYPE queries untyped\nqueries ${1e9 + 750 * round}\n# TYPE busy untyped\nbusy ${round % 3}\n` };
    await rounds([target('a')]);
  }
  expect(Object.entries(values()).filter(([id]) => id.includes(':rate'))).toEqual([
    ['queries:rate{service="shop/web"}', 1_500],
  ]);
});

it('a redirect to the path with a final slash gets that remedy', async () => {
  pages = { a: (response) => void response.writeHead(307, { location: '/a/' }).end() };
  await rounds([target('a')], 9);
  expect(gaps()).toEqual([expect.stringContaining('try the path with a final slash')]);
});

it('the pages of real client libraries are kept whole, without their times of creation', async () => {
  pages = { python: pythonPage, open: openMetricsPage, otel: openTelemetryPage };
  await rounds([target('python', 'python'), target('open', 'open', { selection: ['orders'] }), target('otel', 'otel')]);
  const names = applications
    .series()
    .map(({ metric: { name, attributes } }) =>
      [name, attributes['service'], attributes['error_type']].join(' ').trim(),
    );
  expect(names.sort()).toEqual([
    'http_server_request_duration_count otel',
    'http_server_request_duration_count otel 500',
    'http_server_request_duration_sum otel',
    'http_server_request_duration_sum otel 500',
    'orders_total open',
    'orders_total python',
    'wait_seconds_count python',
    'wait_seconds_sum python',
  ]);
  expect([
    gaps(),
    new Set(
      Object.keys(values())
        .join()
        .match(/otel_scope\w+/g),
    ),
  ]).toEqual([[], new Set(['otel_scope_name'])]);
});

it('a replica that starts, leaves and returns has only its true rate, and each start is marked', async () => {
  const recorder = new SeriesRecorder();
  const rates: number[] = [];
  const marks: number[] = [];
  for (const [round, id] of ['', 'a', 'a', 'a', 'a', '', '', '', 'b', 'b', 'b'].entries()) {
    pages = { [id]: `orders_total ${5_000 + 90 * round}\n` };
    await applications.scrape(id === '' ? [] : [target(id)]);
    time.monotonicMs += 10_000;
    rates.push(...recorder.measure(applications.series(), time.monotonicMs, true).map(({ value }) => value));
    if (recorder.gaps.interruptedSources.size > 0) marks.push(round);
    time.monotonicMs += 5_000;
  }
  expect(rates).toEqual([6, 6, 6, 6]);
  expect(marks).toEqual([1, 2, 5, 8, 9]);
});

it('a late measurement is marked if a replica has changed since the previous measurement', async () => {
  pages = { a: 'orders_total 5000\n', b: 'orders_total 5000\n' };
  await rounds([target('a')], 2);
  applications.series();
  await rounds([target('b')], 3);
  expect([applications.series(), applications.series()]).toMatchObject([
    [{ isInterrupted: true }],
    [{ isInterrupted: false }],
  ]);
});

it('a metric that a pod also publishes through the library does not count twice', async () => {
  pages = { a: 'orders_total 1\nother 1\n' };
  await rounds([target('a', 'web', { publishedNames: new Set(['orders_total']) })]);
  expect(values()).toEqual({ 'other{service="web"}': 1 });
});
