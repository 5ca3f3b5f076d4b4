/** Only a decision takes a machine off the roster, every node keeps that decision, and the end of an alert names it. */
import { expect } from 'vitest';
import { encodeRevocations, revocationsKind } from '@starling/telemetry/kinds';
import { signEntry } from '@starling/gossip/format';
import { cluster } from '../protocol/simulator/src/toy-crypto.ts';
import type { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';
import { textFileFolder } from './rig/node.ts';
import { story } from './rig/story.ts';
import { epochMs, toMs } from './rig/time.ts';

const twoSenders = (count: number) => hosts(count, (number) => ({ isSender: number <= 2 }));
const untrusted = /Critical: host-3 is missing.*its certificate is no longer trusted/;

/** Does what `join --new-root` does. */
async function installNewRoot(fleet: Fleet, ...names: string[]): Promise<void> {
  for (const name of names) {
    const { node } = fleet.machine(name);
    node.stop(() => {
      node.authority = { root: 1, trusted: [1] };
      node.start();
    });
    await fleet.run('3s');
  }
}

/** Takes the first two rounds of a replacement over ssh, after which the nodes trust both roots. */
async function trustBothRoots(fleet: Fleet, ...names: string[]): Promise<void> {
  for (const name of names) fleet.machine(name).node.authority = { root: 1, trusted: [0, 1] };
  for (const name of names) fleet.machine(name).node.restart();
  await fleet.run('40s');
}

function reinstall({ node }: Machine): void {
  node.wipe();
  node.start();
}

story(
  'a host that is left under the old root is reported, also after restarts, until it gets the new root',
  { machines: twoSenders(3) },
  async ({ fleet, expectMessages, starling }) => {
    fleet.takeTexts();
    await installNewRoot(fleet, 'host-1', 'host-2');
    await expectMessages([untrusted]);
    await installNewRoot(fleet, 'host-1', 'host-2');
    await fleet.run('2m');
    expect(await starling('status')).toMatchObject({ code: 3, output: expect.stringContaining('host-3') });
    expect(fleet.sentences('host-2')).toEqual([expect.stringMatching(/^host-3: its certificate is no longer trusted/)]);
    await installNewRoot(fleet, 'host-3');
    await expectMessages([/Resolved[^]*host-3 is back/]);
  },
);

story(
  'when running nodes drop the old root, they report the host that has it, but not a host that was left out on purpose',
  { machines: twoSenders(4) },
  async ({ fleet, expectMessages }) => {
    fleet.takeTexts();
    await fleet.api('forgetNode', { params: { id: 'host-4' }, query: { running: 'true' } });
    await trustBothRoots(fleet, 'host-1', 'host-2');
    for (const name of ['host-1', 'host-2']) fleet.machine(name).node.authority = { root: 1, trusted: [1] };
    await expectMessages([untrusted]);
    const { nodes } = await fleet.api('listNodes');
    expect(nodes.map(({ name }) => name).sort()).toEqual(['host-1', 'host-2', 'host-3']);
    await fleet.api('forgetNode', { params: { id: 'host-3' } });
    await expectMessages([/host-3 was removed from Starling, because it was forgotten/]);
  },
);

story(
  'the alert about a host that was off during the replacement says that its certificate is no longer trusted',
  { machines: twoSenders(3), settings: { STARLING_SHUTDOWN_GRACE: '2m' } },
  async ({ fleet, expectMessages }) => {
    fleet.takeTexts();
    fleet.machine('host-3').shutDown();
    await fleet.run('15s');
    await installNewRoot(fleet, 'host-1', 'host-2');
    await expectMessages([/host-3 shut down[^]*certificate is no longer trusted/]);
  },
);

story(
  'the open alert about a dead host outlasts a replacement of the root, and ends when that host has the new root',
  { machines: twoSenders(3) },
  async ({ fleet, expectMessages }) => {
    fleet.takeTexts();
    fleet.machine('host-3').cutPower();
    await expectMessages([/host-3 is missing/]);
    await installNewRoot(fleet, 'host-1', 'host-2');
    await fleet.run('2m');
    expect(fleet.takeTexts()).toEqual([]);
    expect(fleet.sentences('host-1')).toEqual([expect.stringMatching(/^host-3: its certificate is no longer trusted/)]);
    fleet.machine('host-3').node.authority = { root: 1, trusted: [1] };
    fleet.machine('host-3').boot();
    await expectMessages([/^Resolved: host-3 is back .* it was missing: the machine rebooted/]);
  },
);

story(
  'a sender that returns under the old root names the root as the reason why it is alone',
  { machines: hosts(3, () => ({ isSender: true })) },
  async ({ fleet, expectMessages }) => {
    fleet.takeTexts();
    fleet.machine('host-3').cutPower();
    await expectMessages([/host-3 is missing/]);
    await installNewRoot(fleet, 'host-1', 'host-2');
    fleet.machine('host-3').boot();
    await expectMessages([/^Critical: host-3 is cut off: .* If the root was replaced/]);
    await installNewRoot(fleet, 'host-3');
    await expectMessages([/host-3 is back .* it was missing: the machine rebooted/, /host-3 is connected again/]);
  },
);

story(
  'a seed that was left under the old root does not explain why a node has lost its other peer',
  { machines: hosts(3) },
  async ({ fleet }) => {
    await installNewRoot(fleet, 'host-2', 'host-3');
    await fleet.run('90s');
    fleet.machine('host-3').cutPower();
    await fleet.run('1m');
    expect(fleet.sentences('host-2')).toContain('host-3 is unreachable from host-2');
  },
);

function addUnderNewRoot(fleet: Fleet, name: string): void {
  fleet.add({ name, isSender: true }).node.authority = { root: 1, trusted: [1] };
}

story(
  'a sender that joins under the new root reports a host that was left behind, until that host is forgotten',
  { machines: hosts(2, () => ({ isSender: false })) },
  async ({ fleet, expectMessages }) => {
    await installNewRoot(fleet, 'host-1');
    addUnderNewRoot(fleet, 'host-3');
    await expectMessages([/^Critical: host-2 is missing.*no longer trusted.*host-1 lists it/]);
    fleet.machine('host-1').node.restart();
    await fleet.run('1m');
    expect(fleet.takeTexts()).toEqual([]);
    await fleet.api('forgetNode', { params: { id: 'host-2' }, from: 'host-1' });
    await expectMessages([/host-2 was removed from Starling, because it was forgotten/]);
  },
);

story(
  'the word of one member about a host that was left behind starts no alert beside other members, and ends no open alert',
  { machines: hosts(2, () => ({ isSender: false })) },
  async ({ fleet, expectMessages }) => {
    await installNewRoot(fleet, 'host-1');
    addUnderNewRoot(fleet, 'host-3');
    await expectMessages([/^Critical: host-2 is missing/]);
    addUnderNewRoot(fleet, 'host-4');
    await fleet.run('3m');
    expect(fleet.takeTexts()).toEqual([]);
    expect(fleet.findings('host-4')).toMatchObject([{ name: 'host-2', quietReasons: ['one-reporter'] }]);
    await installNewRoot(fleet, 'host-2');
    await expectMessages([/host-2 is back/]);
  },
);

story(
  'a sender that joins under the new root reports a host that two members have left behind',
  { machines: hosts(3, () => ({ isSender: false })) },
  async ({ fleet, expectMessages }) => {
    await installNewRoot(fleet, 'host-1', 'host-2');
    addUnderNewRoot(fleet, 'host-4');
    await expectMessages([untrusted]);
  },
);

story(
  'a sender that joins under the new root repeats no alert about a host that has shut down, and sees its return',
  { machines: hosts(2, (number) => ({ isSender: number === 1 })), settings: { STARLING_SHUTDOWN_GRACE: '30s' } },
  async ({ fleet, expectMessages }) => {
    fleet.takeTexts();
    fleet.machine('host-2').shutDown();
    await expectMessages([/host-2 shut down/]);
    await installNewRoot(fleet, 'host-1');
    addUnderNewRoot(fleet, 'host-3');
    await fleet.run('2m');
    expect([fleet.takeTexts(), fleet.sentences('host-3')]).toEqual([[], [expect.stringMatching(/^host-2: /)]]);
    fleet.machine('host-2').node.authority = { root: 1, trusted: [1] };
    fleet.machine('host-2').boot();
    await expectMessages([/host-2 is back/]);
  },
);

story(
  'a node that drops the old root, or joins later, rejects no record of a peer that has renewed its certificate while it ran',
  { machines: hosts(2) },
  async ({ fleet }) => {
    const { node } = fleet.machine('host-2');
    await trustBothRoots(fleet, 'host-1');
    node.authority = { root: 0, trusted: [0, 1] };
    node.restart();
    await fleet.run('2s');
    node.authority = { ...node.authority, root: 1 };
    node.certificate = { ...node.certificate, notAfterMs: node.certificate.notAfterMs + 1_000 };
    await fleet.run('40s');
    await installNewRoot(fleet, 'host-1');
    addUnderNewRoot(fleet, 'host-3');
    await fleet.run('20s');
    for (const name of ['host-1', 'host-3']) expect(fleet.sentences(name)).toEqual([]);
  },
);

story(
  'the warnings that a host has last published about its certificates end when its root is replaced',
  { machines: twoSenders(3) },
  async ({ fleet }) => {
    const { node } = fleet.machine('host-3');
    const period = { notBeforeMs: epochMs - toMs('3600d'), notAfterMs: epochMs + toMs('50d') };
    node.certificate = { ...period, authorities: [{ ...period, subject: 'CN=old', isRoot: true, source: 'ca.crt' }] };
    node.startError = 'tls.key is missing.';
    await fleet.run('2m');
    expect(fleet.sentences('host-1').join()).toMatch(/(?=.*"CN=old" of Starling expires soon).*would not return/);
    fleet.machine('host-3').cutPower();
    await installNewRoot(fleet, 'host-1', 'host-2');
    await fleet.run('2m');
    expect(fleet.sentences('host-1')).toEqual([expect.stringMatching(/^host-3: its certificate is no longer trusted/)]);
  },
);

for (const [circumstance, pause, restarts] of [
  ['has restarted', '20s', true],
  ['has forgotten that node too', '11m', false],
] as const)
  story(
    `a host that was off expects neither a forgotten host nor the node that forgot it and left, if its peer ${circumstance}`,
    { machines: hosts(4, (number) => ({ isSender: number % 2 === 1 })), settings: { STARLING_SHUTDOWN_GRACE: '1h' } },
    async ({ fleet, expectMessages }) => {
      fleet.takeTexts();
      fleet.machine('host-3').shutDown();
      await fleet.run('15s');
      fleet.machine('host-4').cutPower();
      await expectMessages([/host-4 is missing/]);
      await fleet.api('forgetNode', { params: { id: 'host-4' }, from: 'host-2' });
      await expectMessages([/host-4 was removed/]);
      fleet.machine('host-2').node.leave();
      await fleet.run(pause);
      if (restarts) fleet.machine('host-1').node.restart();
      await fleet.run('5s');
      fleet.machine('host-3').boot();
      await fleet.run('3m');
      expect(fleet.takeTexts()).toEqual([]);
      for (const name of ['host-1', 'host-3']) expect(fleet.sentences(name)).toEqual([]);
    },
  );

story(
  'the end of an alert says whether its machine was replaced, was revoked or has left',
  { machines: twoSenders(5), policy: { rules: { backup: { metric: 'backup_failed', above: 0, optional: true } } } },
  async ({ fleet, expectMessages }) => {
    fleet.takeTexts();
    fleet.machine('host-3').node.crash();
    await expectMessages([/host-3 is missing/]);
    reinstall(fleet.machine('host-3'));
    await expectMessages([/^\W*Replaced: [^]*host-3 has a successor of the same name/]);

    fleet.machine('host-4').cutPower();
    await expectMessages([/host-4 is missing/]);
    const nowMs = epochMs + fleet.nowMs;
    const value = encodeRevocations([
      { name: 'host-4', node: fleet.machine('host-4').node.key.id, key: null, atMs: nowMs },
    ]);
    const draft = { key: 'list/0', expiresAtMs: null, value };
    const entry = signEntry({ cluster, kind: revocationsKind }, draft, fleet.operator, { previous: undefined, nowMs });
    await fleet.api('addRevocations', {
      query: { entry: Buffer.from(revocationsKind.encode([entry])).toString('base64url') },
    });
    await expectMessages([/host-4 was removed from Starling, because it was revoked/]);

    fleet.machine('host-5').files.write(`${textFileFolder}/backup.prom`, 'backup_failed 1\n');
    await expectMessages([/backup/]);
    fleet.machine('host-5').node.leave();
    await expectMessages([/host-5 was removed from Starling, because it has left the network/]);
  },
);

const backup = { metric: 'backup_failed', above: 0, optional: true };

story(
  'a renamed host warns once of the rules that select only its former name',
  {
    machines: twoSenders(2),
    policy: { rules: { backup: { ...backup, on: { name: 'host-*' } }, dump: { ...backup, on: { name: '*-2' } } } },
  },
  async ({ fleet, expectMessages }) => {
    fleet.takeTexts();
    const { node } = fleet.machine('host-2');
    node.settings['STARLING_NAME'] = 'db-2';
    node.restart();
    await expectMessages([/Warning: rule backup lapsed[^]*db-2 had another name before/]);
    node.restart();
    await fleet.run('2m');
    expect(fleet.takeTexts()).toEqual([]);
    await fleet.apply({ rules: { backup: { ...backup, on: { name: 'db-2' } } } });
    await fleet.run('2m');
    expect([fleet.takeTexts(), fleet.sentences()]).toEqual([[], []]);
  },
);

story(
  'a reinstalled host warns of the rules that it had by its labels and by its own rules file',
  {
    machines: hosts(3, (number) => ({
      isSender: number < 3,
      settings: number === 3 ? { STARLING_LABELS: 'role=db', STARLING_RULES: '/etc/starling/rules.json' } : {},
      prepare: ({ files }) => void files.write('/etc/starling/rules.json', JSON.stringify({ dump: backup })),
    })),
    policy: { rules: { backup: { ...backup, on: { role: 'db' } } } },
  },
  async ({ fleet, expectMessages }) => {
    fleet.takeTexts();
    const machine = fleet.machine('host-3');
    machine.node.stop();
    await fleet.run('5s');
    for (const name of ['STARLING_LABELS', 'STARLING_RULES']) delete machine.node.settings[name];
    reinstall(machine);
    await expectMessages([/rule backup and rule dump lapsed[^]*host-3 was installed again/]);
  },
);

story(
  'a sender that is restored to the time of its alert does not end that alert again, and sends the next alert once',
  {
    machines: hosts(3, (number) => ({ services: number === 1 ? [nginx] : [] })),
    policy: { checks: { shop: { url: 'http://host-1/' } } },
  },
  async ({ fleet, expectMessages }) => {
    fleet.takeTexts();
    const shop = fleet.machine('host-1').service('nginx');
    shop.failureShare = 1;
    await expectMessages([/shop is down/]);
    const { node } = fleet.machine(fleet.messages.at(-1)?.sender ?? '');
    const restore = node.backUp();
    shop.failureShare = 0;
    await expectMessages([/Resolved[^]*shop/]);
    node.stop();
    await fleet.run('5s');
    restore();
    node.start();
    await fleet.run('3m');
    expect(fleet.takeTexts()).toEqual([]);
    shop.failureShare = 1;
    await expectMessages([/shop is down/]);
  },
);
