/** The features that keep the past of a machine. A node with telemetry only does not load this door. */
export { allFeatures, featuresWithPast } from '../past-features.ts';
export { ofCluster } from '../replicated/handover.ts';
