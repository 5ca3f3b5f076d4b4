/** Starts a list of features, and passes them what happens in the node. */
import type { RouteHandlers } from '@starling/contract';
import type { EngineEvent, Now } from '@starling/gossip';
import type { Registry } from '@starling/http';
import {
  type CertificateSource,
  type Member,
  type MemberResources,
  type NetworkSettings,
  StartError,
} from '@starling/network';
import {
  type Feature,
  type FeatureContext,
  FeatureStartError,
  type NoSettings,
  type Reading,
  type RunningFeature,
} from './feature.ts';
import type { FeatureList, ListedFeature, ListOffers } from './feature-list.ts';
import { type IsolatedFeature, type IsolatedParts, startIsolated } from './isolation.ts';
import type { Needs, NodeServices } from './needs.ts';
import type { OriginalSeries } from '../measuring/reading.ts';
import type { RecordKind } from '../records/record-kind.ts';
import { RecordPublisher } from '../records/record-publisher.ts';
import { SeriesRecorder } from '../past/store/series-recorder.ts';
import type { NetworkState } from '../view/network-state.ts';

/** What the features need of the parts that exist before the member of the network. */
export interface FeatureBase
  extends
    Pick<MemberResources, 'identity' | 'clock' | 'scheduler' | 'random'>,
    Pick<NodeServices, 'storage' | 'blockStorage' | 'beginLongLoop'>,
    Pick<FeatureContext, 'machine' | 'log'> {
  readonly settings: Pick<NetworkSettings, 'name' | 'cluster'> & {
    /** The values of the settings that features declare, by their keys. */
    readonly features: Readonly<Record<string, unknown>>;
  };
  readonly version: string;
}

export interface FeatureDependencies {
  readonly member: Member;
  readonly view: NetworkState;
  readonly certificates: CertificateSource & Required<Pick<FeatureContext['self'], 'renewalObstacle'>>;
  readonly registry: Registry;
  readonly labels: FeatureContext['self']['labels'];
}

/** What the features get from the node. A plug-in adds members to both objects. */
export interface FeatureResources<Services = NodeServices> {
  readonly context: Omit<FeatureContext, keyof IsolatedParts>;
  readonly services: Services;
}

interface StartOptions<Evaluator, Services> extends FeatureResources<Services>, Pick<FeatureDependencies, 'view'> {
  readonly evaluator: Evaluator;
  /** Called for each feature that has started, with its position among the started features. */
  readonly onStarted?: (feature: IsolatedFeature, index: number) => void;
}

/** The features of the program itself, which start after every list. */
type LastFeatures = Readonly<Record<string, Feature<NoSettings, Needs<'noteLapse'>>>>;

export class RunningFeatures {
  /** The started features, in the order of their list's table. */
  readonly #running: RunningFeature[] = [];
  /** The features that have `onEvent`. Events are frequent, and most features need none. */
  #listening: readonly RunningFeature[] = [];
  readonly #recorder = new SeriesRecorder();
  readonly #lastFeatures: LastFeatures;

  constructor(lastFeatures: LastFeatures = {}) {
    this.#lastFeatures = lastFeatures;
  }

  /** @throws StartError */
  async start<Evaluator, Services>(
    list: FeatureList<Evaluator, Services>,
    { clock, scheduler, storage, log }: FeatureBase,
    { context, services, view, evaluator, onStarted }: StartOptions<Evaluator, Services>,
  ): Promise<ListOffers> {
    const names = Object.keys({ ...list.features, ...this.#lastFeatures });
    const started = new Set<string>();
    const startOne = async (name: string, feature: ListedFeature, needs?: object): Promise<object> => {
      const options = { name, clock, scheduler, storage, log, fallbacks: feature.fallbacks };
      // `listFeatures` has checked the needs against the type of this feature.
      const isolated = await startIsolated(
        (parts) => feature.start({ ...context, ...parts, ...needs } as never),
        options,
      );
      started.add(name);
      const index = names.filter((other) => started.has(other)).indexOf(name);
      this.#running.splice(index, 0, isolated.hooks);
      this.#listening = this.#running.filter(({ onEvent }) => onEvent !== undefined);
      onStarted?.(isolated, index);
      return isolated.hooks.offers;
    };
    const starters = Object.fromEntries(
      Object.entries(list.features).map(([name, feature]) => [
        name,
        (needs?: object) => startOne(name, feature, needs),
      ]),
    );
    const startAll = async (): Promise<ListOffers> => {
      const listed = await list.connect(starters, services, evaluator);
      const { noteLapse } = listed;
      for (const [name, feature] of Object.entries(this.#lastFeatures)) await startOne(name, feature, { noteLapse });
      return listed;
    };
    const offers = await startAll().catch((error: unknown) => {
      throw error instanceof FeatureStartError ? new StartError(error.message) : error;
    });
    const forgotten = names.find((name) => !started.has(name));
    if (forgotten !== undefined)
      throw new Error(`The feature "${forgotten}" is listed, but its list does not start it.`);
    if (offers.ownLongHistory !== undefined) view.provideOwnLongHistory(offers.ownLongHistory);
    return offers;
  }

  get handlers(): Partial<RouteHandlers> {
    return Object.assign({}, ...this.#running.map(({ handlers }) => handlers)) as Partial<RouteHandlers>;
  }

  readings(): readonly Reading[] {
    return this.#running.flatMap((feature) => feature.readings?.() ?? []);
  }

  exportedSeries(): OriginalSeries[] {
    return this.#running.flatMap((feature) => feature.exportedSeries?.() ?? []);
  }

  onReadings(readings: readonly Reading[], isComplete: boolean, monotonicMs: number): void {
    const series = isComplete ? this.#running.flatMap((feature) => feature.series?.() ?? []) : [];
    for (const feature of this.#running) feature.onReadings?.(readings, isComplete, series);
    const values = this.#recorder.measure([...readings, ...series], monotonicMs, isComplete);
    for (const feature of this.#running) feature.onRecorded?.(values, isComplete, this.#recorder.gaps);
  }

  onEvent(event: EngineEvent, now: Now): void {
    for (const feature of this.#listening) feature.onEvent?.(event, now);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#running.map(async (feature) => feature.stop?.()));
  }
}

/** @param kinds all kinds of records that the features may publish */
export function featureResources(
  base: FeatureBase,
  dependencies: FeatureDependencies,
  kinds: readonly RecordKind[],
): FeatureResources {
  const publisher = new RecordPublisher({
    kinds,
    submit: (records) => dependencies.member.submit({ type: 'records-submitted', records }),
  });
  return {
    context: featureContext(base, dependencies, publisher),
    services: nodeServices(base, dependencies, publisher),
  };
}

function featureContext(
  base: FeatureBase,
  { member, view, certificates, labels }: FeatureDependencies,
  { publish, blindSpots }: RecordPublisher,
): FeatureResources['context'] {
  const { settings, identity, version, clock, random, log } = base;
  const { name, cluster } = settings;
  return {
    settings: settings.features,
    self: {
      id: identity.nodeId,
      name,
      cluster,
      version,
      isFirstRun: identity.incarnation === 1,
      labels,
      sign: identity.sign,
      certificate: certificates.current,
      renewalObstacle: certificates.renewalObstacle,
      startError: () => member.state.startError(),
    },
    machine: base.machine,
    network: view,
    publish,
    blindSpots,
    clock: { now: () => clock.now(), errorMs: () => view.clockErrorMs() },
    isIdle: () => member.state.isIdle(),
    random,
    log,
  };
}

function nodeServices(
  base: FeatureBase,
  { member, view, registry }: FeatureDependencies,
  { blindSpots }: RecordPublisher,
): NodeServices {
  const { records, state } = member;
  return {
    isWatched: () => state.isWatched(),
    getsLiveRecords: () => state.getsLiveRecords(),
    nodesWithout: (kindOrCapability) => records.nodesWithout(kindOrCapability),
    startBlindSpots: (surroundings, saved) => blindSpots.start(surroundings, saved),
    history: (range, only) => view.history(range, only),
    retireSelf: () => member.submit({ type: 'retirement-planned' }),
    isRevoked: (id) => records.isRevoked(id),
    setRevoked: (revoked) => member.submit({ type: 'revocations-signed', revoked }),
    setSeeds: (list) => member.submit({ type: 'seeds-signed', list }),
    dependentPeers: () => state.statistics().dependentPeers,
    storage: base.storage,
    blockStorage: base.blockStorage,
    beginLongLoop: base.beginLongLoop,
    questions: {
      ask: (question) => member.submit({ type: 'question-submitted', ...question }),
      answer: (question, payload) => member.submit({ type: 'answer-submitted', question, payload }),
    },
    registry,
  };
}
