/** Pods and programs that are replicas: they come and go, hang, and die with their machine. */
import { expect, it } from 'vitest';
import { runCommand } from './rig/command-line.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';
import type { MachineSpec } from './rig/machine.ts';

const matching = (...patterns: RegExp[]): unknown[] => patterns.map((pattern) => expect.stringMatching(pattern));

function pod(name: string, machine: string, zone?: string): MachineSpec {
  const labels = `machine=${machine}${zone === undefined ? '' : `,zone=${zone}`}`;
  return { name, isPod: true, isSender: true, settings: { STARLING_EPHEMERAL: 'true', STARLING_LABELS: labels } };
}

function program(name: string, isEphemeral = true): MachineSpec {
  return {
    name,
    settings: { STARLING_EPHEMERAL: String(isEphemeral) },
    prepare: ({ node }) => (node.isProgram = true),
  };
}

const start = (machines: readonly MachineSpec[]): Promise<Fleet> =>
  Fleet.start({ machines, settings: { STARLING_SHUTDOWN_GRACE: '1s' }, warmUp: '1m' });

async function outputOf(fleet: Fleet, ...args: string[]): Promise<string> {
  return (await runCommand(fleet.answering(), args)).output;
}

/** Returns the names of the members in the API, and expects the same names for Prometheus. */
async function listedNames(fleet: Fleet): Promise<string[]> {
  const names = (await fleet.api('listNodes')).nodes.map(({ name }) => name).sort();
  const scrape = [...(fleet.answering().node.metricsPort?.streamedExposition?.pieces('') ?? [])].join('');
  const scraped = new Set(Array.from(scrape.matchAll(/[{,]node="(.*?)"/g), ([, name]) => name));
  expect([...scraped].sort()).toEqual(names);
  return names;
}

it('pods have no value of their machine, are not counted as machines, and leave without a trace', async () => {
  const names = ['pod-0', 'pod-1', 'pod-2', 'pod-3'];
  const fleet = await start(names.map((name) => pod(name, 'node-1')));
  const { node } = await fleet.api('getNode', { params: { id: 'pod-1' } });
  expect(Object.keys(node.values)).toContain('process.memory.usage');
  expect(Object.keys(node.values).filter((id) => /^(?:system|hw|starling\.(?:pressure|system))\./.test(id))).toEqual(
    [],
  );
  expect(await outputOf(fleet, 'status')).toMatch(/^All 4 pods on 1 machine report\.\n[^]*Answered by the pod /);
  expect(await outputOf(fleet, 'doctor')).toMatch(/^Watched: 4 pods on 1 machine\.?\nMessages: 4 pods send /);

  for (const name of names.slice(1, 3)) {
    const { node: service } = fleet.machine(name);
    service.stop();
    await fleet.run('10s');
    if (name === 'pod-2') service.wipe();
    service.start();
    await fleet.run('10s');
  }
  fleet.machine('pod-3').node.stop();
  await fleet.run('1m');
  expect(await listedNames(fleet)).toEqual(names.slice(0, 3));
  await fleet.run('2m');
  expect([...fleet.sentences(), ...fleet.takeTexts()]).toEqual([]);

  fleet.machine('pod-2').node.pause('10m');
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual(matching(/^Critical: pod-2 is missing.*\nTry first: kubectl get pods .*=pod-2\n/));
});

it('a process that is killed on a machine for lack of memory is reported by its node, and by no pod', async () => {
  const names = ['node-1', 'pod-0', 'pod-1', 'pod-2'];
  const fleet = await start(names.map((name) => pod(name, 'node-1')));
  // The pods share the kernel, and so its count of kills.
  for (const name of names) fleet.machine(name).counters.oomKills += 1;
  await fleet.run('3m');
  expect(fleet.sentences()).toEqual(matching(/^node-1: Processes killed/));
  expect(fleet.takeTexts()).toEqual(matching(/^Warning: node-1 ran out of memory/));
});

it('a pod that returns under another kernel may have moved, so only the node of a machine reports a reboot', async () => {
  const fleet = await start(['node-1', 'pod-0', 'pod-1'].map((name) => pod(name, 'node-1')));
  for (const name of ['node-1', 'pod-0']) fleet.machine(name).reboot();
  await fleet.run('3m');
  const { changes } = await fleet.api('listChanges');
  expect(changes.filter(({ type }) => type === 'boot').map(({ name }) => name)).toEqual(['node-1']);
});

it('the return of a pod under another kernel is explained by a move or a reboot, in the chat and the timelines', async () => {
  const fleet = await start(['pod-0', 'pod-1', 'pod-2'].map((name, index) => pod(name, `node-${index}`)));
  fleet.machine('pod-2').cutPower();
  await fleet.run('2m');
  fleet.machine('pod-2').boot();
  await fleet.run('3m');
  const reason = 'it moved, or its machine rebooted without a shutdown';
  expect(fleet.takeTexts()).toEqual(
    matching(/^Critical: pod-2 is missing/, new RegExp(`^Resolved: pod-2 is back .*: ${reason}`)),
  );
  const { events: recorded } = await fleet.api('listEvents');
  const observed = fleet.machine('pod-0').node.api?.view.timeline() ?? [];
  for (const events of [recorded, observed]) {
    const texts = events.map(({ text }) => text).filter((text) => text.includes('reboot'));
    expect(texts).toEqual(matching(new RegExp(`^pod-2 .* again: ${reason}`)));
  }
});

it('a pod that keeps returning under another kernel does not blame one machine', async () => {
  const fleet = await start(['pod-0', 'pod-1', 'pod-2'].map((name, index) => pod(name, `node-${index}`)));
  for (let crashes = 0; crashes < 3; crashes++) {
    fleet.machine('pod-2').cutPower();
    await fleet.run('20s');
    fleet.machine('pod-2').boot();
    await fleet.run('1m');
  }
  expect(fleet.sentences()).toEqual(matching(/^pod-2: the pod keeps crashing/));
});

it('pods that stop together do not miss each other when fewer of them return, but do after a power cut', async () => {
  const names = ['pod-0', 'pod-1', 'pod-2'];
  const fleet = await start(names.map((name) => pod(name, 'node-1')));
  for (const name of names) {
    fleet.machine(name).node.stop();
    await fleet.run('2s');
  }
  for (const name of names.slice(0, 2)) fleet.machine(name).node.start();
  await fleet.run('3m');
  expect([...fleet.sentences(), ...fleet.takeTexts()]).toEqual([]);
  expect(await listedNames(fleet)).toEqual(names.slice(0, 2));

  for (const name of names.slice(0, 2)) fleet.machine(name).cutPower();
  fleet.machine('pod-0').boot();
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual(matching(/^Critical: pod-1 is unreachable from pod-0/));
});

it('an ephemeral host, and a pod with the name of its machine, stay machines with their values', async () => {
  const fleet = await start([{ name: 'laptop', settings: { STARLING_EPHEMERAL: 'true' } }, pod('node-1', 'node-1')]);
  expect(await outputOf(fleet, 'status')).toMatch(/^All 2 machines report\./);
  for (const id of ['laptop', 'node-1'])
    expect((await fleet.api('getNode', { params: { id } })).node.values).toHaveProperty(['system.memory.utilization']);
});

it.each([
  ['without a node of its own', [], /^Critical: machine node-2 is cut off or down.*pod-3, pod-4 and pod-5/],
  ['with a node of its own', [pod('node-2', 'node-2')], /^Critical: node-2 is missing/],
])('a lost machine %s is one message, and so is its return', async (_title, own, message) => {
  const lost = [
    ...own,
    ...['pod-3', 'pod-4', 'pod-5'].map((name) => pod(name, 'node-2', own.length ? undefined : 'b')),
  ];
  const fleet = await start([...['pod-0', 'pod-1', 'pod-2'].map((name) => pod(name, 'node-1', 'a')), ...lost]);
  for (const { name } of lost) fleet.machine(name).cutPower();
  await fleet.run('90s');
  expect(fleet.takeTexts()).toEqual(matching(message));
  for (const { name } of lost) {
    fleet.machine(name).boot();
    await fleet.run('8s');
  }
  await fleet.run('2m');
  expect(fleet.takeTexts()).toEqual(matching(/^Resolved: (?:machine )?node-2 is back/));
});

it('the replicas of a program stop and die without a message, unlike a program with a lasting folder', async () => {
  const replicas = ['orders-a', 'orders-b', 'orders-c'].map((name) => program(name));
  const fleet = await start([...hosts(2), program('kitchen', false), ...replicas]);
  expect(await outputOf(fleet, 'status')).toMatch(/^All 2 machines and 4 programs report\./);
  fleet.machine('orders-a').node.stop();
  fleet.machine('orders-b').cutPower();
  await fleet.run('1m');
  expect(await listedNames(fleet)).toEqual(['host-1', 'host-2', 'kitchen', 'orders-c']);
  expect([...fleet.sentences(), ...fleet.takeTexts()]).toEqual([]);

  fleet.machine('kitchen').node.stop();
  await fleet.run('2m');
  expect(fleet.takeTexts()).toEqual(matching(/^Warning: kitchen shut down/));
});
