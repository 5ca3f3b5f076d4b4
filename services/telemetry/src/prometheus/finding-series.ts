/** The series with which a plug-in fills the families of findings. Without a plug-in, these families are empty. */
import type { Labels } from './prometheus-names.ts';

/** The series of one page. */
export interface FindingSeries {
  /** The series of `starling_finding`. */
  readonly findingLabels?: readonly Labels[];
  /** The last conditions of absent nodes. They keep their series, since an alert resolves when its series ends. */
  readonly lastConditionLabels?: readonly Labels[];
  /** Returns the series of `starling_incident`, which only the page of the whole network has. */
  readonly incidents?: () => Iterable<readonly [labels: Labels, size: number]>;
  /** The value of `starling_findings_omitted`. */
  readonly omittedFindings?: number;
}

export interface FindingExporter {
  /** Returns the series for `/metrics`. */
  ofOwnMachine(): FindingSeries;
  /** Returns the series for `/metrics/node`. */
  ofNode(id: string): FindingSeries;
  /** Returns the series for `/metrics/network`. */
  ofNetwork(): FindingSeries;
  /** Returns the ids of the nodes that have shut down, and should have returned by now. */
  overdueNodes(): ReadonlySet<string>;
}
