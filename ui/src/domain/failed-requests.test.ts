import { expect, it } from 'vitest';
import { describeFailures } from './failed-requests.ts';

it('each part whose requests fail is named once, with the age of its oldest answer', () => {
  const failures = Object.entries({
    './v1/nodes/0a1b/history?metric=*': 55_000,
    './v1/series?metric=a/b': 20_000,
    './v1/checks?target=web-1': 48_000,
  }).map(([url, answeredAtMs]) => ({ url, answeredAtMs, reason: 'web-1 does not answer.' }));
  expect(describeFailures(failures, 60_000)).toBe(
    'Not up to date: charts (40 s old) and checks (12 s old). web-1 does not answer.',
  );
  expect(describeFailures([], 60_000)).toBeNull();
});
