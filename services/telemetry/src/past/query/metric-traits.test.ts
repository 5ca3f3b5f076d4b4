import { expect, it } from 'vitest';
import { unitOfHistogram } from './metric-traits.ts';

it('a histogram has the unit that ends its name', () => {
  const names = ['http_server_duration_milliseconds', 'http_request_duration_seconds', 'batch_size'];
  expect(names.map(unitOfHistogram)).toEqual(['ms', 's', '1']);
});
