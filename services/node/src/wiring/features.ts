/** Starts the features, and passes them what happens in the node. */
import type { CheckInfo, RouteHandlers } from '@starling/contract';
import { recordKinds } from '@starling/features';
import {
  type Findings,
  type Feature,
  type FeatureContext,
  FeatureStartError,
  Handover,
  type Reading,
  RecordPublisher,
  type RunningFeature,
  SeriesRecorder,
} from '@starling/features/node';
import type { EngineEvent, Now } from '@starling/gossip';
import { formatHostPort } from '@starling/runtime';
import type { Registry } from '@starling/runtime/http';
import { clusterTagOf } from '../certificates/certificates.js';
import { StartError } from '../errors.js';
import { type IsolatedParts, startIsolated } from '../isolated-feature.js';
import type { NodeBase } from './base.js';
import type { OpenCertificates } from './certificates.js';
import type { Gossip } from './gossip.js';
import { clusterOf } from './kubernetes.js';
import { linksOf } from './links.js';

export interface FeatureDependencies extends Pick<
  Gossip,
  'view' | 'driver' | 'engine' | 'memory' | 'revoked' | 'setSeeds'
> {
  readonly certificates: OpenCertificates;
  readonly findings: Findings;
  readonly registry: Registry;
  readonly labels: FeatureContext['self']['labels'];
}

export class RunningFeatures {
  readonly #running: RunningFeature[] = [];
  /** The features that have `onEvent`. Events are frequent, and most features need none. */
  readonly #listening: RunningFeature[] = [];
  readonly #recorder = new SeriesRecorder();
  #handover: Handover | undefined;

  /** @throws StartError */
  async start(
    features: ReadonlyMap<string, Feature>,
    base: NodeBase,
    dependencies: FeatureDependencies,
  ): Promise<void> {
    const { identity, clock, scheduler, storage, log } = base;
    const context = featureContext(base, dependencies, this.#running);
    const handOver: FeatureContext['handOver'] = (declaration, heir) => this.#handover?.add(declaration, heir);
    // The handover runs as the first feature, so that its errors become findings, and its timers end with the node.
    const handoverFeature: Feature = {
      start: (own) => {
        this.#handover = new Handover({ ...own, isFirstRun: own.self.isFirstRun === true });
        return { stop: () => this.#handover?.stop() };
      },
    };
    for (const [name, feature] of [['handover', handoverFeature] as const, ...features]) {
      try {
        const options = { name, self: identity.nodeId, clock, scheduler, storage, log };
        const running = await startIsolated((parts) => feature.start({ ...context, ...parts, handOver }), options);
        this.#running.push(running);
        if (running.onEvent !== undefined) this.#listening.push(running);
        dependencies.findings.add(running);
      } catch (error) {
        throw error instanceof FeatureStartError ? new StartError(error.message) : error;
      }
    }
  }

  checks(): readonly CheckInfo[] {
    return this.#running.flatMap(({ checks }) => checks?.() ?? []);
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
    if (this.#handover?.onEvent(event) === true) return;
    for (const feature of this.#listening) feature.onEvent?.(event, now);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#running.map(async (feature) => feature.stop?.()));
  }
}

function featureContext(
  base: NodeBase,
  { view, driver, engine, memory, revoked, setSeeds, certificates, findings, registry, labels }: FeatureDependencies,
  running: readonly RunningFeature[],
): Omit<FeatureContext<Readonly<Record<string, unknown>>>, keyof IsolatedParts | 'handOver'> {
  const { settings, identity, version, clock, random, log } = base;
  const { name, cluster } = settings;
  const { publish } = new RecordPublisher({
    kinds: recordKinds,
    network: view,
    submit: (records) => driver.feed({ type: 'records-submitted', records }),
  });
  return {
    settings: settings.features,
    self: {
      id: identity.nodeId,
      name,
      cluster,
      version,
      isFirstRun: identity.incarnation === 1,
      labels,
      clusterTag: clusterTagOf(cluster),
      sign: identity.sign,
      certificate: certificates.current,
      renewalObstacle: certificates.renewalObstacle,
    },
    machine: {
      ...base.machine,
      cluster: (daemonSet) => clusterOf(base, daemonSet),
      apiServer: base.kubernetesApi?.apiServerProbe(),
    },
    network: view,
    isWatched: () => engine.isWatched(),
    isIdle: () => engine.isIdle(),
    findings: () => findings.recent(),
    graph: () => findings.graph(),
    problems: findings.problems,
    past: {
      logged: () => findings.log.incidents,
      adopt: (incidents) => findings.log.adopt(incidents),
      findings: () => findings.last,
      graph: () => findings.lastGraph,
      incidents: () => view.incidents(findings.incidents()),
      history: (range, only) => view.history(range, only),
      storedSeries: (metric) => running.flatMap(({ storedSeries }) => storedSeries?.(metric) ?? []),
      siteTimeline: (site) => running.flatMap(({ siteTimeline }) => siteTimeline?.(site) ?? []),
      checkResults: (check) => Promise.resolve(running.flatMap(({ checkResults }) => checkResults?.(check) ?? [])),
    },
    exceptions: findings.exceptions,
    explainEnd: (finding) => running.reduce((result, feature) => feature.explainEnd?.(result) ?? result, finding),
    publish,
    nodesWithout: (kindOrCapability) => engine.nodesWithout(kindOrCapability),
    rule: (rule) => running.find((feature) => feature.rule !== undefined)?.rule?.(rule),
    policy: () => running.find((feature) => feature.policy !== undefined)?.policy?.() ?? null,
    gapCount: () => running.find((feature) => feature.gapCount !== undefined)?.gapCount?.() ?? 0,
    explanations: (...condition) => running.flatMap((feature) => feature.explainCondition?.(...condition) ?? []),
    retire: (nodes) => memory.dismiss(nodes),
    retireSelf: () => driver.retireWithFarewell(),
    // The engine knows the keys of nodes, but never counts this node as revoked.
    isRevoked: (id) => revoked.hasNode(id) || revoked.hasKey(id) || engine.isRevoked(id),
    setRevoked: (ids) => revoked.replace(ids),
    lapses: new Map(),
    setSeeds,
    dial: (host) => driver.feed({ type: 'dial-wanted', address: formatHostPort({ host, port: settings.listen.port }) }),
    lookForCause: (subjects) => running.forEach((feature) => feature.lookForCause?.(subjects)),
    probes: base.probes,
    links: linksOf(base, { driver }, certificates),
    openReceiverTransport: base.openReceiverTransport,
    storage: base.storage,
    blockStorage: base.blockStorage,
    beginLongLoop: base.beginLongLoop,
    questions: {
      ask: (question) => driver.feed({ type: 'question-submitted', ...question }),
      answer: (question, payload) => driver.feed({ type: 'answer-submitted', question, payload }),
    },
    registry,
    clock: { now: () => clock.now(), errorMs: () => view.clockErrorMs() },
    random,
    log,
  };
}
