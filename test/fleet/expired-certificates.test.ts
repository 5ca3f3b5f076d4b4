/** An expired certificate ends the gossip, but not the watching. */
import { expect } from 'vitest';
import type { Fleet, FleetSpec } from './rig/fleet.js';
import { hosts, nginx } from './rig/layouts.js';
import { story } from './rig/story.js';
import { type Duration, epochMs, toMs } from './rig/time.js';

/** Only host-1 sends, so that each message has one possible author. The shop runs on host-1. */
function network(count: number): FleetSpec {
  return {
    machines: hosts(count, (number) => ({ isSender: number === 1, services: number === 1 ? [nginx] : [] })),
    policy: { checks: { shop: { url: 'http://host-1/' } } },
  };
}

function setCertificates(fleet: Fleet, names: readonly string[], life: Duration): void {
  for (const { name, node } of fleet.machines)
    if (names.includes(name))
      node.certificate = {
        notBeforeMs: epochMs + fleet.nowMs - toMs('1h'),
        notAfterMs: epochMs + fleet.nowMs + toMs(life),
      };
}

/** A node keeps the credential that expires last, so a short certificate must be there from the first start. */
function withShortCertificates(spec: FleetSpec, names: readonly string[]): FleetSpec {
  const certificate = { notBeforeMs: epochMs - toMs('1d'), notAfterMs: epochMs + toMs('4m') };
  const machines = spec.machines.map((machine) =>
    names.includes(machine.name)
      ? ({ ...machine, prepare: ({ node }) => void (node.certificate = certificate) } satisfies typeof machine)
      : machine,
  );
  return { ...spec, machines };
}

const all = ['host-1', 'host-2', 'host-3'];

story(
  'hosts whose certificates end together do not report each other, tell an outage, and return quietly',
  withShortCertificates(network(3), all),
  async ({ fleet, expectMessages }) => {
    await fleet.run('2m');
    fleet.takeTexts();
    await expectMessages([/the certificate of Starling on host-1 has expired[^]*cannot see host-2 and host-3/]);
    fleet.answering('host-1').node.restart();
    await fleet.run('3m');
    expect(fleet.takeTexts()).toEqual([]);
    expect(fleet.machine('host-2').node.log.join()).toMatch(
      /^(?!.*Cut off).*other node, because its certificate has expired/s,
    );
    fleet.answering('host-1').service('nginx').stop();
    await expectMessages([/shop is down/]);
    fleet.answering('host-1').service('nginx').start();
    await expectMessages([/Resolved[^]*shop/]);
    setCertificates(fleet, all, '365d');
    await fleet.run('5m');
    const texts = fleet.takeTexts();
    expect(texts.join()).toContain('has been renewed');
    for (const text of texts) expect(text).toMatch(/^\W*Resolved/);
    expect(fleet.sentences('host-1')).toEqual([]);
  },
);

story(
  'the last host with a valid certificate names the expired one, and decides the checks alone',
  withShortCertificates(network(2), ['host-2']),
  async ({ fleet, expectMessages }) => {
    await fleet.run('2m');
    fleet.takeTexts();
    await expectMessages([/host-2 has an expired certificate/]);
    fleet.answering('host-1').service('nginx').stop();
    await expectMessages([/shop is down/]);
  },
);
