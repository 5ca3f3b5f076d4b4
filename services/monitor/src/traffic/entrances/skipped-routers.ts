/** Lists the parts of the visitors' way that no request takes. A fault of such a part stays unseen. */
import type { RouteSnapshot } from '../../platform/kubernetes/routes.ts';
import type { Declaration } from '../../records/entrances/declaration.ts';
import type { UnwatchedSite } from '../../records/entrances/record.ts';
import { entranceNameOf } from './names.ts';
import type { Claim } from './route-table.ts';

/** Returns each router once, however many sites it serves. */
export function skippedRouters(requested: readonly (readonly [Claim, Declaration])[]): UnwatchedSite[] {
  const gaps = new Map<string, UnwatchedSite>();
  const add = (router: string, declaredBy: string, reason: UnwatchedSite['reason']): void => {
    if (!gaps.has(router)) gaps.set(router, { name: entranceNameOf(router, '/'), declaredBy, reason });
  };
  for (const [{ unknownRouters = [] }, { declaredBy }] of requested)
    for (const router of unknownRouters) add(router, declaredBy, 'router-unknown');
  for (const [, { name, declaredBy, skipsController }] of requested)
    if (skipsController === true) add(`the router of ${name}`, declaredBy, 'router-shared');
  return [...gaps.values()];
}

/** A kind whose right is missing is a blind spot of the node instead (cluster.ts). */
export function unreadKindGaps({ unreadKinds = [] }: RouteSnapshot): UnwatchedSite[] {
  return unreadKinds.flatMap(({ kind, group, isForbidden }): UnwatchedSite | [] =>
    isForbidden ? [] : { name: `the sites of each ${kind}`, declaredBy: group, reason: 'unread-kind' },
  );
}
