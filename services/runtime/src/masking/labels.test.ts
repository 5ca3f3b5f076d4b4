import { expect, it } from 'vitest';
import { quoteLabel } from './labels.ts';

it.each([
  ['/reset/x81KqZ0pLm93Tt7w/greta@example.com', '/reset/***/***'],
  ['postgres://shop:hunter2@db:5432/orders', 'postgres://***@db:5432/orders'],
  ['shop:hunter2@tcp(db:3306)', '***@tcp(db:3306)'],
  ['https://api.example/v1?user=greta', 'https://api.example/v1?***'],
  ['host=db password=hunter2', 'host=db password=***'],
  ['GET /hooks/3f2b8c1e-77aa-4c1d-9f10-0a1b2c3d4e5f', 'GET /hooks/***'],
])('the label %s is published as %s', (value, published) => {
  expect(quoteLabel('target', value)).toBe(published);
});

it.each([
  '/users/{id}/orders',
  '/items/:id?',
  '/**',
  '/pkg.UserService/GetUserByID',
  '/dev/nvme0n1p1',
  'G1 Eden Space',
  'web-7d9f8b6c5-x2k4p',
  'postgresql@15-main.service',
  'v1.2.3',
])('the label %s passes whole', (value) => expect(quoteLabel('target', value)).toBe(value));

it('a label whose name announces a secret is masked', () => {
  expect(quoteLabel('api_key', 'apple')).toBe('***');
});
