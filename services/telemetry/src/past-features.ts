/** The features that keep the past of a machine. A node with telemetry only does not load this file. */
import type { FeatureList } from './feature/feature-list.ts';
import type { Needs } from './feature/needs.ts';
import { historyFeature } from './past/signed/node.ts';
import { handoverFeature } from './replicated/handover.ts';
import { seriesFeature } from './past/node.ts';
import { basicFeatures, listFeatures, type TelemetryTable } from './telemetry-features.ts';

/** All features of telemetry, in the order of their starts. */
export const allFeatures = {
  handover: handoverFeature,
  series: seriesFeature,
  history: historyFeature,
  ...basicFeatures,
} satisfies TelemetryTable<Needs<'handOver'>>;

/** The features of a full node that has no plug-in. */
export const featuresWithPast: FeatureList = listFeatures(allFeatures);
