import { expect } from 'vitest';
import { Fleet, incident } from './fleet/fleet.js';

incident('a full disk is one message, and its end is another', async () => {
  const fleet = await Fleet.start({ hosts: 3 });

  await fleet.host(2).fillDisk();
  await fleet.untilFindings([/^host-2: \/srv is [\d.]+ % full/]);
  const { code, output } = await fleet.starling('status');
  expect(output).toMatch(/^host-2 has a full disk \(since .*\)\.\n/);
  expect(code).toBe(3);
  await fleet.untilMessage(/full/);

  await fleet.host(2).emptyDisk();
  await fleet.untilWell();
  await fleet.untilMessage(/^Resolved/);
  expect(await fleet.finalTexts()).toEqual([
    expect.stringMatching(/^host-2: \/srv is [\d.]+ % full/),
    expect.stringMatching(/^Resolved: host-2\b.* was: \/srv/),
  ]);
});
