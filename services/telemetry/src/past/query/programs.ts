/**
 * A program on the library keeps no series. The node that has adopted a program stores them, with the program's service in the
 * label `starling.program`. Readers see that label as `service`. Only questions still name it, to tell the series of programs
 * from the series of the machine that stores them.
 */
import {
  filterOf,
  labelsInService,
  type NodeStatus,
  replicaOfProgram,
  splitMetricId,
  workloadOfPod,
} from '@starling/contract';
import { isProgram, reservedName } from '@starling/gossip';
import { findNode } from '../../members/find-node.ts';
import { programLabel } from '../series.ts';
import type { Labels } from './label-filter.ts';

/** Release 0.10.0 has stored all programs under this source, and with the name of each member instead of its service. */
const releasedSource = 'programs';

interface StoredLabels {
  readonly attributes: Labels;
  readonly source?: string;
}

/** Returns a function that gives the labels by which a question selects a stored series. */
export function selectableLabels(members: () => readonly NodeStatus[]): (series: StoredLabels) => Labels {
  const services = new Map<string, string>();
  let programs: readonly NodeStatus[] | undefined;
  return ({ attributes, source }) => {
    const name = attributes[programLabel];
    if (name === undefined) return attributes;
    const service =
      source === releasedSource
        ? services.getOrInsertComputed(name, () => serviceOfMember(name, (programs ??= members().filter(isProgram))))
        : name;
    return { ...labelsInService(attributes, service), [programLabel]: service };
  };
}

/** A pod that has ended belongs to the service of the running pods of its workload, unless several namespaces have one. */
function serviceOfMember(name: string, programs: readonly NodeStatus[]): string {
  const same = programs.filter((program) => program.name === name);
  const siblings = programs.filter((one) => one.pod !== undefined && workloadOfPod(one.name) === workloadOfPod(name));
  const [service = name, other] = new Set(
    (same.length > 0 ? same : siblings).map((one) => replicaOfProgram(one).service),
  );
  return other === undefined ? service : name;
}

/** Returns the labels that a reader sees. */
export function shownLabels(selectable: Labels): Labels {
  if (!Object.hasOwn(selectable, programLabel)) return selectable;
  const { [programLabel]: _, ...shown } = selectable;
  return shown;
}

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
 * Turns a query for programs into a query for their services, which any machine may have stored. A query for machines
 * gets a filter that leaves out the series of programs.
 * @throws ProblemError for an unknown or ambiguous name
 */
export function withProgramFilter<Query extends MemberQuery>(query: Query, members: readonly NodeStatus[]): Query {
  const names = (query.node ?? '').split(',').flatMap((name) => name.trim() || []);
  if (names.length === 0 || !mayBeOfProgram(query)) return query;
  const named = names.map((name) => findNode(members, name));
  const areAllPrograms = named.every(isProgram);
  const services = [...new Set(named.map((member) => replicaOfProgram(member).service))];
  const condition = filterOf(programLabel, areAllPrograms ? services : ['']);
  const filter = [query.filter?.trim().replace(/,$/, '') || [], condition].flat().join(',');
  return { ...query, filter, ...(areAllPrograms && { node: undefined }) };
}
