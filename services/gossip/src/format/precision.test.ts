import { expect, it } from 'vitest';
import { chooseExponent, fitsSample } from './precision.ts';
import { fromMultiple, toMultiple } from './sample.ts';

it.each([
  [123_456.78, 123_456.78],
  [52.520_008, 52.520_008],
  [1_795_521_600.123_456, 1_795_521_600.123_456],
  [-4e-9, -4e-9],
  [1e18, 1e18],
  [0, 0],
  [1 / 3, 0.333_333_333],
  [1.234_5e-7, 1.23e-7],
])('a sample has %d as %d, whatever the previous exponent was', (value, sampled) => {
  for (const previous of [-9, 0, 9]) {
    const exponent = chooseExponent(value, previous);
    expect(fitsSample(value, exponent)).toBe(true);
    expect(fromMultiple(toMultiple(value, { exponent }) ?? Number.NaN, { exponent })).toBe(sampled);
  }
});

it.each([4.2e-10, 1.23e-8, 1e30, Infinity, Number.NaN])('%d does not fit in a sample', (value) => {
  const exponent = chooseExponent(value);
  expect(Math.abs(exponent)).toBeLessThanOrEqual(9);
  expect(fitsSample(value, exponent)).toBe(false);
});

it('an exponent stays while it fits', () => {
  expect([3, 0.25, 0.125].map((value) => chooseExponent(value, -2))).toEqual([-2, -2, -3]);
});
