import { beforeEach, expect, it } from 'vitest';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { Applications } from './applications.ts';

let pages: Record<string, string>;
let time: VirtualTime;
let applications: Applications;

beforeEach(() => {
  time = new VirtualTime();
  applications = new Applications({
    clock: time,
    labelSecret: Buffer.from('secret'),
    readPage: async ({ path, onText }) => (onText(pages[path] ?? ''), null),
  });
});

/** Scrapes one replica for each page, and lets the time pass until the next round. */
async function scrape(byReplica: Record<string, string>): Promise<void> {
  pages = byReplica;
  const pageOf = (path: string) => ({ address: '', port: 1, path, selection: [], isStillOwn: () => true });
  await applications.scrape(
    Object.keys(pages).map((id) => ({ id, name: id, service: 'shop', isReady: true, page: pageOf(id) })),
  );
  time.monotonicMs += 15_000;
}

const waitPage = (fast: number, slow: number, labels = ''): string =>
  `# TYPE wait_seconds histogram
wait_seconds_bucket{${labels}le="0.1"} ${fast}
wait_seconds_bucket{${labels}le="1"} ${fast}
wait_seconds_bucket{${labels}le="+Inf"} ${fast + slow}
`;
const bucketTotals = () =>
  Object.fromEntries(applications.series().map(({ metric, value }) => [metric.attributes['starling.bucket'], value]));

it('the buckets that have counted add up over the replicas, across a restart, and without the past of a new replica', async () => {
  await scrape({ a: waitPage(1_000, 0), b: waitPage(500, 0) });
  await scrape({ a: waitPage(1_010, 3), b: waitPage(520, 0) });
  expect([bucketTotals(), bucketTotals()]).toEqual([
    { '0:0.1': 0, '1:Infinity': 0 },
    { '0:0.1': 30, '1:Infinity': 3 },
  ]);
  await scrape({ a: waitPage(5, 4), b: waitPage(520, 0), c: waitPage(9e6, 9e6) });
  expect(bucketTotals()).toEqual({ '0:0.1': 35, '1:Infinity': 7 });
});

it('a histogram with more buckets than any store is refused whole, and costs no other series', async () => {
  for (const total of [1, 2]) {
    const routes = Array.from({ length: 1_001 }, (_, route) => waitPage(total, total, `route="${route}",`));
    await scrape({ a: `queue_length 7\n${routes.join('')}` });
  }
  expect(applications.series()).toMatchObject([{ value: 7 }, { metric: { name: 'wait_seconds_bucket' }, isCut: true }]);
  expect(applications.obstacles.get('shop')?.text).toBe('STARLING_SERIES_LIMIT refuses wait_seconds');
});
