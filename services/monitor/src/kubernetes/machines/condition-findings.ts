/** Findings about machines that run, but that Kubernetes reports as NotReady or with another bad condition. */
import { groupBy } from '@starling/contract';
import type { Statement } from '@starling/monitor/api';
import { subjectId } from '../../core/causes/subject.ts';
import type { FindingDraft } from '../../core/findings/finder.ts';
import { conditionEffects, isCertainFault } from './node-conditions.ts';
import { type CommonFault, findCommonFault, type MachineFault } from '../../core/findings/common-fault.ts';
import type { ReportedMachine } from '../../records/kubernetes/reported-machines.ts';
import { quietIf, quietOf, withQuietIf } from '../../core/findings/quiet.ts';

/**
 * A fault counts as cluster-wide if it affects most Kubernetes machines, or at least this many. The fixed number is
 * needed for large clusters: only about 100 faulty machines can be reported, which may never be a majority.
 */
const manyMachines = 50;

/**
 * Returns the findings about NotReady and other bad Node conditions. A fault on most machines becomes a single finding.
 */
export function nodeConditionFindings(machines: readonly ReportedMachine[]): FindingDraft[] {
  const faulty = machines.filter(({ state }) => state === 'not-ready' || state === 'condition');
  const byFault = groupBy(faulty, (machine) => `${machine.scope} ${machine.state} ${typeOf(machine)}`);
  return [...byFault.values()].flatMap((group): FindingDraft[] => {
    const overdue = group.filter(({ isOverdue }) => isOverdue).sort((a, b) => a.sinceMs - b.sinceMs);
    const [first] = overdue;
    const faults = group.map(({ isOverdue, sinceMs }): MachineFault => ({
      phase: isOverdue ? 'confirmed' : 'suspected',
      sinceMs,
    }));
    const common = findCommonFault(faults, first?.scopeSize ?? 0, manyMachines);
    if (first !== undefined && common?.isConfirmed === true) return [commonFinding(first, common)];
    return overdue.flatMap((machine) => {
      const alive = machine.nodes.find(({ state }) => state === 'alive');
      if (alive === undefined) return [];
      const finding = machineFinding(machine, alive.id);
      // If the same fault has just appeared on most Kubernetes machines, do not notify about each machine separately.
      // One notification for the whole cluster will follow.
      return withQuietIf(finding, { 'awaits-other-machines': common !== null });
    });
  });
}

function typeOf({ state, reason }: ReportedMachine): string {
  return state === 'condition' ? reason : 'NotReady';
}

function machineFinding(machine: ReportedMachine, subject: string): FindingDraft {
  const { name, state, reason, sinceMs } = machine;
  const about = subjectId('cluster', subject, 'kubelet');
  const common = { subject, about, since: new Date(sinceMs).toISOString(), evidence: { machine: name } };
  if (state === 'not-ready') {
    const text = `runs, but Kubernetes reports NotReady${reason && `: ${reason}`}`;
    const statement = {
      subject: name,
      present: 'runs, but Kubernetes reports NotReady',
      past: 'ran, but Kubernetes reported NotReady',
      detail: reason,
      end: 'is Ready again',
    };
    return { ...common, cause: 'machine-not-ready', severity: 'critical', text, statement };
  }
  const effect = conditionEffects.get(reason);
  return {
    ...common,
    cause: 'machine-condition',
    id: `machine-condition:${reason}`,
    severity: effect === undefined ? 'warning' : 'critical',
    text: `Kubernetes reports ${reason}${effect === undefined ? '' : `: ${effect}`}`,
    statement: { ...statementOfCondition(reason, name), detail: effect ?? '' },
    ...quietIf({ 'often-harmless': !isCertainFault(reason) }),
  };
}

function commonFinding(first: ReportedMachine, { affected, machines }: CommonFault): FindingDraft {
  const ofFirst = machineFinding(first, '');
  const { cause, about, severity, since } = ofFirst;
  const type = typeOf(first);
  const phrase = `reports ${type} on ${machines}`;
  return {
    subject: { type: 'network', nodes: [], name: 'Kubernetes' },
    about,
    cause,
    id: `${cause}:${type}:${first.scope}`,
    severity,
    text: `Kubernetes ${phrase}`,
    statement: statementOfCondition(type, machines),
    phrases: [phrase, phrase],
    since,
    ...quietOf(ofFirst),
    evidence: { condition: type, affected, machines: first.scopeSize },
  };
}

function statementOfCondition(type: string, place: string): Statement {
  const condition = `${type} on ${place}`;
  return {
    subject: 'Kubernetes',
    present: `reports ${condition}`,
    past: `reported ${condition}`,
    end: `no longer reports ${condition}`,
  };
}
