import type { Mute } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { MuteAnnouncements } from './announcements.ts';

const now = '2027-01-05T12:00:00.000Z';
const oldMute: Mute = { name: 'old', rule: ['missing'] };
const newMute: Mute = { name: 'new', rule: ['overloaded'] };

it('a node that reaches its first peer late does not announce the mutes that the network already has', () => {
  const announcements = new MuteAnnouncements([]);
  const joined = { isCatchingUp: false, isAlone: false };
  announcements.observe([], { isCatchingUp: false, isAlone: true }, 60_000, now);
  announcements.observe([oldMute], joined, 600_000, now);
  expect(announcements.findings(600_000)).toEqual([]);
  announcements.observe([oldMute, newMute], joined, 660_000, now);
  expect(announcements.findings(660_000)).toMatchObject([{ statement: { subject: 'the mute new' }, isQuiet: false }]);
});
