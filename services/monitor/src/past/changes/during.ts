/** Chooses the changes for the report of an incident, such as the restart that has ended the incident. */
import type { Change, Finding } from '@starling/monitor/api';
import type { Graph } from '../../core/causes/graph.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { toListedChange } from './change-types.ts';
import { NetworkChanges } from './network-journal.ts';
import { Relevance } from './relevance.ts';

/** Returns the changes of a period that can concern a finding. A port that opens or closes only repeats its service. */
export function changesDuring(
  finding: Finding,
  view: FinderView,
  graph: Graph,
  fromMs: number,
  toMs: number,
): Change[] {
  const relevance = new Relevance(finding, graph, () => false);
  const changes = new NetworkChanges(view, fromMs, toMs);
  const candidates = relevance.isNetworkWide
    ? changes.between(fromMs, toMs)
    : [null, ...relevance.machines.keys()].flatMap((node) => changes.get(node));
  return candidates
    .filter((change) => change.atMs >= fromMs && !change.type.startsWith('port-') && relevance.concerns(change))
    .map((change) => toListedChange(change, view.nameOf));
}
