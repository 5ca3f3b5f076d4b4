/** The metrics port. It opens first, so that probes and scrapes get answers while the node waits for its certificate. */
import type { NodeSummary } from '@starling/contract';
import type { MetricsPort } from '@starling/http';
import { type CertificateSource, type Member, withListenErrors } from '@starling/network';
import type { RunningFeatures } from '@starling/telemetry/feature';
import {
  checkExposition,
  createMetrics,
  type ExportedCheck,
  type ExpositionOptions,
  type FindingExporter,
  machineExposition,
  type Metrics,
  networkExposition,
  nodeExposition,
  nodeMetricsPath,
  ScrapeIntervals,
  scrapeTargets,
  ServedValues,
} from '@starling/telemetry/prometheus';
import type { KnownKind } from '@starling/telemetry/records';
import { NetworkState } from '@starling/telemetry/view';
import type { Api } from '../api/api-types.ts';
import { readinessOf } from '../health/readiness.ts';
import { plugIn } from '../plug-ins.ts';
import type { NodeBase } from './base.ts';
import type { Measuring } from './measuring.ts';

export interface StartedParts {
  readonly view: NetworkState;
  readonly findingExporter: FindingExporter | undefined;
  readonly certificates: CertificateSource;
  readonly member: Member;
  readonly api: Api;
  readonly measuring: Measuring;
  readonly features: Pick<RunningFeatures, 'exportedSeries'>;
  readonly checks: () => readonly ExportedCheck[];
}

export class MetricsEndpoint {
  readonly metrics: Metrics;
  /** Why the request for a certificate waits; null if none does. */
  requestWaitsFor: string | null = null;
  readonly #base: NodeBase;
  /** Has only this node, without any record. */
  readonly #emptyView: NetworkState;
  readonly #intervals = new ScrapeIntervals();
  #started: StartedParts | null = null;

  constructor(base: NodeBase, kinds: readonly KnownKind[]) {
    const { settings, identity, clock, version, logLinesDropped } = base;
    this.#base = base;
    this.#emptyView = new NetworkState({
      self: identity.nodeId,
      name: settings.name,
      kinds,
      clock,
      sampleIntervalMs: () => settings.sampleIntervalMs,
      bundlesOf: () => [],
      peerStatistics: () => null,
    });
    this.metrics = createMetrics({
      version,
      counts: () => this.#view.counts(),
      peers: () => this.#view.peers(),
      transportCounters: () => this.#started?.member.connections.counters() ?? {},
      transportGauges: () => this.#started?.member.connections.gauges() ?? null,
      certificate: () => this.#started?.certificates.current() ?? null,
      sampleIntervalSeconds: () =>
        this.#started?.member.state.isIdle() === true
          ? Math.max(this.#started.member.state.measurementIntervalMs() / 1_000, this.#view.sampleIntervalSeconds())
          : this.#view.sampleIntervalSeconds(),
      clockOffsetSeconds: () => this.#view.self().clockOffsetSeconds ?? 0,
      unreadableRecords: () => this.#view.unreadable(),
      streams: () => this.#started?.api.streams ?? 0,
      sources: () => this.#started?.measuring.sources() ?? [],
      logLinesDropped,
    });
  }

  /** Switches from the placeholders of the start to the running parts. */
  serve(started: StartedParts): void {
    this.#started = started;
  }

  open(): Promise<MetricsPort> {
    const { settings, clock, platform } = this.#base;
    const { registry } = this.metrics;
    return withListenErrors('STARLING_METRICS_LISTEN', settings.metricsListen, () =>
      platform.openMetricsPort({
        listen: settings.metricsListen,
        registry: {
          contentType: registry.contentType,
          metrics: async (query) =>
            (await registry.metrics()) + this.#ownExposition(query?.get('beside') === 'network'),
        },
        ready: () =>
          readinessOf({
            notAfterMs: this.#started?.certificates.current().notAfterMs ?? null,
            requestWaitsFor: this.requestWaitsFor,
            wallMs: clock.now().wallMs,
            isApiOpen: this.#started !== null,
            sequence: this.#view.self().sequence,
            cutOffSince: this.#view.asOf().cutOffSince ?? null,
          }),
        pages: {
          [nodeMetricsPath]: {
            read: ({ searchParams }, client) => {
              const options = { ...this.#options(), served: new ServedValues(this.#view) };
              const page = nodeExposition(this.#view, searchParams, options, this.#findings);
              this.#onNetworkScraped(client, searchParams.get('name') ?? '');
              return page;
            },
          },
          '/sd/http': {
            contentType: 'application/json',
            read: ({ host }) =>
              JSON.stringify(
                scrapeTargets(this.#view, host, this.#findings?.overdueNodes(), new ServedValues(this.#view)),
              ),
          },
        },
        streamedExposition: {
          path: '/metrics/network',
          pieces: (client) => this.#networkExposition(client),
        },
      }),
    );
  }

  /** @param isBesideNetwork true if the scraper also scrapes the network, and wants only the users' series that it lacks */
  #ownExposition(isBesideNetwork: boolean): string {
    const { sampler, snapshot } = this.#started?.measuring ?? {};
    const all = sampler?.lastReadings.flatMap(({ original }) => original ?? []) ?? [];
    const userSeries = isBesideNetwork ? all.filter((series) => snapshot?.omits(series)) : all;
    const options = { ...this.#options(), ...this.#findings?.ofOwnMachine() };
    return machineExposition(this.#view, this.#freshSelf(), options, {
      userSeries,
      areUserSeriesLocal: isBesideNetwork,
      localSeries: this.#started?.features.exportedSeries() ?? [],
    });
  }

  /** The fast counters are read at the time of the scrape, so that their rates are even at any scrape interval. */
  #freshSelf(): NodeSummary {
    const self = this.#view.self();
    return { ...self, values: this.#started?.measuring.refresh(self.values) ?? self.values };
  }

  /**
   * Tells the engine how often the client needs samples and snapshots.
   * @param onlyNode the scraped node, unless the client scrapes all nodes
   */
  #onNetworkScraped(client: string, onlyNode = ''): void {
    const intervalMs = this.#intervals.onScrape(`${client} ${onlyNode}`, this.#view.now().monotonicMs);
    this.#started?.member.submit({ type: 'network-scraped', intervalMs });
  }

  *#networkExposition(client: string): Generator<string> {
    this.#onNetworkScraped(client);
    const options = { ...this.#options(), ...this.#findings?.ofNetwork(), served: new ServedValues(this.#view) };
    yield* networkExposition(this.#view, options);
    yield* checkExposition(this.#started?.checks() ?? []);
  }

  get #view(): NetworkState {
    return this.#started?.view ?? this.#emptyView;
  }

  get #findings(): FindingExporter | undefined {
    return this.#started?.findingExporter;
  }

  #options(): ExpositionOptions {
    return {
      isTelemetryOnly: this.#base.settings.isTelemetryOnly || plugIn === undefined,
      beginLongLoop: this.#base.beginLongLoop,
      reservedNames: seriesNamesOf(this.metrics.registry),
    };
  }
}

/** Returns the names of the families, and of the series of their histograms. */
function seriesNamesOf(registry: Metrics['registry']): ReadonlySet<string> {
  const suffixesOf = (type: string): string[] => (type === 'histogram' ? ['', '_bucket', '_sum', '_count'] : ['']);
  return new Set(
    registry.getMetricsAsArray().flatMap(({ name, type }) => suffixesOf(String(type)).map((suffix) => name + suffix)),
  );
}
