/**
 * What a node knows of a plug-in, such as the monitor. A plug-in brings settings, kinds of records and features, and answers
 * requests to the API. services/node/src/plug-ins.ts names the plug-in, and no other file of the node does.
 *
 * A "node with telemetry only" has `STARLING_TELEMETRY_ONLY=true`, and does not start the plug-in. Every other node is
 * a "full node". Both share one network, so a node with telemetry only still receives the plug-in's records.
 */
import type { ApiDescription, NodesResponse, RouteHandlers } from '@starling/contract';
import type { EngineEvent, Now } from '@starling/gossip';
import type { NetworkSettings } from '@starling/network';
import type { KubernetesClient } from '@starling/network/kubernetes';
import type { NoteUnread } from '../measuring/own-mounts.ts';
import type { FindingExporter } from '../prometheus/finding-series.ts';
import type { KnownKind } from '../records/record-kind.ts';
import type { NetworkReader } from '../view/network-reader.ts';
import type { SettingTable } from './feature.ts';
import type { ListOffers } from './feature-list.ts';
import type { FeatureBase, FeatureDependencies, RunningFeatures } from './running-features.ts';

export interface PlugIn {
  /** A node with telemetry only reads the manifest, and does not call `load`. */
  readonly manifest: {
    /** The number of each kind of record that the plug-in publishes, by the name of the kind. */
    readonly kindNumbers: Readonly<Record<string, number>>;
    /** A node with telemetry only accepts these settings, and warns that they have no effect. */
    readonly settingNames: Readonly<Record<string, string>>;
    /** The variable that is read if a setting's own variable is not set, by the name of the setting. */
    readonly settingAliases: Readonly<Record<string, string>>;
  };
  readonly load: () => Promise<LoadedPlugIn>;
  /** Loads the routes and schemas. A node with telemetry only needs them to refuse these routes, and for OpenAPI. */
  readonly loadApi: () => Promise<{ readonly apiDescription: ApiDescription }>;
  /**
   * Loads the handlers that show the records of full nodes on a node with telemetry only. `logged` returns the
   * incidents that the node itself has logged, and such a node has none.
   */
  readonly loadHandlers: () => Promise<{
    readonly commonHandlers: (view: NetworkReader, logged: () => [], clock: { now(): Now }) => PlugInHandlers;
  }>;
}

export interface LoadedPlugIn {
  /** The settings of all features that the mode starts, in the order of docs/reference/settings.md. */
  readonly featureSettings: SettingTable;
  /** Returns the mode for a real process, as opposed to a test. `kubernetes` is null without the Kubernetes API. */
  readonly openMode: (version: string, kubernetes: KubernetesClient | null) => Promise<NodeMode>;
}

/** What runs in a node between the view and the API: the features of telemetry, and of a plug-in if there is one. */
export interface NodeMode {
  /** The kinds of records that the node announces. */
  readonly kinds: readonly KnownKind[];
  /**
   * Starts what must run before the first measurement, and defers its stop on `stack`. The node calls `noteUnread` to
   * report whether a part of the machine could be read.
   */
  readonly prepare?: (base: ModeBase, stack: AsyncDisposableStack) => Promise<{ readonly noteUnread: NoteUnread }>;
  /** Starts the features and the parts that evaluate them, and defers their stops on `stack`. @throws StartError */
  readonly start: (
    base: ModeBase,
    features: RunningFeatures,
    dependencies: FeatureDependencies,
    stack: AsyncDisposableStack,
  ) => Promise<RunningMode>;
}

/** What a mode may use of the node. */
export interface ModeBase extends FeatureBase {
  readonly settings: FeatureBase['settings'] &
    Pick<NetworkSettings, 'listen'> & {
      /** Name of the Kubernetes node on which this pod runs. */
      readonly machine: string | null;
      readonly permittedNamespaces: readonly string[] | null;
      readonly telemetry: { readonly docker: string | null };
    };
}

export interface RunningMode extends Pick<ListOffers, 'checks'> {
  readonly findings?: FindingsReader | undefined;
  readonly findingExporter?: FindingExporter;
  /** Returns handlers that read only `view`. The API passes the full view, and also a view without peers. */
  readonly plugInHandlers?: ((view: NetworkReader) => PlugInHandlers) | undefined;
  /** Called for each event of the engine, after the features. */
  readonly onEvent?: (event: EngineEvent, now: Now) => void;
}

/** The API adds these findings to `/v1/nodes` and to the stream, and reads only their keys. */
export interface FindingsReader<Finding = { readonly key: string }> {
  /** Critical findings first, then the oldest. The same array is returned until the findings are computed again. */
  recent(): readonly Finding[];
  /** Resolves when `recent` reflects all writes of users so far. Absent if no write changes the findings. */
  refresh?(pause: () => Promise<void>): Promise<void>;
}

/** The handlers that need code of the plug-in. The three named handlers exist on every node. */
export type PlugInHandlers = Partial<RouteHandlers> &
  Pick<RouteHandlers, 'listEvents' | 'getDecodedRecord'> & {
    /** Answers `/v1/nodes?at=`. */
    readonly nodesAt: (at: string) => Promise<NodesResponse>;
  };
