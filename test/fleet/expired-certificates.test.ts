/** An expired certificate ends the gossip, but not the watching. */
import { expect } from 'vitest';
import { runCommand } from './rig/command-line.ts';
import type { Fleet, FleetSpec } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';
import { story } from './rig/story.ts';
import { type Duration, epochMs, toMs } from './rig/time.ts';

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

/** Four senders, of which the first three have new certificates under an intermediate that ends after 12 minutes. */
function underEndingAuthority(): FleetSpec {
  const period = { notBeforeMs: epochMs - toMs('1m'), notAfterMs: epochMs + toMs('12m') };
  const issuing = { ...period, notBeforeMs: epochMs - toMs('24m'), subject: 'CN=issuing', isRoot: false };
  const certificate = { ...period, authorities: [{ ...issuing, source: '/etc/tls.crt' }] };
  return {
    machines: hosts(4, (number) => ({
      isSender: true,
      prepare: ({ node }) => void (number < 4 && (node.certificate = certificate)),
    })),
  };
}

story('an intermediate that ends is one incident for all its nodes', underEndingAuthority(), async ({ fleet }) => {
  const title = 'the intermediate certificate "CN=issuing" of Starling';
  await fleet.run('9m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(new RegExp(`^Warning: ${title} expires soon[^]*/etc/tls.crt`)),
    expect.stringMatching(new RegExp(`^.*[Cc]ritical: ${title} expires soon[^]*host-1, host-2 and host-3`)),
  ]);
  await fleet.run('5m');
  expect(fleet.takeTexts()).toEqual([]);
  for (const name of ['host-1', 'host-4'])
    expect(fleet.sentences(name)).toEqual([expect.stringContaining(`${title} has expired`)]);
  setCertificates(fleet, all, '365d');
  await fleet.run('5m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved[^]*no longer endangers a node/)]);
});

story('doctor lists the end of an authority before any message does', network(2), async ({ fleet }) => {
  const period = { notBeforeMs: epochMs, notAfterMs: epochMs + toMs('30d') };
  const issuing = { notBeforeMs: epochMs - toMs('305d'), notAfterMs: epochMs + toMs('60d'), source: 'tls.crt' };
  const authorities = [
    { ...issuing, subject: 'CN=issuing', isRoot: false },
    { ...issuing, notAfterMs: epochMs + toMs('900d'), subject: 'CN=root', isRoot: true },
  ];
  for (const { node } of fleet.machines) node.certificate = { ...period, authorities };
  await fleet.run('3m');
  const { code, output } = await runCommand(fleet.machine('host-1'), ['doctor']);
  expect(output).toMatch(/Advice\n[^]*The intermediate certificate "CN=issuing" ends at 20\d\d-/);
  expect(output).not.toContain('CN=root');
  expect([code, fleet.takeTexts()]).toEqual([0, []]);
});

story(
  'nodes with the same unusable files are one incident, and a renewal that takes a moment is silent',
  { machines: hosts(5, () => ({ isSender: true })) },
  async ({ fleet, expectMessages }) => {
    const spoil = (name: string, fault: string): void =>
      void (fleet.machine(name).node.startError = `/${name}/tls.crt ${fault}. ${'It is long. '.repeat(20)}Repair it.`);
    const repair = (name: string): void => void (fleet.machine(name).node.startError = null);
    spoil('host-1', 'has another key');
    await fleet.run('30s');
    repair('host-1');
    await fleet.run('2m');
    expect(fleet.takeTexts()).toEqual([]);

    spoil('host-2', 'lacks its intermediate');
    await expectMessages([/Starling on host-2 would not return from a restart[^]*\/host-2\/tls.crt.*long. Repair it/]);
    spoil('host-3', 'lacks its intermediate');
    spoil('host-2', 'has another key');
    await fleet.run('3m');
    expect(fleet.sentences()).toEqual([expect.stringMatching(/^Starling on host-2 and host-3 would not return/)]);
    repair('host-2');
    await fleet.run('2m');
    expect(fleet.takeTexts()).toEqual([]);
    repair('host-3');
    await expectMessages([/^Resolved[^]*can be restarted again/]);
  },
);
