import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { jsonBody } from './json-body.ts';

it('writes a small body at once, as JSON.stringify does', () => {
  const body = { text: 'a"\n', absent: undefined, none: null, empty: [], list: [1, { a: [2] }], object: { b: 'ü' } };
  expect(jsonBody(body)).toBe(JSON.stringify(body));
});

it('produces a long list while it is read, and lets the event loop run meanwhile', async () => {
  const item = { text: 'ü'.repeat(1_000) };
  let produced = 0;
  function* items() {
    for (; produced < 2_000; produced++) yield item;
  }
  const body = jsonBody({ items: items(), count: () => produced }) as Readable;
  const whole = text(body);
  const producedAtNextTurn = await new Promise((resolve) => setImmediate(() => resolve(produced)));
  expect(producedAtNextTurn).toBeLessThan(500);
  expect(JSON.parse(await whole)).toEqual({ items: Array.from({ length: 2_000 }, () => item), count: 2_000 });
});
