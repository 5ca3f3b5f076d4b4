/** The difference between a full node (monitor/monitor.ts) and a node with telemetry only (telemetry-only.ts). */
import type { EngineEvent, Now } from '@starling/gossip';
import type { ListOffers } from '@starling/telemetry/feature/feature-list';
import type { NoteUnread } from '@starling/telemetry/measuring/own-mounts';
import type { KnownKind } from '@starling/telemetry/records/record-kind';
import type { FindingsReader } from '@starling/telemetry/view/network-reader';
import type { ApiOptions } from '../api/api-types.ts';
import type { NodeBase } from './base.ts';
import type { FeatureDependencies, RunningFeatures } from './features.ts';

export type OnStop = (stop: () => Promise<void> | void) => void;

export interface NodeMode {
  /** The kinds of records that the node announces. */
  readonly kinds: readonly KnownKind[];
  /** Called before the first measurement. */
  readonly prepare?: (base: NodeBase, onStop: OnStop) => Promise<{ readonly noteUnread: NoteUnread }>;
  /** Starts the features, and the parts that evaluate them. @throws StartError */
  readonly start: (
    base: NodeBase,
    features: RunningFeatures,
    dependencies: FeatureDependencies,
    onStop: OnStop,
  ) => Promise<RunningMode>;
}

export interface RunningMode extends Pick<ListOffers, 'checks'>, Pick<ApiOptions, 'monitorHandlers'> {
  readonly findings: FindingsReader;
  /** Called for each event of the engine, after the features. */
  readonly onEvent?: (event: EngineEvent, now: Now) => void;
}
