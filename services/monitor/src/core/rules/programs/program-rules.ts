/**
 * Applies the rules of the policy to the numbers of programs, which embed the network and evaluate no rule themselves.
 *
 * One node adopts each program that has metrics. That node evaluates the program's signed numbers (evaluation.ts), and
 * publishes the conditions (record.ts), which every node shows as findings of the program:
 *
 *     shop-1: 120 jobs wait
 *
 * A program stays with its node for as long as that node runs. Afterwards, the node with the closest id takes the program over
 * with its firing conditions (adoptions.ts), so that people get neither a second alert nor a false recovery. The rules that
 * judge a whole service have adoptions of their own in the same record (service-rules.ts).
 */
import { isProgram, type NodeStatus } from '@starling/contract';
import {
  type EngineEvent,
  kinds,
  type MetricDefinition,
  type NodeId,
  type Now,
  runsMonitor,
  toHex,
} from '@starling/gossip';
import type { Task } from '@starling/runtime';
import type { ReceivedSnapshot } from '@starling/telemetry/feature';
import {
  decodeStored,
  encodeWithin,
  isPresent,
  type State,
  type StateDeclaration,
  stored,
} from '@starling/telemetry/records';
import type { FeatureContext } from '../../feature/feature.ts';
import type { Needs } from '../../feature/needs.ts';
import type { ConditionChanges } from '../condition-monitor.ts';
import { type Adoption, adoptionsOf, closestNode, isServiceKey, nextEntry, outranks } from './adoptions.ts';
import { ProgramEvaluation } from './evaluation.ts';
import { type ProgramEntry, programConditionsKind, programKeyOf } from './record.ts';
import { ServiceRules } from './service-rules.ts';

export const programsFile: StateDeclaration<readonly ProgramEntry[], { readonly record: string }> = {
  name: 'program-conditions.json',
  maxBytes: 32_768,
  content: 'list of the conditions of programs',
  schema: stored.object({ record: stored.text }),
  toStored: (entries) => ({
    record: toHex(encodeWithin(programConditionsKind, entries, programConditionsKind.maxBytes)),
  }),
  fromStored: ({ record }) => decodeStored(programConditionsKind, record),
};

type Context = FeatureContext & Needs<'policy' | 'nodesWithout'>;

/** After its start, a node keeps the conditions of an unlisted program for this long, since the program may yet connect. */
const reconnectMs = 60_000;
/** The departures within this time share one review. A replica's record is gone a second after its farewell. */
const reviewDelayMs = 100;

export class ProgramRules {
  readonly #context: Context;
  readonly #state: State<readonly ProgramEntry[]>;
  readonly #startedAtMs: number;
  /** By the key of the program. */
  readonly #adopted = new Map<string, ProgramEvaluation>();
  readonly #services: ServiceRules;
  readonly #evaluated = new WeakSet<ReceivedSnapshot>();
  #plannedReview: Task | null = null;

  constructor(context: Context, state: State<readonly ProgramEntry[]>) {
    this.#context = context;
    this.#state = state;
    this.#startedAtMs = context.clock.now().monotonicMs;
    const saved = state.loaded ?? [];
    const { services = [], programs = [] } = Object.groupBy(saved, ({ program }) =>
      isServiceKey(program) ? 'services' : 'programs',
    );
    for (const entry of programs) this.#adopted.set(entry.program, new ProgramEvaluation(entry));
    this.#services = new ServiceRules(context, services, (changes) => this.#onChanges(changes));
    // Publish the conditions from before the restart at once. Otherwise other nodes would report them as resolved.
    if (saved.length > 0) context.publish(programConditionsKind, saved);
  }

  onEvent(event: EngineEvent, now: Now): void {
    if (event.type === 'member-changed' && (event.state === 'failed' || event.state === 'left'))
      this.#plannedReview ??= this.#context.scheduler.after(reviewDelayMs, () => this.review());
    if (event.type !== 'bundle-merged' || event.path === 'restored') return;
    const { origin, ageMs } = event;
    this.#services.onBundle(origin, now);
    const evaluation = this.#adopted.get(programKeyOf(origin));
    if (evaluation === undefined) return;
    const snapshot = this.#context.network.snapshotOf(origin);
    if (!event.kinds.includes(kinds.sample) && (snapshot === undefined || this.#evaluated.has(snapshot))) return;
    if (snapshot !== undefined) this.#evaluated.add(snapshot);
    const ago = (ms: number): Now => ({ monotonicMs: now.monotonicMs - ms, wallMs: now.wallMs - ms });
    this.#evaluate(origin, evaluation, ago(ageMs));
    // The next sample of an idle program may take a minute.
    if (evaluation.holdsFirstTotals) this.#evaluate(origin, evaluation, ago(ageMs - 1));
  }

  /** Adopts the programs that have no running node, and gives up the programs that are gone or have another node. */
  review(): void {
    this.#plannedReview?.cancel();
    this.#plannedReview = null;
    const { network } = this.#context;
    const nodes = network.statuses();
    const programs = nodes.filter(isProgram);
    if (network.asOf().catchingUpSince !== undefined) return;
    const adoptions = adoptionsOf({ nodes, record: (kind, node) => network.record(kind, node) });
    const hasReleased = this.#release(programs, adoptions);
    const hasAdopted = this.#adopt(nodes, programs, adoptions);
    const hasOtherServices = this.#services.review(nodes, programs);
    if (hasReleased || hasAdopted || hasOtherServices) this.#publish(true);
  }

  /** Returns the listed programs that this node evaluates. It also keeps their past (host/applications/programs.ts). */
  adopted(): NodeStatus[] {
    const members = this.#adopted.size === 0 ? [] : this.#context.network.statuses();
    return members.filter(({ id }) => this.#adopted.has(programKeyOf(id)));
  }

  /** Returns the series of a program as the rules see them. Only the nodes that evaluate the program have any. */
  evaluatedSeriesOf(id: NodeId): readonly MetricDefinition[] {
    return [...(this.#adopted.get(programKeyOf(id))?.series ?? []), ...this.#services.seriesOf(id)];
  }

  #release(programs: readonly NodeStatus[], adoptions: ReadonlyMap<NodeId, Adoption>): boolean {
    const { self, clock } = this.#context;
    const idsByKey = new Map(programs.map(({ id }) => [programKeyOf(id), id]));
    const mayReconnect = clock.now().monotonicMs < this.#startedAtMs + reconnectMs;
    const countBefore = this.#adopted.size;
    for (const [key, { entry }] of this.#adopted) {
      const id = idsByKey.get(key);
      const other = id === undefined ? undefined : adoptions.get(id);
      const isOver = id === undefined ? !mayReconnect : other !== undefined && outranks(other, { node: self, entry });
      if (isOver) this.#adopted.delete(key);
    }
    return this.#adopted.size < countBefore;
  }

  #adopt(
    nodes: readonly NodeStatus[],
    programs: readonly NodeStatus[],
    adoptions: ReadonlyMap<NodeId, Adoption>,
  ): boolean {
    const { self, network, nodesWithout } = this.#context;
    const orphans = programs.filter(({ id, state }) => {
      const adoption = adoptions.get(id);
      if (state !== 'alive' || this.#adopted.has(programKeyOf(id))) return false;
      if (adoption !== undefined) return !isPresent(adoption.node);
      return network.snapshotOf(id) !== undefined || Object.keys(network.metrics([id])).length > 0;
    });
    if (orphans.length === 0) return false;
    const outdated = new Set(nodesWithout(programConditionsKind.number));
    const candidates = nodes.flatMap((node) =>
      node.state === 'alive' && runsMonitor(node) && !outdated.has(node.id) ? node.id : [],
    );
    const own = orphans.filter(({ id }) => closestNode(id, candidates) === self.id);
    for (const { id } of own) {
      const program = programKeyOf(id);
      this.#adopted.set(program, new ProgramEvaluation(nextEntry(program, adoptions.get(id))));
    }
    return own.length > 0;
  }

  #evaluate(id: NodeId, evaluation: ProgramEvaluation, sampledAt: Now): void {
    const { network, policy } = this.#context;
    const program = network.node(id);
    if (program === null) return;
    const changes = evaluation.onSample(program, policy(), network, sampledAt);
    if (changes !== null) this.#onChanges(changes, program.name);
  }

  #onChanges({ begun, isOnlyText }: ConditionChanges, program?: string): void {
    for (const { id: condition, text } of begun) this.#context.log.warn({ program, condition }, text);
    this.#publish(isOnlyText !== true);
  }

  /** @param isUrgent false if only the values in the texts of conditions have changed */
  #publish(isUrgent: boolean): void {
    const entries = [...this.#adopted.values().map(({ entry }) => entry), ...this.#services.entries];
    // A record that lacks room loses its last entries.
    entries.sort((a, b) => Math.sign(b.conditions.length) - Math.sign(a.conditions.length));
    this.#context.publish(programConditionsKind, entries, { isUrgent });
    if (!isUrgent) return;
    this.#state.track(() => entries);
    void this.#state.save();
  }
}
