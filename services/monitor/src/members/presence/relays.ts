/**
 * Finds the machines that were heard only through lost or stopped machines, which this file calls their relays.
 *
 * The peers of a dead machine report that their connections to it have broken (PROTOCOL 8.12). If a machine falls silent and
 * nobody reports that, then its peers are gone too, or are out of reach. The machine is then affected by the machines that
 * were reported lost, or said farewell, at that time. For example, the shops behind routers fall silent when their only seed
 * reboots. A shop that dies beside a running seed is reported by that seed, and is never held back.
 */
import { type NodeStatus, placesOf } from '@starling/contract';
import type { EngineEvent, NodeId } from '@starling/gossip';
import type { Finding } from '@starling/monitor/api';
import { type GraphPart, type Need, placeSubjectOf, type Subject, subjectId } from '../../core/causes/subject.ts';
import type { KnownNetwork } from '@starling/telemetry/feature';
import { nodeById } from '../../platform/node-by-id.ts';
import { isAbsence } from '../../core/findings/finding-kinds.ts';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { problemLimits } from '../../core/incidents/problem.ts';
import { withQuietIf } from '../../core/findings/quiet.ts';
import { nodesOf } from './lost-places.ts';

const relayLimits = {
  /** A calm node publishes once a minute, so the last records of two nodes that fall silent together lie this far apart. */
  apartMs: 75_000,
  /** The last records of a lost node may have reached other nodes, but not the reporter. */
  unseenRecords: 2,
  maxRelays: 16,
} as const;

/** The times are on the monotonic clock. `untilMs` ends the grace of the machines behind the stopped node. */
interface PlannedStop {
  readonly atMs: number;
  readonly untilMs: number;
}

export class Relays {
  readonly #network: Pick<KnownNetwork, 'lostPeersOf'>;
  readonly #shutdownGraceMs: number;
  readonly #startedAtMs: number;
  readonly #stops = new Map<NodeId, PlannedStop>();
  /** When the connection to each former peer ended. A node without peers cannot publish its report. */
  readonly #disconnectedAtMs = new Map<NodeId, number>();
  /** The silent nodes whose loss was reported. A report vanishes when its reporter restarts. */
  #reported = new Set<NodeId>();
  /** The relays of each silent node whose loss nobody has reported. */
  #relays = new Map<NodeId, readonly NodeStatus[]>();
  /** The silent nodes that are within the grace of a planned stop. */
  #excused = new Set<NodeId>();

  constructor(network: Pick<KnownNetwork, 'lostPeersOf'>, shutdownGraceMs: number, nowMs: number) {
    this.#network = network;
    this.#shutdownGraceMs = shutdownGraceMs;
    this.#startedAtMs = nowMs;
  }

  onEvent(event: EngineEvent, nowMs: number): void {
    if (event.type === 'peer-down') this.#disconnectedAtMs.set(event.peer, nowMs);
    if (event.type === 'member-forgotten') this.#disconnectedAtMs.delete(event.origin);
    if (event.type !== 'member-changed') return;
    const { origin, state, previous } = event;
    if (state === 'left' && previous !== null)
      this.#stops.set(origin, { atMs: nowMs, untilMs: nowMs + this.#shutdownGraceMs });
    const stop = previous === 'left' ? this.#stops.get(origin) : undefined;
    // The machines behind a relay need time to connect again.
    if (stop !== undefined) this.#stops.set(origin, { atMs: stop.atMs, untilMs: nowMs + problemLimits.recoveryMs });
  }

  /** @param interrupted the findings that were open when the previous run of this node ended */
  update(view: FinderView, interrupted: () => readonly Finding[], nowMs: number): void {
    const { nodes } = view;
    for (const [id, { untilMs }] of this.#stops)
      if (nowMs >= untilMs && nodeById(nodes, id)?.state !== 'left') this.#stops.delete(id);
    const silent = nodes.filter((node) => isUnheard(node, view));
    const heardAtMs = ({ ageSeconds }: NodeStatus): number => nowMs - 1_000 * ageSeconds;
    const isPending = silent.some(({ id }) => !this.#reported.has(id));
    const newlyReported = new Set(isPending ? this.#findReportedNodes(nodes) : []);
    const formerCauses = new Set(
      (isPending ? interrupted() : []).flatMap((one) =>
        isAbsence(one) && one.role === 'cause' ? one.subject.nodes : [],
      ),
    );
    const isReported = (node: NodeStatus): boolean =>
      this.#reported.has(node.id) ||
      newlyReported.has(node.id) ||
      (this.#disconnectedAtMs.get(node.id) ?? Number.NEGATIVE_INFINITY) >= heardAtMs(node) - relayLimits.apartMs ||
      (formerCauses.has(node.id) && heardAtMs(node) < this.#startedAtMs);
    const reported = silent.filter(isReported);
    this.#reported = new Set(reported.map(({ id }) => id));
    this.#relays = new Map();
    this.#excused = new Set();
    for (const node of silent.filter(({ id }) => !this.#reported.has(id))) {
      const lastMs = heardAtMs(node);
      const dead = reported.filter((other) => Math.abs(heardAtMs(other) - lastMs) < relayLimits.apartMs);
      const stops = [...this.#stops].filter(
        ([, { atMs }]) => lastMs >= this.#startedAtMs && Math.abs(atMs - lastMs) < relayLimits.apartMs,
      );
      if (dead.length === 0 && stops.some(([, { untilMs }]) => nowMs < untilMs)) this.#excused.add(node.id);
      const stopped = stops.flatMap(([id]) => nodeById(nodes, id) ?? []);
      const relays = dead.length > 0 ? dead : stopped.filter(({ state }) => state === 'left');
      if (relays.length > 0) this.#relays.set(node.id, relays.slice(0, relayLimits.maxRelays));
    }
  }

  /** Dates the absence of machines at the loss of their relays, and holds it back during a planned stop of the relays. */
  review(draft: FindingDraft, view: FinderView): FindingDraft {
    const { asOf, nodes } = view;
    if (!['missing', 'zone-unreachable', 'cut-off'].includes(draft.cause)) return draft;
    const others = draft.subject === asOf.node ? nodes : nodesOf(draft).flatMap((id) => nodeById(nodes, id) ?? []);
    const silent = others.filter((node) => isUnheard(node, view));
    const isExcused = silent.length > 0 && silent.every(({ id }) => this.#excused.has(id));
    const starts = this.#relaysOfAll(silent).flatMap(({ missingSince, leftSince }) => missingSince ?? leftSince ?? []);
    const since = starts.sort().at(-1) ?? draft.since;
    return withQuietIf({ ...draft, since }, { 'planned-stop': isExcused });
  }

  /** A machine or a whole place that was heard only through relays needs one relay, as does the path of a node without peers. */
  graph(view: FinderView): GraphPart {
    const { asOf, nodes } = view;
    const relaysOf = ({ id, type, node }: Subject): readonly NodeStatus[] => {
      if (type === 'machine') return this.#relays.get(node) ?? [];
      const isOwnPath = id === subjectId('path', asOf.node) && asOf.cutOffSince !== undefined;
      if (type !== 'zone' && !isOwnPath) return [];
      // A running member has no relays, and so neither has its place. Otherwise the relays would explain the faults of that member.
      const isMember = ({ state, labels }: NodeStatus): boolean =>
        state !== 'left' && placesOf(labels).some((place) => placeSubjectOf(place) === id);
      return this.#relaysOfAll(nodes.filter((other) => (isOwnPath ? isUnheard(other, view) : isMember(other))));
    };
    return {
      needsOf: (subject): Need[] =>
        (this.#relays.size === 0 ? [] : relaysOf(subject)).map(({ id }) => ({
          subject: subjectId('machine', id),
          pool: 'relays',
        })),
    };
  }

  /** Returns nothing unless each of the machines has relays. */
  #relaysOfAll(machines: readonly NodeStatus[]): NodeStatus[] {
    const lists = machines.map(({ id }) => this.#relays.get(id) ?? []);
    return lists.some((relays) => relays.length === 0) ? [] : [...new Set(lists.flat())];
  }

  #findReportedNodes(nodes: readonly NodeStatus[]): NodeId[] {
    return nodes
      .flatMap(({ id }) => this.#network.lostPeersOf(id))
      .filter(({ nodeId, incarnation, sequence }) => {
        const lost = nodeById(nodes, nodeId);
        return (
          lost !== undefined &&
          lost.incarnation === incarnation &&
          sequence >= lost.sequence - relayLimits.unseenRecords
        );
      })
      .map(({ nodeId }) => nodeId);
  }
}

/** A node without peers hears nobody, although it counts idle nodes as alive until their next record is due. */
function isUnheard({ id, state }: NodeStatus, { asOf }: FinderView): boolean {
  return id !== asOf.node && state !== 'left' && (state !== 'alive' || asOf.cutOffSince !== undefined);
}
