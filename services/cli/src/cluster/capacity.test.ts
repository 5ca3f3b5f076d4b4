import { expect, it } from 'vitest';
import { describeOverload } from './capacity.ts';

const computer = (cores: number, gibibytes = 16) => ({ cores, memoryBytes: gibibytes * 2 ** 30 });

it('too many nodes get a warning that names the scarcer resource', () => {
  expect(describeOverload(30, computer(2))).toBeNull();
  expect(describeOverload(31, computer(2))).toMatch(/CPU cores for about 30 nodes.*--nodes 30/);
  expect(describeOverload(30, computer(8, 1))).toMatch(/memory for about 17 nodes/);
});
