/** Adds one finding for a fault that most machines report. The findings of the single machines become its victims. */
import { nounOfMembers } from '@starling/contract';
import { type Finding, startMsOf } from '@starling/monitor/api';
import { kindOf } from '../findings/finding-kinds.ts';
import { completeFinding, type FinderView } from '../findings/finder.ts';
import { findCommonFault, type MachineFault } from '../findings/common-fault.ts';
import { subjectId } from './subject.ts';

export function withCommonFaults(findings: readonly Finding[], view: FinderView): readonly Finding[] {
  const faultsByCause = new Map<string, Map<string, MachineFault>>();
  for (const { cause, node, since, suspicion } of findings) {
    if (node === '' || kindOf(cause).everywhere === undefined) continue;
    const faults = faultsByCause.get(cause) ?? new Map<string, MachineFault>();
    const known = faults.get(node);
    const phase = suspicion === undefined ? 'confirmed' : (known?.phase ?? 'suspected');
    const sinceMs = Math.min(known?.sinceMs ?? Number.POSITIVE_INFINITY, startMsOf({ since: since ?? view.asOf.time }));
    faultsByCause.set(cause, faults.set(node, { phase, sinceMs }));
  }
  if (faultsByCause.size === 0) return findings;
  const alive = view.nodes.filter(({ state }) => state === 'alive');
  const total = alive.length;
  const commonFindings = [...faultsByCause].flatMap(([cause, faults]) => {
    const { about, everywhere } = kindOf(cause);
    const common = findCommonFault([...faults.values()], total, undefined, nounOfMembers(alive));
    if (common === null || about === undefined || everywhere === undefined) return [];
    const phrase = `${everywhere.verb} ${common.machines}`;
    return completeFinding(
      {
        subject: { type: 'network', nodes: [], name: everywhere.name },
        about: subjectId(about[0]),
        cause,
        severity: findings.some((finding) => finding.cause === cause && finding.severity === 'critical')
          ? 'critical'
          : 'warning',
        text: `${everywhere.name} ${phrase}`,
        statement: {
          subject: everywhere.name,
          present: phrase,
          past: `${everywhere.pastVerb} ${common.machines}`,
          end: everywhere.end,
        },
        phrases: [phrase, phrase],
        since: new Date(common.sinceMs).toISOString(),
        evidence: { affected: common.affected, machines: total },
        suspicion: common.isConfirmed ? undefined : 'early',
      },
      view,
    );
  });
  return [...findings, ...commonFindings];
}
