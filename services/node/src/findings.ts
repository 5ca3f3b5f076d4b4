/**
 * The one place in which a node decides what is wrong: it runs the finders of all features over its view.
 * Each new list of findings also goes to the incident log.
 */
import { type Finding, isExpected, sortFindings } from '@starling/contract';
import {
  CauseSearch,
  conditionFindings,
  FindingLog,
  finderViewOf,
  Graph,
  groupFindings,
  isOfRemovedCheck,
  type LoggedIncident,
  runFinders,
  withoutReplaced,
} from '@starling/features';
import { reviewStages, type RunningFeature } from '@starling/features/node';
import type { Now } from '@starling/gossip';
import type { FindingsReader, NetworkReader } from './network-reader.js';

type FindingSource = Pick<RunningFeature, 'findings' | 'graph' | 'lookForCause' | 'review' | 'reviewStage' | 'policy'>;

type FindingsView = Pick<NetworkReader, 'asOf' | 'statuses' | 'record' | 'subscribe'> & {
  now(): Now;
  conditionStartMs(node: string, id: string): number | undefined;
};

export class Findings implements FindingsReader {
  readonly log: FindingLog;
  /** When the findings were last computed, on the monotonic clock. */
  computedAtMs = Number.NEGATIVE_INFINITY;
  /** Whether the state or the conditions of a node have changed since then. */
  hasStateChanged = false;
  readonly #view: FindingsView;
  readonly #features: FindingSource[] = [];
  /** Null until somebody asks after a change, so that a node that nobody reads computes nothing. */
  #current: readonly Finding[] | null = null;
  #graph = new Graph({ nodes: [] }, []);
  readonly #causeSearch = new CauseSearch((subjects) => {
    for (const feature of this.#features) feature.lookForCause?.(subjects);
  });

  constructor(view: FindingsView) {
    this.#view = view;
    this.log = new FindingLog(view.now(), (node, id) => view.conditionStartMs(node, id));
    view.subscribe({
      // Other records count from the next comparison of views on, which comes with each measurement.
      onNodeChanged: (_id, change) => (change === 'record' ? undefined : this.#onStateChanged()),
      onStatisticsChanged: ({ refused }) => (refused ? undefined : this.invalidate()),
      onNodeForgotten: () => this.#onStateChanged(),
      onPeersChanged: () => undefined,
      onTimelineEvent: () => undefined,
    });
  }

  add(feature: FindingSource): void {
    this.#features.push(feature);
    const { policy } = feature;
    if (policy !== undefined) this.log.isWithdrawn = (finding) => isOfRemovedCheck(finding, policy());
    this.invalidate();
  }

  /** Call it when a finder may return something else although the view is the same. */
  invalidate(): void {
    this.#current = null;
  }

  current(): readonly Finding[] {
    return (this.#current ??= this.#compute());
  }

  /**
   * Returns the conditions that absent nodes had last, with their silences. These are no findings, since nobody knows whether
   * they still hold, but their alerts must not resolve.
   */
  lastKnown(): readonly Finding[] {
    const asOf = this.#view.asOf();
    const nodes = this.#view.statuses();
    const absent = nodes.filter((node) => node.state !== 'alive' && node.conditions !== undefined && isExpected(node));
    if (absent.length === 0 || asOf.catchingUpSince !== undefined) return [];
    const view = finderViewOf({ asOf, nodes, record: (kind, node) => this.#view.record(kind, node) });
    const asIfAlive = absent.map((node) => ({ ...node, state: 'alive' as const }));
    let findings = withoutReplaced(runFinders([conditionFindings], { ...view, nodes: asIfAlive }));
    for (const stage of ['policy', 'silence'])
      for (const { review, reviewStage } of this.#features)
        if (reviewStage === stage) findings = review?.(findings, view) ?? findings;
    return findings.filter(({ isCondition }) => isCondition);
  }

  graph(): Graph {
    this.current();
    return this.#graph;
  }

  incidents(): readonly LoggedIncident[] {
    this.current();
    return this.log.incidents;
  }

  #onStateChanged(): void {
    this.hasStateChanged = true;
    this.invalidate();
  }

  #compute(): readonly Finding[] {
    const now = this.#view.now();
    this.computedAtMs = now.monotonicMs;
    this.hasStateChanged = false;
    const network = this.#view;
    const view = finderViewOf({
      asOf: network.asOf(),
      nodes: network.statuses(),
      record: (kind, node) => network.record(kind, node),
    });
    const found = runFinders(
      this.#features.flatMap((feature) => feature.findings ?? []),
      view,
    );
    const graph = new Graph(
      view,
      this.#features.flatMap((feature) => feature.graph?.(view) ?? []),
    );
    let findings: readonly Finding[] = found;
    for (const stage of reviewStages) {
      for (const { review, reviewStage = 'merge' } of this.#features)
        if (reviewStage === stage) findings = review?.(findings, view, graph) ?? findings;
      if (stage === 'merge')
        findings = groupFindings(this.log.withFixedStarts(withoutReplaced(findings), now), graph).findings;
    }
    this.#graph = graph;
    this.#causeSearch.update(findings, graph, view.asOf.node);
    this.log.update(findings, view, now);
    return sortFindings(findings);
  }
}
