/** The interfaces of a feature and of a plug-in, and the parts that start and serve the features. */
export type { BlockFile, BlockStorage, BlockWrite } from '../feature/block-storage.ts';
export { type AddedStarters, type FeatureList, type ListOffers, settingsOfList } from '../feature/feature-list.ts';
export {
  type Feature,
  type FeatureContext,
  FeatureStartError,
  type KnownNetwork,
  type NoSettings,
  type OwnNode,
  type Reading,
  type RunningFeature,
  type SettingTable,
} from '../feature/feature.ts';
export type { IsolatedFeature } from '../feature/isolation.ts';
export type { Lapse, ListServices, Needs, NodeServices } from '../feature/needs.ts';
export type {
  FindingsReader,
  LoadedPlugIn,
  ModeBase,
  NodeMode,
  PlugIn,
  PlugInHandlers,
  RunningMode,
} from '../feature/plug-in.ts';
export { type FeatureDependencies, featureResources, RunningFeatures } from '../feature/running-features.ts';
export { watchErrorLogger } from '../kubernetes/watch-errors.ts';
export { revocationsFeature } from '../members/revocations/node.ts';
export { majorityClockOf } from '../replicated/majority-clock.ts';
export { type ReplicaOptions, replicate } from '../replicated/node.ts';
export { replicateOperatorEntry } from '../replicated/operator-entry.ts';
export { Checkpoints } from '../saving/checkpoints.ts';
export { listFeatures, pastSettingNames, telemetryFeatures } from '../telemetry-features.ts';
export type { ReceivedSnapshot } from '../snapshots/received-snapshots.ts';
