/**
 * Chooses the services of programs that this node evaluates with the rules that have a quantile, a share or a sum. Every node
 * has the snapshots of all replicas, so one node adopts the whole service, as one node adopts a program (program-rules.ts).
 * The adoption outlasts the replicas, and so an alert outlasts a rollout.
 */
import { type NodeStatus, replicaOfProgram } from '@starling/contract';
import { type MetricDefinition, type NodeId, type Now, runsMonitor } from '@starling/gossip';
import { isPresent } from '@starling/telemetry/records';
import type { FeatureContext } from '../../feature/feature.ts';
import type { Needs } from '../../feature/needs.ts';
import type { ConditionChanges } from '../condition-monitor.ts';
import { closestNode, nextEntry, outranks, serviceAdoptionsOf, serviceKeyOf } from './adoptions.ts';
import { type ProgramEntry, programConditionsKind } from './record.ts';
import { ServiceEvaluation } from './service-evaluation.ts';

type Context = Pick<FeatureContext, 'self' | 'network' | 'clock'> & Needs<'policy'>;

/** An entry stays for this time without replicas and conditions, so that every node reads why its last condition has ended. */
const lingerMs = 120_000;

export class ServiceRules {
  readonly #context: Context;
  readonly #onChange: (changes: ConditionChanges) => void;
  /** By the key of the service. */
  readonly #adopted = new Map<string, ServiceEvaluation>();

  constructor(context: Context, saved: readonly ProgramEntry[], onChange: (changes: ConditionChanges) => void) {
    this.#context = context;
    this.#onChange = onChange;
    for (const entry of saved) this.#adopt(entry);
  }

  get entries(): ProgramEntry[] {
    return Array.from(this.#adopted.values(), ({ entry }) => entry);
  }

  seriesOf(id: NodeId): MetricDefinition[] {
    return [...this.#adopted.values()].flatMap((evaluation) => evaluation.seriesOf(id));
  }

  onBundle(origin: NodeId, now: Now): void {
    for (const evaluation of this.#adopted.values()) evaluation.onBundle(origin, now);
  }

  /** Adopts, evaluates and gives up services. Returns true if this node has adopted or given up a service. */
  review(nodes: readonly NodeStatus[], programs: readonly NodeStatus[]): boolean {
    const { self, network, clock } = this.#context;
    const policy = this.#context.policy();
    const hasRules = policy?.rules.some(({ judgesService }) => judgesService) === true;
    if (!hasRules && this.#adopted.size === 0 && nodes.every(isPresent)) return false;
    const now = clock.now();
    const running = hasRules ? programs.filter(isPresent) : [];
    const byKey = Map.groupBy(running, (program) => serviceKeyOf(replicaOfProgram(program).service));
    const adoptions = serviceAdoptionsOf({ nodes, record: (kind, node) => network.record(kind, node) });
    const keysBefore = [...this.#adopted.keys()].join();
    // A node that is cut off would take the services that it cannot see for ended, and its term would win afterwards.
    if (network.asOf().cutOffSince === undefined) this.#adoptOrphans(nodes, byKey, adoptions);
    for (const [key, evaluation] of this.#adopted) {
      const { entry } = evaluation;
      const other = adoptions.get(key);
      if (byKey.has(key) || entry.conditions.length > 0) evaluation.neededAtMs = now.monotonicMs;
      const isIdle = now.monotonicMs - evaluation.neededAtMs > lingerMs && !this.#hidesAlert(key, nodes);
      if (isIdle || (other !== undefined && outranks(other, { node: self, entry }))) this.#adopted.delete(key);
      else evaluation.review(byKey.get(key) ?? [], policy, now);
    }
    return [...this.#adopted.keys()].join() !== keysBefore;
  }

  #adoptOrphans(
    nodes: readonly NodeStatus[],
    programsByKey: ReadonlyMap<string, readonly NodeStatus[]>,
    adoptions: ReturnType<typeof serviceAdoptionsOf>,
  ): void {
    const { self, network } = this.#context;
    const firing = [...adoptions].flatMap(([key, { entry }]) => (entry.conditions.length > 0 ? key : []));
    const orphans = [...new Set([...programsByKey.keys(), ...firing])].filter((key) => {
      const adoption = adoptions.get(key);
      return !this.#adopted.has(key) && (adoption === undefined || !isPresent(adoption.node));
    });
    if (orphans.length === 0) return;
    // A node of release 0.10.0 reads neither snapshots nor these rules.
    const candidates = nodes.flatMap((node) =>
      node.state === 'alive' && runsMonitor(node) && network.publishesSnapshots(node.id) ? node.id : [],
    );
    for (const key of orphans)
      if (closestNode(key, candidates) === self.id) this.#adopt(nextEntry(key, adoptions.get(key)));
  }

  #adopt(entry: ProgramEntry): void {
    const evaluation = new ServiceEvaluation(entry, this.#context.network, this.#onChange);
    evaluation.neededAtMs = this.#context.clock.now().monotonicMs;
    this.#adopted.set(entry.program, evaluation);
  }

  /** Returns true if the outdated conditions of an absent node would be valid again without this node's entry. */
  #hidesAlert(key: string, nodes: readonly NodeStatus[]): boolean {
    const isFiring = ({ program, conditions }: ProgramEntry): boolean => program === key && conditions.length > 0;
    return nodes.some(({ id }) => this.#context.network.record(programConditionsKind, id)?.some(isFiring) === true);
  }
}
