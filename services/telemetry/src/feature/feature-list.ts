/** The form of a list of features, such as telemetry-features.ts. The node starts whichever list it is given. */
import type { LongRecap, LongSpan } from '../past/format/long-recap.ts';
import type { ExportedCheck } from '../prometheus/check-exposition.ts';
import type { FeatureContext, SettingTable, Started } from './feature.ts';
import type { ListServices, NodeServices } from './needs.ts';

/** A feature with any settings, needs and offers. */
export interface ListedFeature {
  readonly settings?: SettingTable;
  readonly fallbacks?: object;
  readonly start: (context: never) => Started<{ readonly offers?: object }>;
}

export type FeatureTable = Readonly<Record<string, ListedFeature>>;

type NeedsOf<Feature extends ListedFeature> = Omit<Parameters<Feature['start']>[0], keyof FeatureContext>;
type OffersOf<Feature> = Feature extends { readonly fallbacks: infer Offers } ? Offers : void;

/** Starts a feature with its needs, and resolves to its offers. */
type Starter<Needed, Offers> = (...needs: keyof Needed extends never ? [] : [Needed]) => Promise<Offers>;

type Starters<Features extends FeatureTable> = {
  readonly [Name in keyof Features]: Starter<NeedsOf<Features[Name]>, OffersOf<Features[Name]>>;
};

/** Starts a feature of telemetry, which has all that it needs. The argument replaces some of these needs. */
type EarlyStarters<Features extends FeatureTable> = {
  readonly [Name in keyof Features]: (needs?: Partial<NeedsOf<Features[Name]>>) => Promise<OffersOf<Features[Name]>>;
};

export type AddedStarters<Telemetry extends FeatureTable, Added extends FeatureTable> = Starters<Added> &
  Omit<EarlyStarters<Telemetry>, keyof Added>;

/** The functions that the node itself takes from single features. */
export interface ListOffers extends Pick<ListServices, 'noteLapse'> {
  /** Returns the state of the network's checks, for `/metrics/network`. */
  readonly checks?: () => readonly ExportedCheck[];
  /** Returns this machine's history of a month or a year for the API, because a large network does not publish it. */
  readonly ownLongHistory?: (span: LongSpan) => LongRecap;
}

/** `Evaluator` is what the list needs of the part of the node that evaluates the results of its features. */
export interface FeatureList<Evaluator = unknown, Services = NodeServices> {
  /** The features by name. The node calls their hooks in this order, whatever the order of their starts. */
  readonly features: FeatureTable;
  /** Starts each feature once. */
  readonly connect: (
    start: Readonly<Record<string, (needs?: object) => Promise<unknown>>>,
    node: Services,
    evaluator: Evaluator,
  ) => Promise<ListOffers>;
}

/** Returns the settings that the features of a list declare, by their keys. */
export function settingsOfList({ features }: Pick<FeatureList, 'features'>): SettingTable {
  return Object.fromEntries(Object.values(features).flatMap(({ settings = {} }) => Object.entries(settings)));
}
