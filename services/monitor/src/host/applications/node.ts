/**
 * Lets an application publish its own numbers with one label on its container, or one annotation on its pod
 * (docs/telemetry/own-numbers.md):
 *
 *     starling.metrics: "9100 queue_length"
 *
 * Each node finds the labelled containers (container-targets.ts) and pods (pod-targets.ts) of its own machine, and requests
 * their pages at their own addresses (replica.ts). Each replica has its own series, with the label `service` and a number
 * instead of its name (combined-series.ts), so a chart continues across a rollout. The recorder stores these series, and
 * the rules evaluate them. A series enters the gossip only while it has a condition, or if the policy lists its metric
 * under `history`. The programs on the library that this node has adopted are stored in the same way (programs.ts).
 * The buckets of a histogram are added up over the replicas (histograms.ts), from pages or from snapshots.
 */
import { signingInput } from '@starling/gossip/format';
import { readBoolean, readOneOf, setting, type ValidSettingValues } from '@starling/runtime';
import { noteBlindSpot } from '@starling/telemetry/records';
import { settingNames } from '../../manifest.ts';
import type { Feature, FeatureContext } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import type { OwnPodWatch } from '../../platform/kubernetes/cluster.ts';
import { namespaceFilter } from '../../platform/kubernetes/selection.ts';
import { daemonSetSettings, workloadSettings } from '../../platform/kubernetes/settings.ts';
import { scanIntervalMs } from '../../machine/machine.ts';
import { consumerSettings } from '@starling/telemetry/machine';
import { publishesNames } from '../../machine/settings.ts';
import { probeSettings } from '../../platform/probes/settings.ts';
import { Applications } from './applications.ts';
import { findContainerTargets } from './container-targets.ts';
import { findPodTargets } from './pod-targets.ts';
import { ProgramHistograms } from './program-histograms.ts';
import { Programs, publishedNamesByPod } from './programs.ts';
import { scrapeIntervalMs } from './rising-total.ts';
import type { Obstacle, Target } from './target.ts';

const settings = {
  ...consumerSettings,
  ...daemonSetSettings,
  ...probeSettings,
  ...workloadSettings,
  appMetrics: setting(
    settingNames.appMetrics,
    'labelled',
    readOneOf('labelled', 'prometheus', 'off'),
    'Which containers and pods of this machine the node asks for their metrics, which every member can then chart. `labelled`: those with `starling.metrics`. `prometheus`: also those with `prometheus.io/scrape: "true"`.',
  ),
  exportsAppMetrics: setting(
    settingNames.exportAppMetrics,
    'false',
    readBoolean,
    'With `APP_METRICS`: the node\'s own `/metrics`, which has no login, also serves the whole pages of these containers and pods, with masked labels. A pod with `prometheus.io/scrape: "true"` is left out.',
  ),
} as const;

type OwnNeeds = Needs<'probes' | 'adoptedPrograms'>;
type Context = FeatureContext<ValidSettingValues<typeof settings>> & OwnNeeds;

/** A node lists twelve blind spots, and the applications must leave room for the other features. */
const maxListedGaps = 4;

export const appMetricsFeature: Feature<typeof settings, OwnNeeds> = {
  settings,
  start: (context) => {
    const programs = new Programs(context.network);
    const histograms = new ProgramHistograms(context.self.id, context.network);
    context.network.onSnapshot((snapshot) => context.guard(() => histograms.onSnapshot(snapshot)));
    let listed: readonly string[] = [];
    const listGaps = (): void => {
      const obstacles = new Map([
        ...histograms.obstacles,
        ...programs.obstacles,
        ...(scraping?.applications.obstacles ?? []),
      ]);
      listed = noteGaps(context, obstacles, listed);
    };
    const scraping = startScraping(context, listGaps);
    return {
      series: () => {
        const now = context.clock.now();
        const ofPrograms = [...programs.series(context.adoptedPrograms(), now.monotonicMs), ...histograms.series(now)];
        listGaps();
        return [...(scraping?.applications.series() ?? []), ...ofPrograms];
      },
      readings: () => scraping?.applications.readings() ?? [],
      exportedSeries: () => scraping?.applications.exportedSeries() ?? [],
      stop: () => scraping?.watch?.stop(),
    };
  },
};

/** Returns null if this node scrapes nothing. */
function startScraping(
  context: Context,
  onRound: () => void,
): { readonly applications: Applications; readonly watch: OwnPodWatch | undefined } | null {
  const { machine, scheduler, probes, clock } = context;
  const { appMetrics, consumers, exportsAppMetrics: exportsPages } = context.settings;
  const readPage = probes.readPage?.bind(probes);
  if (appMetrics === 'off')
    noteBlindSpot(context, 'metrics of applications', 'STARLING_APP_METRICS=off', 'switched-off');
  if (appMetrics === 'off' || readPage === undefined) return null;
  const watch = watchOwnPods(context);
  const hasContainers = machine.engine.isConfigured && publishesNames(consumers, machine);
  if (watch === undefined && !hasContainers) return null;
  // An Ed25519 signature is the same after each restart, and this signature never leaves the node.
  const labelSecret = context.self.sign(signingInput('starling/label/1', new Uint8Array()));
  const applications = new Applications({ readPage, clock, labelSecret, exportsPages });
  scheduler.every(scrapeIntervalMs, async () => {
    await applications.scrape(await findTargets(context, hasContainers, watch));
    onRound();
  });
  return { applications, watch };
}

/** The chart grants the right to read pods together with the watch of workloads. */
function watchOwnPods({ machine, settings: { daemonSet, workloads, consumers } }: Context): OwnPodWatch | undefined {
  if (daemonSet === null || workloads === 'off' || consumers === 'false') return undefined;
  return machine.cluster(daemonSet)?.watchOwnPods?.();
}

async function findTargets(context: Context, hasContainers: boolean, watch?: OwnPodWatch): Promise<Target[]> {
  const { machine } = context;
  const { appMetrics, workloadNamespaces, probes } = context.settings;
  const followsPrometheus = appMetrics === 'prometheus';
  const targets = hasContainers ? await findContainerTargets(machine, followsPrometheus) : [];
  if (watch !== undefined) {
    const runsHere = (uid: string): boolean =>
      (machine.inventory(scanIntervalMs).workloads() ?? []).some(({ podUid }) => podUid === uid);
    const isWatchedNamespace = namespaceFilter(workloadNamespaces);
    const publishedNamesOf = publishedNamesByPod(context.network);
    targets.push(...findPodTargets({ watch, isWatchedNamespace, runsHere, publishedNamesOf }, followsPrometheus));
    noteBlindSpot(context, 'metrics of pods', watch.isForbidden() ? 'no right to list pods' : null, 'no-right');
  }
  const switchedOff: Obstacle = { reason: 'switched-off', text: 'STARLING_PROBES=false' };
  return probes ? targets : targets.map((target) => ({ ...target, page: switchedOff }));
}

/** Lists the obstacles in `starling doctor`, and returns the subjects that are listed now. */
function noteGaps(context: Context, obstacles: ReadonlyMap<string, Obstacle>, listed: readonly string[]): string[] {
  const isHarmless = ({ reason }: Obstacle): number => Number(reason === 'app-metrics-absent');
  const all = [...obstacles].sort(([, a], [, b]) => isHarmless(a) - isHarmless(b));
  const gaps = new Map(all.slice(0, maxListedGaps).map(([service, obstacle]) => [`metrics of ${service}`, obstacle]));
  const [next] = all.slice(maxListedGaps);
  if (next !== undefined) {
    const text = `${all.length - maxListedGaps} more, such as ${next[0]}`;
    gaps.set('metrics of further applications', { reason: next[1].reason, text });
  }
  for (const subject of listed) if (!gaps.has(subject)) noteBlindSpot(context, subject, null);
  for (const [subject, { text, reason }] of gaps) noteBlindSpot(context, subject, text, reason);
  return [...gaps.keys()];
}
