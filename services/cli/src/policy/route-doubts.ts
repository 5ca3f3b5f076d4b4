/** Finds the routes of a policy that would not do what their author means. */
import type { ReceiversResponse } from '@starling/contract';
import { isCatchAll, type Policy } from '@starling/features/policy';
import { suggestName } from '@starling/runtime';

export function doubtsAboutRoutes(
  { routes, checks }: Pick<Policy, 'routes' | 'checks'>,
  { receivers }: Pick<ReceiversResponse, 'receivers'>,
): string[] {
  if (routes.length === 0) return [];
  const known = receivers.filter(({ senders }) => senders.length > 0).map(({ name }) => name);
  const routed = [...new Set(routes.map(({ receiver }) => receiver))];
  const doubts = routed
    .filter((name) => !known.includes(name))
    .map(
      (name) =>
        `route ${name}: no sender has a receiver of this name${suggestName(name, known) || `. Write ${name}= before its address`}`,
    );
  for (const route of routes)
    for (const name of route.checks.filter((name) => !checks.some((check) => check.name === name)))
      doubts.push(`route ${route.receiver}: the policy has no check ${name}`);
  const getsAllCritical = (name: string): boolean =>
    !routed.includes(name) || routes.some((route) => route.receiver === name && isCatchAll(route));
  if (!known.some(getsAllCritical))
    doubts.push(
      'routes: nobody gets a critical incident that matches no route. Give one receiver the route { "severity": "critical" }',
    );
  return doubts;
}
