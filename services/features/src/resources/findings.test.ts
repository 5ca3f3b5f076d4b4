import type { Finding } from '@starling/contract';
import { metricId } from '@starling/gossip/format';
import { expect, it } from 'vitest';
import { withOneForecast } from './findings.js';

const filling = (threshold: number): Finding =>
  ({ cause: 'filesystem-filling', node: 'a', about: 'disk/a//var', evidence: { threshold } }) as unknown as Finding;
const forecast = (attributes: Record<string, string>): Finding =>
  ({ node: 'a', evidence: { metric: metricId({ name: 'starling.time_left', attributes }) } }) as unknown as Finding;

it('a filling disk is a notice without a notification, unless the user has set a threshold', () => {
  const findings = withOneForecast([filling(1), filling(0.9), forecast({ resource: 'space on /srv' })]);
  expect(findings.map(({ isQuiet }) => isQuiet)).toEqual([true, undefined, undefined]);
});

it.each([{}, { growth: 'may end' }])('the time left of a disk replaces the notice', (attributes) => {
  const timeLeft = forecast({ resource: 'space on /var', ...attributes });
  expect(withOneForecast([filling(1), timeLeft])).toEqual([timeLeft]);
});
