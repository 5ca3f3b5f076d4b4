/** A few seeds of the search. `npm run search` tries many more. */
import { expect, it } from 'vitest';
import { expectRightAnswers } from './expect.js';
import { scenarioOf } from './generator.js';

it.each([3, 11])('the chat gets the truth about seed %i', async (seed) => {
  expect(await expectRightAnswers(scenarioOf(seed))).not.toEqual([]);
});

it.each([120_062, 220_105])('no machine is called missing while nodes begin to starve (seed %i)', async (seed) => {
  const texts = await expectRightAnswers(scenarioOf(seed));
  expect(texts.filter((text) => text.includes('is missing'))).toEqual([]);
});

it('the old records of starved nodes neither blame a client nor call a dead port open', async () => {
  const texts = await expectRightAnswers(scenarioOf(133_254));
  expect(texts).toContainEqual(expect.stringContaining('host-2 cannot reach port 5432 (postgresql) on host-3, since'));
});

it('a caller that logs errors is not blamed for the bad release of its server', async () => {
  const steps = [{ at: 5, act: 'roll-out-errors', on: 'shop/pay' }] as const;
  const texts = await expectRightAnswers({ seed: 3, parts: ['kubernetes', 'check', 'logs'], steps, end: 160 });
  expect(texts).toEqual([expect.stringMatching(/^Critical: shop is down.*\n1\. .*shop\/pay was rolled out/)]);
});

it('a client with short connections is not blamed for the errors of its database', async () => {
  const steps = [{ at: 5, act: 'answer-with-errors', on: 'host-4/postgresql' }] as const;
  const parts = ['database-host', 'short-connections', 'logs'] as const;
  expect(await expectRightAnswers({ seed: 7, parts, steps, end: 160 })).toEqual([
    expect.stringMatching(/^Critical: shop is down.*\n1\. postgresql on host-4 logs new errors/),
  ]);
});
