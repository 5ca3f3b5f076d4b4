/**
 * One member of the network: the engine, the driver that runs it, discovery, and what the member remembers across restarts.
 * A node and a program that embeds the network both start here. They differ in the application that they pass.
 */
import {
  createEngine,
  type Descriptor,
  descriptorError,
  encodeTrust,
  type Engine,
  type EngineConfig,
  type EngineEvent,
  isProgramCertificate,
  kinds,
  type NodeId,
  type Now,
  protocolCapabilities,
  type Random,
  type SeedList,
  snapshotsCapability,
  type Address,
} from '@starling/gossip';
import {
  AddressMemory,
  parseSeeds,
  type Seed,
  type StoredFile,
  type StoredFileOptions,
  type TimerScheduler,
} from '@starling/runtime';
import type { CertificateSource } from './certificates/certificate-source.ts';
import { clusterTagOf } from './certificates/credential.ts';
import { startRenewal } from './certificates/renewal.ts';
import { RevocationFilter } from './certificates/revoked.ts';
import type { Clock } from './clock.ts';
import { AdvertisedAddress } from './discovery/advertised-address.ts';
import { type Discovery, openDiscovery, seedAddressesFile } from './discovery/discovery.ts';
import { LanIdentifier } from './discovery/lan-id.ts';
import { PeerAddresses, peerAddressesFile } from './discovery/peer-addresses.ts';
import { Driver, type DriverOptions } from './driver/driver.ts';
import { zlibCompression } from './driver/zlib-compression.ts';
import { StartError } from './errors.ts';
import type { Identity } from './identity/identity.ts';
import type { NetworkLog } from './log.ts';
import { MemberList } from './members/member-list.ts';
import { memoryFile, NetworkMemory, type NetworkMemoryOptions } from './members/network-memory.ts';
import { Succession } from './members/succession.ts';
import type { SecuredParts } from './secured-parts.ts';
import type { NetworkSettings } from './settings.ts';

/** What a member takes from its process. A test replaces these parts, and so runs a member in virtual time. */
export interface MemberResources {
  readonly settings: NetworkSettings;
  readonly identity: Identity;
  readonly certificates: CertificateSource;
  readonly securedParts: (revoked: RevocationFilter) => SecuredParts;
  readonly storage: (file: StoredFileOptions) => StoredFile;
  readonly clock: Clock;
  readonly scheduler: TimerScheduler;
  readonly random: Random;
  readonly log: NetworkLog;
  /** The member cannot continue, and must be stopped. */
  readonly onFatalError: (error: Error) => void;
}

/** What runs on top of the network: the monitor, or the topics of the library. */
export interface Application
  extends
    Pick<EngineConfig, 'understoodKinds' | 'kindRoles'>,
    Pick<DriverOptions, 'sample' | 'onEvent'>,
    Pick<NetworkMemoryOptions, 'longHistoryKinds'> {
  /** How the member appears to the others, until the application publishes another descriptor. */
  readonly descriptor: Pick<Descriptor, 'name' | 'version' | 'labels'>;
  /**
   * True if the application answers the event `question-received`. Otherwise the member gives an empty answer, so that the
   * asker need not wait. Every member relays questions, since it may be the only path between two nodes.
   */
  readonly answersQuestions?: boolean;
  /** Returns the absent members that the application knows to be removed on purpose. This member dismisses them. */
  readonly removedMembers?: () => readonly NodeId[];
  /** Returns addresses of members that the application knows beside the seeds. */
  readonly additionalAddresses?: () => readonly Address[];
}

const identityTestMs = 30_000;

export class LocalMember {
  readonly engine: Engine;
  /** Inputs for the driver wait until `start` has run. */
  readonly driver: Driver;
  readonly members = new MemberList((id) => this.engine.bundlesOf(id));
  readonly succession: Succession;
  readonly memory: NetworkMemory;
  readonly revoked = new RevocationFilter();
  readonly #resources: MemberResources;
  readonly #application: Application;
  readonly #discovery: Discovery;
  readonly #peerAddresses: PeerAddresses;
  readonly #advertised: AdvertisedAddress | null;
  readonly #lan: LanIdentifier;
  #identityTests: { cancel(): void } | null = null;
  #identityError: string | null = null;
  #stopRenewal: (() => void) | null = null;

  /** @throws StartError */
  constructor(resources: MemberResources, application: Application) {
    const { settings, identity, storage, clock, scheduler, random, log, onFatalError } = resources;
    const seeds = readSeeds(settings);
    this.#resources = resources;
    this.#application = application;
    this.engine = createMemberEngine(resources, application);
    this.succession = new Succession({
      members: this.members,
      self: identity.nodeId,
      firstStartedAtMs: identity.keyCreatedAtMs,
      clock,
      sampleIntervalMs: () => this.engine.sampleIntervalMs(),
    });
    this.memory = new NetworkMemory({
      file: storage(memoryFile),
      nodes: () => this.#membersToRemember(),
      replacedOrRemoved: () => [...new Set([...this.succession.replaced(), ...(application.removedMembers?.() ?? [])])],
      mayDismiss: () => !isProgramCertificate({ cluster: settings.cluster, uri: resources.certificates.current().uri }),
      longHistoryKinds: application.longHistoryKinds,
      bundlesOf: (id) => this.engine.bundlesOf(id),
      feed: (input) => this.driver.feed(input),
      sampleIntervalMs: settings.sampleIntervalMs,
      scheduler,
      onError: (error) => onFatalError(error as Error),
      clock,
      random,
      log,
    });
    this.#discovery = openDiscovery(seeds, {
      memory: new AddressMemory({ file: storage(seedAddressesFile) }),
      additionalAddresses: () => application.additionalAddresses?.() ?? [],
      onErrorChanged: (seed, error) =>
        error === null
          ? log.info({ seed }, 'A seed can be resolved again')
          : log.warn({ seed }, `A seed cannot be resolved: ${error}`),
    });
    this.#peerAddresses = new PeerAddresses(storage(peerAddressesFile), clock);
    this.revoked.onChange((revoked) => this.driver.feed({ type: 'revocations-changed', revoked }));
    this.#advertised = settings.followsOwnAddress ? this.#followOwnAddress(seeds) : null;
    this.#lan = new LanIdentifier(clusterTagOf(settings.cluster), log);
    this.driver = new Driver({
      ...resources.securedParts(this.revoked),
      persistIncarnation: identity.persistIncarnation,
      engine: this.engine,
      discover: (onFound) =>
        this.#discovery.discover((addresses) => {
          onFound(addresses);
          void this.#advertised?.refresh();
        }),
      sample: application.sample,
      clock,
      scheduler,
      random,
      onEvent: (event, now) => this.#onEvent(event, now),
      onFatalError,
    });
  }

  /**
   * Restores what the member remembers, opens its port, and dials the others.
   * @param onCertificatesChanged called when the member has begun to use a renewed certificate or other roots
   * @throws StartError
   */
  async start(onCertificatesChanged?: () => void): Promise<void> {
    const { certificates, identity, scheduler, log } = this.#resources;
    try {
      await this.memory.start();
      await this.#restorePeers();
      await this.driver.start();
    } catch (error) {
      this.memory.cancel();
      throw error;
    }
    this.#publishTrust();
    if (identity.testStart) this.#identityTests = scheduler.every(identityTestMs, () => this.#testIdentity());
    this.#stopRenewal = startRenewal({
      source: certificates,
      log,
      scheduler,
      isIdle: () => this.engine.isIdle(),
      onLeafRenewed: ({ credential }) => {
        this.driver.feed({ type: 'credential-renewed', credential });
        onCertificatesChanged?.();
      },
      onTrustChanged: () => {
        this.driver.feed({ type: 'trust-changed' });
        this.#publishTrust();
        this.driver.transport?.recheckTrust();
        onCertificatesChanged?.();
      },
    });
  }

  /** Says farewell, closes the port, and saves what the member remembers. Call this only after a successful start. */
  async stop(): Promise<void> {
    this.#stopRenewal?.();
    this.#identityTests?.cancel();
    await this.driver.stop();
    await this.memory.stop();
    await this.#peerAddresses.save(this.engine.rememberedPeers());
  }

  /** Returns why this member would not return from a restart, judged by its identity and its certificates, or null. */
  startError(): string | null {
    return this.#identityError ?? this.#resources.certificates.startError();
  }

  /** Uses the signed seeds, and the seeds of the settings that are not retired (PROTOCOL 6.12). */
  setSeeds(list: SeedList): void {
    this.#discovery.setSeeds(list);
    this.driver.feed({ type: 'seeds-replaced' });
  }

  hasSeeds(): boolean {
    return this.#discovery.hasSeeds();
  }

  /** Returns the absent members first, and the others in random order, since the file may lack room for all. */
  #membersToRemember(): ReturnType<MemberList['expected']> {
    const { identity, random } = this.#resources;
    return this.members
      .expected()
      .filter(({ id }) => id !== identity.nodeId)
      .map((member) => ({ member, order: member.state === 'failed' || member.state === 'left' ? -1 : random() }))
      .sort((a, b) => a.order - b.order)
      .map(({ member }) => member);
  }

  #onEvent(event: EngineEvent, now: Now): void {
    this.members.onEvent(event, now);
    this.#application.onEvent(event, now);
    this.memory.onEvent(event);
    if (event.type === 'peer-up') this.#onPeerUp(event);
    if (event.type === 'question-received' && this.#application.answersQuestions !== true)
      this.driver.feed({ type: 'answer-submitted', question: event.question, payload: new Uint8Array() });
    if (event.type === 'views-compared') this.#peerAddresses.update(this.engine.rememberedPeers());
  }

  #onPeerUp(event: Extract<EngineEvent, { type: 'peer-up' }>): void {
    void this.#advertised?.refresh();
    const input = this.#lan.inputAfter(event, this.#advertised?.current ?? this.#resources.settings.advertise);
    if (input !== null) this.driver.feed(input);
  }

  #followOwnAddress(seeds: readonly Seed[]): AdvertisedAddress {
    const { settings, log } = this.#resources;
    return new AdvertisedAddress({
      listen: settings.listen,
      prefersIpv6: seeds.some((seed) => seed.type === 'address' && seed.address.startsWith('[')),
      seeds: () => this.driver.discovered,
      peers: () => this.engine.rememberedPeers().map(({ address }) => address),
      onChanged: (address) => {
        log.info({ address }, 'This node advertises the address from which it reaches the others');
        this.driver.feed({ type: 'address-changed', address });
      },
    });
  }

  async #restorePeers(): Promise<void> {
    const peers =
      (await this.#peerAddresses.load()) ??
      (await this.#discovery.peersOfEarlierRelease()).map((address) => ({ address, nodeId: null }));
    this.driver.feed({ type: 'peers-restored', peers });
  }

  async #testIdentity(): Promise<void> {
    const { identity, log } = this.#resources;
    try {
      await identity.testStart?.();
      this.#identityError = null;
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.#identityError) log.warn({}, `This node would not return from a restart: ${message}`);
      this.#identityError = message;
    }
  }

  /** Publishes which roots this member trusts, so that the network shows when a new root has reached every member. */
  #publishTrust(): void {
    const payload = encodeTrust(this.#resources.certificates.current().roots.fingerprints);
    this.driver.feed({ type: 'records-submitted', records: [{ kind: kinds.trust, payload }] });
  }
}

/** @throws StartError */
export function readSeeds(settings: NetworkSettings): readonly Seed[] {
  const seeds = parseSeeds(settings.seeds);
  if (!seeds.ok) throw new StartError(`STARLING_SEEDS: ${seeds.reason}`);
  return seeds.value;
}

function createMemberEngine(
  { settings, identity, certificates, random }: MemberResources,
  application: Application,
): Engine {
  const { cluster, advertise, sampleIntervalMs, isIdleEnabled, connections } = settings;
  const { understoodKinds = [], kindRoles = new Map() } = application;
  const descriptor = { ...application.descriptor, metrics: [], slowMetrics: [] };
  const error = descriptorError(descriptor);
  if (error !== null) throw new StartError(`STARLING_NAME or STARLING_LABELS cannot be published: ${error}`);
  return createEngine({
    clusterTag: clusterTagOf(cluster),
    self: identity.nodeId,
    incarnation: identity.incarnation,
    credential: certificates.current().credential,
    descriptor,
    understoodKinds: [kinds.trust, ...understoodKinds],
    kindRoles,
    capabilities: [protocolCapabilities.asks, snapshotsCapability],
    advertise,
    sampleIntervalMs,
    isIdleEnabled,
    connections,
    compression: zlibCompression,
    equalBytes: (a, b) => Buffer.compare(a, b) === 0,
    random,
  });
}
