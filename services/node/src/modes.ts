/** What a node runs between its view and its API: a plug-in, the whole of telemetry, or telemetry without the past. */
import {
  type FeatureList,
  featureResources,
  type LoadedPlugIn,
  type NodeMode,
  settingsOfList,
} from '@starling/telemetry/feature';
import { telemetryKinds } from '@starling/telemetry/kinds';
import { plugIn } from './plug-ins.ts';

/** Loads what a node runs unless `STARLING_TELEMETRY_ONLY` is true. */
export async function loadFullNode(): Promise<LoadedPlugIn> {
  if (plugIn !== undefined) return plugIn.load();
  const { featuresWithPast } = await import('@starling/telemetry/past');
  return { featureSettings: settingsOfList(featuresWithPast), openMode: async () => telemetryMode(featuresWithPast) };
}

/** Returns the mode that starts a list of telemetry's features, and evaluates nothing. */
export function telemetryMode(list: FeatureList): NodeMode {
  return {
    kinds: telemetryKinds,
    start: async (base, features, dependencies, stack) => {
      stack.defer(() => features.stop());
      const resources = featureResources(base, dependencies, telemetryKinds);
      await features.start(list, base, { ...resources, view: dependencies.view, evaluator: null });
      return {};
    },
  };
}
