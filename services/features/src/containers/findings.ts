/** Reports crashing, throttled and evicted containers, with one finding for each machine and kind of problem. */
import { listOf } from '@starling/contract';
import type { FinderView, FindingDraft } from '../finder.js';
import { reportedMachines } from '../shared/kubernetes/reported-machines.js';
import { containerFaults, containersKind } from './record.js';

const texts = {
  'crash-loop': ['crashes in a loop', 'crash in a loop'],
  throttled: ['is throttled by its CPU limit most of the time', 'are throttled by their CPU limits most of the time'],
} as const;

export function containerFindings(view: FinderView): FindingDraft[] {
  const findings: FindingDraft[] = [];
  const nowMs = Date.parse(view.asOf.time);
  const add = (subject: string, cause: string, text: string, sinceMs: number): void => {
    const isQuiet = view.record(containersKind, subject)?.isNotifying !== true;
    const since = new Date(Math.min(sinceMs, nowMs)).toISOString();
    findings.push({ subject, cause, severity: 'warning', text, since, isQuiet });
  };
  for (const { id, state } of view.nodes) {
    const problems = state === 'alive' ? (view.record(containersKind, id)?.problems ?? []) : [];
    if (problems.length === 0) continue;
    for (const fault of containerFaults) {
      const ofFault = problems.filter((problem) => problem.fault === fault);
      const [oldest] = ofFault;
      const text = `${listOf(ofFault.map(({ name }) => name))} ${texts[fault][ofFault.length === 1 ? 0 : 1]}`;
      if (oldest !== undefined) add(id, `container-${fault}`, text, oldest.sinceMs);
    }
  }
  for (const { state, nodes, reason, sinceMs } of reportedMachines(view)) {
    const alive = state === 'evicted' ? nodes.find((node) => node.state === 'alive') : undefined;
    if (alive !== undefined) add(alive.id, 'pod-evicted', `the kubelet has evicted ${reason || 'pods'}`, sinceMs);
  }
  return findings;
}
