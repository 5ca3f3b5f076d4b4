/** The numbers of programs that embed the network, as a chat, Prometheus and the command line show them. */
import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import { expect } from 'vitest';
import { adoptionsOf } from '../../services/monitor/src/core/rules/programs/adoptions.ts';
import type { Network } from '../../services/network/src/library/api.ts';
import type { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';
import type { Machine, MachineSpec } from './rig/machine.ts';
import { story } from './rig/story.ts';

const queueRule = { metric: 'queue_length', above: 100, text: '{value} jobs wait' };
const policy = { rules: { 'queue-long': queueRule } };

function program(name: string, main: (network: Network) => unknown, settings = {}): MachineSpec {
  return { name, settings, prepare: ({ node }) => void Object.assign(node, { isProgram: true, main }) };
}

const queue = (name: string, read: () => number, settings = {}): MachineSpec =>
  program(name, (network) => network.metric('queue_length', { type: 'gauge' }, read), settings);
const replica = (name: string, read: () => number): MachineSpec => queue(name, read, { STARLING_EPHEMERAL: 'true' });

function evaluatorOf(fleet: Fleet, name: string): Machine {
  const { view } = fleet.answering().node.api!;
  const adoptions = adoptionsOf({ nodes: view.statuses(), record: (kind, node) => view.record(kind, node) });
  return fleet.machine(adoptions.get(fleet.machine(name).node.key.id)?.node.name ?? 'nobody');
}

story(
  'a rule sends one message that names the program, whichever node evaluates the rule',
  { machines: hosts(4), policy: { rules: { 'queue-long': { ...queueRule, over: '2m' } } }, warmUp: '10s' },
  async ({ fleet, untilFindings, expectMessages, starling }) => {
    let length = 5;
    fleet.add(queue('shop', () => length));
    await fleet.run('3m');
    expect(fleet.takeTexts()).toEqual([]);
    length = 150;
    await expectMessages([/shop: 1\d\d(\.\d+)? jobs wait/], '5m');
    const [before] = await untilFindings(['shop: 150 jobs wait']);
    expect((await starling('rules', 'shop')).output).toMatch(/queue-long: .* \(1 series\)\n {2}warning +queue_length/);
    expect((await starling('rules', 'host-1')).output).not.toContain('there is no metric');

    evaluatorOf(fleet, 'shop').node.restart();
    await fleet.run('1m');
    const dead = evaluatorOf(fleet, 'shop');
    dead.cutPower();
    await expectMessages([new RegExp(`^\\S+ ${dead.name} `)]);
    await fleet.run('3m');
    expect(evaluatorOf(fleet, 'shop')).not.toBe(dead);
    expect(fleet.findings().find(({ name }) => name === 'shop')?.since).toBe(before?.since);
    expect(fleet.takeTexts()).toEqual([]);

    length = 5;
    await expectMessages([/^Resolved: shop no longer has this problem/], '10m');
  },
);

story(
  'an alert lasts through restarts of the program and of the only node, and ends with its rule',
  { machines: hosts(1), policy, warmUp: '1s' },
  async ({ fleet, expectMessages }) => {
    fleet.add(queue('shop', () => 150));
    await expectMessages([/shop: 150 jobs wait/]);
    fleet.machine('host-1').node.restart();
    await fleet.run('2m');
    fleet.machine('shop').node.restart();
    await fleet.run('2m');
    expect([fleet.takeTexts(), fleet.sentences()]).toEqual([[], ['shop: 150 jobs wait']]);
    await fleet.apply({});
    await expectMessages([/rule was changed/]);
  },
);

story(
  'a rollout of healthy replicas sends no message, and three replicas beyond the threshold send one',
  { machines: [...hosts(3), ...['a', 'b', 'c'].map((id) => replica(`old-${id}`, () => 5))], policy },
  async ({ fleet, expectMessages }) => {
    for (const id of ['a', 'b', 'c']) fleet.machine(`old-${id}`).node.stop();
    await fleet.run('3m');
    let length = 5;
    for (const id of ['a', 'b', 'c']) fleet.add(replica(`new-${id}`, () => length));
    await fleet.run('6m');
    expect([fleet.takeTexts(), fleet.sentences()]).toEqual([[], []]);
    length = 150;
    await expectMessages([/new-.: 150 jobs wait/]);
    expect(fleet.sentences().sort()).toEqual(['a', 'b', 'c'].map((id) => `new-${id}: 150 jobs wait`));
    length = 5;
    await expectMessages([/^Resolved: new-./]);
  },
);

story(
  'Prometheus gets the series of a registry, and a rule follows its labelled series as they come and go',
  { machines: hosts(2), policy, warmUp: '1s' },
  async ({ fleet, expectMessages, starling }) => {
    const registry = new Registry();
    const lengths = new Gauge({ name: 'queue_length', help: 'Jobs', labelNames: ['queue'], registers: [registry] });
    new Counter({ name: 'orders', help: 'Orders', registers: [registry] }).inc(7);
    lengths.set({ queue: 'mail' }, 0.25);
    fleet.add(program('shop', (network) => network.metricsFrom(registry)));
    await fleet.run('2m');
    const page = await fleet.networkMetrics();
    expect(page).toMatch(/^queue_length\{.*"shop".*queue="mail".*\} 0\.25$/m);
    expect(page).toContain('# TYPE orders_total counter');

    lengths.set({ queue: 'print' }, 150);
    await expectMessages([/shop: 150 jobs wait/]);
    lengths.remove({ queue: 'print' });
    await expectMessages([/No longer measured/]);
    expect(await fleet.networkMetrics()).not.toContain('queue="print"');

    const { id } = fleet.machine('shop').node.key;
    const linesOf = async (query: Record<string, string>): Promise<unknown[]> => {
      const { lines } = await fleet.api('getSeries', { query: { metric: 'queue_length', ...query } });
      return lines.map(({ name, node, values }) => [name, node, values.findLast((value) => value !== null)]);
    };
    expect(await linesOf({ filter: 'queue=mail' })).toEqual([['shop', id, 0.25]]);
    expect(await linesOf({ node: id, by: 'queue' })).toEqual([
      ['print', undefined, 150],
      ['mail', undefined, 0.25],
    ]);
    expect(await linesOf({ node: 'host-1,host-2' })).toEqual([]);
    expect((await starling('history', 'shop')).output).toContain('mail');

    await fleet.api('getTrace', { query: { origin: 'host-1' } });
    await fleet.run('6s');
    const ofHost = await fleet.api('getTrace', { query: { origin: 'shop' } });
    expect(ofHost.trace?.arrivals.map(({ node }) => node)).toContain(id);
    await fleet.run('3s');
    const ofShop = await fleet.api('getTrace', { query: { origin: 'shop' } });
    expect(ofShop.trace).toMatchObject({ origin: id, arrivals: [{}, {}], unreported: [] });
  },
);

const ofShop = { STARLING_EPHEMERAL: 'true', STARLING_LABELS: 'service=shop' };

/** A replica with 160 counters, which is more than a sample holds. Each route gets a tenth of a request each second. */
function webReplica(fleet: Fleet, name: string): MachineSpec {
  return program(
    name,
    (network) => {
      const registry = new Registry();
      let countedUntilMs = fleet.nowMs;
      new Histogram({
        name: 'request_seconds',
        help: 'Durations',
        labelNames: ['route'],
        registers: [registry],
        collect() {
          for (; countedUntilMs + 125 <= fleet.nowMs; countedUntilMs += 125)
            this.observe({ route: `/${Math.floor(countedUntilMs / 125) % 80}` }, 0.2);
        },
      });
      network.metricsFrom(registry);
    },
    ofShop,
  );
}

story(
  'rollouts reuse the series of a service, which has its whole rate, and shade no other chart',
  { machines: hosts(1), warmUp: '2m' },
  async ({ fleet }) => {
    const namesOf = (rollout: number): string[] => ['a', 'b'].map((id) => `shop-${rollout}${id}`);
    for (let rollout = 0; rollout < 4; rollout++) {
      for (const name of namesOf(rollout)) fleet.add(webReplica(fleet, name));
      await fleet.run('10s');
      for (const name of rollout === 0 ? [] : namesOf(rollout - 1)) fleet.machine(name).node.stop();
      await fleet.run(rollout === 3 ? '6m' : '2m');
    }
    const chart = (query: Record<string, string>) =>
      fleet.api('getSeries', { query: { from: '15m', metric: 'request_seconds_count', ...query } });
    const { lines, incomplete, from } = await chart({ by: 'service' });
    expect(lines).toMatchObject([{ name: 'shop' }]);
    expect(lines[0]?.series).toBeLessThanOrEqual(4 * 80);
    const isMarked = (step: number): boolean => {
      const atMs = Date.parse(from) + 60_000 * (step + 0.5);
      return incomplete.some((span) => Date.parse(span.from) <= atMs && atMs < Date.parse(span.to));
    };
    const unmarked = (lines[0]?.values ?? []).slice(0, -1).filter((value, step) => value !== null && !isMarked(step));
    expect(unmarked.length).toBeGreaterThanOrEqual(3);
    expect(unmarked).toEqual(unmarked.map(() => expect.closeTo(16, 0)));
    expect((await chart({ by: 'machine' })).lines).toMatchObject([{ name: 'shop' }]);
    expect((await chart({ metric: 'system.memory.utilization', from: '10m' })).incomplete).toEqual([]);
  },
);

const failures = { metric: 'failed_total', measure: 'increase', over: '2m', above: 0, optional: true };

story(
  'a rule sees the first total of a late counter beyond the sample, and may name its service or its program',
  {
    machines: hosts(2),
    policy: {
      rules: {
        'of-service': { ...failures, where: { service: 'shop' }, text: '{value} payments of {service} failed' },
        'of-program': { ...failures, where: { 'starling.program': 'shop-*' }, text: '{value} failures' },
        'of-other': { ...failures, where: { service: 'blog' }, text: 'blog fails' },
      },
    },
  },
  async ({ fleet, untilFindings }) => {
    const registry = new Registry();
    const failed = new Counter({ name: 'failed_total', help: 'Failures', labelNames: ['code'], registers: [registry] });
    for (let code = 0; code < 200; code++) failed.inc({ code }, 12);
    fleet.add(program('shop-1', (network) => network.metricsFrom(registry), ofShop));
    await fleet.run('3m');
    expect(fleet.sentences()).toEqual([]);
    failed.inc({ code: 500 }, 1_500);
    await untilFindings([/^shop-1: 1\.50 k failures/, /^shop-1: 1\.50 k payments of shop failed/], { limit: '70s' });
  },
);
