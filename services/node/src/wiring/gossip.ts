/** The engine, the driver that runs it, and the view that its events build. */
import { recordKinds, type SeedList } from '@starling/features';
import { longKinds } from '@starling/features/node';
import {
  createEngine,
  descriptorError,
  type Engine,
  type EngineEvent,
  kinds,
  type Now,
  protocolCapabilities,
} from '@starling/gossip';
import { AddressMemory, type Seed } from '@starling/runtime';
import {
  AdvertisedAddress,
  Driver,
  type DriverOptions,
  memoryFile,
  NetworkMemory,
  openDiscovery,
  PeerAddresses,
  peerAddressesFile,
  RevocationFilter,
  seedAddressesFile,
  zlibCompression,
} from '@starling/network';
import { type CertificateSource, clusterTagOf } from '../certificates/certificates.js';
import { StartError } from '../errors.js';
import type { Kubernetes } from '../kubernetes/kubernetes.js';
import { EventLog, logKeyUse } from '../metrics/event-log.js';
import { IsolationLog } from '../metrics/isolation-log.js';
import type { Settings } from '../settings.js';
import { NetworkState } from '../view/network-state.js';
import type { NodeBase } from './base.js';
import { startKubernetes } from './kubernetes.js';

export interface GossipOptions {
  readonly certificates: CertificateSource;
  readonly labels: Settings['labels'];
  readonly seeds: readonly Seed[];
  readonly sample: DriverOptions['sample'];
  /** Gets the most frequent event, which concerns only the metrics and the log. */
  readonly onMessageCounted: (event: EngineEvent) => void;
  /** Called for every other event of the engine, after the view has applied it. */
  readonly onEvent: (event: EngineEvent, now: Now) => void;
}

export interface Gossip {
  readonly engine: Engine;
  /** The driver has not started yet. */
  readonly driver: Driver;
  readonly view: NetworkState;
  readonly memory: NetworkMemory;
  /** Hands the stored addresses of recent peers to the engine. Resolves to the function that saves them at the stop. */
  readonly restorePeers: () => Promise<() => Promise<void>>;
  readonly setSeeds: (list: SeedList) => void;
  readonly revoked: RevocationFilter;
  readonly kubernetes: Kubernetes | null;
}

export function createGossip(base: NodeBase, options: GossipOptions): Gossip {
  const { settings, identity, clock, random, log } = base;
  const engine = createNodeEngine(base, options);
  const view: NetworkState = new NetworkState({
    self: identity.nodeId,
    name: settings.name,
    firstStartedAtMs: identity.keyCreatedAtMs,
    clock,
    sampleIntervalMs: () => engine.sampleIntervalMs(),
    bundlesOf: (id) => engine.shownBundlesOf(id),
    peerStatistics: (connection) => driver.transport?.statistics(connection) ?? null,
    areSeedsUnresolved: () => discovery.hasSeeds() && driver.discovered.size === 0,
    lacksRunningSeed: () => discovery.hasSeeds() && !engine.hasRunningSeed(),
    areSeedsRunningNodes: base.machine.host.system.container === 'pod' || base.kubernetesApi !== null,
    absenceOf: (podUid) => kubernetes?.absenceOf(podUid) ?? null,
    onClockChanged: (node, offsetSeconds) => {
      const clockOwner = node === identity.nodeId ? 'this node' : 'a node';
      if (offsetSeconds === 0) log.info({ node }, `The clock of ${clockOwner} is correct again`);
      else
        log.warn(
          { node, offsetSeconds },
          `The clock of ${clockOwner} differs from the others: check its time synchronization (NTP)`,
        );
    },
    hasDeparted: (node) => memory.hasDeparted(node),
    onKeyUseChanged: (node, use) => logKeyUse(log, { node, isSelf: node === identity.nodeId, use }),
  });
  const kubernetes = startKubernetes(base, view);
  const memory: NetworkMemory = new NetworkMemory({
    file: base.storage(memoryFile),
    nodes: () => view.remembered(random),
    replacedOrRemoved: () => view.replacedOrRemoved(),
    bundlesOf: (id) => engine.bundlesOf(id),
    longHistoryKinds: Object.values(longKinds).map(({ number }) => number),
    feed: (input) => driver.feed(input),
    sampleIntervalMs: settings.sampleIntervalMs,
    scheduler: base.scheduler,
    onError: (error) => base.onFatalError(error as Error),
    clock,
    random,
    log,
  });
  const eventLog = new EventLog(
    log,
    (origin) => {
      const { absence, missingSince } = view.node(origin) ?? {};
      return { ...(absence && { absence: absence.reason }), ...(missingSince && { missingSince }) };
    },
    (node) => view.node(node)?.name,
  );
  const isolationLog = new IsolationLog(
    log,
    () => view.asOf().cutOffSince ?? null,
    () => view.asOf().waitingSince ?? null,
    () => view.node(view.asOf().node)?.certificateExpiredAt !== undefined,
  );
  const discovery = openDiscovery(options.seeds, {
    memory: new AddressMemory({ file: base.storage(seedAddressesFile) }),
    additionalAddresses: () => kubernetes?.addresses() ?? [],
    onErrorChanged: (seed, error) =>
      error === null
        ? log.info({ seed }, 'A seed can be resolved again')
        : log.warn({ seed }, `A seed cannot be resolved: ${error}`),
  });
  const peerAddresses = new PeerAddresses(base.storage(peerAddressesFile), clock);
  const revoked = new RevocationFilter();
  revoked.onChange((ids) => driver.feed({ type: 'revocations-changed', revoked: ids }));
  const advertised: AdvertisedAddress | null = settings.followsOwnAddress
    ? new AdvertisedAddress({
        listen: settings.listen,
        prefersIpv6: options.seeds.some((seed) => seed.type === 'address' && seed.address.startsWith('[')),
        seeds: () => driver.discovered,
        peers: () => engine.rememberedPeers().map(({ address }) => address),
        onChanged: (address) => {
          log.info({ address }, 'This node advertises the address from which it reaches the others');
          driver.feed({ type: 'address-changed', address });
        },
      })
    : null;
  const driver: Driver = new Driver({
    ...base.platform.securedParts(base, options.certificates, revoked),
    persistIncarnation: identity.persistIncarnation,
    engine,
    discover: (onFound) =>
      discovery.discover((addresses) => {
        onFound(addresses);
        void advertised?.refresh();
      }),
    sample: options.sample,
    clock,
    scheduler: base.scheduler,
    random,
    onEvent: (event, now) => {
      if (event.type === 'message-counted') {
        eventLog.onEvent(event, now);
        return options.onMessageCounted(event);
      }
      view.onEvent(event, now);
      memory.onEvent(event);
      if (event.type === 'peer-up') void advertised?.refresh();
      if (event.type === 'views-compared') peerAddresses.update(engine.rememberedPeers());
      eventLog.onEvent(event, now);
      isolationLog.onEvent(event, now);
      options.onEvent(event, now);
    },
    onFatalError: base.onFatalError,
  });
  const restorePeers = async (): Promise<() => Promise<void>> => {
    const peers =
      (await peerAddresses.load()) ??
      (await discovery.peersOfEarlierRelease()).map((address) => ({ address, nodeId: null }));
    driver.feed({ type: 'peers-restored', peers });
    return () => peerAddresses.save(engine.rememberedPeers());
  };
  const setSeeds = (list: SeedList): void => {
    discovery.setSeeds(list);
    driver.feed({ type: 'seeds-replaced' });
  };
  return { engine, driver, view, revoked, memory, restorePeers, setSeeds, kubernetes };
}

function createNodeEngine(
  { settings, identity, version, random }: NodeBase,
  { certificates, labels }: GossipOptions,
): Engine {
  const { cluster, name, advertise, sampleIntervalMs, isIdleEnabled, connections } = settings;
  // The sampler adds the metrics before the first sample.
  const descriptor = { name, version, labels, metrics: [], slowMetrics: [] };
  const error = descriptorError(descriptor);
  if (error !== null) throw new StartError(`STARLING_NAME or STARLING_LABELS cannot be published: ${error}`);
  return createEngine({
    clusterTag: clusterTagOf(cluster),
    self: identity.nodeId,
    incarnation: identity.incarnation,
    credential: certificates.current().credential,
    descriptor,
    understoodKinds: [kinds.trust, ...recordKinds.map(({ number }) => number)],
    kindRoles: new Map(recordKinds.flatMap(({ number, role }) => (role === undefined ? [] : [[number, role]]))),
    capabilities: [protocolCapabilities.asks],
    advertise,
    sampleIntervalMs,
    isIdleEnabled,
    connections,
    compression: zlibCompression,
    equalBytes: (a, b) => Buffer.compare(a, b) === 0,
    random,
  });
}
