import { expect, it } from 'vitest';
import { datasetsOf } from './zfs-pools.fixture.ts';
import { measureZfsPools } from './zfs-pools.ts';

const sharesOf = (freeGibibytes: readonly number[]): unknown[] =>
  measureZfsPools(datasetsOf(freeGibibytes)).map(({ value }) => value);

it('a pool has no share while each dataset reports the rest of its own quota', () => {
  expect(sharesOf([15, 10, 12])).toEqual([]);
});

it('a pool has a share when its free space limits two datasets', () => {
  expect(sharesOf([20, 3, 19.9])).toEqual([0.9]);
});
