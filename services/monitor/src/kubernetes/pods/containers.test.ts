/** These tests run in virtual time on a fake Kubernetes machine, which is a directory of cgroup and log files. */
import { mkdirSync, symlinkSync } from 'node:fs';
import type { NodeStatus } from '@starling/contract';
import { expect, it, onTestFinished } from 'vitest';
import { MachineTree } from '../../machine/machine-tree.fixture.ts';
import { contextOf } from '../../core/feature/context.fixture.ts';
import { completeFinding, finderViewOf, runFinders } from '../../core/findings/finder.ts';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { containerFindings, reviewLimitKills } from './findings.ts';
import { containersFeature } from './node.ts';
import { containersKind, type ContainersRecord } from './record.ts';

const uid = '0a1b2c3d-0000-4000-8000-000000000001';

async function startMachine(version: 1 | 2, containers: 'show' | 'notify' = 'show', restartsBefore = 0) {
  const tree = new MachineTree(version);
  onTestFinished(() => tree.remove());
  const time = new VirtualTime(0);
  let record: ContainersRecord | null = null;
  const setRestarts = (count: number, container = 'main'): void => {
    mkdirSync(`${tree.root}/var/log/containers`, { recursive: true });
    symlinkSync(
      `/var/log/pods/shop_web_${uid}/${container}/${count}.log`,
      `${tree.root}/var/log/containers/${container}-${count}.log`,
    );
  };
  const setThrottledPeriods = (count: number): void =>
    tree.write(
      `/sys/fs/cgroup${version === 1 ? '/cpu' : ''}/kubepods/burstable/pod${uid}/c1/cpu.stat`,
      `nr_periods ${count}\nnr_throttled ${count}\n`,
    );
  setRestarts(restartsBefore);
  const context = contextOf({
    settings: { containers },
    machine: tree.open(time),
    clock: time,
    scheduler: time.scheduler,
    publish: (kind, value) => void (record = containersKind.decode(kind.encode(value))),
  });
  await containersFeature.start(context);
  /** Lets time pass, and returns the findings. A non-alerting finding is in parentheses. */
  const scanAfter = (seconds: number): string[] => {
    time.advanceSync(seconds * 1_000);
    const view = finderViewOf({
      asOf: { node: 'n1', name: 'n1', time: new Date(time.now().wallMs).toISOString() },
      nodes: [{ id: 'n1', name: 'n1', state: 'alive' } as NodeStatus],
      record: (kind) => (kind.name === containersKind.name ? record : undefined) as never,
    });
    return runFinders([containerFindings], view).map(({ sentence, isQuiet }) => (isQuiet ? `(${sentence})` : sentence));
  };
  expect(scanAfter(0)).toEqual([]);
  return { setRestarts, setThrottledPeriods, scanAfter };
}

it('crashing containers fill the record, but leave room for a throttled container', async () => {
  const { setRestarts, setThrottledPeriods, scanAfter } = await startMachine(2);
  for (let round = 0; round <= 30; round++) {
    for (let index = 0; index < 20; index++) setRestarts(round, `job${index}`);
    setThrottledPeriods(300 * round);
    scanAfter(30);
  }
  expect(scanAfter(0).sort()).toEqual([
    expect.stringMatching(/and 1[23] more crash in a loop/),
    expect.stringContaining('is throttled'),
  ]);
});

it('a crash loop is shown from the third restart, through the longest back-off, and until the container stays up', async () => {
  const { setRestarts, scanAfter } = await startMachine(2);
  const looping = ['(n1: shop/web (main) crashes in a loop)'];
  setRestarts(2);
  expect(scanAfter(30)).toEqual([]);
  for (const count of [3, 4, 5, 6]) {
    setRestarts(count);
    expect([scanAfter(30), scanAfter(300)]).toEqual([looping, looping]);
  }
  expect(scanAfter(150)).toEqual([]);
});

it('old restarts and one restart an hour are no crash loop', async () => {
  const { setRestarts, scanAfter } = await startMachine(2, 'show', 40);
  for (const count of [41, 42, 43]) {
    setRestarts(count);
    expect(scanAfter(3_600)).toEqual([]);
  }
});

it('the setting "notify" makes the finding alerting', async () => {
  const { setRestarts, scanAfter } = await startMachine(2, 'notify');
  setRestarts(3);
  expect(scanAfter(30)).toEqual(['n1: shop/web (main) crashes in a loop']);
});

it.each([1, 2] as const)('with cgroups v%d, lasting throttling is shown, but short bursts are not', async (version) => {
  const { setThrottledPeriods, scanAfter } = await startMachine(version);
  const shown = [0, 100, 200, 480, 760, 760, 760].map((count) => {
    setThrottledPeriods(count);
    return scanAfter(30).join();
  });
  const throttled = '(n1: shop/web is throttled by its CPU limit most of the time)';
  expect(shown).toEqual(['', '', '', '', throttled, throttled, '']);
});

it.each([
  ['shop/report-x7k2p', false, 'workload//shop/report', true],
  ['shop/report-x7k2p', true, 'workload//shop/report', undefined],
  ['shop.service', false, 'unit/n1/shop.service', undefined],
])('the kill of %s at its own limit (notify: %s) is about %s, and quiet: %s', (victim, isNotifying, about, isQuiet) => {
  const asOf = { node: 'n1', name: 'n1', time: new Date(0).toISOString() };
  const view = finderViewOf({ asOf, nodes: [], record: () => ({ isNotifying, problems: [] }) as never });
  const draft = {
    subject: 'n1',
    cause: 'memory-limit',
    severity: 'warning',
    text: '',
    about: `unit/n1/${victim}`,
  } as const;
  const [finding] = reviewLimitKills([completeFinding(draft, view)], view);
  expect([finding?.about, finding?.isQuiet]).toEqual([about, isQuiet]);
});
