/** The order in which the parts of a node start. They stop in the opposite order. `wiring/` connects each part. */
import { readFileSync } from 'node:fs';
import { openFiles } from '@starling/telemetry/machine/files';
import { openSystemHost } from '@starling/telemetry/machine/system-host';
import { withOwnAddress } from '@starling/telemetry/machine/own-address';
import { formatHostPort, type Workload } from '@starling/runtime';
import {
  createRandom,
  openIdentity,
  readSeeds,
  StateFile,
  systemClock,
  systemScheduler,
  withListenErrors,
} from '@starling/network';
import { Checkpoints } from '@starling/telemetry/saving/checkpoints';
import { blockFilesIn } from './block-files.ts';
import type { Settings } from './own-settings.ts';
import { telemetryOnlyMode } from './telemetry-only.ts';
import { UnsavedFiles } from './unsaved-files.ts';
import type { NodeBase } from './wiring/base.ts';
import type { ProcessContext } from './wiring/resources.ts';
import { RunningFeatures } from './wiring/features.ts';
import { createGossip } from './wiring/gossip.ts';
import { openKubernetesApi, readNodeLabels } from './wiring/kubernetes.ts';
import { startMeasuring } from './wiring/measuring.ts';
import { MetricsEndpoint } from './wiring/metrics-endpoint.ts';
import type { NodeMode, OnStop, RunningMode } from './wiring/mode.ts';
import { systemPlatform } from './wiring/platform.ts';

export interface RunningNode {
  /** Tells the peers that this node leaves, then stops everything. */
  stop(): Promise<void>;
}

type Stop = () => Promise<void> | void;

/** In a larger network, a node has so much work that V8's compilers are worth their memory. */
const maxNodesOfLittleWork = { joining: 100, joined: 500 } as const;

function expectedWorkload(nodeCount: number, isCatchingUp: boolean): Workload {
  if (isCatchingUp) return nodeCount > maxNodesOfLittleWork.joining ? 'busy' : 'little';
  return nodeCount > maxNodesOfLittleWork.joined ? 'steady' : 'little';
}

const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')) as {
  version: string;
};

/** Resolves when the node runs. Until then it is live, but not ready. @throws StartError */
export async function composeNode(settings: Settings, context: ProcessContext): Promise<RunningNode> {
  let isIncarnationUnsaved = false;
  const identity = await openIdentity(settings.dataDir, (error) => {
    isIncarnationUnsaved = error !== null;
    if (error === null) context.log.info('The data directory can be written again');
    else context.log.warn(`The node runs, but cannot save its incarnation: ${error.message}`);
  });
  try {
    const monitor = settings.isTelemetryOnly ? null : await import('./monitor/monitor.ts');
    const clock = systemClock;
    const kubernetesApi = await openKubernetesApi(settings);
    const mode = (await monitor?.openMonitorMode(version, kubernetesApi)) ?? telemetryOnlyMode;
    const scheduler = systemScheduler;
    const { hostRoot, ownAddress } = settings.telemetry;
    const host = ownAddress === null ? openSystemHost() : withOwnAddress(openSystemHost(), ownAddress);
    const base: NodeBase = {
      ...context,
      settings,
      version,
      identity,
      clock,
      scheduler,
      machine: openFiles({ host, root: hostRoot, clock, scheduler }),
      random: createRandom(),
      storage: (file) => new StateFile({ ...file, dataDir: settings.dataDir, log: context.log }),
      blockStorage: blockFilesIn(settings.dataDir),
      otherUnsavedFiles: () => (isIncarnationUnsaved ? ['incarnation'] : []),
      platform: systemPlatform,
      kubernetesApi,
    };
    const node = await startNode(base, mode);
    return { stop: () => node.stop().then(identity.release) };
  } catch (error) {
    await identity.release();
    throw error;
  }
}

/** Starts all parts of a node on the given base. The virtual fleet calls this function too. @throws StartError */
export async function startNode(base: NodeBase, mode: NodeMode): Promise<RunningNode> {
  const running: Stop[] = [];
  const stop = async (): Promise<void> => {
    for (const stopOne of running.splice(0).reverse()) await stopOne();
  };
  try {
    const unsaved = new UnsavedFiles(base.scheduler, base.otherUnsavedFiles);
    const blockStorage = unsaved.watchBlocks(base.blockStorage);
    const checkpoints = await Checkpoints.open(blockStorage, base.scheduler, (err) =>
      base.log.error({ err }, 'Some measurements cannot be saved; a crash would lose them'),
    );
    running.push(() => checkpoints.close());
    const storage = checkpoints.cover(unsaved.watch(base.storage));
    await startParts({ ...base, storage, blockStorage }, mode, unsaved, (stopOne) => running.push(stopOne));
    return { stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function startParts(base: NodeBase, mode: NodeMode, unsaved: UnsavedFiles, onStop: OnStop): Promise<void> {
  const { settings, identity, version, clock, platform, log } = base;
  // A mistake in the seeds ends the start before the node waits for its certificate.
  readSeeds(settings);
  const endpoint = new MetricsEndpoint(base, mode.kinds);
  const metricsPort = await endpoint.open();
  onStop(() => metricsPort.close());

  const certificates = await platform.openCertificates(base, (reason) => (endpoint.requestWaitsFor = reason));
  const labels = await readNodeLabels(base);
  const prepared = await mode.prepare?.(base, onStop);
  const features = new RunningFeatures();
  const measuring = startMeasuring({ ...base, ...prepared }, labels, features, unsaved, (): string[] =>
    view.ownConditions().flatMap(({ metric }) => metric ?? []),
  );
  onStop(() => measuring.stop());

  // The features may cause events while they start.
  let runningMode: RunningMode | null = null;
  let isCatchingUp = false;
  const { member, view, kubernetes } = createGossip(base, {
    kinds: mode.kinds,
    certificates,
    labels: labels(),
    sample: (nextInMs) => measuring.sampler.sample(nextInMs),
    onMessageCounted: (event) => endpoint.metrics.onEvent(event),
    onEvent: (event, now) => {
      if (event.type === 'catch-up-changed') isCatchingUp = event.isActive;
      base.onWork?.(now.monotonicMs, expectedWorkload(view.nodeCount(), isCatchingUp));
      endpoint.metrics.onEvent(event);
      features.onEvent(event, now);
      runningMode?.onEvent?.(event, now);
    },
  });
  onStop(() => kubernetes?.stop());

  const { registry } = endpoint.metrics;
  runningMode = await mode.start(base, features, { member, view, labels, certificates, registry }, onStop);
  const { findings, monitorHandlers, checks } = runningMode;

  const api = await withListenErrors('STARLING_API_LISTEN', settings.api.listen, () =>
    platform.startApi({
      view,
      findings,
      handlers: features.handlers,
      monitorHandlers,
      dismiss: (nodes, areRunning) => member.submit({ type: 'members-dismissed', nodes, areRunning, isUrgent: true }),
      unsavedAmong: (names) => unsaved.among(names),
      onViewed: (node) => member.submit({ type: 'node-watched', node }),
      onRead: () => member.submit({ type: 'network-watched' }),
      showsConnectionsToMembers: settings.api.connectionsForMembers,
      allowsActionsOfMembers: settings.api.actionsForMembers,
      revoked: member.revoked,
      listen: settings.api.listen,
      tls: () => (settings.api.plaintext ? null : certificates.current()),
      cluster: settings.cluster,
      version,
      clock,
      log,
    }),
  );
  onStop(() => api.close());
  endpoint.serve({
    view,
    findings,
    certificates,
    member,
    api,
    measuring,
    checks: () => checks?.() ?? [],
  });

  // The member starts last and stops first, so that nothing delays its leave messages.
  await member.start(() => api.reload());
  onStop(() => member.stop());
  onStop(platform.watchRetirementRequest(base, () => member.submit({ type: 'retirement-planned' })));
  log.info(
    {
      node: identity.nodeId,
      incarnation: identity.incarnation,
      gossip: formatHostPort(settings.listen),
      api: formatHostPort(api.address),
      metrics: formatHostPort(metricsPort.address),
      certificate: certificates.current().uri,
    },
    'Node started',
  );
}
