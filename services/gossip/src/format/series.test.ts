import { expect, it } from 'vitest';
import { unitOfHistogram } from './series.ts';

it.each([
  ['http_server_duration_milliseconds', 'ms'],
  ['http_server_duration', 'ms'],
  ['http_server_request_duration', 's'],
  ['http_request_duration_seconds', 's'],
  ['batch_size', '1'],
])('the histogram %s has the unit %s', (name, unit) => {
  expect(unitOfHistogram(name)).toBe(unit);
});
