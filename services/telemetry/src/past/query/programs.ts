/**
 * A program on the library keeps no series. The node that evaluates a program stores the program's series with the label
 * `starling.program`, and the functions here let a chart show each program as a member of its own.
 */
import { filterOf, type NodeStatus, splitMetricId } from '@starling/contract';
import { isProgram, reservedName } from '@starling/gossip';
import { findNode } from '../../members/find-node.ts';
import { programLabel } from '../series.ts';

interface MemberQuery {
  readonly node?: string | undefined;
  readonly filter?: string | undefined;
  readonly metric?: string | undefined;
}

/** Returns false for a metric of Starling, which no program can publish. */
export function mayBeOfProgram({ metric = '' }: MemberQuery): boolean {
  return !reservedName.test(splitMetricId(metric.trim()).name);
}

/**
 * Turns a query for programs into a query to all machines, since any machine may have evaluated these programs. A query for
 * machines gets a filter that leaves out the series of programs.
 * @throws ProblemError for an unknown or ambiguous name
 */
export function withProgramFilter<Query extends MemberQuery>(query: Query, members: readonly NodeStatus[]): Query {
  const names = (query.node ?? '').split(',').flatMap((name) => name.trim() || []);
  if (names.length === 0 || !mayBeOfProgram(query)) return query;
  const named = names.map((name) => findNode(members, name));
  const areAllPrograms = named.every(isProgram);
  const condition = filterOf(programLabel, areAllPrograms ? named.map(({ name }) => name) : ['']);
  const filter = [query.filter?.trim().replace(/,$/, '') || [], condition].flat().join(',');
  return { ...query, filter, ...(areAllPrograms && { node: undefined }) };
}
