import type { Finding } from '@starling/contract';
import { expect, it } from 'vitest';
import type { FinderView } from '../../core/finder.js';
import { withoutHarmlessWaits } from './long-requests.js';

it.each([
  [{ state: 'doubtful', slow: 20 }, false],
  [{ state: 'usual', slow: 150 }, false],
  [{ state: 'usual', slow: 20 }, true],
  [{ state: 'doubtful', slow: 20, failed: 20 }, true],
  [{ state: 'doubtful', slow: 150, alarm: {} }, true],
  [{ state: 'usual', slow: 150, unit: 'caddy.service' }, true],
])('with the counts %o, the wait of nginx is a finding: %s', (counts, isKept) => {
  const finding = { cause: 'service-waiting', evidence: { reporter: 'a', waitingUnit: 'nginx.service' } };
  const counters = [{ unit: 'nginx.service', timed: 300, failed: 0, alarm: null, ...counts }];
  const record = (() => ({ counters })) as FinderView['record'];
  expect(withoutHarmlessWaits([finding as unknown as Finding], { record })).toHaveLength(Number(isKept));
});
