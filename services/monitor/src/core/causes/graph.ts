/** Joins the parts of the graph that the features contribute. Edges are computed on demand, and only once. */
import { placesOf } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import { joinsOneService } from '@starling/monitor/api';
import type { FinderView } from '../findings/finder.ts';
import { nodeById } from '../../platform/node-by-id.ts';
import { hostOfReplica } from './replica-hosts.ts';
import {
  type GraphPart,
  type Need,
  parseSubject,
  type PassSeries,
  placeSubjectOf,
  type Subject,
  type SubjectId,
  subjectId,
} from './subject.ts';

/** No walk is longer. This is enough for a victim on each of 10,000 machines, with all that the victim needs there. */
const maxReachedSubjects = 100_000;

export class Graph {
  readonly #parts: readonly GraphPart[];
  readonly #needs = new Map<SubjectId, readonly Need[]>();
  readonly #units = new Map<SubjectId, readonly SubjectId[]>();
  readonly #workedAtMs = new Map<SubjectId, number | undefined>();

  constructor(view: Pick<FinderView, 'nodes'>, parts: readonly GraphPart[]) {
    this.#parts = [machinePart(view), ...parts];
  }

  needsOf(id: SubjectId): readonly Need[] {
    const known = this.#needs.get(id);
    if (known !== undefined) return known;
    const subject = parseSubject(id);
    const needs: Need[] = [];
    // Each evaluation during an incident asks every part about every subject, and `flatMap` is slower than this loop.
    for (const part of this.#parts)
      for (const need of part.needsOf?.(subject) ?? []) if (need.subject !== id) needs.push(need);
    this.#needs.set(id, needs);
    return needs;
  }

  /** Returns the units that form one service with a port. */
  unitsBehind(port: SubjectId): readonly SubjectId[] {
    if (parseSubject(port).type !== 'port') return [];
    const known = this.#units.get(port);
    if (known !== undefined) return known;
    const needs = this.needsOf(port).filter(({ subject, origin }) =>
      joinsOneService({ from: port, to: subject, origin }),
    );
    const units = needs.map(({ subject }) => subject);
    this.#units.set(port, units);
    return units;
  }

  workedAtMs(id: SubjectId): number | undefined {
    if (this.#workedAtMs.has(id)) return this.#workedAtMs.get(id);
    const subject = parseSubject(id);
    let timeMs: number | undefined;
    for (const part of this.#parts) timeMs ??= part.workedAtMs?.(subject);
    this.#workedAtMs.set(id, timeMs);
    return timeMs;
  }

  passesOf(id: SubjectId): PassSeries[] {
    return this.#parts.flatMap((part) => part.passesOf?.(parseSubject(id)) ?? []);
  }

  routersOf(id: SubjectId): SubjectId[] {
    return this.#parts.flatMap((part) => part.routersOf?.(parseSubject(id)) ?? []);
  }

  declarersOf(id: SubjectId): string[] {
    return this.#parts.flatMap((part) => part.declarersOf?.(parseSubject(id)) ?? []);
  }

  clientsOf(id: SubjectId): SubjectId[] {
    const subject = parseSubject(id);
    return [...new Set(this.#parts.flatMap((part) => part.clientsOf?.(subject) ?? []))];
  }

  servedAtMs(id: SubjectId): number | undefined {
    const subject = parseSubject(id);
    return this.#parts.reduce<number | undefined>((timeMs, part) => timeMs ?? part.servedAtMs?.(subject), undefined);
  }

  watchedSubjects(): SubjectId[] {
    return this.#parts.flatMap((part) => part.watchedSubjects?.() ?? []);
  }

  /** Returns the subjects at which a listing of the whole graph starts. */
  subjects(): SubjectId[] {
    return this.#parts.flatMap((part) => part.subjects?.() ?? []);
  }

  /** Returns the given subjects and all that they need, nearest first. The search ends after `limit` subjects. */
  reachableFrom(
    starts: Iterable<SubjectId>,
    limit: number = maxReachedSubjects,
    follows: (need: Need) => boolean = () => true,
  ): Set<SubjectId> {
    const reached = new Set(starts);
    // A Set's iterator also visits the entries that are added during the iteration.
    for (const id of reached)
      for (const need of this.needsOf(id)) {
        if (!follows(need)) continue;
        if (reached.size >= limit) return reached;
        reached.add(need.subject);
      }
    return reached;
  }
}

/** The edges that hold on every machine. */
function machinePart({ nodes }: Pick<FinderView, 'nodes'>): GraphPart {
  const neededBy = ({ type, node }: Subject): SubjectId[] => {
    if (node === '') return [];
    const machine = subjectId('machine', node);
    switch (type) {
      case 'machine': {
        const member = nodeById(nodes, node);
        const host = member && hostOfReplica(member, nodes);
        const places = placesOf(member?.labels ?? {}).map(placeSubjectOf);
        return host === undefined ? places : [subjectId('machine', host.id), ...places];
      }
      case 'resolver':
        return [machine, subjectId('resolver'), subjectId('route', node)];
      case 'endpoint':
        return [machine, subjectId('route', node)];
      case 'unit':
      case 'port':
      case 'job':
        return [machine, subjectId('disk', node), subjectId('memory', node), subjectId('cpu', node)];
      default:
        return [machine];
    }
  };
  return {
    needsOf: (subject) => [
      ...neededBy(subject).map((id) => ({ subject: id })),
      ...(subject.type === 'port' && subject.node !== '' ? [{ subject: linkQualityOf(subject.node) }] : []),
      ...(subject.type === 'job' && subject.node !== '' ? [assumedResolverOf(subject.node)] : []),
      // A server that listens on TCP and UDP loses both ports at once.
      ...(subject.type === 'port' && subject.name.endsWith('/udp')
        ? [{ subject: subject.id.slice(0, -'/udp'.length), isAssumed: true }]
        : []),
      // The name server of all machines may run on a member.
      ...(subject.id === subjectId('resolver') ? [{ subject: subjectId('port', '', '53'), isAssumed: true }] : []),
    ],
  };
}

/** Returns the subject through which loss and delay on the links of a machine reach the ports of that machine. */
export function linkQualityOf(node: NodeId): SubjectId {
  return subjectId('route', node, 'quality');
}

/**
 * Returns true for an assumed edge to DNS or to a part of a cluster. Every site has such edges, and they lead to every
 * machine with a DNS cache, so they are no part of the path of an incident.
 */
export function isAssumedSharedNeed({ isAssumed, subject }: Need): boolean {
  return isAssumed === true && ['cluster', 'resolver'].includes(parseSubject(subject).type);
}

/** Returns the edge from a program that uses the network to the resolver of its machine. */
export function assumedResolverOf(node: NodeId): Need {
  return { subject: subjectId('resolver', node), isAssumed: true };
}
