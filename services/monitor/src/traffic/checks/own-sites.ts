/** Decides which sites are down whenever the machine of this node is off. */
import { isLoopbackName } from '@starling/contract';
import type { FinderView } from '../../core/findings/finder.ts';
import { hostingNodeOf } from './findings.ts';
import type { CheckVerdict } from './verdicts.ts';

export function isServedOnlyHere({ check, places }: CheckVerdict, view: FinderView): boolean {
  const self = view.asOf.node;
  const { entrance, target } = check;
  if (entrance !== undefined) return !entrance.isOfCluster && entrance.probers.size === 1 && entrance.probers.has(self);
  if (isLoopbackName(target.host)) return places.length === 1 && places[0]?.node.id === self;
  return hostingNodeOf(check, view)?.id === self;
}
