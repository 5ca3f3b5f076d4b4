/**
 * The list of telemetry's features, and their start. Each feature gets the node's services, and the offers of the features
 * above it. past-features.ts puts the recorders of the past on top of this list, and a plug-in adds features of its own.
 */
import type { FeatureContext } from './feature/feature.ts';
import type { AddedStarters, FeatureList, FeatureTable, ListOffers } from './feature/feature-list.ts';
import type { ListServices, NodeServices } from './feature/needs.ts';
import { ephemeralFeature } from './members/ephemeral/node.ts';
import { revocationsFeature } from './members/revocations/node.ts';
import { seedsFeature } from './members/seeds/node.ts';
import { tracesFeature } from './traces/node.ts';

/** Lets the compiler check that each feature needs only the node's services and `Offered`. */
export type TelemetryTable<Offered = unknown> = Readonly<
  Record<
    string,
    { readonly start: (context: FeatureContext<never> & NodeServices & typeof withoutPlugIn & Offered) => unknown }
  >
>;

/** In the order of their starts. */
export const basicFeatures = {
  ephemeral: ephemeralFeature,
  revocations: revocationsFeature,
  seeds: seedsFeature,
  traces: tracesFeature,
} satisfies TelemetryTable;

/** A lapse would become a finding, which only a plug-in can have. The replica logs the lapse. */
const withoutPlugIn: Pick<ListServices, 'noteLapse'> = { noteLapse: () => undefined };

/** The features of a node with telemetry only, which keeps no past. */
export const telemetryFeatures: FeatureList = listFeatures(basicFeatures);

/** The settings of past-features.ts, which a node with telemetry only accepts without loading that file. */
export const pastSettingNames: readonly string[] = ['CONSUMERS', 'SERIES_LIMIT'];

/** What a plug-in adds to the features of telemetry. */
interface AddedList<Telemetry extends FeatureTable, Added extends FeatureTable, Evaluator, Services> {
  /** A feature replaces telemetry's feature of the same name. */
  readonly features: Added;
  /** The node calls the hooks of these features first, and the hooks of all others in the order of their names. */
  readonly firstHooks: readonly (keyof (Telemetry & Added) & string)[];
  /** Starts each added feature once. It may start a feature of telemetry early, as for the offers of that feature. */
  readonly connect: (
    start: AddedStarters<Telemetry, Added>,
    node: Services,
    evaluator: Evaluator,
  ) => Promise<ListOffers>;
}

/** Returns a list that runs `added.connect`, and then starts each feature of telemetry that does not run yet. */
export function listFeatures<
  Telemetry extends FeatureTable,
  Added extends FeatureTable,
  Evaluator = unknown,
  Services extends NodeServices = NodeServices,
>(telemetry: Telemetry, added?: AddedList<Telemetry, Added, Evaluator, Services>): FeatureList<Evaluator, Services> {
  const features: FeatureTable = { ...telemetry, ...added?.features };
  const hookOrder = [...(added?.firstHooks ?? []), ...Object.keys(features).toSorted()];
  return {
    features: Object.fromEntries(hookOrder.map((name) => [name, features[name]])) as FeatureTable,
    connect: async (start, node, evaluator) => {
      const offers: ListOffers = { ...withoutPlugIn };
      const waiting = new Set(Object.keys(telemetry));
      const startOwn = async (name: string, needs?: object): Promise<unknown> => {
        waiting.delete(name);
        const offered = await start[name]?.({ ...node, ...offers, ...needs });
        Object.assign(offers, offered);
        return offered;
      };
      const early = Object.fromEntries(waiting.values().map((name) => [name, startOwn.bind(null, name)]));
      Object.assign(offers, await added?.connect({ ...start, ...early } as never, node, evaluator));
      for (const name of waiting) await startOwn(name);
      return offers;
    },
  };
}
