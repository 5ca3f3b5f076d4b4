import { expect, it } from 'vitest';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { ConditionMonitor } from '../../core/rules/condition-monitor.ts';
import { Applications } from './applications.ts';

const slow = { metric: 'wait_seconds', quantile: 0.9, above: 1, overSeconds: 30, expectsValues: true, text: 'slow' };
const page = { address: '127.0.0.1', port: 8_080, path: '/metrics', selection: [], isStillOwn: () => true };
const target = { id: 'a', name: 'a', service: 'shop/web', isReady: true, page };

function pageOf(total: number): string {
  const lines = ['bucket{le="1"}', 'bucket{le="+Inf"}', 'count'].map((name) => `wait_seconds_${name} ${total}\n`);
  return `# TYPE wait_seconds histogram\n${lines.join('')}`;
}

const manyBuckets = Array.from({ length: 10_000 }, (_, index) => `wait_seconds_bucket{le="${index + 2}"} 0\n`).join('');

it.each([
  ['cannot be read', 24, () => null],
  ['has too many buckets', 5, (total: number) => pageOf(total) + manyBuckets],
])('a rule with a quantile reports missing data while the page %s', async (_, badRounds, badPageOf) => {
  const time = new VirtualTime();
  const monitor = new ConditionMonitor({ slow });
  let text: string | null = null;
  let ids: string[] = [];
  const applications = new Applications({
    clock: time,
    labelSecret: Buffer.from('secret'),
    readPage: ({ onText }) => {
      if (text !== null) onText(text);
      return Promise.resolve(text === null ? 'HTTP status 404' : null);
    },
  });
  const conditionsAfter = async (rounds: number, textOf: (total: number) => string | null): Promise<string[]> => {
    for (let round = 0; round < rounds; round++) {
      text = textOf(time.monotonicMs);
      await applications.scrape([target]);
      time.monotonicMs += 15_000;
      ids = monitor.update(applications.readings(), true, time.now())?.current.map(({ id }) => id) ?? ids;
    }
    return ids;
  };
  expect(await conditionsAfter(6, pageOf)).toEqual([]);
  expect(await conditionsAfter(badRounds, badPageOf)).toEqual(['no-data:slow']);
  expect(await conditionsAfter(6, pageOf)).toEqual([]);
});
