import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { withOneForecast } from './findings.ts';

const findingOf = (cause: string, about: string, threshold = 1): Finding =>
  ({ cause, node: 'a', about, evidence: { threshold } }) as unknown as Finding;
const filling = (threshold: number): Finding => findingOf('filesystem-filling', 'disk/a//var', threshold);

it('a filling disk is a notice without a notification, unless the user has set a threshold', () => {
  const findings = withOneForecast([filling(1), filling(0.9), findingOf('running-out', 'limit/a/space on /srv')]);
  expect(findings.map(({ isQuiet }) => isQuiet)).toEqual([true, undefined, undefined]);
});

it('a time left that does not alert replaces the notice', () => {
  const findings = withOneForecast([filling(1), findingOf('disk-growing', 'limit/a/space on /var')]);
  expect(findings.map(({ cause }) => cause)).toEqual(['disk-growing']);
});

it.each([findingOf('running-out', 'limit/a/space on /var'), findingOf('filesystem-full', 'disk/a//var')])(
  'the notice alerts under its released name once $cause confirms it',
  (confirmation) => expect(withOneForecast([filling(1), confirmation])).toContainEqual(filling(1)),
);
