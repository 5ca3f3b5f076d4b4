/**
 * Decides which entrances of a cluster this node requests. In a small cluster, three nodes request all entrances. With more
 * entrances, more nodes take part, and a hash gives each entrance three of these nodes, as it does for a typed check.
 */
import { type NodeStatus, zoneOf } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { Declaration } from '../../records/entrances/declaration.ts';
import { maxListedEntrances, proberCountFor } from '../../records/entrances/record.ts';
import { type Candidate, probersPerCheck, spreadProbers } from '../checks/assignment.ts';
import { entranceIntervalMs } from './entrance-checks.ts';

/** All lists together have room for about 400 entrances with three probers each, which is as many as a node evaluates. */
const maxStatements = 1_200;
const minListLength = 20;
const minTurnDelayMs = 5_000;
/** A node requests the healthy entrances of a cluster in groups, since waking up costs more than a request. */
const groupIntervalMs = 15_000;
/** The groups of different nodes are spread over this time, so that they reach the controller one after the other. */
const groupSpreadMs = 4_000;

export class EntranceShare {
  /** The most entrances that this node lists. */
  readonly listLength: number;
  readonly #self: NodeId;
  readonly #probers: readonly Candidate[];
  readonly #isDivided: boolean;
  readonly #preferred: ReadonlySet<string>;

  /**
   * @param declarations all entrances of the cluster or machine, in the order of their names
   * @param ready this node, and the other nodes that know these entrances, in the order of their ids
   */
  constructor(declarations: readonly Declaration[], ready: readonly NodeStatus[], self: NodeId) {
    const count = proberCountFor(declarations.length);
    this.#self = self;
    this.#isDivided = count > probersPerCheck && ready.length > probersPerCheck;
    // A handover or a lying node adds lists. Ignore the surplus lists, so that each turn still has a real prober.
    const others = new Set(ready.filter(({ id }) => id !== self).slice(0, probersPerCheck - 1));
    const probers = this.#isDivided
      ? ready.slice(0, count)
      : ready.filter((node) => node.id === self || others.has(node));
    this.#probers = probers.map(({ id, name, labels }) => ({ id, name, labels, zone: zoneOf(labels) }));
    this.listLength = Math.min(maxListedEntrances, Math.max(minListLength, Math.ceil(maxStatements / probers.length)));
    const chosenFirst = [...declarations].sort((a, b) => Number(b.isChosen === true) - Number(a.isChosen === true));
    this.#preferred = new Set(chosenFirst.slice(0, maxListedEntrances).map(({ name }) => name));
  }

  /** Returns this node's place among the probers of an entrance, or null if other nodes request the entrance. */
  turnAt(name: string): Turn | null {
    const probers = this.#isDivided ? spreadProbers(name, this.#probers).regular : this.#probers.map(({ id }) => id);
    const index = probers.indexOf(this.#self);
    return index < 0 ? null : { index, count: probers.length };
  }

  /** Returns true for an entrance that is listed even while it is healthy. All probers choose the same entrances. */
  isAlwaysListed(name: string): boolean {
    return this.#preferred.has(name);
  }
}

export interface Turn {
  readonly index: number;
  readonly count: number;
}

/** Returns the time until the next minute that belongs to a turn. */
export function delayUntil({ index, count }: Turn, checkId: number, self: NodeId, wallMs: number): number {
  const periodMs = count * entranceIntervalMs;
  const groupMs = (checkId % (entranceIntervalMs / groupIntervalMs)) * groupIntervalMs;
  const spreadMs = Number.parseInt(self.slice(-4), 16) % groupSpreadMs;
  const offsetMs = index * entranceIntervalMs + groupMs + spreadMs;
  const sinceTurnMs = (wallMs + minTurnDelayMs + periodMs - offsetMs) % periodMs;
  return minTurnDelayMs + periodMs - sinceTurnMs;
}
