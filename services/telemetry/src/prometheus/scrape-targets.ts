/** Offers every node to Prometheus as a target that is scraped through this node, since the addresses of others must not spread. */
import {
  type CertificateInfo,
  groupBy,
  type NodeStatus,
  type NodeSummary,
  ProblemError,
  qualifiedNameOf,
} from '@starling/contract';
import type { FindingExporter } from './finding-series.ts';
import { type ExpositionOptions, machineExposition, type NodesReader } from './network-exposition.ts';

export const nodeMetricsPath = '/metrics/node';
/** Query parameter of `nodeMetricsPath`: an id or a name. */
const nodeParameter = 'name';

/** For the HTTP service discovery of Prometheus. */
export interface ScrapeTarget {
  readonly targets: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

interface TargetsReader {
  statuses(): readonly NodeStatus[];
  detail(id: string): { readonly certificate: Pick<CertificateInfo, 'uri' | 'binding'> | null } | null;
}

/**
 * `address` is where Prometheus reaches this node. A node that left is a target only while its id is in `overdue`, so that a
 * reboot does not show as `up == 0`. The instance is the name of
 * the node. If other nodes have the name too, the instance is `CLUSTER/NAME`, or else the id.
 */
export function scrapeTargets(
  view: TargetsReader,
  address: string,
  overdue: ReadonlySet<string> = new Set(),
): ScrapeTarget[] {
  const expected = view.statuses().filter(({ id, state }) => state !== 'left' || overdue.has(id));
  const instances = [...groupBy(expected, ({ name }) => name).values()].flatMap((namesakes) => {
    const nodes = namesakes.length === 1 ? namesakes : withoutReplaced(namesakes, view);
    if (nodes.length === 1) return nodes.map(({ name }) => name);
    return [...groupBy(nodes, qualifiedNameOf)].flatMap(([qualified, holders]) =>
      holders.map(({ id, name }) => (holders.length === 1 && qualified !== name ? qualified : id)),
    );
  });
  return instances.map((instance) => ({
    targets: [address],
    labels: { instance, __metrics_path__: nodeMetricsPath, [`__param_${nodeParameter}`]: instance },
  }));
}

/**
 * A node replaced another one of its name if both have a certificate for the same URI. The name alone does not prove it: any
 * node could hide the failure of another one. Nor does a shared certificate, which every node has.
 */
function withoutReplaced(namesakes: readonly NodeStatus[], view: TargetsReader): NodeStatus[] {
  const holders = groupBy(namesakes, ({ id }) => {
    const certificate = view.detail(id)?.certificate;
    return certificate?.binding === 'first-come' ? certificate.uri : id;
  });
  return [...holders.values()].flatMap((nodes) => {
    const alive = nodes.filter(({ state }) => state === 'alive');
    return alive.length > 0 ? alive : nodes.slice(-1);
  });
}

type NodeReader = Pick<NodesReader, 'metrics'> & {
  findId(idOrName: string): string | null;
  node(id: string): NodeSummary | null;
};

/**
 * The metrics of one machine. Fails for a node that is not alive, so that `up` is 0 for its target.
 * @throws ProblemError
 */
export function nodeExposition(
  view: NodeReader,
  query: URLSearchParams,
  options: ExpositionOptions,
  findings?: Pick<FindingExporter, 'ofNode'>,
): string {
  const name = query.get(nodeParameter);
  if (name === null)
    throw new ProblemError(
      'malformed-request',
      `Add the name or the id of a node: ${nodeMetricsPath}?${nodeParameter}=...`,
    );
  const node = view.node(view.findId(name) ?? '');
  if (node === null) throw new ProblemError('unknown-node', `This node does not know ${name}.`);
  if (node.state !== 'alive')
    throw new ProblemError(
      'node-unreachable',
      `${name} is not alive: its state is ${node.state}, and its last record ${node.ageSeconds} s old.`,
    );
  return machineExposition(view, node, { ...options, ...findings?.ofNode(node.id) });
}
