/** A reader asks all members for a chart, among relays without `asks`, and then beside a greedy member (PROTOCOL 7.7). */
import {
  encodeMessage,
  type EngineEvent,
  limits,
  type NodeId,
  protocolCapabilities,
  type Question,
  signingInputOfExchange,
} from '@starling/gossip';
import type { Plan } from '../plan.ts';
import type { Run } from '../run.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { clusterTag } from '../toy-crypto.ts';
import type { Watcher } from '../watcher.ts';

/** A day of nine lines. The first byte of a question asks for an answer of that many kilobytes. */
const chartKilobytes = 5;
const maxChartSeconds = 3;
/** Every uplink has 10 Mbit/s, so that answers compete with the other messages. */
const uplinkBytesPerSecond = 1_250_000;
const greedyQuestionsPerSecond = 100;
const greedySeconds = 6;
const alertKind = 100;
/** How much later an alert may arrive beside the greedy member. Each hop may wait for one burst of answers. */
const alertToleranceMs = 400;
/** How long a heartbeat or an alert may wait for the uplink. One burst and one answer take 40 ms. */
const maxUplinkWaitMs = 50;
const questionCodes: readonly unknown[] = [18, 19];

/** Plays the application of every node: answers each question, and follows the questions of the reader. */
class Applications implements Watcher {
  readonly #run: Run;
  readonly #open = new Map<number, { readonly answered: Set<NodeId>; readonly onEnded: (answered: number) => void }>();
  readonly #answers = new Map<number, Uint8Array>();
  #tickets = 0;
  sentBytes = 0;
  /** The nodes that must never get a question or an answer. */
  unable: ReadonlySet<NodeId> = new Set();
  /** The number of questions that each node has taken from the greedy member. */
  readonly greedyQuestions = new Map<SimulatedNode, number>();
  alertArrivalsMs: number[] = [];
  /** The longest time for which a message other than a question or an answer has waited for its sender's uplink. */
  longestWaitMs = 0;

  constructor(run: Run) {
    this.#run = run;
  }

  ask(reader: SimulatedNode, nodes: readonly NodeId[], onEnded: (answered: number) => void): void {
    const { world } = this.#run;
    const ticket = ++this.#tickets;
    this.#open.set(ticket, { answered: new Set(), onEnded });
    const payload = Uint8Array.of(chartKilobytes);
    world.schedule(world.nowMs, () =>
      world.give(reader, { type: 'question-submitted', ticket, nodes, payload, timeoutMs: 2_800 }),
    );
  }

  onEvent(node: SimulatedNode, event: EngineEvent): void {
    const { world } = this.#run;
    if (event.type === 'answer-received') this.#open.get(event.ticket)?.answered.add(event.origin);
    if (event.type === 'question-ended')
      this.#open.get(event.ticket)?.onEnded(this.#open.get(event.ticket)?.answered.size ?? 0);
    if (event.type === 'bundle-merged' && event.kinds.includes(alertKind)) this.alertArrivalsMs.push(world.nowMs);
    if (event.type !== 'question-received') return;
    const kilobytes = event.payload[0] ?? 0;
    if (kilobytes !== chartKilobytes) this.greedyQuestions.set(node, (this.greedyQuestions.get(node) ?? 0) + 1);
    const payload = this.#answers.get(kilobytes) ?? new Uint8Array(1_000 * kilobytes);
    this.#answers.set(kilobytes, payload);
    // Reading the files takes a moment.
    world.schedule(
      world.nowMs + 30,
      () => world.give(node, { type: 'answer-submitted', question: event.question, payload }),
      node,
    );
  }

  onSend: NonNullable<Watcher['onSend']> = (node, { ends }, _channel, bytes) => {
    if (!questionCodes.includes(bytes[0])) {
      this.longestWaitMs = Math.max(this.longestWaitMs, node.uplinkFreeAtMs - this.#run.world.nowMs);
      return;
    }
    this.sentBytes += bytes.length;
    if (this.unable.has(ends[ends[0] === node ? 1 : 0].key.id))
      this.#run.invariants.fail(`node ${node.index} sent a question or an answer to a node without asks`);
  };
}

/** Sends signed questions for the largest answers past the member's own engine, and so past its own quota. */
function beGreedy({ world }: Run, member: SimulatedNode, unable: ReadonlySet<NodeId>): void {
  for (let number = 1; number <= greedyQuestionsPerSecond * greedySeconds; number++)
    world.schedule(world.nowMs + (1_000 * number) / greedyQuestionsPerSecond, () => {
      const id = { asker: member.key.publicKey, incarnation: member.disk.incarnation, number };
      const payload = Uint8Array.of(Math.floor(limits.maxAnswerBytes / 1_000));
      const question: Question = { type: 'question', ...id, asked: [], payload, signature: new Uint8Array(0) };
      const bytes = encodeMessage({
        ...question,
        signature: world.sign(member, signingInputOfExchange(clusterTag, question)),
      });
      for (const link of member.links.values())
        if (!link.ends.some(({ key }) => unable.has(key.id))) world.emit(member, link, 'stream', bytes);
    });
}

export const questions: Plan = {
  name: 'questions',
  about:
    'a reader asks all nodes, with 5 % loss and a fifth of nodes without asks; then one member asks 100 times a second',
  nodes: 200,
  seconds: 40,
  nightly: { nodes: 200, seeds: 2 },
  metrics: 4,
  isIdle: true,
  run(run) {
    const { world, invariants, figures } = run;
    const applications = new Applications(run);
    world.watch(applications);
    const nodes = run.populate(run.options.nodes, 2);
    for (const node of nodes) node.capabilities = node.index % 5 === 4 ? [] : [protocolCapabilities.asks];
    run.advance(Math.max(15, run.options.seconds - 16));
    run.waitForAgreement(10);
    world.transport.faults = { minLatencyMs: 5, tailLatencyMs: 5, loss: 0.05, duplication: 0.01, reordering: 0.02 };
    for (const node of nodes) node.bytesPerSecond = uplinkBytesPerSecond;
    run.measure();
    if (applications.sentBytes > 0) invariants.fail('questions or answers were sent while nobody asked');

    const unable = new Set(nodes.find(({ index }) => index === 1)?.engine?.nodesWithout(protocolCapabilities.asks));
    applications.unable = unable;
    const able = nodes.filter(({ key }) => !unable.has(key.id));
    const [reader, greedy, alerting] = run.some(able, 3) as [SimulatedNode, SimulatedNode, SimulatedNode];
    const asked = able.flatMap((node) => (node === reader ? [] : node.key.id)).slice(0, limits.maxAskedNodes);
    figures['nodes without asks'] = unable.size;

    /** A chart by service may need a second round, in which the reader asks for the chosen lines. */
    const requestChart = (name: string): void => {
      const startMs = world.nowMs;
      figures[name] = null;
      applications.ask(reader, asked, (first) =>
        applications.ask(reader, asked, (second) => {
          figures[name] = (world.nowMs - startMs) / 1_000;
          if (Math.min(first, second) < asked.length)
            invariants.fail(`${name}: ${first} and ${second} of ${asked.length} answered`);
        }),
      );
    };
    const alertDelayMs = (value: number): number => {
      const startMs = world.nowMs;
      applications.alertArrivalsMs = [];
      const records = [{ kind: alertKind, payload: Uint8Array.of(value), isUrgent: true }];
      world.schedule(startMs, () => world.give(alerting, { type: 'records-submitted', records }));
      // One lost packet delays an alert by half a second, which would hide the effect of the greedy member.
      const { faults } = world.transport;
      world.transport.faults = { ...faults, loss: 0 };
      run.advance(1);
      world.transport.faults = faults;
      run.advance(2);
      if (applications.alertArrivalsMs.length < nodes.length)
        invariants.fail('an alert has not reached all nodes in 3 s');
      return (applications.alertArrivalsMs[Math.floor(0.95 * applications.alertArrivalsMs.length)] ?? 0) - startMs;
    };

    const usualMs = alertDelayMs(1);
    const chartNames = [
      'seconds for both rounds of a chart',
      'seconds for both rounds of a chart, beside the greedy member',
    ] as const;
    requestChart(chartNames[0]);
    run.advance(4);
    figures['false suspicions before the greedy member'] = run.detectorStatistics.falseSuspicions;
    beGreedy(run, greedy, unable);
    run.advance(1);
    world.schedule(world.nowMs + 1_000, () => requestChart(chartNames[1]));
    const greedyMs = alertDelayMs(2);
    run.advance(greedySeconds);
    const mostTaken = Math.max(...applications.greedyQuestions.values());
    Object.assign(figures, {
      'milliseconds until 95 % have an alert': usualMs,
      'milliseconds until 95 % have an alert, beside the greedy member': greedyMs,
      'longest wait of another message for the uplink, milliseconds': applications.longestWaitMs,
      'false suspicions in all': run.detectorStatistics.falseSuspicions,
      'most questions that a node took from the greedy member': mostTaken,
    });
    for (const name of chartNames)
      if ((figures[name] ?? Infinity) > maxChartSeconds) invariants.fail(`${name}: ${figures[name]}`);
    if (greedyMs > usualMs + alertToleranceMs) invariants.fail('the greedy member has delayed an alert');
    if (applications.longestWaitMs > maxUplinkWaitMs) invariants.fail('answers have held up another message');
    if (mostTaken > limits.maxQuestionBurst + limits.maxQuestionsPerSecond * (greedySeconds + 1))
      invariants.fail('the greedy member has exceeded its quota');
    run.checkNoFalseDeaths();
  },
};
