/** Which members report, in the words of the web UI and the terminal. */
import { listOf, printable } from '@starling/runtime/basics';
import { formatCount } from './quantities.ts';
import { countMembers, isProgram, isReplica, nounOfMembers } from './replicas.ts';
import type { NodeStatus } from './types.ts';

export type DescribedNode = Pick<
  NodeStatus,
  'id' | 'state' | 'labels' | 'version' | 'stopReason' | 'leftSince' | 'missingSince'
> &
  Partial<Pick<NodeStatus, 'name'>>;

/** The states of a node as page and terminal name them. */
export const stateWords: Readonly<Record<NodeStatus['state'], string>> = {
  alive: 'reporting',
  suspect: 'silent',
  failed: 'missing',
  left: 'shut down',
};

/** The word for the state of this node, which tells a retired node from a node that is expected back. */
export function stateText({ state, stopReason }: Pick<NodeStatus, 'state' | 'stopReason'>): string {
  return state === 'left' && stopReason === 'retired' ? 'retired' : stateWords[state];
}

/**
 * A machine is expected until it is retired, also while it is shut down. A replica is expected until its farewell. If the
 * replica is a program, its silence ends that too, because its workload reports an outage.
 */
export function isExpected(node: Pick<NodeStatus, 'state' | 'stopReason' | 'labels'>): boolean {
  const { state, stopReason } = node;
  if (isReplica(node)) return isProgram(node) ? state === 'alive' : state !== 'left';
  return state !== 'left' || stopReason === 'shut-down';
}

/** Returns a sentence such as `All 300 machines report.` `formatTime` formats a time that is given in ISO 8601. */
export function presenceSentenceOf(nodes: readonly DescribedNode[], formatTime: (iso: string) => string): string {
  const members = nodes.filter(isExpected);
  if (members.length === 0) return 'No machine is known yet.';
  const absent = members.filter(({ state }) => state !== 'alive');
  if (absent.length > 0) return absenceSentence(members, absent, formatTime);
  return members.length === 1 ? `The only ${nounOfMembers(members)} reports.` : `All ${countMembers(members)} report.`;
}

/**
 * Such as `5 of 6 machines report; node-2 shut down at 14:22 UTC.` These absences are no findings: a node may only be
 * rebooting, or an autoscaler removes its machine.
 */
function absenceSentence(
  members: readonly DescribedNode[],
  absent: readonly DescribedNode[],
  formatTime: (iso: string) => string,
): string {
  const reporting = members.length - absent.length;
  const count = `${formatCount(reporting)} of ${formatCount(members.length)} ${nounOfMembers(members)}s ${reporting === 1 ? 'reports' : 'report'}`;
  const stopped = absent.filter(({ state }) => state === 'left');
  const silent = absent.filter(({ state }) => state !== 'left');
  return `${[count, ...absenceClause(stopped, 'shut down', formatTime), ...absenceClause(silent, 'stopped reporting', formatTime)].join('; ')}.`;
}

/** Empty without nodes. */
export function absenceClause(
  nodes: readonly DescribedNode[],
  verb: string,
  formatTime: (iso: string) => string,
): string[] {
  const [first] = nodes;
  if (first === undefined) return [];
  const names = listOf(nodes.map(({ id, name = id }) => printable(name)));
  const since = nodes.length === 1 ? (first.leftSince ?? first.missingSince) : undefined;
  return [`${names} ${verb}${since === undefined ? '' : ` at ${formatTime(since)}`}`];
}

/** Says why the answer of a node with telemetry only proves no health. */
export function describeTelemetryOnly(name: string): string {
  return `${printable(name)} runs with telemetry only, so it looks for no faults and keeps no incidents. Ask a full node whether all is well.`;
}
