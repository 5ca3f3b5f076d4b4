/** Decides the end of an alert about a whole service (rules/services/findings.ts), which belongs to no single node. */
import { isExpected, isProgram, type NodeStatus, printable } from '@starling/contract';
import { factsOf, type Finding } from '@starling/monitor/api';
import type { FinderView } from '../findings/finder.ts';
import { serviceAdoptionsOf, serviceKeyOf } from '../rules/programs/adoptions.ts';
import { withdrawalOf, withdrawalsKind } from '../rules/withdrawals.ts';
import type { Verdict } from './problem.ts';

/** Says how the finding about a service has ended, unless the service has recovered. */
export function endOfServiceAlert(vanished: Finding, view: FinderView): Verdict | undefined {
  const { ofService } = factsOf(vanished);
  if (ofService === undefined) return undefined;
  const machines = view.nodes.filter((node) => !isProgram(node) && vanished.subject.nodes.includes(node.id));
  const mayStillFire = (node: NodeStatus): boolean =>
    isExpected(node) &&
    (node.conditions ?? []).some(({ id }) => [vanished.id, 'more-conditions'].includes(printable(id)));
  if (machines.some(mayStillFire)) return { state: 'unknown' };
  const withdrawal = withdrawalOf(vanished.id, [
    ...(serviceAdoptionsOf(view).get(serviceKeyOf(ofService))?.entry.withdrawals ?? []),
    ...machines.flatMap(({ id }) => view.record(withdrawalsKind, id) ?? []),
  ]);
  return withdrawal && { state: 'ended', outcome: 'withdrawn', withdrawal };
}
