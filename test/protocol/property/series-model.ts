/**
 * A generated shop whose true numbers are known, and three machines that measure it with the real scraper, recorder, store,
 * rules and routes. Only the pages, the disks and the transport of questions are made up.
 */
import type { NodeStatus, SeriesResponse } from '@starling/contract';
import { ConditionMonitor } from '../../../services/monitor/src/core/rules/condition-monitor.ts';
import type { Rules } from '../../../services/monitor/src/core/rules/rules.ts';
import { SeriesRecorder } from '../../../services/telemetry/src/past/store/series-recorder.ts';
import { Applications } from '../../../services/monitor/src/host/applications/applications.ts';
import { seriesHandlers } from '../../../services/telemetry/src/past/query/handlers.ts';
import { OwnAnswers } from '../../../services/telemetry/src/past/query/own-answers.ts';
import { encodeQuestion } from '../../../services/telemetry/src/past/query/payloads.ts';
import { startMs, VirtualStore } from '../../../services/telemetry/src/past/series.fixture.ts';

export { startMs };
export const tickSeconds = 5;
export const machineNames = ['a', 'b', 'c'] as const;
export const eventTypes = ['restart', 'move', 'stop', 'start', 'omit-counters', 'stop-node'] as const;

export interface ShopEvent {
  readonly type: (typeof eventTypes)[number];
  readonly second: number;
  readonly replica: number;
  readonly machine: number;
}

export interface Replica {
  id: string;
  machine: number;
  isRunning: boolean;
  orders: number;
  /** Until this second, the page lacks its counters, as when an exporter has lost its database. */
  omitsUntil: number;
  /** The orders per second. The queue is ten times as long. */
  readonly rate: number;
}

/** What each replica truly contributes to each metric, and how the test lets a chart combine these contributions. */
export const metrics = {
  orders_total: { combine: 'sum', of: ({ rate }: Replica) => rate },
  wait_seconds_sum: { combine: 'sum', of: ({ rate }: Replica) => rate / 2 },
  wait_seconds_count: { combine: 'sum', of: ({ rate }: Replica) => rate },
  queue_length: { combine: 'sum', of: ({ rate }: Replica) => 10 * rate },
  pool_connections: { combine: 'sum', of: () => 100 },
  query_latency_ms: { combine: 'mean', of: () => 200 },
} as const;

function pageOf({ orders, omitsUntil, rate }: Replica, second: number): string {
  const gauges = `queue_length ${10 * rate}\npool_connections{pid="${Math.floor(second / 77)}"} 100\nquery_latency_ms 200\n`;
  const counters = `orders_total ${orders}\n# TYPE wait_seconds histogram\nwait_seconds_sum ${orders / 2}\nwait_seconds_count ${orders}\n`;
  return second < omitsUntil ? gauges : gauges + counters;
}

class Machine {
  readonly disk = new VirtualStore();
  /** The value of each condition that has fired, by the name of its rule. */
  readonly fired: [rule: string, value: number][] = [];
  stoppedUntil = 0;
  #parts: { applications: Applications; recorder: SeriesRecorder; monitor: ConditionMonitor } | null = null;

  async tick(shop: Shop, index: number, rules: Rules): Promise<void> {
    const { second, clock } = shop;
    if (second < this.stoppedUntil) {
      if (this.#parts !== null) await this.disk.store.close();
      this.#parts = null;
      return;
    }
    if (this.#parts === null) await this.disk.start();
    const { applications, recorder, monitor } = (this.#parts ??= {
      applications: new Applications({
        clock,
        labelSecret: new Uint8Array(32),
        readPage: ({ path, onText }) => shop.servePage(path, onText),
      }),
      recorder: new SeriesRecorder(),
      monitor: new ConditionMonitor(rules),
    });
    if (second % 15 === 0) await applications.scrape(shop.targetsOn(index));
    if (second % 10 !== 0) return;
    const now = clock.now();
    const changes = monitor.update(applications.readings(), true, now);
    for (const { id, value } of changes?.begun ?? []) this.fired.push([id.split(':')[0] ?? '', value]);
    this.disk.store.record(recorder.measure(applications.series(), now.monotonicMs, true), true, now, recorder.gaps);
    await this.disk.store.settled();
  }
}

export class Shop {
  second = 0;
  readonly clock = { now: () => ({ wallMs: startMs + 1_000 * this.second, monotonicMs: 1_000 * this.second }) };
  readonly machines = machineNames.map(() => new Machine());
  /** The running replicas during each tick. */
  readonly truth: (readonly Replica[])[] = [];
  readonly #replicas: Replica[];

  constructor(replicas: readonly Pick<Replica, 'machine' | 'rate'>[]) {
    this.#replicas = replicas.map((given, i) => ({
      ...given,
      id: `r${i}`,
      isRunning: true,
      orders: 5e6,
      omitsUntil: 0,
    }));
  }

  async run(seconds: number, events: readonly ShopEvent[], rules: Rules): Promise<void> {
    while (this.second < seconds) {
      for (const event of events) if (event.second === this.second) this.#apply(event);
      const running = this.#replicas.filter(({ isRunning }) => isRunning);
      this.truth.push(running.map((replica) => ({ ...replica })));
      for (const replica of running) replica.orders += replica.rate * tickSeconds;
      this.second += tickSeconds;
      for (const [index, machine] of this.machines.entries()) await machine.tick(this, index, rules);
    }
  }

  targetsOn(machine: number): Parameters<Applications['scrape']>[0] {
    return this.#replicas
      .filter((replica) => replica.isRunning && replica.machine === machine)
      .map(({ id }) => {
        const page = { address: '', port: 1, path: id, selection: [], isStillOwn: () => true };
        return { id, name: id, service: 'shop', isReady: true, page };
      });
  }

  servePage(id: string, onText: (text: string) => boolean): Promise<null> {
    onText(pageOf(this.#replicas.find((replica) => replica.id === id) as Replica, this.second));
    return Promise.resolve(null);
  }

  /** Asks all machines, except for the machine that is `silent`. */
  async chart(query: Record<string, string>, silent: string | null): Promise<SeriesResponse> {
    const nodes = machineNames.map((name) => ({ id: name, name, state: 'alive', labels: {} }) as NodeStatus);
    const network = { asOf: () => ({ node: 'a', name: 'a', time: '' }), statuses: () => nodes, metrics: () => ({}) };
    const sources = { clock: this.clock, network, history: () => Promise.resolve([]) };
    const scheduler = { after: () => ({ cancel: () => undefined }) };
    const ask: Parameters<typeof seriesHandlers>[0]['asker']['ask'] = async (asked, question) => {
      const payloads = new Map<string, Uint8Array>();
      for (const [index, self] of machineNames.entries()) {
        if (self === silent || !asked.includes(self)) continue;
        const { store } = (this.machines[index] as Machine).disk;
        const answers = new OwnAnswers({ ...sources, self, store, scheduler, hidesNames: false });
        payloads.set(self, await answers.answer(self, encodeQuestion(question)));
      }
      return payloads;
    };
    return seriesHandlers({ ...sources, self: 'a', nodesWithout: () => [], asker: { ask } }).getSeries({
      params: {},
      query,
    });
  }

  #apply({ type, second, replica: index, machine }: ShopEvent): void {
    const replica = this.#replicas[index % this.#replicas.length] as Replica;
    if (type === 'stop-node') (this.machines[machine] as Machine).stoppedUntil = second + 200;
    else if (type === 'omit-counters') replica.omitsUntil = second + 20 + 35 * machine;
    else if (type === 'stop') replica.isRunning = false;
    else if (type === 'restart') replica.orders = 0;
    else Object.assign(replica, { id: `${replica.id}+`, orders: 0, isRunning: true }, type === 'move' && { machine });
  }
}
