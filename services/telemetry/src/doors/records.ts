/** Declares records, stored states and series, and reads the state of a member. This door runs in a browser. */
export { decodeStored, openState, type State, type StateDeclaration, stored } from '../feature/state.ts';
export { ignoredOptionMetric, jobMetrics, openRunMetric } from '../measuring/job-metrics.ts';
export { type MaskedLabels, writtenLabels, writtenLabelsOf } from '../measuring/masked-labels.ts';
export { ephemeralKind, mayVanish } from '../members/ephemeral/record.ts';
export { findNode, isPresent } from '../members/find-node.ts';
export { describeRefusal, foreignRootRefusal, withoutPeerText } from '../members/refusals.ts';
export {
  blindSpotsKind,
  type GapReasonNames,
  lossDelayMs,
  noteBlindSpot,
  notePartialRead,
  noteRead,
  type SightMemory,
} from '../records/blind-spots.ts';
export {
  type Condition,
  conditionsKind,
  type ExplainingFacts,
  type Explanation,
  maxConditions,
  type NamedFacts,
  publishedId,
  severities,
} from '../records/conditions.ts';
export { codecOf, type Field, field } from '../records/fields.ts';
export type { KnownKind, RecordKind } from '../records/record-kind.ts';
export { describeRestart, maxRestarts, type Restart, restartsKind } from '../records/restarts.ts';
export { countingOmitted, encodeWithin, firstItems, firstItemsOf, isEmptyList } from '../records/shrinking.ts';
export { type ReplicatedKind, replicatedKind } from '../replicated/entries.ts';
export {
  gauge,
  keeperRestartMs,
  programLabel,
  selectingValuesOf,
  type SeriesMetric,
  type SeriesReading,
  sitesSource,
  type StoredSeries,
} from '../past/series.ts';
