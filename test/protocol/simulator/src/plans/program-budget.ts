/** What programs cost each member: when all of them send as fast as they may, and when one ignores its turns (PROTOCOL 5.15). */
import { type EngineEvent, type Input, kinds, limits } from '@starling/gossip';
import type { Plan } from '../plan.ts';
import { Programs } from '../programs.ts';
import type { Run } from '../run.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import type { Watcher } from '../watcher.ts';

/** The manual states these costs. They include all other traffic, announcements, and bundles that arrive twice. */
const maxBytesPerSecond = 1.5 * limits.programBytesPerSecond;
const maxChecksPerSecond = 1.1 * limits.programBundlesPerSecond + limits.maxSamplesPerSecond;
/** Every uplink but the flooder's has 10 Mbit/s, so that the flood competes with the other messages. */
const uplinkBytesPerSecond = 1_250_000;
/** How much later a sample, an alert or an honest event may arrive beside the flooder. Each hop may wait for a few bundles. */
const toleranceMs = 400;
const alertKind = 100;

/** Counts what each node receives and verifies, and the delays of samples and alerts. */
class Costs implements Watcher {
  readonly #run: Run;
  readonly #sentAtMs = new Map<string, number>();
  #sinceMs = 0;
  #bytes: number[] = [];
  #checks: number[] = [];
  #delaysMs = { sample: [] as number[], alert: [] as number[] };

  constructor(run: Run) {
    this.#run = run;
    run.world.watch(this);
  }

  reset(): void {
    this.#sinceMs = this.#run.world.nowMs;
    this.#bytes = this.#run.world.nodes.map(() => 0);
    this.#checks = [...this.#bytes];
    this.#delaysMs = { sample: [], alert: [] };
  }

  onInput({ index }: SimulatedNode, input: Input): void {
    if (input.type === 'message-received') this.#bytes[index] = (this.#bytes[index] ?? 0) + input.bytes.length;
    if (input.type === 'signature-verified') this.#checks[index] = (this.#checks[index] ?? 0) + 1;
  }

  onEvent(_node: SimulatedNode, event: EngineEvent): void {
    if (event.type !== 'bundle-merged' || this.#sinceMs === 0) return;
    const what = event.kinds.includes(alertKind) ? 'alert' : event.kinds.includes(kinds.sample) ? 'sample' : null;
    if (what === null) return;
    const { nowMs } = this.#run.world;
    const key = `${event.origin} ${event.bundle.sequence}`;
    if (event.path === 'own') this.#sentAtMs.set(key, nowMs);
    else this.#delaysMs[what].push(nowMs - (this.#sentAtMs.get(key) ?? nowMs - event.ageMs));
  }

  delayMs(what: 'sample' | 'alert'): number {
    const sorted = Float64Array.from(this.#delaysMs[what]).sort();
    return Math.round(sorted[Math.floor(0.99 * sorted.length)] ?? Number.POSITIVE_INFINITY);
  }

  /** Checks the most loaded of these nodes against the stated cost. */
  check(name: string, nodes: readonly SimulatedNode[]): void {
    const { world, figures, invariants } = this.#run;
    const mostOf = (counts: number[]): number =>
      Math.round((1_000 * Math.max(...nodes.map(({ index }) => counts[index] ?? 0))) / (world.nowMs - this.#sinceMs));
    const bytes = (figures[`most bytes a second at one member, ${name}`] = mostOf(this.#bytes));
    const checks = (figures[`most signatures a second at one member, ${name}`] = mostOf(this.#checks));
    if (bytes > maxBytesPerSecond || checks > maxChecksPerSecond)
      invariants.fail(`${name}: a member got ${bytes} bytes and ${checks} signatures a second`);
  }
}

function begin(run: Run): { programs: Programs; costs: Costs; nodes: SimulatedNode[] } {
  const programs = new Programs(run);
  const costs = new Costs(run);
  const nodes = run.populate(run.options.nodes, 2);
  // The connections of a new network change for about a minute, and with them the broadcast trees.
  run.advance(run.world.options.isIdleEnabled === true ? 90 : 15);
  run.waitForAgreement(60);
  programs.advance(1);
  run.measure();
  return { programs, costs, nodes };
}

export const programBudget: Plan = {
  name: 'program-budget',
  about: 'every member is a program that broadcasts more than its share',
  nodes: 100,
  seconds: 20,
  nightly: { nodes: 1_000, seeds: 1 },
  metrics: 4,
  isIdle: true,
  run(run) {
    const { figures, invariants, options } = run;
    const { programs, costs, nodes } = begin(run);
    const valueBytes = 500;
    const perSecond = (1.5 * limits.programBytesPerSecond) / valueBytes / nodes.length;
    for (const node of nodes) programs.send(node, perSecond, valueBytes);
    programs.advance(options.seconds / 2);
    costs.reset();
    const before = programs.sentCounts();
    programs.advance(options.seconds);
    costs.check('while all send', nodes);
    const sent = programs.sentCounts().reduce((sum, count, index) => sum + count - (before[index] ?? 0), 0);
    const usedShare = (sent * valueBytes) / options.seconds / limits.programBytesPerSecond;
    figures['share of the budget that events have used'] = Math.round(100 * usedShare) / 100;
    if (usedShare < 0.7) invariants.fail(`the programs have used only ${usedShare} of the budget`);
    programs.stop();
    // A sender may wait for one largest bundle of every other sender.
    programs.advance(3 + Math.ceil((1.25 * nodes.length * limits.maxBundleBytes) / limits.programBytesPerSecond));
    programs.checkComplete();
    if (programs.gaps > 0 || programs.namedBy.size > 0) invariants.fail('honest programs had gaps or were named');
    run.checkNoFalseDeaths();
  },
};

/** Submits a full batch 60 times a second, without waiting for a turn. */
function flood({ world }: Run, flooder: SimulatedNode): void {
  const events = [7_900, 7_900].map((bytes) => ({ topic: 'flood', value: new Uint8Array(bytes) }));
  const submit = (): void => {
    world.give(flooder, { type: 'events-submitted', events });
    world.schedule(world.nowMs + 1_000 / 60, submit, flooder);
  };
  world.schedule(world.nowMs, submit, flooder);
}

export const programFlood: Plan = {
  name: 'program-flood',
  about: 'one program sends a megabyte a second, beside samples, alerts and an honest program, on uplinks of 10 Mbit/s',
  nodes: 100,
  seconds: 15,
  nightly: { nodes: 1_000, seeds: 1 },
  metrics: 4,
  run(run) {
    const { world, figures, invariants, options } = run;
    const { programs, costs, nodes } = begin(run);
    const [flooder, honest, alerting] = run.some(nodes, 3) as [SimulatedNode, SimulatedNode, SimulatedNode];
    for (const node of nodes) if (node !== flooder) node.bytesPerSecond = uplinkBytesPerSecond;
    programs.send(honest, 10, 130);
    const measureDelaysMs = (seconds: number): Record<string, number> => {
      costs.reset();
      programs.longestDelayMs = 0;
      for (let second = 0; second < seconds; second++) {
        const records = [{ kind: alertKind, payload: Uint8Array.of(second), isUrgent: true }];
        world.schedule(world.nowMs, () => world.give(alerting, { type: 'records-submitted', records }));
        programs.advance(1);
      }
      const longestMs = Math.round(programs.longestDelayMs);
      return {
        '99 % of samples': costs.delayMs('sample'),
        '99 % of alerts': costs.delayMs('alert'),
        'all honest events': longestMs,
      };
    };
    const usualMs = measureDelaysMs(5);
    const firstLinks = new Set(flooder.links.values());
    flood(run, flooder);
    for (const [what, delayMs] of Object.entries(measureDelaysMs(options.seconds))) {
      figures[`milliseconds for ${what}`] = usualMs[what] ?? null;
      figures[`milliseconds for ${what}, beside the flooder`] = delayMs;
      if (delayMs > (usualMs[what] ?? 0) + toleranceMs)
        invariants.fail(`the flooder has delayed ${what}: ${delayMs} ms`);
    }
    // Nothing can keep a program from sending to its own peers, which drop the excess unverified.
    const isShielded = (node: SimulatedNode): boolean =>
      ![...node.links.values()].some(({ ends }) => ends.includes(flooder));
    costs.check('beside the flooder', nodes.filter(isShielded));
    const namers = programs.namedBy.get(flooder.key.id)?.size ?? 0;
    figures['members that have named the flooder'] = namers;
    // A peer that has connected during the flood may not have seen ten seconds of it.
    const lasting = [...flooder.links.values()].filter((link) => firstLinks.has(link)).flatMap(({ ends }) => ends);
    const isNamed = lasting.every((node) => node === flooder || programs.namedBy.get(flooder.key.id)?.has(node));
    if (!isNamed || namers === 0 || programs.namedBy.size !== 1) invariants.fail('the flooder alone must be named');
    if (programs.gaps > 0) invariants.fail('the flooder has caused gaps in the events of an honest program');
    figures['false suspicions'] = run.detectorStatistics.falseSuspicions;
    run.checkNoFalseDeaths();
  },
};
