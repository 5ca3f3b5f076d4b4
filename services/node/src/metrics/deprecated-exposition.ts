/** The family in which commit 4f608e4 exported all values of all nodes (docs/operate/upgrade.md). */
import type { NodeSummary } from '@starling/contract';
import { formatLabels } from './prometheus-names.js';

export const deprecatedFamily = 'starling_node_value';
/** With about 30 series each, these nodes fill the 100,000 series that a scrape of that commit had at most. */
const maxNodes = 3_000;

type ValuesOf = (node: NodeSummary) => readonly { name: string; unit: string; value: number | null }[];

/** Yields one piece of text for each node. */
export function* deprecatedExposition(nodes: Iterable<NodeSummary>, valuesOf: ValuesOf): Generator<string> {
  yield `# HELP ${deprecatedFamily} Deprecated: newest value of a metric of the node, in the unit of the label\n`;
  yield `# TYPE ${deprecatedFamily} untyped\n`;
  let count = 0;
  for (const node of nodes) {
    if (++count > maxNodes) return;
    const lines = valuesOf(node).map(({ name: metric, unit, value }) => {
      const labels = formatLabels({ metric, unit, node: node.id, name: node.name });
      return value === null ? '' : `${deprecatedFamily}{${labels}} ${value}\n`;
    });
    yield lines.join('');
  }
}
