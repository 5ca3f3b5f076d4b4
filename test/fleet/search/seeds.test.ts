/** A few seeds of the search. `npm run search` tries many more. */
import { expect, it } from 'vitest';
import { expectRightAnswers } from './expect.ts';
import { scenarioOf } from './generator.ts';
import { play } from './scenario.ts';

it.each([3, 11])('the chat gets the truth about seed %i', async (seed) => {
  expect(await expectRightAnswers(scenarioOf(seed))).not.toEqual([]);
});

it('no machine is called missing while all nodes begin to starve', async () => {
  const texts = await expectRightAnswers(scenarioOf(120_062));
  expect(texts.filter((text) => text.includes('is missing'))).toEqual([]);
});

it('a machine whose first stalls are barely measurable is not called missing', async () => {
  const scenario = scenarioOf(220_105);
  const { messages } = await play({ ...scenario, steps: scenario.steps.filter(({ at }) => at < 45), end: 75 });
  expect(messages.map(({ text }) => text.split(' at ')[0])).toContain(
    'Critical: memcached on host-1 was killed (signal 9)',
  );
  expect(messages.filter(({ text }) => text.includes('is missing'))).toEqual([]);
});

it('the old records of starved nodes neither blame a client nor call a dead port open', async () => {
  const texts = await expectRightAnswers(scenarioOf(133_254));
  expect(texts).toContainEqual(expect.stringMatching(/^Critical: shop is down.*host-3 is missing/));
  expect(texts.filter((text) => text.includes('the port is open'))).toEqual([]);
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
