import type { Finding } from '@starling/monitor/api';
import { expect } from 'vitest';
import { TestHosts, incident } from './fleet/fleet.ts';

/** The node keeps its state on /srv, so `state-unsaved` is a victim if the node writes while that disk is full. */
const isUnsavedVictim = ({ cause, role }: Finding) => cause === 'state-unsaved' && role === 'affected';

incident('a full disk is one message, and its end is another', async () => {
  const fleet = await TestHosts.start({ hosts: 3 });

  await fleet.host(2).fillDisk();
  await fleet.untilFindings([/^host-2: \/srv is [\d.]+ % full/], undefined, isUnsavedVictim);
  const { code, output } = await fleet.starling('status');
  expect(output).toMatch(/^\/srv on host-2 is (?:nearly )?full \(since .*\)(?:, which affects host-2)?\.\n/);
  expect(code).toBe(3);
  await fleet.untilMessage(/full/);

  await fleet.host(2).emptyDisk();
  await fleet.untilWell();
  await fleet.untilMessage(/^Resolved/);
  await fleet.finalTexts();
  // Unlike a chat, a webhook gets a request of its own for a victim that joins an incident later.
  const messages = fleet.messages.filter(({ findings }) => findings.length === 0 || !findings.every(isUnsavedVictim));
  expect(messages.map(({ text }) => text)).toEqual([
    expect.stringMatching(/^\/srv on host-2 is (?:nearly )?full \([\d.]+ % in use\)/),
    expect.stringMatching(/^Resolved: \/srv on host-2\b.* has free space again/),
  ]);
});
