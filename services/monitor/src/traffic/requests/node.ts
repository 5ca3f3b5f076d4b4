/**
 * Counts the real requests of each site (docs/monitor/sites.md). A probe of the front page misses a broken checkout, but the
 * router sees every request.
 *
 * Every 30 s, a node reads the routers of its own machine (machine-routers.ts, pod-routers.ts): their Prometheus metrics
 * (metrics-page.ts), or their access logs if the owner allows logs (log-counter.ts). It assigns each counter to the entrances
 * (attribution.ts), and compares the counts with their own past (counter-judge.ts). Every node turns the published alarms
 * into findings, which join the incidents of their sites (findings.ts):
 *
 *     18 % of the requests to shop.example fail (83 of 455; usually 0.2 %)
 *
 * A rise of client errors or redirects is a finding too, but sends a message only if it begins with a change on the site's
 * path (rejection-watch.ts).
 *
 * Only counts and declared names leave the machine, because paths hold secrets, and strangers choose paths and host names.
 */
import { factsOf } from '@starling/monitor/api';
import { readBoolean, readRatio, setting, type ValidSettingValues } from '@starling/runtime';
import { settingNames } from '../../manifest.ts';
import { hostScope } from '../../records/entrances/record.ts';
import { noteBlindSpot, type State } from '@starling/telemetry/records';
import { subjectId } from '../../core/causes/subject.ts';
import type { Feature, FeatureContext, RunningFeature } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { currentViewOf, type FinderView } from '../../core/findings/finder.ts';
import { checkSettings } from '../../core/policy/check-settings.ts';
import { logSettings } from '../../platform/foreign-text/settings.ts';
import { daemonSetSettings, workloadSettings } from '../../platform/kubernetes/settings.ts';
import { consumerSettings } from '@starling/telemetry/machine';
import { expectationSettings, publishesNames, watchedParts } from '../../machine/settings.ts';
import { probeSettings } from '../../platform/probes/settings.ts';
import {
  type PlacedCounter,
  placedCounters,
  type RequestCounts,
  requestCountsKind,
} from '../../records/request-counts.ts';
import { entranceSettings } from '../checks/node.ts';
import type { SuccessesOf } from '../entrances/dead-ends.ts';
import { KnownSites } from './attribution.ts';
import { stepMs } from './counts.ts';
import { requestFindings, requestGraph } from './findings.ts';
import { isOwnAddress, MachineRouters } from './machine-routers.ts';
import { type NamedSource, readNamedSources } from './named-sources.ts';
import { maxCounters, OwnCounters } from './own-counters.ts';
import { PodRouters } from './pod-routers.ts';
import { withEndedOutages } from './ended-outages.ts';
import { withServedVisitors } from './refused-probes.ts';
import type { Router, RouterFinder } from './router.ts';
import { RouterReaders } from './router-readers.ts';
import { requestsFile, type SavedCounter } from './saved-counters.ts';
import { addRequestMetrics, RequestSeries } from './series.ts';
import type { SourcePlan } from './sources.ts';
import { describeSitesBesideClosed, UncountedSites } from './uncounted-sites.ts';
import { openUsualShares, type UsualOf } from './usual-shares.ts';
import { derived } from '../../platform/derived.ts';

const settings = {
  ...checkSettings,
  ...consumerSettings,
  ...daemonSetSettings,
  ...entranceSettings,
  ...expectationSettings,
  ...logSettings,
  ...probeSettings,
  ...workloadSettings,
  requests: setting(
    settingNames.requests,
    'true',
    readBoolean,
    'Counts the real requests of each site, from the metrics of the reverse proxies on this machine, and with `LOGS` from their access logs (docs/monitor/sites.md). Every member can read the counts, and the names of sites and backends.',
  ),
  requestsCritical: setting(
    settingNames.requestsCritical,
    '0.5',
    readRatio,
    "The share of a site's requests that must fail, while its good answers fall as much, for a critical message.",
  ),
  requestsFrom: setting(
    settingNames.requestsFrom,
    null,
    readNamedSources,
    'Sources of counts that the node does not find by itself, separated by commas: `traefik=http://127.0.0.1:8082/metrics` for a reverse proxy of this machine, or `shop.example=/srv/shop/access.log` for the log of a site or a check.',
  ),
} as const;

type OwnNeeds = Needs<
  'policy' | 'handOver' | 'lastFindings' | 'loggedIncidents' | 'isWatched' | 'probes' | 'registry'
> & {
  readonly provideSuccesses: (successesOf: SuccessesOf) => void;
};
type Context = FeatureContext<ValidSettingValues<typeof settings>> & OwnNeeds;

/** A host without a router looks for one only in each of so many steps. */
const searchSteps = 4;
const publicationMs = { trouble: stepMs, alarm: 60_000, watched: 60_000, usual: 600_000 } as const;
/** After a fault below a site, the counts show for this time whether visitors are harmed. */
const troubleMs = 5 * 60_000;
const uncountedSubject = 'real requests of probed sites';

export const requestsFeature: Feature<typeof settings, OwnNeeds> = {
  settings,
  async start(context) {
    const hooks: RunningFeature = {
      findings: derived(requestFindings),
      graph: requestGraph,
      review: (findings, view) => withEndedOutages(withServedVisitors(findings, view), view, context),
      reviewStage: 'filter',
    };
    const { requests, requestsFrom } = context.settings;
    const { scope, finder } = finderOf(context);
    let counting: Counting | undefined;
    addRequestMetrics(context.registry, () => counting?.series);
    if (!requests && finder !== null)
      noteBlindSpot(context, 'real requests', 'STARLING_REQUESTS=false', 'switched-off');
    if (!requests || (finder === null && requestsFrom === null)) return hooks;
    const own = (counting = new Counting(context, scope, finder, await context.state(requestsFile)));
    const usualOf = scope === hostScope ? undefined : await openUsualShares(context, scope);
    // A node of a cluster counts only the requests of its own pods, which says too little about a site.
    if (scope === hostScope)
      context.provideSuccesses((site) => own.counters.successesOf(site, context.clock.now().wallMs));
    context.scheduler.every(stepMs, () => own.step(usualOf));
    return {
      ...hooks,
      series: () => own.series.readings,
      lookForHarm: (testTimeOf) => {
        const node = scope === hostScope ? context.self.id : '';
        const sites = new Set(own.counters.all.flatMap((counter) => counter.sites));
        if ([...sites].some((site) => testTimeOf(subjectId('check', node, site)) !== null)) own.onTrouble();
      },
    };
  },
};

/** A node looks for routers only where it also looks for entrances, and may publish their names. */
function finderOf(context: Context): { readonly scope: string; readonly finder: RouterFinder | null } {
  const { machine } = context;
  const { entrances, checks, probes, logs, consumers, expectations, daemonSet, workloads } = context.settings;
  if (entrances === 'off' || !checks || !publishesNames(consumers, machine)) return { scope: '', finder: null };
  const cluster = daemonSet === null || workloads === 'off' ? null : machine.cluster(daemonSet);
  if (cluster !== null) return { scope: cluster.scope, finder: probes ? new PodRouters(context, cluster) : null };
  const isOwnMachine = watchedParts(expectations, machine).network && machine.host.system.ownAddress === undefined;
  return { scope: '', finder: isOwnMachine && (probes || logs) ? new MachineRouters(machine, { logs, probes }) : null };
}

class Counting {
  readonly counters: OwnCounters;
  readonly series = new RequestSeries();
  readonly #context: Context;
  readonly #scope: string;
  readonly #finder: RouterFinder | null;
  readonly #saved: State<readonly SavedCounter[]>;
  readonly #readers: RouterReaders;
  readonly #uncounted = new UncountedSites();
  #found: readonly Router[] = [];
  #stepCount = 0;
  #hasHadRouter = false;
  #troubleUntilMs = Number.NEGATIVE_INFINITY;
  #isTracked = false;
  #published = { atMs: Number.NEGATIVE_INFINITY, alarms: '', states: '' };

  constructor(context: Context, scope: string, finder: RouterFinder | null, saved: State<readonly SavedCounter[]>) {
    this.#context = context;
    this.#scope = scope;
    this.#finder = finder;
    this.#saved = saved;
    this.#readers = new RouterReaders(context);
    this.counters = new OwnCounters(saved.loaded ?? []);
    // The saved alarms keep their findings open until the routers have been read again.
    if (this.counters.all.some(({ judge }) => judge.hasFinding)) this.#publish(false);
  }

  onTrouble(): void {
    this.#troubleUntilMs = this.#context.clock.now().monotonicMs + troubleMs;
  }

  async step(usualOf: UsualOf | undefined): Promise<void> {
    const context = this.#context;
    const { machine, network, self, clock } = context;
    const isSearching =
      this.#hasHadRouter || this.#scope !== hostScope || this.#stepCount++ % machine.pace(searchSteps) === 0;
    if (isSearching) this.#found = (await this.#finder?.find()) ?? this.#found;
    const gap = this.#finder?.gap;
    noteBlindSpot(context, 'real requests of some reverse proxies', gap?.text ?? null, gap?.reason);
    const routers = withNamedSources(this.#found, context.settings.requestsFrom ?? [], context);
    this.#hasHadRouter ||= routers.some(({ plan }) => plan.type !== 'none');
    let sitesAtStart: KnownSites | undefined;
    const readings = await this.#readers.read(routers, (router, label) =>
      (sitesAtStart ??= this.#knownSites(currentViewOf(network))).isProbed(router, label),
    );
    if (
      this.counters.all.length === 0 &&
      readings.every(({ gap, counters }) => gap !== undefined && counters.length === 0)
    ) {
      noteBlindSpot(context, uncountedSubject, null);
      return this.#readers.noteGaps(readings, false);
    }
    const view = currentViewOf(network);
    const sites = this.#knownSites(view);
    const others = (): PlacedCounter[] => placedCounters(view).filter(({ node }) => node !== self.id);
    const nowMs = clock.now().wallMs;
    this.counters.step(readings, {
      nowMs,
      sites,
      criticalShare: context.settings.requestsCritical,
      others,
      usualOf,
    });
    const { all, isOverfull } = this.counters;
    const isProbeFailing = all.some((counter) => counter.sites.some((site) => sites.isFailing(site)));
    this.#readers.noteGaps(readings, isProbeFailing);
    noteBlindSpot(
      context,
      'real requests of some sites',
      isOverfull ? `a node keeps ${maxCounters} counters` : null,
      'limit',
    );
    noteBlindSpot(context, uncountedSubject, this.#uncounted.step(readings, sites, all, others), 'requests-uncounted');
    noteBlindSpot(context, 'failing requests of some sites', describeSitesBesideClosed(all, sites), 'requests-shared');
    const [held] = this.counters.heldNames;
    const heldText = held === undefined ? null : `no site is known for the counter ${held}`;
    noteBlindSpot(context, 'failing requests without a site', heldText, 'requests-unattributed');
    // A node that has never had a counter publishes and saves nothing.
    if (all.length === 0 && !this.#isTracked) return;
    this.series.update(all, nowMs);
    this.#publish(isProbeFailing);
  }

  #knownSites(view: FinderView): KnownSites {
    const context = this.#context;
    return new KnownSites({
      view,
      scope: this.#scope,
      checks: context.policy()?.checks ?? [],
      failingChecks: context
        .lastFindings()
        .flatMap((finding) =>
          finding.cause === 'check-down' && finding.node === '' ? (factsOf(finding).check ?? []) : [],
        ),
      containers: context.machine.engine.containers,
      watchesAllNamespaces: context.settings.workloadNamespaces === '*',
    });
  }

  #publish(isProbeFailing: boolean): void {
    const { clock, publish, isWatched, isIdle } = this.#context;
    const { wallMs, monotonicMs } = clock.now();
    const counts = this.counters.describe(wallMs);
    const { alarms, states } = summaryOf(counts);
    const isTroubled = isProbeFailing || monotonicMs < this.#troubleUntilMs;
    const mood = isTroubled ? 'trouble' : alarms !== '' ? 'alarm' : isWatched() && !isIdle() ? 'watched' : 'usual';
    const isUrgent = alarms !== this.#published.alarms;
    // Two steps are a few milliseconds more or less than their interval apart.
    const isDue = monotonicMs - this.#published.atMs > publicationMs[mood] - stepMs / 2;
    if (isUrgent || isDue || states !== this.#published.states) {
      publish(requestCountsKind, counts, { isUrgent: isUrgent || isTroubled });
      this.#published = { atMs: monotonicMs, alarms, states };
    }
    // A node that has never counted a request keeps no file.
    if (!this.#isTracked) this.#saved.track(() => this.counters.saved);
    if (isUrgent) void this.#saved.save();
    this.#isTracked = true;
  }
}

/** Returns texts that change when other nodes must soon know. The change between `calm` and `usual` is too frequent for that. */
function summaryOf({ counters }: RequestCounts): { readonly alarms: string; readonly states: string } {
  const alarms = counters.flatMap(({ name, alarm }) => (alarm ? `${name} ${alarm.sign} ${alarm.isCritical}` : []));
  const rises = counters.flatMap(({ name, rise }) => (rise?.state === 'open' ? `${name} ${rise.sign}` : []));
  const states = counters.map(({ name, state }) => `${name} ${state === 'usual' ? 'calm' : state}`);
  return { alarms: [...alarms, ...rises].sort().join(), states: states.sort().join() };
}

/** A named source replaces what the node has found out about the router of that name. */
function withNamedSources(found: readonly Router[], named: readonly NamedSource[], { machine }: Context): Router[] {
  const text = 'STARLING_REQUESTS_FROM names an address of another machine';
  const ownRouters = named.map(({ name, plan: given }): Router => {
    const isForeign = given.type === 'page' && !isOwnAddress(machine, given.address);
    const plan: SourcePlan = isForeign ? { type: 'none', gap: { reason: 'requests-unreadable', text } } : given;
    const router = found.find((candidate) => candidate.name === name);
    return { ...(router ?? { name, instance: '', unit: '', ports: [], isPod: false, countedName: name }), plan };
  });
  return [...found.filter(({ name }) => !named.some((source) => source.name === name)), ...ownRouters];
}
