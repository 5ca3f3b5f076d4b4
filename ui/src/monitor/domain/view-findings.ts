/** Keeps the findings of the stream in each view of the network. */
import type { ChangesMessage, NodesResponse, SnapshotMessage } from '@starling/contract';
import type {
  Finding,
  MonitorChangesMessage,
  MonitorNodesResponse,
  MonitorSnapshotMessage,
} from '@starling/monitor/api';
import { maxNodes, type NetworkView } from '../../domain/network-view.ts';

export interface MonitorView extends NetworkView {
  /** The findings in no order; null if the node runs with telemetry only. */
  readonly findings?: readonly Finding[] | null;
}

/** Keeps a faulty node from using up the memory of the page. */
const maxFindings = 4 * maxNodes;

export function viewWithFindings(
  view: MonitorView,
  received: SnapshotMessage | ChangesMessage | NodesResponse,
): MonitorView {
  const message = received as MonitorSnapshotMessage | MonitorChangesMessage | MonitorNodesResponse;
  if (!('type' in message)) return { ...view, findings: message.findings ?? null };
  if (message.type === 'changes')
    return { ...view, findings: view.findings ? withFindings(view.findings, message) : null };
  return { ...view, findings: message.findings === undefined ? null : withFindings([], message) };
}

function withFindings(
  known: readonly Finding[],
  { findings = [], endedFindings = [] }: Pick<MonitorChangesMessage, 'findings' | 'endedFindings'>,
): readonly Finding[] {
  if (findings.length + endedFindings.length === 0) return known;
  const byKey = new Map([...known, ...findings].map((finding) => [finding.key, finding]));
  for (const key of endedFindings) byKey.delete(key);
  return [...byKey.values()].slice(0, maxFindings);
}
