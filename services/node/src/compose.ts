/**
 * Starts the services of a node, and stops them in reverse. `wiring/` connects each service.
 *
 *   Service    Interface      Gets                                          Gives
 *   transport  `Member`       dial, send and close, from the engine         connections and messages, to the engine
 *   engine     `Member`       commands: `member.submit`, and `sample`       events: records, members, peers, questions
 *   telemetry  `view`         every event                                   samples, and the commands of its features
 *   plug-in    `NodeMode`     every event after the view, and each reading  records and other commands, findings, handlers
 *   API        `ApiOptions`   the view, the findings and the handlers       commands: somebody watches; forget a member
 *
 * Transport and engine make up the `Member`. The member is created early, so that the other services can submit
 * commands. The member starts last, when all services listen to its events. The member stops first, because closing the
 * API waits for its clients, which could delay the farewell: the record that tells the peers that this node leaves.
 */
import { readFileSync } from 'node:fs';
import { openFiles, openSystemHost, withOwnAddress } from '@starling/telemetry/machine';
import { formatHostPort, type Workload } from '@starling/runtime';
import { createRandom, openIdentity, readSeeds, StateFile, systemClock, systemScheduler } from '@starling/network';
import { Checkpoints, type NodeMode, RunningFeatures, type RunningMode } from '@starling/telemetry/feature';
import { blockFilesIn } from './block-files.ts';
import { loadFullNode } from './modes.ts';
import type { Settings } from './own-settings.ts';
import { signOutsFeature } from './sign-outs.ts';
import { telemetryOnlyMode } from './telemetry-only.ts';
import { UnsavedFiles } from './unsaved-files.ts';
import { openApi } from './wiring/api.ts';
import type { NodeBase } from './wiring/base.ts';
import type { ProcessContext } from './wiring/resources.ts';
import { createGossip } from './wiring/gossip.ts';
import { openKubernetesApi, readNodeLabels } from './wiring/kubernetes.ts';
import { startMeasuring } from './wiring/measuring.ts';
import { MetricsEndpoint } from './wiring/metrics-endpoint.ts';
import { type Platform, systemPlatform } from './wiring/platform.ts';

export interface RunningNode {
  /** Tells the peers that this node leaves, then stops everything. */
  stop(): Promise<void>;
}

/**
 * Network sizes above which a node has so much work that V8's compilers are worth their memory. `joining` applies while
 * the node catches up with the records of its peers, and `joined` afterwards.
 */
const maxNodesOfLittleWork = { joining: 100, joined: 500 } as const;

function expectedWorkload(nodeCount: number, isCatchingUp: boolean): Workload {
  if (isCatchingUp) return nodeCount > maxNodesOfLittleWork.joining ? 'busy' : 'little';
  return nodeCount > maxNodesOfLittleWork.joined ? 'steady' : 'little';
}

const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')) as {
  version: string;
};

/** Resolves when the node runs. Until then, the node passes its liveness probe, but is not ready. @throws StartError */
export async function composeNode(
  settings: Settings,
  context: ProcessContext,
  platform: Platform = systemPlatform,
): Promise<RunningNode> {
  let isIncarnationUnsaved = false;
  const identity = await openIdentity(settings.dataDir, (error) => {
    isIncarnationUnsaved = error !== null;
    if (error === null) context.log.info('The data directory can be written again');
    else context.log.warn(`The node runs, but cannot save its incarnation: ${error.message}`);
  });
  try {
    const full = settings.isTelemetryOnly ? null : await loadFullNode();
    const clock = systemClock;
    const kubernetesApi = await openKubernetesApi(settings);
    const mode = (await full?.openMode(version, kubernetesApi?.client ?? null)) ?? telemetryOnlyMode;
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
      platform,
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
  // If a start fails, `await using` stops the parts that have already started.
  await using stack = new AsyncDisposableStack();
  const unsaved = new UnsavedFiles(base.scheduler, base.otherUnsavedFiles);
  const blockStorage = unsaved.watchBlocks(base.blockStorage);
  const checkpoints = await Checkpoints.open(blockStorage, base.scheduler, (err) =>
    base.log.error({ err }, 'Some measurements cannot be saved; a crash would lose them'),
  );
  stack.defer(() => checkpoints.close());
  const storage = checkpoints.cover(unsaved.watch(base.storage));
  await startServices({ ...base, storage, blockStorage }, mode, unsaved, stack);
  const running = stack.move();
  return { stop: () => running.disposeAsync() };
}

async function startServices(
  base: NodeBase,
  mode: NodeMode,
  unsaved: UnsavedFiles,
  stack: AsyncDisposableStack,
): Promise<void> {
  const { settings, identity, platform, log } = base;
  // Validate the seeds now, so that a mistake ends the start before the node waits for its certificate.
  readSeeds(settings);
  const endpoint = new MetricsEndpoint(base, mode.kinds);
  const metricsPort = await endpoint.open();
  stack.defer(() => metricsPort.close());

  const certificates = await platform.openCertificates(base, (reason) => (endpoint.requestWaitsFor = reason));
  const labels = await readNodeLabels(base);
  const prepared = await mode.prepare?.(base, stack);

  // Telemetry measures the machine.
  const features = new RunningFeatures({ signOuts: signOutsFeature });
  const measuring = startMeasuring({ ...base, ...prepared }, labels, features, unsaved, {
    idsWithCondition: (): string[] => view.ownConditions().flatMap(({ metric }) => metric ?? []),
    requestSnapshot: (): void => member.submit({ type: 'snapshot-wanted' }),
  });
  stack.defer(() => measuring.stop());

  // Create the transport and the engine, whose events build the view. The features may cause events while they start,
  // so `onEvent` can run while `runningMode` is still null.
  let runningMode: RunningMode | null = null;
  let isCatchingUp = false;
  const { member, view, kubernetes } = createGossip(base, {
    kinds: mode.kinds,
    certificates,
    labels: labels(),
    sample: (nextInMs) => measuring.sampler.sample(nextInMs),
    userMetrics: measuring.snapshot,
    onMessageCounted: (event) => endpoint.metrics.onEvent(event),
    onEvent: (event, now) => {
      if (event.type === 'catch-up-changed') isCatchingUp = event.isActive;
      base.onWork?.(now.monotonicMs, expectedWorkload(view.nodeCount(), isCatchingUp));
      endpoint.metrics.onEvent(event);
      features.onEvent(event, now);
      runningMode?.onEvent?.(event, now);
    },
  });
  stack.defer(() => kubernetes?.stop());

  // Start the features of telemetry and of the plug-in.
  const { registry } = endpoint.metrics;
  runningMode = await mode.start(base, features, { member, view, labels, certificates, registry }, stack);
  const { findingExporter, checks } = runningMode;

  const api = await openApi(base, { member, view, certificates, handlers: features.handlers, unsaved }, runningMode);
  stack.defer(() => api.close());
  endpoint.serve({
    view,
    findingExporter,
    certificates,
    member,
    api,
    measuring,
    features,
    checks: () => checks?.() ?? [],
  });

  await member.start(() => api.reload());
  stack.defer(() => member.stop());
  stack.defer(platform.watchRetirementRequest(base, () => member.submit({ type: 'retirement-planned' })));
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
