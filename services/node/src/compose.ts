/** The order in which the parts of a node start. They stop in the opposite order. `wiring/` connects each part. */
import { readFileSync } from 'node:fs';
import {
  nodeFeatures,
  openMachine,
  openReceiverClient,
  openSystemHost,
  openSystemProbes,
  TimerScheduler,
} from '@starling/features/node';
import { formatHostPort, parseSeeds, type Seed } from '@starling/runtime';
import { startApi } from './api/api.js';
import { createRandom, startSystemTimer, systemClock as clock } from './clock.js';
import { DeprecatedFields } from './api/deprecated-fields.js';
import { StartError, withListenErrors } from './errors.js';
import { Findings } from './findings.js';
import { openIdentity } from './identity/identity.js';
import { IncidentKeeper } from './incident-keeper.js';
import { watchRetirementRequest } from './retirement.js';
import type { Settings } from './settings.js';
import { StateFile } from './state-file.js';
import type { NodeBase, ProcessContext } from './wiring/base.js';
import { openCertificates, publishTrust, startCertificateRenewal } from './wiring/certificates.js';
import { RunningFeatures } from './wiring/features.js';
import { createGossip } from './wiring/gossip.js';
import { openKubernetesApi, readNodeLabels } from './wiring/kubernetes.js';
import { startMeasuring } from './wiring/measuring.js';
import { MetricsEndpoint } from './wiring/metrics-endpoint.js';

export interface RunningNode {
  /** Tells the peers that this node leaves, then stops everything, in less than 5 s. */
  stop(): Promise<void>;
}

type Stop = () => Promise<void> | void;

const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')) as {
  version: string;
};

/** Resolves when the node runs. Until then it is live, but not ready. @throws StartError */
export async function composeNode(settings: Settings, context: ProcessContext): Promise<RunningNode> {
  const seeds = parseSeeds(settings.seeds);
  if (!seeds.ok) throw new StartError(`STARLING_SEEDS: ${seeds.reason}`);
  const running: Stop[] = [];
  const stop = async () => {
    for (const stopOne of running.splice(0).reverse()) await stopOne();
  };
  try {
    const identity = await openIdentity(settings.dataDir, (error) =>
      error === null
        ? context.log.info('The data directory can be written again')
        : context.log.warn(`The node runs, but cannot save its incarnation: ${error.message}`),
    );
    running.push(identity.release);
    const kubernetesApi = await openKubernetesApi(settings);
    const scheduler = new TimerScheduler(clock, startSystemTimer);
    const base: NodeBase = {
      ...context,
      settings,
      version,
      identity,
      clock,
      scheduler,
      machine: openMachine({ host: openSystemHost(), root: settings.telemetry.hostRoot, clock, scheduler }),
      probes: openSystemProbes(version),
      random: createRandom(),
      storage: (file) => new StateFile({ ...file, dataDir: settings.dataDir, log: context.log }),
      openReceiverTransport: openReceiverClient,
      kubernetesApi,
    };
    await startParts(base, seeds.value, (stopOne) => running.push(stopOne));
    return { stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function startParts(base: NodeBase, seeds: readonly Seed[], onStop: (stop: Stop) => void): Promise<void> {
  const { settings, identity, log } = base;
  const endpoint = new MetricsEndpoint(base);
  const metricsPort = await endpoint.open();
  onStop(() => metricsPort.close());

  const certificates = await openCertificates(base, (reason) => (endpoint.requestWaitsFor = reason));
  const labels = await readNodeLabels(base);
  const features = new RunningFeatures();
  const measuring = startMeasuring(
    base,
    labels,
    features,
    (): string[] => view.self().conditions?.flatMap(({ metric }) => metric ?? []) ?? [],
  );
  onStop(() => measuring.stop());

  const { engine, driver, view, revoked, memory, kubernetes } = createGossip(base, {
    certificates,
    labels: labels(),
    seeds,
    sample: (nextInMs) => measuring.sampler.sample(nextInMs),
    onEvent: (event, now) => {
      base.onWork?.(now.monotonicMs);
      endpoint.metrics.onEvent(event);
      features.onEvent(event, now);
      if (event.type === 'views-compared') incidents.tick(now);
    },
  });
  onStop(() => kubernetes?.stop());

  const findings = new Findings(view);
  const incidents = new IncidentKeeper({ findings, view, storage: base.storage });
  await incidents.start();
  onStop(() => incidents.stop(clock.now()));
  onStop(() => features.stop());
  const { registry } = endpoint.metrics;
  await features.start(nodeFeatures, base, {
    labels,
    engine,
    driver,
    view,
    memory,
    revoked,
    certificates,
    findings,
    registry,
  });

  const deprecated = settings.deprecatedFields ? new DeprecatedFields(view, clock) : undefined;
  onStop(() => deprecated?.close());
  const api = await withListenErrors('STARLING_API_LISTEN', settings.api.listen, () =>
    startApi({
      view,
      findings,
      handlers: features.handlers,
      deprecated,
      dismiss: (ids) => memory.dismiss(ids),
      onViewed: (node) => driver.feed({ type: 'node-watched', node }),
      onRead: () => driver.feed({ type: 'network-watched' }),
      showsConnectionsToMembers: settings.api.connectionsForMembers,
      allowsActionsOfMembers: settings.api.actionsForMembers,
      revoked,
      listen: settings.api.listen,
      tls: () => (settings.api.plaintext ? null : certificates.current()),
      cluster: settings.cluster,
      version,
      clock,
      log,
    }),
  );
  onStop(() => api.close());
  endpoint.serve({ view, findings, certificates, engine, driver, api, deprecated, measuring });

  await memory.start();
  // The driver starts last and stops first, so that nothing delays its leave messages.
  await driver.start();
  onStop(() => memory.stop());
  onStop(() => driver.stop());
  publishTrust(driver, certificates.current());
  onStop(startCertificateRenewal(base, { certificates, engine, driver, api }));
  onStop(watchRetirementRequest(base, () => driver.retireWithFarewell()));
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
