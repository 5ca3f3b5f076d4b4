/** Machines and nodes that crash, shut down, return or are retired. */
import { expect } from 'vitest';
import type { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';
import { epochMs, toMs } from './rig/time.ts';
import { story } from './rig/story.ts';

const missing = (name: string): string => `${name}: missing because it stopped answering`;

async function statesOf(fleet: Fleet, from?: string): Promise<string[]> {
  const { nodes } = await fleet.api('listNodes', { from });
  return nodes.map(({ name, state, stopReason }) => `${name} ${stopReason ?? state}`).sort();
}

story(
  'the end of an absence tells a crashed node from a machine that lost power',
  { machines: hosts(4) },
  async ({ fleet, untilFindings, expectMessages }) => {
    fleet.machine('host-2').node.crash();
    await untilFindings([missing('host-2')]);
    await expectMessages([/^Critical: host-2 is missing because it stopped answering, since/]);
    fleet.machine('host-2').node.start();
    await expectMessages([/^Resolved: host-2 is back after .*: only the node restarted, after a crash/]);

    fleet.machine('host-4').cutPower();
    await untilFindings([missing('host-4')]);
    await expectMessages([/^Critical: host-4 is missing because it stopped answering, since/]);
    fleet.machine('host-4').boot();
    await expectMessages([/^Resolved: host-4 is back after .*: the machine rebooted without a shutdown/]);
    await untilFindings([]);
  },
);

story(
  'a crash loop is one finding, whether its node is up or down',
  { machines: hosts(4) },
  async ({ fleet, untilFindings }) => {
    const { node } = fleet.machine('host-4');
    for (let restarts = 0; restarts < 5; restarts++) {
      node.crash();
      await fleet.run('20s');
      if (restarts >= 2) await untilFindings([/^host-4: .* keeps crashing \(\d restarts in .*\) and is down now$/]);
      node.start();
      await fleet.run('10s');
    }
    await untilFindings([/^host-4: .* keeps crashing \(5 restarts in .*\)$/]);
    await fleet.run('1m');

    // Before the second restart shows the loop, each absence that outlasts the delay of a message is reported.
    const texts = fleet.takeTexts();
    expect(texts.at(-1)).toMatch(/host-4 keeps crashing/);
    expect(texts.slice(0, -1).filter((text) => !/host-4 is (?:missing|back .* it was missing)/.test(text))).toEqual([]);
    expect(texts.length).toBeLessThanOrEqual(4);
  },
);

story(
  'after a power cut of all hosts, a dead host stays missing and is no news, until a person forgets the host',
  { machines: hosts(4) },
  async ({ fleet, untilFindings, expectMessages }) => {
    const survivors = fleet.machines.slice(0, 3);
    fleet.machine('host-4').cutPower();
    await expectMessages([/^Critical: host-4 is missing/]);
    for (const { name, node } of survivors) {
      node.restart();
      await fleet.run('5s');
      await untilFindings([missing('host-4')], { from: name });
    }

    await fleet.until(() => survivors.every(({ node }) => node.storedFiles.get('nodes.json')?.includes('"failed":["')));
    for (const machine of survivors) machine.cutPower();
    for (const machine of survivors) machine.boot();
    await fleet.until(() => fleet.isAnswering());
    for (let second = 0; second < 20; second++) {
      expect(await statesOf(fleet)).toContain('host-4 stopped-answering');
      await fleet.run('1s');
    }
    for (const { name } of survivors) await untilFindings([missing('host-4')], { from: name });
    await expectMessages([]);

    // host-3 restores the dead host from its disk, and then learns that the host was forgotten.
    fleet.machine('host-3').node.crash();
    await fleet.api('forgetNode', { params: { id: 'host-4' } });
    await untilFindings([missing('host-3')]);
    fleet.machine('host-3').node.start();
    await fleet.run('5s');
    for (const { name } of survivors) await untilFindings([], { from: name });
  },
);

story(
  'a host that shuts down stays expected, also by hosts that restart or join later',
  { machines: hosts(3, (number) => ({ isSender: number === 1 })) },
  async ({ fleet, untilFindings, expectMessages, starling }) => {
    const sentence = 'host-2: shut down and has not returned';
    fleet.machine('host-2').shutDown();
    await fleet.run('4m');
    expect(await starling('status')).toMatchObject({
      code: 0,
      output: expect.stringMatching(/^2 of 3 machines report; host-2 shut down at/),
    });
    await expectMessages([]);

    await untilFindings([sentence]);
    expect(await starling('status')).toMatchObject({ code: 3, output: expect.stringMatching(/^host-2\b.*shut down/) });
    await expectMessages([/host-2 shut down at .*; it has not returned/]);

    fleet.machine('host-3').node.restart();
    fleet.add({ name: 'host-4' });
    await fleet.run('30s');
    for (const from of ['host-3', 'host-4']) {
      await untilFindings([sentence], { from });
      const { series } = await fleet.api('getNodeHistory', { from, params: { id: 'host-2' } });
      expect(series.length).toBeGreaterThan(0);
    }

    fleet.machine('host-2').boot();
    await expectMessages([/^Resolved: host-2 is back after .* it shut down: the machine rebooted/]);
    const { events } = await fleet.api('listEvents');
    expect(events.map(({ text }) => text).filter((text) => text.includes('again'))).toEqual([
      'host-3 started again: only the node restarted.',
      'host-2 started again: the machine rebooted.',
    ]);
  },
);

story(
  'retired hosts are not expected: ephemeral, forgotten, replaced, or the last other one',
  {
    machines: hosts(4, (number) => ({ settings: { STARLING_EPHEMERAL: String(number === 4) } })),
    settings: { STARLING_SHUTDOWN_GRACE: '1s' },
  },
  async ({ fleet, untilFindings, starling }) => {
    fleet.machine('host-4').shutDown();
    fleet.machine('host-3').shutDown();
    await untilFindings(['host-3: shut down and has not returned']);
    await fleet.api('forgetNode', { params: { id: 'host-3' } });
    await untilFindings([], { from: 'host-2' });
    expect(await statesOf(fleet)).toEqual(['host-1 alive', 'host-2 alive', 'host-4 retired']);
    expect((await starling('status')).output).toMatch(/^All 2 machines report\./);

    const reinstalled = fleet.machine('host-2');
    reinstalled.node.stop();
    await fleet.run('5s');
    reinstalled.node.wipe();
    reinstalled.node.start();
    await fleet.run('90s');
    expect(await statesOf(fleet)).toEqual(['host-1 alive', 'host-2 alive', 'host-4 retired']);

    reinstalled.cutPower();
    await untilFindings(['host-2 is unreachable from host-1', /^host-2: no update for/]);
    await fleet.api('forgetNode', { params: { id: 'host-2' } });
    await untilFindings([]);
    expect(await statesOf(fleet)).toEqual(['host-1 alive', 'host-4 retired']);
  },
);

story(
  'two machines of one name are reported, and neither retires the other; a rebuilt host says why it is rejected',
  { machines: hosts(4, (number) => ({ settings: number > 2 ? { STARLING_NAME: 'db-1' } : {} })) },
  async ({ fleet, untilFindings }) => {
    const sharedName = /db-1: another machine that runs has the same name/;
    await untilFindings([sharedName, sharedName]);

    fleet.machine('host-4').cutPower();
    await untilFindings([/db-1: missing/]);
    fleet.machine('host-3').node.restart();
    await fleet.run('2m');
    await untilFindings([/db-1: missing/]);
    expect(fleet.takeTexts().join()).not.toContain('forgotten');

    const rebuilt = fleet.machine('host-3').node;
    rebuilt.stop();
    await fleet.run('5s');
    rebuilt.wipe({ keepsCertificate: true });
    rebuilt.start();
    const reason = /^db-1: cut off: its peers reject it, because its certificate belongs to another node/;
    await untilFindings([reason], { from: 'host-3' });
  },
);

story(
  'an expired certificate is the reason of an absence, and does not resolve its warning',
  { machines: hosts(3) },
  async ({ fleet, untilFindings, expectMessages }) => {
    const certificate = { notBeforeMs: epochMs - toMs('1d'), notAfterMs: epochMs + fleet.nowMs + toMs('3m') };
    fleet.add({ name: 'host-4', prepare: ({ node }) => void (node.certificate = certificate) });
    await expectMessages([/the certificate of Starling on host-4 expires soon/]);
    await untilFindings(['host-4: its certificate has expired, so the other nodes no longer hear it']);
    await expectMessages([/host-4 has an expired certificate/]);
  },
);

story(
  'people are told of every node that dies, whichever nodes are left to tell them',
  { machines: hosts(8, (number) => ({ isSender: number <= 4 })), warmUp: '2m' },
  async ({ fleet }) => {
    const survivor = 'host-4';
    const about = (name: string, cause: string, status = 'begun') =>
      fleet.webhookBodies.filter(
        (body) => body.status === status && body.findings.some((one) => one.name === name && one.cause === cause),
      );
    // Every other sender dies before it can publish that people have its message, so the next sender must repeat it.
    fleet.receivers.onDelivery = ({ sender, type }) =>
      sender !== survivor && type === 'webhook' && fleet.machine(sender).cutPower();
    const victims = [5, 1, 2, 3, 6, 7].map((number) => `host-${number}`);
    for (const name of victims) {
      fleet.machine(name).cutPower();
      await fleet.run('20s');
    }
    await fleet.until(() => victims.every((name) => about(name, 'missing').length > 0), '2m');
    fleet.machine('host-8').cutPower();
    await fleet.until(() => about('host-8', 'cut-off').length > 0, '2m');
    expect(about('host-8', 'cut-off')[0]?.text).toContain('host-8 is unreachable from host-4');
    for (const name of victims)
      expect(about(name, 'missing').filter(({ sender }) => sender === survivor).length).toBeLessThanOrEqual(1);

    fleet.receivers.onDelivery = undefined;
    fleet.machine('host-1').boot();
    await fleet.until(
      () => about('host-1', 'missing', 'ended').length + about('host-8', 'cut-off', 'ended').length > 1,
    );
    await fleet.run('1m');
    expect([about('host-1', 'missing', 'ended').length, about('host-8', 'cut-off', 'ended').length]).toEqual([1, 1]);
  },
);
