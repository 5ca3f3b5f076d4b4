import { expect, it } from 'vitest';
import { selectMetrics } from './metric-selection.ts';

const [read, write] = ['system.disk.io{disk.io.direction="read"}', 'system.disk.io{disk.io.direction="write"}'];
const ids = [read, write, 'system.disk.io_time'];

it.each([
  ['*', ids],
  [read, [read]],
  ['system.disk.io{disk.io.direction=write}', [write]],
  ['system.disk.io', [read, write]],
  ['system.disk', []],
])('the selector %s stands for %j', (selector, selected) => expect(selectMetrics(selector, ids)).toEqual(selected));
