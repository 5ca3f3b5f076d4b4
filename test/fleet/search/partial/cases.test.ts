/** Wrong answers that `npm run search -- --partial` has found. In each system, the shop has a typed check. */
import { expect, it } from 'vitest';
import { expectRightAnswers } from '../expect.ts';

it('the check of a public name gets the changes behind its router, and its failing requests are no second message', async () => {
  const steps = [{ at: 60, act: 'bad-release', on: 'all' }] as const;
  expect(await expectRightAnswers({ seed: 11, parts: ['nginx', 'logs', 'files'], steps, end: 280 })).toEqual([
    expect.stringMatching(/^Critical: shop is down.*\n1\. Changed .*\/srv\/app\/current/),
  ]);
});

it("the slow requests of a backend get the changes behind the check of its router's port", async () => {
  const steps = [{ at: 60, act: 'slow-pages', on: 'all' }] as const;
  expect(await expectRightAnswers({ seed: 4, parts: ['traefik', 'files'], steps, end: 280 })).toEqual([
    expect.stringMatching(/^Warning: requests to shop on host-1 are slow.*\n1\. Changed .*\/srv\/app\/current/),
  ]);
});

it('the uptime, the duration and the share of a broken path agree with what the visitors got', async () => {
  const steps = [{ at: 60, act: 'break-checkout', on: 'all', until: 330 }] as const;
  expect(await expectRightAnswers({ seed: 4, parts: ['traefik', 'files'], steps, end: 560 })).toEqual([
    expect.stringMatching(/^Warning: requests to shop on host-1 are failing/),
    expect.stringMatching(/^Resolved: requests to shop on host-1 succeed again after [45] min/),
  ]);
});
