/** Faults of the network between the machines. test/hosts/incidents stages loss and a small MTU on real interfaces. */
import { expect } from 'vitest';
import { hosts } from './rig/layouts.ts';
import { type Story, story } from './rig/story.ts';

const zoneA = ['host-1', 'host-2', 'host-3'];
const zoneB = ['host-4', 'host-5', 'host-6'];
/** A sender in the other zone would rightly report that zone-a is cut off. */
const machines = hosts(6, (number) => ({ zone: number <= 3 ? 'zone-a' : 'zone-b' }));

/** Expects one finding and one message with this sentence, and after the repair one more message and both events. */
async function expectIncident(told: Story, sentence: RegExp, repair: () => unknown): Promise<void> {
  const countEvents = async (): Promise<number[]> => {
    const { events } = await told.fleet.api('listEvents');
    const ofNetwork = events.filter(({ nodes }) => nodes !== undefined);
    return ['condition', 'recovered'].map((wanted) => ofNetwork.filter(({ type }) => type === wanted).length);
  };
  const [, endedBefore = 0] = await countEvents();
  await told.untilFindings([sentence], { limit: '15m' });
  await told.expectMessages([new RegExp(sentence.source.replace('^', ''))]);
  await repair();
  await told.untilFindings([]);
  await told.expectMessages([/^Resolved/]);
  expect(Math.min(...(await countEvents()))).toBeGreaterThan(endedBefore);
}

story('two hosts that cannot reach each other are named, also if one direction is cut', { machines }, async (told) => {
  const { network } = told.fleet;
  const pair = ['host-2', 'host-3'];
  await expectIncident(told, /^host-2 and host-3:? cannot reach each other/, network.impair({ from: pair, to: pair }));
  const repair = network.impair({ from: ['host-2'], to: ['host-1'] });
  await expectIncident(told, /^host-1 and host-2:? cannot reach each other/, repair);
});

story(
  'a host that loses 5 % in one direction, or whose round trip rises, is named',
  { machines: hosts(4) },
  async (told) => {
    const { network } = told.fleet;
    const loss = /^host-2:? loses about [3-7] % of its packets \(incoming only\)/;
    await expectIncident(told, loss, network.impair({ to: ['host-2'], loss: 0.05 }));
    const delay = /^(?:host-4: )?the round trip to host-4 rose from \d+ to 2[0-2]0 ms/;
    await expectIncident(told, delay, network.impair({ to: ['host-4'], loss: 0, delayMs: 200 }));
  },
);

story('a host whose large packets vanish is named', { machines: hosts(4) }, async (told) => {
  const { machinesWithSmallMtu } = told.fleet.network;
  machinesWithSmallMtu.add('host-4');
  const sentence = /^(?:host-4: )?large packets to host-4 vanish: check the MTU/;
  await expectIncident(told, sentence, () => machinesWithSmallMtu.clear());
});

story('loss between two zones, and a zone that is cut off, are one message each', { machines }, async (told) => {
  const { fleet, starling } = told;
  const repairs = [
    fleet.network.impair({ from: zoneA, to: zoneB, loss: 0.2 }),
    fleet.network.impair({ from: zoneB, to: zoneA, loss: 0.2 }),
  ];
  await expectIncident(told, /^zone-a and zone-b:? (?:lose )?about (15|20|25) % of the packets/, async () => {
    const { zones } = await fleet.api('getNetwork');
    expect(zones.find((pair) => pair.zones.join() === 'zone-a,zone-b')?.lossRatio).toBeGreaterThan(0.1);
    const { nodes } = await fleet.api('listNodes');
    const metric = 'starling.network.zone.round_trip{starling.peer.zone="zone-b"}';
    expect(nodes.find(({ name }) => name === 'host-1')?.values[metric]).toBeGreaterThan(0);
    for (const repair of repairs) repair();
  });

  const reconnect = fleet.network.isolate(zoneB);
  await expectIncident(told, /^zone-b is cut off or down: host-4, host-5 and host-6 are missing/, async () => {
    expect((await starling('status')).output).toMatch(/^zone-b is cut off or down/);
    reconnect();
  });
});

story(
  '0.1 % loss, a starved node, a rolling restart and a dead machine are no faults of the network',
  { machines: hosts(5) },
  async ({ fleet, expectMessages }) => {
    const seen = new Set<string>();
    fleet.every('1s', () => {
      for (const { cause, sentence } of fleet.findings()) if (cause.startsWith('network-')) seen.add(sentence);
    });
    fleet.network.impair({ loss: 0.001 });
    for (const { node } of fleet.machines.slice(1)) {
      node.restart();
      await fleet.run('10s');
    }
    // As under a tight CPU limit, the process runs for 50 ms in every 300.
    fleet.every(300, () => fleet.machine('host-2').node.pause(250));
    fleet.machine('host-5').cutPower();
    await fleet.run('3m');
    await expectMessages([/^Critical: host-5 is missing/]);
    expect([...seen]).toEqual([]);
  },
);

story('a running host that gets a new IP address is not reported as unreachable', { machines }, async (told) => {
  const { fleet } = told;
  // All hosts know the address of this seed, and the host has room for connections to only some of them.
  fleet.machine('host-2').address = '10.78.0.200';
  fleet.network.onChanged();
  await fleet.run('4m');
  expect(fleet.takeTexts().join()).not.toContain('cannot reach');
  await told.untilFindings([], { limit: 0 });
});
