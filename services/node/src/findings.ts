/** The one place in which a node decides what is wrong: it runs the finders of all features over its view. */
import { type Finding, sortFindings } from '@starling/contract';
import { finderViewOf, runFinders, withoutReplaced } from '@starling/features';
import { reviewStages, type RunningFeature } from '@starling/features/node';
import type { FindingsReader, NetworkReader } from './network-reader.js';

type FindingSource = Pick<RunningFeature, 'findings' | 'review' | 'reviewStage'>;

export class Findings implements FindingsReader {
  readonly #view: Pick<NetworkReader, 'asOf' | 'statuses' | 'record'>;
  readonly #features: FindingSource[] = [];
  /** Null until somebody asks after a change, so that a node that nobody reads computes nothing. */
  #current: readonly Finding[] | null = null;

  constructor(view: Pick<NetworkReader, 'asOf' | 'statuses' | 'record' | 'subscribe'>) {
    this.#view = view;
    view.subscribe({
      // Other records count from the next comparison of views on, which comes with each measurement.
      onNodeChanged: (_id, change) => (change === 'record' ? undefined : this.invalidate()),
      onStatisticsChanged: ({ refused }) => (refused ? undefined : this.invalidate()),
      onNodeForgotten: () => this.invalidate(),
      onPeersChanged: () => undefined,
      onTimelineEvent: () => undefined,
    });
  }

  add(feature: FindingSource): void {
    this.#features.push(feature);
    this.invalidate();
  }

  /** Call it when a finder may return something else although the view is the same. */
  invalidate(): void {
    this.#current = null;
  }

  current(): readonly Finding[] {
    return (this.#current ??= this.#compute());
  }

  #compute(): readonly Finding[] {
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
    let findings: readonly Finding[] = found;
    for (const stage of reviewStages) {
      for (const { review, reviewStage = 'merge' } of this.#features)
        if (reviewStage === stage) findings = review?.(findings, view) ?? findings;
      if (stage === 'merge') findings = withoutReplaced(findings);
    }
    return findings === found ? found : sortFindings(findings);
  }
}
