/** Nodes and their metrics in the Prometheus text format. */
import { kubernetesClusterOf, type NodeSummary, serviceLabelsOf } from '@starling/contract';
import { flatSeriesOf, isProgram, reservedName, sizeOfMetrics } from '@starling/gossip';
import type { ReceivedSnapshot, SnapshotMember } from '../snapshots/received-snapshots.ts';
import { Families, type Family } from './families.ts';
import type { FindingSeries } from './finding-series.ts';
import { familyName, formatLabels, header, type Labels, type MetricIdentity, toLabels } from './prometheus-names.ts';
import type { ServedValues } from './served-values.ts';
import { addUserSeries, clusterLabel, type Owner, type UserSeries } from './user-exposition.ts';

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
  /** Turns V8's compilers on, and returns the function that turns them off. */
  readonly beginLongLoop?: (() => () => void) | undefined;
  /** By default, the page has the newest sample of each node that is alive, and no snapshot. */
  readonly served?: Pick<ServedValues, 'sampleOf' | 'snapshotOf' | 'departed'>;
}

/** What only a node's own `/metrics` has. */
export interface OwnSeries {
  /** The series of the machine's text files and exporters as they were read, which replace their copies in the sample. */
  readonly userSeries: readonly UserSeries[];
  /** Gives `userSeries` no label `id`, which marks the series that the scrape of the network has too. */
  readonly areUserSeriesLocal?: boolean;
  /** Series that get no labels of this node. */
  readonly localSeries?: Iterable<UserSeries>;
}

/** A family that Starling itself defines, with the series of a node in it. */
interface NodeFamily {
  readonly name: string;
  readonly help: string;
  readonly seriesOf: (node: NodeSummary) => readonly (readonly [labels: string, value: number])[];
}

const states = ['alive', 'suspect', 'failed', 'left'] as const satisfies readonly NodeSummary['state'][];
const nodeLabels = ['node', 'id'] as const;
/**
 * The chart's scrapes let a series replace the labels of its target. So no member may choose these labels, and only the
 * certificate of a program gives its series a `namespace` and a `pod`.
 */
const takenLabels = [...nodeLabels, 'job', 'instance', 'namespace', 'pod'] as const;
const conditionFamilyName = 'starling_node_condition';
const incidentFamilyName = 'starling_incident';
const omittedSeries = 'starling_network_series_omitted';
/** The alerts also take it as the sign that a target exports findings, so every scrape of a full node has it. */
const omittedFindingsName = 'starling_findings_omitted';

/** A page with this many series of snapshots takes the interpreter a tenth of a second. */
const longLoopSeries = 4_000;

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

/** What a node that is not alive has published is out of date, so it has no series in these. */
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
  const page = new Page(view.metrics(), options, [...membershipFamilies, ...machineFamilies]);
  for (const node of view.eachNode()) {
    page.addNode(node);
    yield '';
  }
  for (const member of options.served?.departed() ?? []) page.addDeparted(member);
  yield* page.text();
  yield* incidentLines(options);
}

function* incidentLines({ incidents }: FindingSeries): Generator<string> {
  const help = 'Number of findings in each open incident. The labels describe its cause, and have its worst severity';
  yield header(incidentFamilyName, 'gauge', help);
  for (const [labels, size] of incidents?.() ?? []) yield `${incidentFamilyName}{${formatLabels(labels)}} ${size}\n`;
}

/** Exports the metrics of one machine, with the names and labels that they have in `networkExposition`. */
export function machineExposition(
  view: Pick<NodesReader, 'metrics'>,
  node: NodeSummary,
  options: ExpositionOptions = {},
  own?: OwnSeries,
): string {
  // Prometheus may scrape each node in turn, so a scrape must not depend on the number of nodes.
  const page = new Page(view.metrics([node.id]), options, machineFamilies);
  page.addNode(node, own);
  return [...page.text()].join('');
}

/** Exports the last counters of a member that this node has forgotten. */
export function departedExposition(member: SnapshotMember, options: ExpositionOptions): string {
  const page = new Page({}, options, machineFamilies);
  page.addDeparted(member);
  return [...page.text()].join('');
}

/** A metric that Starling itself measures, with its name and labels on the page. */
interface Translation {
  readonly family: string;
  readonly labels: string;
  readonly namesCluster: boolean;
  /** Shared by the metrics that Prometheus could not tell apart. `lastNode` is the last node that had a value. */
  readonly series: { lastNode: string };
}

/** Collects the series of members, and then yields their text. */
class Page {
  readonly #metrics: MetricsById;
  readonly #options: ExpositionOptions;
  readonly #maxSeries: number;
  readonly #families: Families;
  readonly #nodeFamilies: readonly { readonly family: Family; readonly seriesOf: NodeFamily['seriesOf'] }[];
  /** By the ids of the metrics. */
  readonly #translations: ReadonlyMap<string, Translation>;
  /** The names that the series of users cannot have. A program's series may have the names of the node's own process. */
  readonly #takenFamilies: Readonly<Record<'node' | 'program', ReadonlySet<string>>>;
  readonly #snapshots: { readonly snapshot: ReceivedSnapshot; readonly owner: Owner; readonly isCurrent: boolean }[] =
    [];
  /** The series of Starling's own families, which come before all others if the page is full. */
  #ownCount = 0;

  constructor(metrics: MetricsById, options: ExpositionOptions, nodeFamilies: readonly NodeFamily[]) {
    const { reservedNames = [], maxSeries = maxNetworkSeries } = options;
    this.#metrics = metrics;
    this.#options = options;
    this.#maxSeries = maxSeries;
    this.#families = new Families(maxSeries);
    const help = '1 for each finding; absent once it is resolved';
    const findings = this.#families.open({ name: 'starling_finding', type: 'gauge', help });
    for (const labels of options.findingLabels ?? []) this.#addOwn(findings, formatLabels(labels), '', 1);
    this.#nodeFamilies = nodeFamilies.map((one) => ({
      family: this.#families.open({ ...one, type: 'gauge' }),
      seriesOf: one.seriesOf,
    }));
    const ownNames = [findings, ...nodeFamilies].map(({ name }) => name);
    ownNames.push(incidentFamilyName, omittedFindingsName, omittedSeries);
    this.#translations = translate(metrics, new Set([...reservedNames, ...ownNames]));
    const program = new Set([...ownNames, ...this.#translations.values().map(({ family }) => family)]);
    this.#takenFamilies = { program, node: new Set([...reservedNames, ...program]) };
  }

  addNode(node: NodeSummary, own?: OwnSeries): void {
    const { served } = this.#options;
    const labels = labelsOf(node, kubernetesClusterOf(node.labels));
    const isAlive = node.state === 'alive';
    for (const { family, seriesOf } of this.#nodeFamilies)
      for (const series of seriesOf(node)) this.#addOwn(family, labels, ...series);
    const sampled = this.#addSample(node, labels, served?.sampleOf(node) ?? (isAlive ? node.values : {}));
    const snapshot = served?.snapshotOf(node.id);
    if (own === undefined && snapshot === undefined && sampled.length === 0) return;
    const owner = this.#ownerOf(node, own?.areUserSeriesLocal !== true);
    addUserSeries(this.#families, own?.userSeries ?? sampled, owner);
    const nobody = { ...owner, labels: '', labelsWithoutCluster: '', takenLabels: nodeLabels };
    addUserSeries(this.#families, own?.localSeries ?? [], nobody);
    if (snapshot === undefined) return;
    const isCurrent = isAlive && !snapshot.isLast && snapshot.incarnation === node.incarnation;
    this.#snapshots.push({ snapshot, owner, isCurrent });
  }

  addDeparted(member: SnapshotMember): void {
    const snapshot = this.#options.served?.snapshotOf(member.id);
    if (snapshot !== undefined) this.#snapshots.push({ snapshot, owner: this.#ownerOf(member), isCurrent: false });
  }

  /** Yields empty pieces while it reads the snapshots. */
  *text(): Generator<string> {
    const { lastConditionLabels = [], isTelemetryOnly, omittedFindings = 0, beginLongLoop } = this.#options;
    const conditions = this.#families.open({ name: conditionFamilyName, type: 'gauge' });
    for (const labels of lastConditionLabels) this.#addOwn(conditions, formatLabels(labels), '', 1);
    let omitted = Math.max(0, this.#count - this.#maxSeries);
    let snapshotSeries = 0;
    using longLoop = new DisposableStack();
    for (const { snapshot, owner, isCurrent } of this.#snapshots) {
      const metrics = snapshot.metrics();
      const { series: count } = sizeOfMetrics(metrics);
      const wasShort = snapshotSeries < longLoopSeries;
      snapshotSeries += count;
      if (wasShort && snapshotSeries >= longLoopSeries && beginLongLoop) longLoop.defer(beginLongLoop());
      // A gauge is out of date when its member has gone, but Prometheus may still lack the end of a counter.
      const series = metrics
        .values()
        .flatMap(flatSeriesOf)
        .filter(({ type }) => isCurrent || type === 'counter');
      if (this.#count + count > this.#maxSeries) omitted += count;
      else addUserSeries(this.#families, series, owner);
      yield '';
    }
    yield* this.#families.text();
    if (isTelemetryOnly !== true) {
      const help = 'Findings that would raise an alert, but that only /metrics/network has room for';
      yield header(omittedFindingsName, 'gauge', help);
      yield `${omittedFindingsName} ${omittedFindings}\n`;
    }
    yield header(omittedSeries, 'gauge', 'Series omitted from this scrape because it reached its limit');
    yield `${omittedSeries} ${omitted}\n`;
  }

  get #count(): number {
    return this.#ownCount + this.#families.count;
  }

  #addOwn(family: Family, member: string, labels: string, value: number): void {
    family.add({ member, labels, value });
    this.#ownCount += 1;
  }

  /** Adds what Starling has measured, and returns the sample's series of users. */
  #addSample(node: NodeSummary, member: string, values: NodeSummary['values']): UserSeries[] {
    const ofUsers: UserSeries[] = [];
    for (const id of Object.keys(values)) {
      const value = values[id] ?? null;
      const metric = this.#metrics[id];
      if (value === null || metric === undefined || (node.state !== 'alive' && metric.type !== 'counter')) continue;
      const { name, type, attributes } = metric;
      const translation = this.#translations.get(id);
      if (translation === undefined)
        ofUsers.push({ name, type, labels: attributes, value, family: { name, type, help: helpOf(metric) } });
      // Two equal series would make Prometheus reject the whole scrape.
      else if (translation.series.lastNode !== node.id) {
        translation.series.lastNode = node.id;
        const family = this.#families.open({ name: translation.family, type });
        family.help ??= helpOf(metric);
        const { labels, namesCluster } = translation;
        this.#families.add(family, { member: namesCluster ? labelsOf(node, null) : member, labels, value });
      }
    }
    return ofUsers;
  }

  #ownerOf(member: SnapshotMember, hasId = true): Owner {
    const ofService = toLabels(serviceLabelsOf(member), []);
    const labels = { node: member.name, ...(hasId && { id: member.id }), ...ofService };
    return {
      labels: formatLabels({ ...labels, ...clusterLabelOf(kubernetesClusterOf(member.labels)) }),
      labelsWithoutCluster: formatLabels(labels),
      takenLabels: [...takenLabels, ...Object.keys(ofService)],
      takenFamilies: this.#takenFamilies[isProgram(member) ? 'program' : 'node'],
    };
  }
}

function translate(metrics: MetricsById, reservedNames: ReadonlySet<string>): ReadonlyMap<string, Translation> {
  const seriesByKey = new Map<string, Translation['series']>();
  const measured = Object.entries(metrics).filter(([, { name }]) => reservedName.test(name));
  return new Map(
    measured.map(([id, metric]) => {
      const name = familyName(metric);
      const family = reservedNames.has(name) ? `exported_${name}` : name;
      const labels = formatLabels(toLabels(metric.attributes, takenLabels));
      const key = `${family}{${labels}`;
      const series = seriesByKey.get(key) ?? { lastNode: '' };
      seriesByKey.set(key, series);
      return [id, { family, labels, namesCluster: labels.includes(`${clusterLabel}=`), series }];
    }),
  );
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

function infoLabels(node: NodeSummary): string {
  const { version, labels } = node;
  const { service } = serviceLabelsOf(node);
  const own: Labels = { version };
  const given = { ...labels, ...(service !== undefined && { service }) };
  const all = Object.entries({ ...own, ...toLabels(given, [...takenLabels, ...Object.keys(own)]) });
  // The labels of every series of the node already have its cluster.
  return formatLabels(
    Object.fromEntries(all.filter(([name]) => name !== clusterLabel || kubernetesClusterOf(labels) === null)),
  );
}
