import { expect, it } from 'vitest';
import { ageOfSlowSample, decodeSlowSample, encodeSlowSample } from './sample.ts';

it.each([0, 14_500])('a slow sample has the age %i ms after its values, which stay the same', (ageMs) => {
  const sample = { descriptorSequence: 3, multiples: [1, undefined, -5e9, 0, 0, 0, undefined, 0, 300] };
  const payload = encodeSlowSample({ ...sample, ageMs });
  expect(ageOfSlowSample(payload)).toBe(ageMs);
  expect(decodeSlowSample(payload)).toEqual(sample);
});
