/** A fault of the network whose location changes while the fault lasts. */
import { expect } from 'vitest';
import { hosts } from './rig/layouts.ts';
import { story } from './rig/story.ts';

/** Two senders can date a start some seconds apart, and would then give one incident two ids. */
const machines = hosts(5, (number) => ({ isSender: number === 1 }));

for (const [cause, fault] of [
  ['network-loss', { loss: 0.15 }],
  ['network-delay', { loss: 0, delayMs: 200 }],
  ['network-cut', { loss: 1 }],
] as const)
  story(`${cause} that grows from a pair to a host and shrinks again is one incident`, { machines }, async (told) => {
    const { fleet } = told;
    const expectOnlyAlertAbout = async (name: string): Promise<void> => {
      await fleet.until(() => fleet.findings().some((finding) => finding.name === name));
      await fleet.run('3m');
      expect(fleet.findings()).toMatchObject([{ cause, name }]);
      expect(fleet.takeTexts()).toEqual([expect.stringMatching(new RegExp(`^(Warning|Critical): .*${name}`))]);
    };
    const repairPair = fleet.network.impair({ from: ['host-2'], to: ['host-4'], ...fault });
    await expectOnlyAlertAbout('host-2 and host-4');
    const repairOthers = fleet.network.impair({ from: ['host-3', 'host-5'], to: ['host-4'], ...fault });
    await expectOnlyAlertAbout('host-4');
    repairOthers();
    await expectOnlyAlertAbout('host-2 and host-4');
    repairPair();
    await told.untilFindings([]);
    await told.expectMessages([/^Resolved/]);

    const items = fleet.webhookBodies.flatMap(({ findings }) => findings);
    expect(new Set(items.map(({ incident }) => incident)).size).toBe(1);
    const ends = fleet.webhookBodies.filter(({ status }) => status === 'ended').map(({ text }) => text.split(':')[0]);
    expect(ends).toEqual(['Replaced by another finding', 'Replaced by another finding', 'Resolved']);
  });

const zoneA = ['host-1', 'host-2', 'host-3'];
const zoneB = ['host-4', 'host-5', 'host-6'];
const zoned = hosts(6, (number) => ({ zone: number <= 3 ? 'zone-a' : 'zone-b', isSender: number === 1 }));

story(
  'loss that grows from a pair to two zones and shrinks again is one incident',
  { machines: zoned },
  async (told) => {
    const { fleet } = told;
    const expectOnlyAlertAbout = async (name: string): Promise<void> => {
      await fleet.until(() => fleet.findings().some((finding) => finding.name === name));
      await fleet.run('3m');
      expect(fleet.takeTexts()).toEqual([expect.stringMatching(new RegExp(`^Warning: ${name} lose`))]);
    };
    const repairPair = fleet.network.impair({ from: ['host-2'], to: ['host-4'], loss: 0.15 });
    await expectOnlyAlertAbout('host-2 and host-4');
    const repairZones = fleet.network.impair({ from: zoneA, to: zoneB, loss: 0.15 });
    await expectOnlyAlertAbout('zone-a and zone-b');
    repairZones();
    await expectOnlyAlertAbout('host-2 and host-4');
    repairPair();
    await told.untilFindings([]);
    await told.expectMessages([/^Resolved/]);

    const items = fleet.webhookBodies.flatMap(({ findings }) => findings);
    expect(new Set(items.map(({ incident }) => incident)).size).toBe(1);
  },
);
