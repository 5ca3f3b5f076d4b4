/**
 * Learns which services talk to which, and reports a path that worked and now fails (docs/monitor/machines.md). No
 * configuration and no root access are needed.
 *
 * Once a minute, the node reads the TCP sockets of its host, containers or pods (learner.ts). A server that programs use regularly becomes an
 * edge (edges.ts), which the node publishes by node id and port, never by address (addresses.ts). The edges feed the graph
 * by which findings are grouped under their cause (graph.ts). When attempts on an edge keep failing, every node compares
 * the server's clients (targets.ts):
 *
 *     app-1 and app-2 cannot reach port 6379 (redis-server) on db-1; search-1 can, so the fault is on the path
 *
 * A service behind a Unix socket has no visible clients, so it is a possible need of its machine's ports (local-needs.ts).
 * A server also judges its own ports by what their clients need (ports.ts), and the ledger of ports reports the result.
 */
import { readOneOf, setting } from '@starling/runtime';
import { noteBlindSpot } from '@starling/telemetry/records';
import { settingNames } from '../../manifest.ts';
import type { Feature, FeatureContext, RunningFeature } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { namespaceFilter } from '../../platform/kubernetes/selection.ts';
import { daemonSetSettings, workloadSettings } from '../../platform/kubernetes/settings.ts';
import { consumerSettings } from '@starling/telemetry/machine';
import { publishesNames } from '../../machine/settings.ts';
import { probeSettings } from '../../platform/probes/settings.ts';
import { learnAboutContainers } from './containers/node.ts';
import { dependencyFindings } from './findings.ts';
import { dependencyGraph } from './graph.ts';
import { HostEnds } from './host-ends.ts';
import { endedLocalServices } from './local-needs.ts';
import { LocalServices } from './local-services.ts';
import { learnPodEdges } from './pods.ts';
import { dependenciesFile } from './stored.ts';
import { Watcher } from './watcher.ts';
import { derived } from '../../platform/derived.ts';

const settings = {
  dependencies: setting(
    settingNames.dependencies,
    'auto',
    readOneOf('auto', 'true', 'false'),
    'Learns from the sockets of this machine which ports of which nodes its programs use (docs/monitor/machines.md). Every member can read these edges, which have no addresses. With `auto`, a node in a Kubernetes pod instead learns which Services the workloads of its machine use, if it has `HOST_ROOT` and `WORKLOADS`.',
  ),
  ...consumerSettings,
  ...daemonSetSettings,
  ...probeSettings,
  ...workloadSettings,
} as const;

export const dependenciesFeature: Feature<typeof settings, Needs<'lookForCause' | 'probes' | 'dial'>> = {
  settings,
  start: async (context): Promise<RunningFeature> => {
    const { machine, self } = context;
    const { dependencies, consumers } = context.settings;
    const { type, container } = machine.host.system;
    // A node that does not learn still shows what the other nodes have learned.
    const reading: RunningFeature = {
      findings: derived((view) => [...dependencyFindings(view), ...endedLocalServices(view)]),
      graph: dependencyGraph,
    };
    if (dependencies === 'false')
      noteBlindSpot(context, 'failing calls between services', 'STARLING_DEPENDENCIES=false', 'switched-off');
    if (type !== 'Linux' || dependencies === 'false') return reading;
    const { workloads, workloadNamespaces, daemonSet } = context.settings;
    if (dependencies === 'auto' && workloads !== 'off' && publishesNames('auto', machine))
      return { ...reading, ...(await learnPodEdges(context, namespaceFilter(workloadNamespaces), daemonSet)) };
    if (dependencies === 'auto' && container === 'pod') return reading;
    const showsNames = publishesNames(consumers, machine);
    const ends = await restoreHostEnds(context, showsNames);
    const watcher = new Watcher(context, ends, showsNames);
    const containers = showsNames ? await learnAboutContainers(context, ends.containers, watcher) : null;
    const hasOwnUnits = showsNames && machine.root === '' && machine.host.system.ownAddress === undefined;
    const localServices = hasOwnUnits ? new LocalServices(context, ends.edges) : null;
    return {
      ...reading,
      onEvent: (event) => ends.onEvent(event),
      lookForCause: (subjects) => {
        if (subjects.some(({ node }) => node === self.id)) {
          watcher.lookForCause();
          localServices?.scanSoon();
        }
        for (const { type, name } of subjects) if (type === 'unit') containers?.lookForCause(name);
      },
    };
  },
};

async function restoreHostEnds(
  context: FeatureContext<{ readonly probes: boolean }> & Needs<'probes' | 'dial'>,
  showsNames: boolean,
): Promise<HostEnds> {
  const saved = await context.state(dependenciesFile);
  const { edges = [], closedPorts = [], hungPorts = [] } = saved.loaded ?? {};
  const ends = new HostEnds(context, edges, context.settings.probes ? context.probes : null);
  const shown = closedPorts.map(({ port, owner }) => ({ port, owner: showsNames ? owner : '' }));
  ends.ports.restore(shown, context.clock.now().monotonicMs, hungPorts);
  saved.track(() => {
    const { closed, hung } = ends.ports;
    return { edges: ends.edges.save(), closedPorts: closed, ...(hung.length > 0 && { hungPorts: hung }) };
  });
  return ends;
}
