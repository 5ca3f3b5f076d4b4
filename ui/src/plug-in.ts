/**
 * What a plug-in adds to the web UI. Every property is optional, and plug-ins.ts names the plug-in.
 *
 * A plug-in extends a page by showing its own component instead, which wraps the base page and fills its slots:
 * - OverviewLayout.vue: `status`, `main` and `side`. A link with `data-match` in these slots is a match of the search.
 * - machine/MachinePage.vue: the slots of a member's page, and `marks` for its charts.
 * - metrics/MetricsPage.vue: the slots `actions` and `below`, and the ticks, threshold and spans of the chart.
 *
 * In this file, a "member" is a member of the network, and the "address" is the URL of the page.
 *
 * The functions whose names begin with `use` run in the setup of a component, so they may use stores and start polls.
 */
import { type ComputedRef, inject, type InjectionKey, type Ref, type VNode } from 'vue';
import type { ChangesMessage, NodesResponse, SnapshotMessage } from '@starling/contract';
import type { StreamSchemas } from './api/stream-message.ts';
import type { GossipedLinks } from './domain/mesh.ts';
import type { NetworkView, ShownNode } from './domain/network-view.ts';
import type { DatedEvent } from './domain/timeline.ts';
import type { TimelineEntry } from './domain/timeline-entries.ts';
import type { VitalName } from './domain/vitals.ts';
import type { Network } from './stores/network.ts';

export interface PlugIn {
  /** Returns the page to show, or null to leave the choice to pages.ts. `nodeId` is the member in the address. */
  readonly useShownPage?: (network: Network, nodeId: Readonly<Ref<string | null>>) => ComputedRef<VNode | null>;
  readonly address?: AddressExtension;
  /** Returns the links that follow "Overview" in the top bar, given the links of the base pages. */
  readonly navigationWith?: (baseLinks: readonly Link[]) => readonly Link[];
  /** Returns the buttons beside the search. `noun` names the members, such as `machine` or `pod`. */
  readonly shortcutsFor?: (noun: string) => readonly Link[];
  /** The link that the graph offers while the network has one member. */
  readonly addMemberFor?: (noun: string) => Link;
  /** Describes the search, if the plug-in's overview finds more than members and metrics. */
  readonly describeSearch?: (noun: string) => { readonly label: string; readonly title: string };
  /** What the help says about a grey arrow, if a page of the plug-in draws such arrows. */
  readonly arrowText?: string;
  /** Names for the notice about failing requests, by a segment of the API path, such as `{ history: 'charts' }`. */
  readonly routeNames?: Readonly<Record<string, string>>;

  /** Replaces the schemas of the stream's messages that the plug-in extends. */
  readonly streamSchemas?: Partial<StreamSchemas>;
  /** Adds the plug-in's part of a message to the view that the message has produced. Later changes keep that part. */
  readonly extendView?: (view: NetworkView, message: SnapshotMessage | ChangesMessage | NodesResponse) => NetworkView;
  /** Says what is wrong. Without this function, only a late or missing member has a problem. */
  readonly useProblems?: (sources: ProblemSources) => Problems;
  readonly useRowNotes?: () => (node: ShownNode) => RowNotes;
  /** Requests what the members publish about their links, for the graph. */
  readonly fetchLinks?: (from: string | null) => Promise<GossipedLinks>;
}

/** Fields of the page's address, by name. A field without a value is left out of the address. */
export type AddressFields = Readonly<Record<string, string | null | undefined>>;

export interface AddressExtension {
  /** Further values of the field `page`. */
  readonly pageNames: readonly string[];
  /** The fields that open a page of the plug-in, and that are cleared when another page opens. */
  readonly pageFields: readonly string[];
  /** A change of one of these fields adds an entry to the browser's history. */
  readonly stepFields: readonly string[];
  /** Returns the plug-in's fields. `textOf` returns an empty text for an absent field. */
  readonly parse: (textOf: (name: string) => string) => AddressFields;
  /** Returns all fields in the order of the address. */
  readonly format: (baseFields: AddressFields, ownFields: AddressFields) => AddressFields;
}

/** A link to the page of that name, or to the page that `fields` opens. */
export interface Link {
  readonly text: string;
  readonly name?: string;
  readonly fields?: AddressFields;
}

export interface Problem {
  readonly severity: 'critical' | 'warning';
  readonly text: string;
  /** A member whose problem has the role `cause` is listed before the members that suffer from that cause. */
  readonly role?: string | undefined;
}

export interface ProblemSources extends Pick<Network, 'view' | 'newest' | 'disagreement' | 'memberNoun'> {
  readonly events: ComputedRef<readonly DatedEvent[]>;
}

export interface Problems {
  /** The problems in the shown view, by the id of each member that they concern, worst first. */
  readonly problemsByNode: ComputedRef<ReadonlyMap<string, readonly Problem[]>>;
  /**
   * The ids of the members with a problem of their own. The overview groups the members by the label that best
   * separates these members from the others.
   */
  readonly faultyNodes: ComputedRef<ReadonlySet<string>>;
  /** Whether anything is wrong at present, also while the past is shown. */
  readonly hasProblems: ComputedRef<boolean>;
  /** The number of present problems that need attention, for the title of the tab. */
  readonly alarmCount: ComputedRef<number>;
  /** True if a node that has no connection is alone because of an expired certificate. */
  readonly isCertificateExpired: ComputedRef<boolean>;
  /** What happened up to now, newest first. */
  readonly entries: ComputedRef<readonly TimelineEntry[]>;
}

/** What the row of a member says beside its values. Each text may be empty. */
export interface RowNotes {
  /** The tooltip of the state. */
  readonly details: string;
  /** A tag in front of the summary. */
  readonly tag: string;
  /** The facts that follow the uptime in the summary, and the tooltip of the summary. */
  readonly facts: readonly string[];
  readonly summaryTitle: string;
  /** Returns the severity of the problem that a column explains. */
  readonly severityOf: (column: VitalName) => Problem['severity'] | null;
}

export const plugInKey: InjectionKey<PlugIn> = Symbol('plug-in');

export function usePlugIn(): PlugIn {
  return inject(plugInKey, {});
}
