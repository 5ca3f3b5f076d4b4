import { metricId } from '@starling/gossip';
import { expect, it } from 'vitest';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { Applications } from './applications.ts';
import type { Target } from './target.ts';

const time = new VirtualTime();
let pages: Record<string, string>;
let applications: Applications;

function startNode(exportsPages: boolean): void {
  applications = new Applications({
    clock: time,
    labelSecret: Buffer.from('web-1'),
    exportsPages,
    readPage: async ({ path, onText }) => (onText(pages[path] ?? '') ? null : 'the reading was ended'),
  });
}

function pod(id: string): Target {
  const page = { address: '127.0.0.1', port: 1, path: id, selection: [], isStillOwn: () => true };
  return { id, name: `shop/${id}`, service: 'shop/web', isPod: true, isReady: true, page };
}

async function rounds(targets: readonly Target[], count = 1): Promise<void> {
  for (let round = 0; round < count; round++) {
    await applications.scrape(targets);
    time.monotonicMs += 15_000;
  }
}

/** Returns the series for Prometheus, without the labels of their pod. */
const exported = () =>
  applications
    .exportedSeries()
    .map(({ name, labels: { service, starling_replica, namespace, pod, ...own }, value }) => {
      expect([service, starling_replica, namespace, pod]).toEqual(['shop/web', 'shop/a', 'shop', 'a']);
      return `${metricId({ name, attributes: own })} ${value}`;
    });

it('Prometheus gets a whole page with masked labels, and its counters for two more minutes', async () => {
  const peer = 'peer="10.1.2.3"';
  const page = `busy{service="bank",job="x"} 2\n# TYPE wait histogram\nwait_bucket{${peer},le="1.0e-05"} 3\nwait_count{${peer}} 3\n`;
  pages = { a: page, direct: page };
  startNode(false);
  await rounds([pod('a')]);
  expect(exported()).toEqual([]);

  startNode(true);
  await rounds([pod('a'), { ...pod('direct'), isScrapedDirectly: true }]);
  const counters = [
    expect.stringMatching(/^wait_bucket\{le="1.0e-05",peer="ADDRESS \(\w+\)"\} 3$/),
    expect.stringMatching(/^wait_count\{peer="ADDRESS \(\w+\)"\} 3$/),
  ];
  expect(exported()).toEqual(['busy{exported_job="x",exported_service="bank"} 2', ...counters]);
  await rounds([], 6);
  expect(exported()).toEqual(counters);
  await rounds([], 2);
  expect(exported()).toEqual([]);
});

it('Prometheus gets no part of a metric that is cut or has an invalid series, and the charts lose nothing', async () => {
  startNode(true);
  const buckets = Array.from({ length: 10_000 }, (_, i) => `wait_bucket{le="${i}"} 1\n`).join('');
  pages = { a: `first 1\nlong{a="b"} 1\nlong{a="${'x'.repeat(500)}"} 1\n# TYPE wait histogram\n${buckets}last 1\n` };
  await rounds([pod('a')]);
  expect([exported(), applications.obstacles.get('shop/web')?.text]).toEqual([
    ['first 1', 'last 1'],
    'Prometheus does not get wait',
  ]);
  expect(applications.series().map(({ metric }) => metric.name)).toContain('last');
});

it('Prometheus gets no part of a histogram with an invalid line, and its chart is marked', async () => {
  startNode(true);
  pages = { a: 'first 1\n# TYPE wait histogram\nwait_bucket{le="1"} x\nwait_bucket{le="+Inf"} 2\nwait_count 2\n' };
  await rounds([pod('a')]);
  const marked = applications.series().flatMap(({ metric, isCut }) => (isCut === true ? metric.name : []));
  expect([exported(), applications.obstacles.get('shop/web')?.reason]).toEqual([['first 1'], 'app-metrics-invalid']);
  expect(marked).toContain('wait_count');
});
