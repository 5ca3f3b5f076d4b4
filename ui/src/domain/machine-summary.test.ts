import type { ExpectationInfo } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { summaryOf, trendOf } from './machine-summary.ts';

const expected = (name: string, state = 'working', kind = 'port'): ExpectationInfo => ({
  id: '',
  kind,
  name,
  owner: '',
  state,
});

it('A summary names closed ports first, and leaves out mounts and retired ports', () => {
  const all = [
    expected('22'),
    expected('443', 'missing'),
    expected('25', 'retired'),
    expected('/', 'working', 'mount'),
  ];
  expect(summaryOf(3.5 * 86_400, all)).toBe('up 3 d · port 443 closed · port 22');
});

it('A summary shortens a long list of ports, and is empty for a machine that reports nothing', () => {
  const ports = ['1', '2', '3', '4', '5', '6', '7'].map((name) => expected(name));
  expect([summaryOf(null, ports), summaryOf(null, [])]).toEqual(['ports 1, 2, 3, 4, 5 and 2 more', '']);
});

it('A trend has no line where values are missing, and needs two values', () => {
  expect(trendOf([0.1, 0.2, null, 0.8, 1])).toEqual({ path: 'M0 90L25 80M75 20L100 0', text: 'from 10 % to 100 %' });
  expect([trendOf([null, 0.5]), trendOf([])]).toEqual([null, null]);
});
