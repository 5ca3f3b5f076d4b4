/** Starts a list of features, and passes them what happens in the node. */
import type { RouteHandlers } from '@starling/contract';
import { recordKinds } from '@starling/monitor/record-kind-list';
import type { FeatureContext, RunningFeature } from '@starling/monitor/core/feature/feature';
import { FeatureStartError, type Reading } from '@starling/telemetry/feature/feature';
import type { FeatureList, ListedFeature, ListOffers } from '@starling/telemetry/feature/feature-list';
import type { NodeServices } from '@starling/monitor/core/feature/needs';
import { RecordPublisher } from '@starling/telemetry/records/record-publisher';
import { SeriesRecorder } from '@starling/telemetry/series/series-recorder';
import type { EngineEvent, Now } from '@starling/gossip';
import { StartError } from '@starling/network';
import { formatHostPort } from '@starling/runtime';
import type { Registry } from '@starling/http';
import { type IsolatedParts, startIsolated } from '../isolated-feature.js';
import type { NodeBase } from './base.js';
import type { OpenCertificates } from './certificates.js';
import type { Gossip } from './gossip.js';
import { clusterOf } from './kubernetes.js';
import { linksOf } from './links.js';

export interface FeatureDependencies extends Pick<Gossip, 'member' | 'view'> {
  readonly certificates: OpenCertificates;
  readonly registry: Registry;
  readonly labels: FeatureContext['self']['labels'];
}

/** The part of the node that runs the finders of the features. */
interface Evaluator {
  add(feature: RunningFeature, index: number): void;
}

export class RunningFeatures {
  /** The started features, in the order of their list's table. */
  readonly #running: RunningFeature[] = [];
  /** The features that have `onEvent`. Events are frequent, and most features need none. */
  #listening: readonly RunningFeature[] = [];
  readonly #recorder = new SeriesRecorder();

  /** @throws StartError */
  async start<Used extends Evaluator>(
    list: FeatureList<Used, NodeServices>,
    evaluator: Used,
    base: NodeBase,
    dependencies: FeatureDependencies,
  ): Promise<ListOffers> {
    const { identity, clock, scheduler, storage, log } = base;
    const publisher = new RecordPublisher({
      kinds: recordKinds,
      submit: (records) => dependencies.member.submit({ type: 'records-submitted', records }),
    });
    const context = featureContext(base, dependencies, publisher);
    const names = Object.keys(list.features);
    const started = new Set<string>();
    const startOne = async (name: string, feature: ListedFeature, needs?: object): Promise<object> => {
      const options = { name, self: identity.nodeId, clock, scheduler, storage, log, fallbacks: feature.fallbacks };
      // `listFeatures` has checked the needs against the type of this feature.
      const running = await startIsolated(
        (parts) => feature.start({ ...context, ...parts, ...needs } as never),
        options,
      );
      started.add(name);
      const index = names.filter((other) => started.has(other)).indexOf(name);
      this.#running.splice(index, 0, running);
      this.#listening = this.#running.filter(({ onEvent }) => onEvent !== undefined);
      evaluator.add(running, index);
      return running.offers;
    };
    const starters = Object.fromEntries(
      Object.entries(list.features).map(([name, feature]) => [
        name,
        (needs?: object) => startOne(name, feature, needs),
      ]),
    );
    const services = nodeServices(base, dependencies, publisher, this.#running);
    const offers = await list.connect(starters, services, evaluator).catch((error: unknown) => {
      throw error instanceof FeatureStartError ? new StartError(error.message) : error;
    });
    const forgotten = names.find((name) => !started.has(name));
    if (forgotten !== undefined)
      throw new Error(`The feature "${forgotten}" is listed, but its list does not start it.`);
    if (offers.ownLongHistory !== undefined) dependencies.view.provideOwnLongHistory(offers.ownLongHistory);
    return offers;
  }

  get handlers(): Partial<RouteHandlers> {
    return Object.assign({}, ...this.#running.map(({ handlers }) => handlers)) as Partial<RouteHandlers>;
  }

  readings(): readonly Reading[] {
    return this.#running.flatMap((feature) => feature.readings?.() ?? []);
  }

  onReadings(readings: readonly Reading[], isComplete: boolean, monotonicMs: number): void {
    const series = isComplete ? this.#running.flatMap((feature) => feature.series?.() ?? []) : [];
    for (const feature of this.#running) feature.onReadings?.(readings, isComplete, series);
    const values = this.#recorder.measure([...readings, ...series], monotonicMs);
    for (const feature of this.#running) feature.onRecorded?.(values, isComplete, this.#recorder.gaps);
  }

  onEvent(event: EngineEvent, now: Now): void {
    for (const feature of this.#listening) feature.onEvent?.(event, now);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#running.map(async (feature) => feature.stop?.()));
  }
}

function featureContext(
  base: NodeBase,
  { member, view, certificates, labels }: FeatureDependencies,
  { publish, blindSpots }: RecordPublisher,
): Omit<FeatureContext, keyof IsolatedParts> {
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
    machine: {
      ...base.machine,
      cluster: (daemonSet) => clusterOf(base, daemonSet),
      apiServer: base.kubernetesApi?.apiServerProbe(),
    },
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
  base: NodeBase,
  { member, view, certificates, registry }: FeatureDependencies,
  { blindSpots }: RecordPublisher,
  running: readonly RunningFeature[],
): NodeServices {
  const { settings } = base;
  const { records, state } = member;
  return {
    isWatched: () => state.isWatched(),
    nodesWithout: (kindOrCapability) => records.nodesWithout(kindOrCapability),
    startBlindSpots: (surroundings, saved) => blindSpots.start(surroundings, saved),
    history: (range, only) => view.history(range, only),
    withSignedIncidents: (logged) => view.incidents(logged),
    explanations: (...condition) => running.flatMap((feature) => feature.explainCondition?.(...condition) ?? []),
    retire: (nodes) => member.submit({ type: 'members-dismissed', nodes }),
    retireSelf: () => member.submit({ type: 'retirement-planned' }),
    isRevoked: (id) => records.isRevoked(id),
    removalOf: (id) => (records.isRevoked(id) ? 'revoked' : records.departureOf(id)),
    setRevoked: (revoked) => member.submit({ type: 'revocations-signed', revoked }),
    setSeeds: (list) => member.submit({ type: 'seeds-signed', list }),
    dependentPeers: () => state.statistics().dependentPeers,
    dial: (host) =>
      member.submit({ type: 'dial-wanted', address: formatHostPort({ host, port: settings.listen.port }) }),
    lookForCause: (subjects) => running.forEach((feature) => feature.lookForCause?.(subjects)),
    probes: base.probes,
    links: linksOf(base, member, certificates),
    connections: () => ({ isBehindRouter: state.statistics().isBehindRouter, peers: view.peers() }),
    openReceiverTransport: base.openReceiverTransport,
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
