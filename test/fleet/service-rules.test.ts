/** The rules that judge a whole service by a quantile, a share or a sum, whichever way the numbers of the service come. */
import { Histogram, Registry } from 'prom-client';
import { expect } from 'vitest';
import { serviceAdoptionsOf } from '../../services/monitor/src/core/rules/programs/adoptions.ts';
import type { Network } from '../../services/network/src/library/api.ts';
import { RecordedEngine } from './rig/docker.ts';
import type { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';
import type { Machine, MachineSpec } from './rig/machine.ts';
import { textFileFolder } from './rig/node.ts';
import { story } from './rig/story.ts';

const metric = 'request_seconds';
const slow = { metric, quantile: 0.95, above: '500ms', over: '2m' };
const failing = { metric, share: { status: '5*' }, above: 0.05, over: '2m' };
const failures = { metric, sum: true, where: { status: '5*' }, above: 2, optional: true };
const idle = { metric, sum: true, below: 13 };

/** What each replica serves. A fifth of the requests are bad during a fault. */
class Traffic {
  intervalMs = 200;
  bad = { status: 200, seconds: 0.2 };

  /** Returns a function that counts the requests since its last call. */
  counter(nowMs: () => number): (observe: (status: number, seconds: number) => void) => void {
    let countedUntilMs = nowMs();
    let count = 0;
    return (observe) => {
      for (; countedUntilMs + this.intervalMs <= nowMs(); countedUntilMs += this.intervalMs) {
        const { status, seconds } = count++ % 5 === 0 ? this.bad : { status: 200, seconds: 0.2 };
        observe(status, seconds);
      }
    };
  }

  /** Returns a function that gives the page of one replica. */
  page(nowMs: () => number): () => string {
    const count = this.counter(nowMs);
    const byStatus = new Map<number, number[]>();
    return () => {
      count((status, seconds) => byStatus.getOrInsert(status, []).push(seconds));
      const lines = [...byStatus].flatMap(([status, all]) => [
        ...[0.25, 0.5, 1].map(
          (le) => `_bucket{status="${status}",le="${le}"} ${all.filter((one) => one <= le).length}`,
        ),
        `_bucket{status="${status}",le="+Inf"} ${all.length}`,
        `_count{status="${status}"} ${all.length}`,
      ]);
      return `# TYPE ${metric} histogram\n${lines.map((line) => `${metric}${line}\n`).join('')}`;
    };
  }
}

function replica(fleet: Fleet, name: string, traffic: Traffic): MachineSpec {
  const main = (network: Network): void => {
    const registry = new Registry();
    const count = traffic.counter(() => fleet.nowMs);
    new Histogram({
      name: metric,
      help: 'Durations',
      labelNames: ['status'],
      registers: [registry],
      collect() {
        count((status, seconds) => this.observe({ status }, seconds));
      },
    });
    network.metricsFrom(registry);
  };
  const settings = { STARLING_EPHEMERAL: 'true', STARLING_LABELS: 'service=shop' };
  return { name, settings, prepare: ({ node }) => void Object.assign(node, { isProgram: true, main }) };
}

async function rollOut(fleet: Fleet, version: number, traffic: Traffic): Promise<void> {
  for (const id of ['a', 'b', 'c']) {
    fleet.add(replica(fleet, `shop-${version}${id}`, traffic));
    if (version > 1) fleet.machine(`shop-${version - 1}${id}`).node.stop();
    await fleet.run('7s');
  }
}

function evaluatorOf(fleet: Fleet): Machine {
  const { view } = fleet.answering().node.api!;
  const [adoption] = serviceAdoptionsOf({ nodes: view.statuses(), record: view.record.bind(view) }).values();
  return fleet.machine(adoption?.node.name ?? 'nobody');
}

story(
  'each rule sends one message for three programs, through rollouts and the death of the evaluating node',
  { machines: hosts(3), warmUp: '1s' },
  async ({ fleet, expectMessages, untilFindings, starling }) => {
    const traffic = new Traffic();
    await rollOut(fleet, 1, traffic);
    await fleet.run('1m');
    await fleet.apply({ rules: { slow, failing, failures, idle } });
    await fleet.run('3m');
    await rollOut(fleet, 2, traffic);
    await fleet.run('3m');
    expect([fleet.takeTexts(), fleet.sentences()]).toEqual([[], []]);

    traffic.bad = { status: 200, seconds: 0.9 };
    await expectMessages([/shop: the p95 of request_seconds is \d+ ms/], '4m');
    traffic.bad = { status: 503, seconds: 0.9 };
    const sentences = [
      'shop: the p95 of request_seconds is 875 ms',
      /^shop: the share of status=5\* in request_seconds is (20\.\d|19\.\d) %$/,
      /^shop: the total rate of request_seconds\{status=5\*\} is 3(\.00)? \/s$/,
    ];
    const before = await untilFindings(sentences, { limit: '5m' });
    expect(
      fleet
        .takeTexts()
        .join('\n')
        .match(/shop: the \w+/g)
        ?.sort(),
    ).toEqual(['shop: the share', 'shop: the total']);
    expect((await starling('rules', 'shop-2a')).output).toMatch(
      /slow: p95 of request_seconds above 0.5.*\n {2}warning/,
    );
    const { incidents } = await fleet.api('listWholeIncidents');
    const id = incidents.find((incident) => JSON.stringify(incident).includes('p95'))?.id ?? '';
    const { report } = await fleet.api('getIncidentReport', { params: { id } });
    expect(report.series).toMatchObject([{ metric, filter: 'service="shop"', quantile: '0.95', threshold: 0.5 }]);

    await rollOut(fleet, 3, traffic);
    evaluatorOf(fleet).node.restart();
    await fleet.run('1m');
    const dead = evaluatorOf(fleet);
    dead.cutPower();
    await expectMessages([new RegExp(`^\\S+ ${dead.name} `)]);
    await fleet.run('4m');
    expect(evaluatorOf(fleet)).not.toBe(dead);
    const startsOf = (findings: typeof before) => findings.flatMap((one) => (one.name === 'shop' ? one.since : []));
    expect([fleet.takeTexts(), startsOf(fleet.findings())]).toEqual([[], startsOf(before)]);

    await fleet.apply({ rules: { slow, idle } });
    await expectMessages([/rule was changed/, /rule was changed/]);
    traffic.bad = { status: 200, seconds: 0.2 };
    await expectMessages([/^Resolved: shop no longer has this problem/], '5m');
    traffic.intervalMs = 400;
    await expectMessages([/shop: the total rate of request_seconds is \d/], '4m');
  },
);

story(
  'a few bad requests at night page nobody, and the alert of a service that ends is not resolved',
  { machines: hosts(1), warmUp: '1s' },
  async ({ fleet, expectMessages }) => {
    const traffic = Object.assign(new Traffic(), { intervalMs: 10_000, bad: { status: 500, seconds: 0.9 } });
    fleet.add(replica(fleet, 'shop-1', traffic));
    await fleet.run('2m');
    await fleet.apply({ rules: { slow, failing } });
    await fleet.run('5m');
    traffic.intervalMs = 3_600_000;
    await fleet.run('5m');
    expect([fleet.takeTexts(), fleet.sentences()]).toEqual([[], []]);
    Object.assign(traffic, { intervalMs: 200, bad: { status: 500, seconds: 0.2 } });
    await expectMessages([/shop: the share of status=5\* in request_seconds is/], '3m');
    fleet.machine('shop-1').node.stop();
    await expectMessages([/No longer measured/], '6m');

    fleet.add(replica(fleet, 'shop-2', traffic));
    await fleet.apply({ rules: { failing: { ...failing, share: { code: '5*' } } } });
    await expectMessages([/rule failing matches nothing: no series has code=\*/], '5m');
  },
);

const traffics = [new Traffic(), new Traffic()];
const engines: RecordedEngine[] = [];
const withContainers = traffics.map((traffic, index) => ({
  name: `host-${index + 1}`,
  isSender: true,
  settings: { STARLING_DOCKER: 'unix:///run/starling-docker/docker.sock' },
  prepare: (machine: Machine): void => {
    const engine = new RecordedEngine(machine, 'deploy');
    const pages = new Map<string, () => string>();
    engine.labels.set('web', { 'starling.metrics': '8000' });
    engine.pages.set('web:8000/metrics', (container) =>
      pages.getOrInsertComputed(container, () => traffic.page(() => machine.wallMs()))(),
    );
    engines[index] = engine;
  },
}));

story(
  'the containers of two machines send one message, which says whose replicas count',
  { machines: withContainers },
  async ({ fleet, expectMessages, untilFindings }) => {
    await fleet.apply({ rules: { slow, failing, idle: { ...idle, below: 4.5 } } });
    await fleet.run('3m');
    engines[0]?.play(5_000);
    await fleet.run('3m');
    expect([fleet.takeTexts(), fleet.sentences()]).toEqual([[], []]);

    const [first, second] = traffics as [Traffic, Traffic];
    first.bad = { status: 500, seconds: 0.2 };
    await expectMessages([/shop\/web: the share of .* %, counting only the replicas on host-1/], '3m');
    second.bad = first.bad;
    await fleet.run('2m');
    first.bad = { status: 200, seconds: 0.2 };
    engines[1]?.play(5_000);
    await fleet.run('3m');
    fleet.machine('host-2').node.restart();
    await fleet.run('3m');
    await untilFindings([/^shop\/web: the share of .* (19|20)\.\d %, counting only the replicas on host-2$/]);
    expect(fleet.takeTexts()).toEqual([]);
    second.bad = first.bad;
    await expectMessages([/^Resolved: shop\/web/], '4m');
    second.bad = { status: 200, seconds: 0.9 };
    await expectMessages([/shop\/web: the p95 of request_seconds is \d+ ms, counting only/], '3m');
  },
);

story(
  'a text file gets the same rules, and its machine is their subject',
  { machines: hosts(2), warmUp: '1s' },
  async ({ fleet, untilFindings }) => {
    const traffic = Object.assign(new Traffic(), { bad: { status: 500, seconds: 0.9 } });
    const page = traffic.page(() => fleet.nowMs);
    const queues = 'queue_length{queue="mail"} 60\nqueue_length{queue="sms"} 60\n';
    fleet.every('5s', () => fleet.machine('host-1').files.write(`${textFileFolder}/shop.prom`, page() + queues));
    await fleet.run('10s');
    await fleet.apply({ rules: { slow, failing, queues: { metric: 'queue_length', sum: true, above: 100 } } });
    await untilFindings([
      'host-1: the p95 of request_seconds is 875 ms',
      'host-1: the share of status=5* in request_seconds is 20.0 %',
      'host-1: the sum of queue_length is 120',
    ]);
  },
);
