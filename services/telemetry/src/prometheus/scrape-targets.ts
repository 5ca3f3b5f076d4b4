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
import {
  departedExposition,
  type ExpositionOptions,
  machineExposition,
  type NodesReader,
} from './network-exposition.ts';
import type { ServedValues } from './served-values.ts';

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
 * `address` is where Prometheus reaches this node. A node that left is a target while its last counters are served,
 * and again while its id is in `overdue`, so that a reboot does not show as `up == 0`. The instance is the name of the
 * node. If other nodes have the name too, the instance is `CLUSTER/NAME`, or else the id.
 */
export function scrapeTargets(
  view: TargetsReader,
  address: string,
  overdue: ReadonlySet<string> = new Set(),
  served?: Pick<ServedValues, 'departed' | 'isEnding'>,
): ScrapeTarget[] {
  const isExpected = ({ id, state }: NodeStatus): boolean => state !== 'left' || overdue.has(id);
  const expected = view.statuses().filter(isExpected);
  const instances = [...groupBy(expected, ({ name }) => name).values()].flatMap((namesakes) => {
    const nodes = namesakes.length === 1 ? namesakes : withoutReplaced(namesakes, view);
    if (nodes.length === 1) return nodes.map(({ name }) => name);
    return [...groupBy(nodes, qualifiedNameOf)].flatMap(([qualified, holders]) =>
      holders.map(({ id, name }) => (holders.length === 1 && qualified !== name ? qualified : id)),
    );
  });
  const ending = [
    ...view.statuses().filter((one) => !isExpected(one) && served?.isEnding(one)),
    ...(served?.departed() ?? []),
  ];
  // A member that has gone yields its name to its successor.
  const names = groupBy([...expected, ...ending], ({ name }) => name);
  instances.push(...ending.map(({ id, name }) => (names.get(name)?.length === 1 ? name : id)));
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
 * The metrics of one machine. Fails for a node that is not alive, so that `up` is 0 for its target, unless the node has just
 * left.
 * @throws ProblemError
 */
export function nodeExposition(
  view: NodeReader,
  query: URLSearchParams,
  options: ExpositionOptions & { readonly served?: ServedValues },
  findings?: Pick<FindingExporter, 'ofNode'>,
): string {
  const name = query.get(nodeParameter);
  if (name === null)
    throw new ProblemError(
      'malformed-request',
      `Add the name or the id of a node: ${nodeMetricsPath}?${nodeParameter}=...`,
    );
  const node = view.node(view.findId(name) ?? '');
  if (node === null) {
    const departed = options.served?.departed().find((member) => member.id === name || member.name === name);
    if (departed === undefined) throw new ProblemError('unknown-node', `This node does not know ${name}.`);
    return departedExposition(departed, options);
  }
  if (node.state !== 'alive' && options.served?.isEnding(node) !== true)
    throw new ProblemError(
      'node-unreachable',
      `${name} is not alive: its state is ${node.state}, and its last record ${node.ageSeconds} s old.`,
    );
  return machineExposition(view, node, { ...options, ...findings?.ofNode(node.id) });
}
