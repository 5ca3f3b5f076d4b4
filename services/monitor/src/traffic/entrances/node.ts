/**
 * Finds the entrances: the addresses at which the owner has already declared that visitors arrive by HTTP
 * (docs/monitor/sites.md). Without entrances, Starling learns of harm only if somebody has typed a check.
 *
 *     cluster.ts     each host and backend of an Ingress, HTTPRoute or IngressRoute, requested through its controller
 *     machine.ts     the sites of nginx, Apache and Caddy (servers/), and the web ports and router labels of containers
 *
 * An entrance is a name and a path at a router. A node requests it as a visitor would (entrance-request.ts), judges the answer
 * against its past (entrance-past.ts), and treats it as a check that nobody has typed (own-entrances.ts). A declared site
 * that gets no entrance is listed with its reason, and is a loss if it was watched before (site-losses.ts).
 * A host asks at its own address (vantage.ts), also for the further names of a site (variants.ts), and its peers confirm that
 * its ports can be reached from outside (port-confirmer.ts).
 *
 *     shop.example/api: down from 3 of 3 machines: HTTP status 502
 *
 * A declaration is foreign input. It can choose the header `Host` and the path, but the address always comes from the
 * machine's own interfaces, or from a Service that selects pods or that a Gateway owns.
 */
import type { ValidSettingValues } from '@starling/runtime';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import type { EntranceSource, ExpectedPort } from '../../records/entrances/declaration.ts';
import { daemonSetSettings, workloadSettings } from '../../platform/kubernetes/settings.ts';
import { consumerSettings } from '@starling/telemetry/machine';
import { expectationSettings, watchedParts } from '../../machine/settings.ts';
import { choiceSettings } from './choices.ts';
import { ClusterEntrances } from './cluster.ts';
import { MachineEntrances } from './machine.ts';

export const sourceSettings = {
  ...daemonSetSettings,
  ...workloadSettings,
  ...expectationSettings,
  ...consumerSettings,
  ...choiceSettings,
} as const;

/** Returns the source of this node's entrances, or null if the node can see none. */
export function openEntranceSource(
  context: FeatureContext<ValidSettingValues<typeof sourceSettings>> & Needs<'probes'>,
  findExpectedPort: (port: number) => ExpectedPort | undefined,
): EntranceSource | null {
  const { daemonSet, workloads, workloadNamespaces, expectations } = context.settings;
  const { machine } = context;
  const cluster = daemonSet === null || workloads === 'off' ? null : machine.cluster(daemonSet);
  if (cluster !== null) return new ClusterEntrances(context, cluster, workloadNamespaces);
  const isOwnMachine = watchedParts(expectations, machine).network && machine.host.system.ownAddress === undefined;
  return isOwnMachine ? new MachineEntrances(context, findExpectedPort) : null;
}
