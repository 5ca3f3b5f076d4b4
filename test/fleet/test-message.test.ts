import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';

it('a critical test message is sent right after an ordinary one, and a repetition says that nothing was sent', async () => {
  const fleet = await Fleet.start({ machines: hosts(2), warmUp: '10s' });
  const errors: unknown[] = [];
  for (const severity of ['warning', 'critical', 'critical', 'warning'])
    errors.push((await fleet.api('testNotifications', { query: { severity } })).sinks[0]?.error);
  const refusal: unknown = expect.stringMatching(/^nothing was sent.* Try again in \d+ s$/);
  expect(errors).toEqual([null, null, refusal, refusal]);
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: /), expect.stringMatching(/^Critical: /)]);
});
