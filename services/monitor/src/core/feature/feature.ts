/**
 * The plug-in interface of the monitor. It extends the interface of a telemetry feature by the Kubernetes cluster, and by
 * the hooks for findings and their causes. See docs/develop/extending.md.
 */
import type { MetricDefinition } from '@starling/gossip';
import type { Finding, GapReasonName, MonitorRouteHandlers } from '@starling/monitor/api';
import type { ValidSettingValues } from '@starling/runtime';
import type {
  FeatureContext as TelemetryContext,
  NoSettings,
  RunningFeature as TelemetryHooks,
  SettingTable,
} from '@starling/telemetry/feature';
import type { ApiServerProbe } from '../../platform/kubernetes/api-server.ts';
import type { Cluster } from '../../platform/kubernetes/cluster.ts';
import type { Machine } from '../../machine/machine.ts';
import type { Graph } from '../causes/graph.ts';
import type { TestTimeOf } from '../causes/harm-search.ts';
import type { GraphSource, Subject } from '../causes/subject.ts';
import type { Finder, FinderView } from '../findings/finder.ts';
import type { Explanation } from '@starling/telemetry/records';

declare module '@starling/telemetry/records' {
  // oxlint-disable-next-line typescript/no-empty-object-type
  interface GapReasonNames extends Record<GapReasonName, true> {}
}

/** `Needed` is what the feature needs besides the context (needs.ts). `start` gets both in one object. */
export interface Feature<Table extends SettingTable = NoSettings, Needed = unknown> {
  readonly settings?: Table;
  /** @throws FeatureStartError */
  readonly start: (context: FeatureContext<ValidSettingValues<Table>> & Needed) => Started;
}

/** A feature that offers functions, which node-features.ts passes to the node or to the features that start later. */
export interface Provider<Table extends SettingTable, Needed, Offers> extends Feature<Table, Needed> {
  /** If an offered function throws, the provider gets a finding, and the caller gets the result of the fallback. */
  readonly fallbacks: Offers;
  readonly start: (context: FeatureContext<ValidSettingValues<Table>> & Needed) => Started<{ readonly offers: Offers }>;
}

export type Started<Extra = unknown> = (RunningFeature & Extra) | Promise<RunningFeature & Extra>;

export interface FeatureContext<Settings = unknown> extends TelemetryContext<Settings> {
  readonly machine: OwnMachine;
}

export interface OwnMachine extends Machine {
  /** Access to the Kubernetes API for the DaemonSet `namespace/name`. Null outside Kubernetes. */
  readonly cluster: (daemonSet: string) => Cluster | null;
  /** Probes the Kubernetes API server. Absent if this node does not use the Kubernetes API. */
  readonly apiServer?: ApiServerProbe | undefined;
}

/**
 * Features post-process the list of findings in these stages, in this order. Hooks of one stage must be independent.
 * 1. `filter` drops findings that are expected or cannot be trusted.
 * 2. `merge` replaces several findings by their common cause. The node then sets each finding's start to the start of its
 * entry in the incident log, and groups the findings under their causes.
 * 3. `annotate` adds facts to the remaining findings.
 * 4. `silence` marks the silenced findings.
 */
export const reviewStages = ['filter', 'merge', 'annotate', 'silence'] as const;

export type ReviewStage = (typeof reviewStages)[number];

/** The hooks of a feature of the monitor, all optional. */
export interface RunningFeature extends TelemetryHooks {
  readonly handlers?: Partial<MonitorRouteHandlers>;
  readonly findings?: Finder;
  /** Contributes edges to the graph of what needs what, by which findings are grouped under their cause. */
  readonly graph?: GraphSource;
  /**
   * Called when a new finding awaits its cause, with the subjects that the finding needs on this machine or on all
   * machines. The feature should look at its subjects now, and publish what it suspects as an urgent record.
   */
  readonly lookForCause?: (subjects: readonly Subject[]) => void;
  /** Called when a fault appears anywhere. The feature should test its subjects above the fault. */
  readonly lookForHarm?: (testTimeOf: TestTimeOf) => void;
  /**
   * Post-processes the findings of all features, for example to replace several by their common cause. Must be pure.
   */
  readonly review?: (findings: readonly Finding[], view: FinderView, graph?: Graph) => readonly Finding[];
  /** The stage of post-processing in which this feature's `review` hook runs. The default is `merge`. */
  readonly reviewStage?: ReviewStage;
  /**
   * Returns an explanation to append to the text of one of this machine's conditions, such as the process that caused it.
   * The hook is called repeatedly while the condition fires, and `hasBegun` is true in the first call.
   */
  readonly explainCondition?: (rule: string, metric: MetricDefinition, hasBegun?: boolean) => Explanation | undefined;
}
