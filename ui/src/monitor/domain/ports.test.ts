import { expect, it } from 'vitest';
import type { ExpectationInfo } from '@starling/monitor/api';
import { summaryOf } from '../../domain/machine-summary.ts';
import { factsOfPorts } from './ports.ts';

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
  expect(summaryOf(3.5 * 86_400, factsOfPorts(all))).toBe('up 3 d · port 443 closed · port 22');
});

it('A summary shortens a long list of ports, and is empty for a machine that reports nothing', () => {
  const ports = ['1', '2', '3', '4', '5', '6', '7'].map((name) => expected(name));
  expect([summaryOf(null, factsOfPorts(ports)), summaryOf(null, factsOfPorts([]))]).toEqual([
    'ports 1, 2, 3, 4, 5 and 2 more',
    '',
  ]);
});
