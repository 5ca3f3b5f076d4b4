/**
 * A check that somebody has typed replaces the entrance of the same target. A check of a site's public name takes another
 * way than the entrance does, so that entrance stays as the check's inner probe (inner-probes.ts).
 */
import { hostName, isLoopbackName } from '@starling/contract';
import { hostScope } from '../../records/entrances/record.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { currentViewOf } from '../../core/findings/finder.ts';
import { isSelected } from '../../core/policy/selector.ts';
import type { Declaration } from '../../records/entrances/declaration.ts';
import { hostingNodeOf } from '../checks/findings.ts';
import { innerNameOf } from './inner-probes.ts';

/** Returns a test for the entrances whose target, or whose name, a check of the policy has. */
export function replacementTest(
  { policy, network, self }: Needs<'policy' | 'network' | 'self'>,
  scope: string,
): (declaration: Declaration) => boolean {
  const checks = policy()?.checks ?? [];
  const view = checks.length > 0 && scope === hostScope ? currentViewOf(network) : null;
  const taken = new Set(checks.map(({ name }) => name));
  for (const check of checks.filter(({ target }) => target.protocol.startsWith('http'))) {
    const { host, port, path } = check.target;
    taken.add(`${hostName(check.headers?.['host']) ?? host} ${path}`);
    if (
      view !== null &&
      ((check.isOnEachNode &&
        isLoopbackName(host) &&
        isSelected(check.on, { name: self.name, labels: self.labels() })) ||
        hostingNodeOf(check, view)?.id === self.id)
    )
      taken.add(`port ${port}`);
  }
  const innerNames = new Set(checks.map(innerNameOf));
  return ({ name, hostName: site, path, ports }) =>
    taken.has(name) ||
    (!innerNames.has(name) && taken.has(site === null ? `port ${ports.http ?? ports.https}` : `${site} ${path}`));
}
