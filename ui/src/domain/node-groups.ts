/** Groups the nodes by a label, for the map and for the columns of the table. */
import { compareNames, kubernetesClusterLabel, printable, withPlainZoneLabel, zoneOf } from '@starling/contract';
import type { NetworkView, ShownNode } from './network-view.ts';

/** A label with more values than this divides the nodes into too many groups. */
const maxGroups = 12;

export interface NodeGroup {
  /** The value of the label; empty for nodes without it. */
  readonly name: string;
  /** Nodes in trouble first, then by name. */
  readonly nodes: readonly ShownNode[];
  /** Number of nodes in trouble. */
  readonly needy: number;
}

/** A label of the node; `version` is the version of Starling. */
export function labelOf({ labels, version }: Pick<ShownNode, 'labels' | 'version'>, label: string): string {
  if (label === 'zone') return zoneOf(labels) ?? '';
  return label === 'version' ? version : (labels[label] ?? '');
}

/** How much better than the present grouping another one has to be. Cells that keep moving cannot be found again. */
const minImprovement = 1.5;

/**
 * The labels that divide the nodes into a few groups, and the version if there are several. Most telling first.
 * @param present the label by which they are grouped now
 */
export function usefulLabels({ nodes }: NetworkView, needy: ReadonlySet<string>, present?: string): string[] {
  const counts = new Map<string, Map<string, { all: number; needy: number }>>();
  for (const { node } of nodes.values())
    for (const [label, value] of Object.entries({ ...withPlainZoneLabel(node.labels), version: node.version })) {
      const values = counts.get(label) ?? new Map<string, { all: number; needy: number }>();
      const count = values.get(value) ?? { all: 0, needy: 0 };
      counts.set(label, values.set(value, count));
      count.all += 1;
      if (needy.has(node.id)) count.needy += 1;
    }
  // How much the share of nodes in trouble differs between the groups: the variance that the label explains.
  const share = needy.size / Math.max(1, nodes.size);
  const separation = (values: ReadonlyMap<string, { all: number; needy: number }>) =>
    [...values.values()].reduce((sum, count) => sum + count.all * (count.needy / count.all - share) ** 2, 0);
  return [...counts]
    .filter(([, values]) => values.size > 1 && values.size <= Math.min(maxGroups, nodes.size / 2))
    .map(([label, values]) => ({
      label,
      separation: separation(values) * (label === present ? minImprovement : 1),
      place: preferred.indexOf(label),
    }))
    .sort((a, b) => b.separation - a.separation || b.place - a.place || (a.label < b.label ? -1 : 1))
    .map(({ label }) => label);
}

/** Used while no node is in trouble, or all are; the last one first. */
const preferred = ['version', 'role', 'region', 'zone', kubernetesClusterLabel];

/** @param label null for one group of all nodes */
export function groupNodes(view: NetworkView, label: string | null, needy: ReadonlySet<string>): NodeGroup[] {
  const groups = new Map<string, ShownNode[]>();
  for (const { node } of view.nodes.values()) {
    const name = label === null ? '' : labelOf(node, label);
    const group = groups.get(name);
    if (group === undefined) groups.set(name, [node]);
    else group.push(node);
  }
  const rank = ({ id, state }: ShownNode) => (state === 'left' ? 2 : Number(!needy.has(id)));
  return [...groups]
    .map(([name, nodes]) => ({
      name: printable(name),
      nodes: nodes.sort((a, b) => rank(a) - rank(b) || compareNames(a, b) || (a.id < b.id ? -1 : 1)),
      needy: nodes.filter(({ id }) => needy.has(id)).length,
    }))
    .sort((a, b) => Number(a.name === '') - Number(b.name === '') || b.needy - a.needy || compareNames(a, b));
}
