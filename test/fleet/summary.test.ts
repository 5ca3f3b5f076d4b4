/** One answer to "what happened last night?", which admits the times without data. */
import { summarySentenceOf } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { runCommand } from './rig/command-line.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';

it('a summary lists an outage, a change and a reboot, and calls no time quiet in which its node did not run', async () => {
  const fleet = await Fleet.start({
    machines: hosts(3, () => ({ services: [nginx] })),
    policy: { checks: { shop: 'http://host-2/' } },
    warmUp: '12m',
  });
  const summary = (from: string, to: string = '0s', node: string = 'host-1') =>
    fleet.api('getSummary', { from: node, query: { from, to } });
  const { time: start } = (await summary('1m')).asOf;
  expect(summarySentenceOf(await summary('5m'))).toBe('All was quiet: no incident and no change.');
  expect(summarySentenceOf(await summary('40d'))).toMatch(
    /^host-1 has watched since \w+ \d+ \w+ [\d:]+, and knows of no/,
  );

  await fleet.run('10s');
  fleet.machine('host-2').upgradePackage('nginx', '1.22', '1.24');
  await fleet.run('1m');
  fleet.machine('host-2').service('nginx').kill();
  await fleet.run('3m');
  fleet.machine('host-2').service('nginx').start();
  await fleet.run('4m');
  const { time: calm } = (await summary('1m')).asOf;
  fleet.machine('host-3').reboot('3m');
  await fleet.run('6m');

  const outage = await summary(start, calm);
  expect(summarySentenceOf(outage)).toMatch(/^1 incident: shop was down for \d min.*nginx/);
  expect(outage.entries).toContainEqual(
    expect.objectContaining({ incident: expect.objectContaining({ isHarm: true, message: 'sent' }) }),
  );
  expect(outage.entries[0]).toMatchObject({ type: 'change', text: 'host-2: nginx was upgraded' });
  expect(outage.entries.map(({ type }) => type)).not.toContain('machine');

  const seenByOthers = await summary(calm);
  expect(seenByOthers.entries.filter(({ type }) => type === 'machine' || type === 'gap')).toMatchObject([
    { text: 'host-3 shut down' },
    { text: expect.stringMatching(/^host-3 started again/) },
  ]);
  expect(summarySentenceOf(await summary(calm, '0s', 'host-3'))).toMatch(
    /host-3 has no data for 3 min \d\d s of this time/,
  );
});

it('a muted outage still counts as an incident', async () => {
  const fleet = await Fleet.start({
    machines: hosts(1),
    policy: { checks: { shop: 'http://host-1/' }, mutes: { shop: { rule: 'check-down:shop' } } },
    settings: { STARLING_ANNOUNCE_SILENCES: 'false' },
    warmUp: '4m',
  });
  const { entries } = await fleet.api('getSummary', { query: { from: '1m' } });
  expect(entries).toMatchObject([{ type: 'incident', end: null, incident: { message: 'muted' } }]);
  expect(fleet.takeTexts()).toEqual([]);
});

it('the command names a span that it cannot read', async () => {
  const fleet = await Fleet.start({ machines: hosts(1), warmUp: '10s' });
  const { code, output } = await runCommand(fleet.machine('host-1'), ['summary', 'the other day']);
  expect(code).toBe(2);
  expect(output).toContain('"the other day" is no span of time. Write "last night"');
});
