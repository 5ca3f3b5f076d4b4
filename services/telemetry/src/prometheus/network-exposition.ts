/** Nodes and their metrics in the Prometheus text format. */
import { kubernetesClusterOf, type NodeSummary } from '@starling/contract';
import { isProgram, reservedName } from '@starling/gossip';
import type { OriginalSeries } from '../measuring/reading.ts';
import type { FindingSeries } from './finding-series.ts';
import {
  familyName,
  formatLabels,
  header,
  isTakenName,
  type Labels,
  type MetricIdentity,
  toLabels,
} from './prometheus-names.ts';
import { userExposition } from './user-exposition.ts';

/** Series per scrape. Further series are omitted, and counted in `starling_network_series_omitted`. */
export const maxNetworkSeries = 2_000_000;

export interface NodesReader {
  eachNode(): Iterable<NodeSummary>;
  /** By the ids in `values`: the metrics of all nodes, or of these. */
  metrics(nodes?: readonly string[]): Readonly<Record<string, MetricIdentity>>;
}

type MetricsById = ReturnType<NodesReader['metrics']>;

export interface ExpositionOptions extends FindingSeries {
  /**
   * Names of the other families in a node's `/metrics`. A metric of a node with such a name gets the prefix `exported_`.
   * A program has no such page, so the program's metrics keep these names, such as `process_cpu_seconds_total`.
   */
  readonly reservedNames?: ReadonlySet<string>;
  readonly maxSeries?: number;
  /** True for a node without findings. Its scrapes lack `starling_findings_omitted`, so the alerts use the nodes' states. */
  readonly isTelemetryOnly?: boolean;
  /** Returns the values to export for a node; by default, the node's newest values. */
  readonly valuesOf?: (node: NodeSummary) => NodeSummary['values'];
}

/** Each distinct text has a number, so that a series needs no reference. */
class Texts {
  readonly #texts: string[] = [];
  readonly #numbers = new Map<string, number>();

  numberOf(text: string): number {
    const known = this.#numbers.get(text);
    if (known !== undefined) return known;
    this.#numbers.set(text, this.#texts.length);
    return this.#texts.push(text) - 1;
  }

  textOf(number: number): string {
    return this.#texts[number] as string;
  }
}

/** The numbers of the node's labels and of the other labels, and the value. */
const seriesBytes = 16;
/** Each block has as many series as all before it, within these limits. */
const seriesPerBlock = { min: 4, max: 1_024 } as const;

/** The series of one name. They are stored as bytes, since a million of them in arrays would double the heap. */
class Family {
  readonly name: string;
  /** `untyped` if nodes disagree. */
  type: 'counter' | 'gauge' | 'untyped';
  readonly #help: string;
  readonly #texts: Texts;
  readonly #blocks: DataView[] = [];
  /** In the last block. */
  #offset = 0;
  size = 0;

  constructor(texts: Texts, name: string, help: string, type: Family['type'] = 'gauge') {
    this.#texts = texts;
    this.name = name;
    this.#help = help;
    this.type = type;
  }

  /** `node` and `labels` are formatted labels; `labels` may be empty. */
  add(node: string, labels: string, value: number): void {
    let block = this.#blocks.at(-1);
    if (block === undefined || this.#offset === block.byteLength) {
      const count = Math.min(Math.max(this.size, seriesPerBlock.min), seriesPerBlock.max);
      this.#blocks.push((block = new DataView(new ArrayBuffer(count * seriesBytes))));
      this.#offset = 0;
    }
    block.setUint32(this.#offset, this.#texts.numberOf(node));
    block.setUint32(this.#offset + 4, this.#texts.numberOf(labels));
    block.setFloat64(this.#offset + 8, value);
    this.#offset += seriesBytes;
    this.size += 1;
  }

  *lines(maxSeries: number): Generator<string> {
    yield header(this.name, this.type, this.#help);
    let left = Math.min(this.size, maxSeries);
    for (const block of this.#blocks)
      for (let at = 0; at < block.byteLength && left > 0; at += seriesBytes, left--) {
        const node = this.#texts.textOf(block.getUint32(at));
        const labels = this.#texts.textOf(block.getUint32(at + 4));
        yield `${this.name}{${node}${labels === '' ? '' : `,${labels}`}} ${block.getFloat64(at + 8)}\n`;
      }
  }
}

/** A family that Starling itself defines, with the series of a node in it. */
interface NodeFamily {
  readonly name: string;
  readonly help: string;
  readonly seriesOf: (node: NodeSummary) => readonly (readonly [labels: string, value: number])[];
}

const states = ['alive', 'suspect', 'failed', 'left'] as const satisfies readonly NodeSummary['state'][];
const nodeLabels = ['node', 'id'] as const;
/** The Prometheus form of `k8s.cluster.name`. Many installations already give the label `cluster` another meaning. */
const clusterLabel = 'k8s_cluster_name';
const conditionFamilyName = 'starling_node_condition';
const incidentFamilyName = 'starling_incident';
const omittedSeries = 'starling_network_series_omitted';
/** The alerts also take it as the sign that a target exports findings, so every scrape of a full node has it. */
const omittedFindingsName = 'starling_findings_omitted';

const stateLabels = states.map((state) => ({ state, labels: formatLabels({ state }) }));

const membershipFamilies: readonly NodeFamily[] = [
  {
    name: 'starling_node_up',
    help: '1 if this node considers the node alive, 0 if suspect, failed or left',
    seriesOf: ({ state }) => [['', state === 'alive' ? 1 : 0]],
  },
  {
    name: 'starling_node_age_seconds',
    help: 'Age of the newest record of the node',
    seriesOf: ({ ageSeconds }) => [['', ageSeconds]],
  },
  {
    // One series per state. With a single series whose label is the state, each change would end one series and start another.
    name: 'starling_node_state',
    help: '1 for the current state of the node, 0 for all other states',
    seriesOf: (node) => stateLabels.map(({ state, labels }) => [labels, state === node.state ? 1 : 0]),
  },
];

/** What a node that is not alive has published is out of date, so it has no series in these, and no values. */
const machineFamilies: readonly NodeFamily[] = [
  {
    name: 'starling_node_info',
    help: 'Always 1, with the version and the labels of the node, to join with other series on the label id',
    seriesOf: (node) => (node.state === 'alive' ? [[infoLabels(node), 1]] : []),
  },
  {
    name: conditionFamilyName,
    help: '1 for each active condition of a node; absent once it is resolved',
    seriesOf: ({ state, conditions = [] }) =>
      state === 'alive' ? conditions.map(({ id, severity }) => [formatLabels({ condition: id, severity }), 1]) : [],
  },
];

/**
 * Exports all nodes of the network, so that one scrape of one node is enough. Yields the text in pieces, so that the caller
 * can return to the event loop between them. While it reads the nodes, the pieces are empty.
 */
export function* networkExposition(view: NodesReader, options: ExpositionOptions = {}): Generator<string> {
  yield* expose(view.eachNode(), view.metrics(), options, [...membershipFamilies, ...machineFamilies]);
  yield* incidentLines(options);
}

function* incidentLines({ incidents }: FindingSeries): Generator<string> {
  const help = 'Number of findings in each open incident. The labels describe its cause, and have its worst severity';
  yield header(incidentFamilyName, 'gauge', help);
  for (const [labels, size] of incidents?.() ?? []) yield `${incidentFamilyName}{${formatLabels(labels)}} ${size}\n`;
}

/**
 * Exports the metrics of one machine, with the names and labels that they have in `networkExposition`.
 * @param userSeries the series of the machine's text files and exporters, which replace their gossiped copies
 */
export function machineExposition(
  view: Pick<NodesReader, 'metrics'>,
  node: NodeSummary,
  options: ExpositionOptions = {},
  userSeries?: readonly OriginalSeries[],
): string {
  // Prometheus may scrape each node in turn, so a scrape must not depend on the number of nodes.
  const metrics = view.metrics([node.id]);
  if (userSeries === undefined) return [...expose([node], metrics, options, machineFamilies)].join('');
  const measured = Object.fromEntries(Object.entries(metrics).filter(([, { name }]) => reservedName.test(name)));
  const withCluster = labelsOf(node, kubernetesClusterOf(node.labels));
  const ownLabelsOf = (labels: Labels): string => {
    const own = toLabels(labels, nodeLabels);
    const common = Object.hasOwn(own, clusterLabel) ? labelsOf(node, null) : withCluster;
    return Object.keys(own).length === 0 ? common : `${common},${formatLabels(own)}`;
  };
  return [
    ...expose([node], measured, options, machineFamilies),
    ...userExposition(userSeries, ownLabelsOf, ownFamiliesOf(metrics, options.reservedNames)),
  ].join('');
}

function* expose(
  nodes: Iterable<NodeSummary>,
  metrics: MetricsById,
  options: ExpositionOptions,
  nodeFamilies: readonly NodeFamily[],
): Generator<string> {
  const { reservedNames = new Set(), maxSeries = maxNetworkSeries, omittedFindings = 0 } = options;
  const texts = new Texts();
  const own = nodeFamilies.map(({ name, help, seriesOf }) => ({ family: new Family(texts, name, help), seriesOf }));
  const findingFamily = new Family(texts, 'starling_finding', '1 for each finding; absent once it is resolved');
  for (const labels of options.findingLabels ?? []) findingFamily.add(formatLabels(labels), '', 1);
  const families = [findingFamily, ...own.map(({ family }) => family)];
  const ownNames = [...families.map(({ name }) => name), incidentFamilyName, omittedFindingsName, omittedSeries];
  const forNodes = translate(metrics, new Set([...reservedNames, ...ownNames]));
  let forPrograms: Translations | undefined;
  const translationsOf = (node: NodeSummary): Translations =>
    isProgram(node) ? (forPrograms ??= translate(metrics, new Set(ownNames))) : forNodes;
  const measured = new MetricFamilies(texts, maxSeries);
  for (const node of nodes) {
    const common = labelsOf(node, kubernetesClusterOf(node.labels));
    for (const { family, seriesOf } of own) for (const series of seriesOf(node)) family.add(common, ...series);
    if (node.state === 'alive')
      measured.add(common, labelsOf(node, null), options.valuesOf?.(node) ?? node.values, translationsOf(node));
    yield '';
  }
  const conditionFamily = families.find(({ name }) => name === conditionFamilyName);
  for (const labels of options.lastConditionLabels ?? []) conditionFamily?.add(formatLabels(labels), '', 1);
  const total = families.reduce((sum, { size }) => sum + size, measured.count);
  let left = maxSeries;
  for (const family of [...families, ...measured.families.values()]) {
    yield* family.lines(left);
    left = Math.max(0, left - family.size);
  }
  if (options.isTelemetryOnly !== true) {
    yield header(
      omittedFindingsName,
      'gauge',
      'Findings that would raise an alert, but that only /metrics/network has room for',
    );
    yield `${omittedFindingsName} ${omittedFindings}\n`;
  }
  yield header(omittedSeries, 'gauge', 'Series omitted from this scrape because it reached its limit');
  yield `${omittedSeries} ${Math.max(0, total - maxSeries)}\n`;
}

/** By the ids of the metrics. */
type Translations = ReadonlyMap<string, Translation>;

interface Translation {
  readonly metric: MetricIdentity;
  readonly family: string;
  readonly labels: string;
  readonly namesCluster: boolean;
  /** Shared by the metrics that Prometheus could not tell apart. `lastNode` counts the nodes up to the last one with a value. */
  readonly series: { lastNode: number };
}

/** Returns the reserved names, and the families of the metrics that Starling itself measures. */
function ownFamiliesOf(metrics: MetricsById, reservedNames: Iterable<string> = []): ReadonlySet<string> {
  const measured = Object.values(metrics).filter(({ name }) => reservedName.test(name));
  return new Set([...reservedNames, ...measured.map(familyName)]);
}

function translate(metrics: MetricsById, reservedNames: ReadonlySet<string>): Translations {
  const ownFamilies = ownFamiliesOf(metrics, reservedNames);
  const seriesByKey = new Map<string, Translation['series']>();
  return new Map(
    Object.entries(metrics).map(([id, metric]) => {
      const name = familyName(metric);
      const isTaken = reservedName.test(metric.name) ? reservedNames.has(name) : isTakenName(name, ownFamilies);
      const family = isTaken ? `exported_${name}` : name;
      const labels = formatLabels(toLabels(metric.attributes, nodeLabels));
      const key = `${family}{${labels}`;
      const series = seriesByKey.get(key) ?? { lastNode: 0 };
      seriesByKey.set(key, series);
      return [id, { metric, family, labels, namesCluster: labels.includes(`${clusterLabel}=`), series }];
    }),
  );
}

/** One family per metric, since the format requires that all its series are together. */
class MetricFamilies {
  readonly families = new Map<string, Family>();
  /** Number of series, including the series beyond the limit. */
  count = 0;
  readonly #texts: Texts;
  readonly #maxSeries: number;
  #nodeCount = 0;

  constructor(texts: Texts, maxSeries: number) {
    this.#texts = texts;
    this.#maxSeries = maxSeries;
  }

  /** `node` has the formatted labels of the node. `withoutCluster` is for a metric that names a cluster itself. */
  add(node: string, withoutCluster: string, values: NodeSummary['values'], translations: Translations): void {
    this.#nodeCount += 1;
    for (const id of Object.keys(values)) {
      const value = values[id] ?? null;
      const translation = translations.get(id);
      // Two equal series would make Prometheus reject the whole scrape.
      if (value === null || translation === undefined || translation.series.lastNode === this.#nodeCount) continue;
      translation.series.lastNode = this.#nodeCount;
      if (++this.count > this.#maxSeries) continue;
      const { metric, family: name, labels, namesCluster } = translation;
      const family = this.families.get(name) ?? new Family(this.#texts, name, helpOf(metric), metric.type);
      if (family.size === 0) this.families.set(name, family);
      if (family.type !== metric.type) family.type = 'untyped';
      family.add(namesCluster ? withoutCluster : node, labels, value);
    }
  }
}

function helpOf({ name, unit }: MetricIdentity): string {
  // What is in braces, as in {packet}, is a remark and no unit.
  return `${name} as measured by the nodes${/^(?:1|\{.*\})?$/.test(unit) ? '' : `, in ${unit}`}`;
}

export function clusterLabelOf(kubernetesCluster: string | null | undefined): Labels {
  return kubernetesCluster ? { [clusterLabel]: kubernetesCluster } : {};
}

function labelsOf({ id, name }: NodeSummary, kubernetesCluster: string | null): string {
  return formatLabels({ node: name, id, ...clusterLabelOf(kubernetesCluster) });
}

function infoLabels({ version, labels }: NodeSummary): string {
  const own: Labels = { version };
  const all = Object.entries({ ...own, ...toLabels(labels, [...nodeLabels, ...Object.keys(own)]) });
  // The labels of every series of the node already have its cluster.
  return formatLabels(
    Object.fromEntries(all.filter(([name]) => name !== clusterLabel || kubernetesClusterOf(labels) === null)),
  );
}
