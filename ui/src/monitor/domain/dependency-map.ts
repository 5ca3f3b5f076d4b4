/**
 * Condenses the graph of what needs what into the picture. A box is a service, and a frame is its machine or its Kubernetes
 * namespace. An incident marks boxes and arrows that exist anyway.
 */
import { compareNames, groupBy } from '@starling/contract';
import { factsOf, type Finding, groupByIncident, isOnlyLead } from '@starling/monitor/api';
import { type Edge, kindOf, parseSubject, type ServiceGraph } from '@starling/monitor/ui';

export type Mark = 'cause' | 'affected' | null;

export interface Frame {
  readonly key: string;
  readonly name: string;
  readonly kind: 'machine' | 'group' | 'namespace';
  /** True if the machine itself is the cause of an incident. */
  isCause: boolean;
}

export interface Box {
  readonly key: string;
  readonly name: string;
  /** Null for a site, and for something outside. */
  readonly frame: Frame | null;
  /** The ids of its services. A box has several if it stands for the same service on a group of machines. */
  readonly services: Set<string>;
  mark: Mark;
  /** True if the box has the mark `cause` for a mere lead, such as new errors. */
  isLead?: boolean;
  /** The place among all incidents, worst first, of the incident that begins at this box. */
  rank?: number;
  /** The first sign of a fault that the examination has found, such as `waits for postgresql`. */
  sign?: string;
}

export interface Arrow {
  readonly from: string;
  readonly to: string;
  isIdle: boolean;
  mark: Mark;
}

export interface DependencyMap {
  readonly boxes: readonly Box[];
  readonly arrows: readonly Arrow[];
}

/** `group` is empty unless the machine is drawn together with others, as in a large fleet. */
export interface MappedMachine {
  readonly id: string;
  readonly name: string;
  readonly group: string;
}

/** A service that needs more services than this is a router. In a part of a large picture, it would hide all else. */
const maxFanOut = 6;

/** Returns the services that need each other. A service without an arrow has no box. */
export function dependencyMapOf(
  graph: ServiceGraph,
  machines: readonly MappedMachine[],
  findings: readonly Finding[],
): DependencyMap {
  const drawing = new Drawing(graph, machines);
  // The parts of a cluster, such as its DNS, appear only while they fail.
  for (const edge of graph.edges)
    if (!/^cluster\//.test(edge.from) && !/^cluster\//.test(edge.to)) drawing.connect(edge);
  for (const [rank, { cause, affected, severity, isQuiet }] of [...groupByIncident(findings).entries()].reverse())
    if (!isQuiet && (severity === 'critical' || affected.length > 0)) drawing.markIncident(cause, affected, rank);
  drawing.dropVisitors();
  const ends = new Set([...drawing.arrows.values()].flatMap(({ from, to }) => [from, to]));
  // The order of the graph's edges changes with the findings, so everything is sorted by name.
  const boxes = [...drawing.boxes.values()]
    .filter(({ key }) => ends.has(key))
    .sort((a, b) => compareNames(a, b) || compareNames(a.frame ?? a, b.frame ?? b));
  const positions = new Map(boxes.map(({ key }, position) => [key, position]));
  const arrows = [...drawing.arrows.values()].sort((a, b) => (positions.get(a.to) ?? 0) - (positions.get(b.to) ?? 0));
  return { boxes, arrows };
}

/**
 * Returns a part of a map with at most `maxBoxes` boxes. It consists of whole chains, each from a box without a client down
 * to all that the box needs. Chains without a wanted box are left out. During an incident, a map that is too large keeps
 * only the chains of that incident.
 */
export function partOfMap(map: DependencyMap, maxBoxes: number, isWanted: (box: Box) => boolean): DependencyMap {
  if (map.boxes.length <= maxBoxes && map.boxes.every(isWanted)) return map;
  const boxesByKey = new Map(map.boxes.map((box) => [box.key, box]));
  const fanOuts = groupBy(map.arrows, ({ from }) => from);
  const arrows = map.arrows.filter(({ from, mark }) => mark !== null || (fanOuts.get(from)?.length ?? 0) <= maxFanOut);
  const needs = groupBy(arrows, ({ from }) => from);
  const servers = new Set(arrows.map(({ to }) => to));
  const chainFrom = (root: Box): Box[] => {
    const chain = new Set([root]);
    // A Set's iterator also visits the entries that are added during the iteration.
    for (const { key } of chain) for (const { to } of needs.get(key) ?? []) chain.add(boxesByKey.get(to) ?? root);
    return [...chain];
  };
  const urgencyOf = (boxes: readonly Box[]): number =>
    Number(boxes.some(({ mark }) => mark === 'cause')) + Number(boxes.some(({ mark }) => mark !== null));
  const rankOf = (boxes: readonly Box[]): number =>
    Math.min(...boxes.map(({ rank = Number.MAX_SAFE_INTEGER }) => rank));
  // A cycle has no box without a client, so a marked box begins a chain too.
  const chains = map.boxes
    .filter(({ key, mark }) => !servers.has(key) || mark !== null)
    .map(chainFrom)
    .filter((chain) => chain.length > 1 && chain.some(isWanted))
    .sort((a, b) => urgencyOf(b) - urgencyOf(a) || rankOf(a) - rankOf(b) || b.length - a.length);
  const kept = new Set<Box>();
  const isFocused = map.boxes.length > maxBoxes && urgencyOf(chains[0] ?? []) > 0;
  for (const chain of chains.filter((boxes) => !isFocused || urgencyOf(boxes) > 0)) {
    const added = chain.filter((box) => !kept.has(box));
    if (kept.size > 0 && kept.size + added.length > maxBoxes) continue;
    for (const box of added.sort((a, b) => urgencyOf([b]) - urgencyOf([a])).slice(0, maxBoxes)) kept.add(box);
  }
  const isKept = (key: string): boolean => kept.has(boxesByKey.get(key) as Box);
  return {
    boxes: map.boxes.filter((box) => kept.has(box)),
    arrows: arrows.filter(({ from, to }) => isKept(from) && isKept(to)),
  };
}

class Drawing {
  readonly boxes = new Map<string, Box>();
  readonly arrows = new Map<string, Arrow>();
  readonly #graph: ServiceGraph;
  readonly #machines: ReadonlyMap<string, MappedMachine>;
  readonly #frames = new Map<string, Frame>();

  constructor(graph: ServiceGraph, machines: readonly MappedMachine[]) {
    this.#graph = graph;
    this.#machines = new Map(machines.map((machine) => [machine.id, machine]));
  }

  connect(edge: Edge): Arrow | undefined {
    // Any port of a machine may be its unnamed program, which is a guess and no arrow.
    if (/^unit\/\w+\/$/.test(edge.to)) return undefined;
    // A site whose probes get no connection needs the way into its controller.
    const isWayIn = edge.from.startsWith('check/') && edge.to.startsWith('path/');
    const from = this.#boxOf(edge.from);
    const to = this.#boxOf(isWayIn ? (this.#graph.needsOf(edge.to)[0]?.to ?? '') : edge.to);
    if (from === undefined || to === undefined || from === to) return undefined;
    const key = `${from.key} ${to.key}`;
    const arrow = this.arrows.get(key) ?? { from: from.key, to: to.key, isIdle: true, mark: null };
    arrow.isIdle &&= edge.state === 'idle';
    this.arrows.set(key, arrow);
    return arrow;
  }

  markIncident(cause: Finding, affected: readonly Finding[], rank: number): void {
    const graph = this.#graph;
    const about = cause.about ?? '';
    const leadsToCause = reach([about], (id) => graph.dependentsOf(id), 'from');
    const victims = affected.map((victim) => victim.about ?? '');
    const onPaths = reach(victims, (id) => graph.needsOf(id), 'to');
    const edges = [...onPaths].flatMap((id) => graph.needsOf(id)).filter(({ to }) => leadsToCause.has(to));
    const failing = graph.dependentsOf(about);
    const throughServices = failing.flatMap(({ from }) =>
      from.startsWith('service/') ? graph.dependentsOf(from) : [],
    );
    for (const edge of [...edges, ...[...failing, ...throughServices].filter(({ state }) => state === 'failing')])
      mark(this.connect(edge), 'affected');
    for (const { about: id = '', evidence } of affected)
      mark(this.#boxOf(id.startsWith('path/') ? `workload//${String(evidence['workload'])}` : id), 'affected');
    // The victim of a failing path is its client.
    for (const { from } of victims.flatMap((id) => graph.dependentsOf(id)).filter(isFailingClient))
      mark(this.#boxOf(from), 'affected');
    for (const { about: id, signs } of cause.examined ?? []) {
      const box = this.#boxOf(id);
      // The log of a killed service has errors too, but these errors are not what has caused the incident.
      const isWitnessed = box === this.#boxOf(about) && !isOnlyLead(cause) && kindOf(cause.cause).isHarm !== true;
      if (box !== undefined && signs[0] !== undefined)
        box.sign ??= (isWitnessed && cause.statement?.present) || signs[0];
    }
    if (!this.#markBlockedPath(about)) this.#markCause(cause, affected, rank);
  }

  /** The box of a site already stands for the unnamed programs that visit its server, such as Docker's proxy. */
  dropVisitors(): void {
    const servers = new Set([...this.arrows.values()].flatMap(({ from, to }) => (from.startsWith('check/') ? to : [])));
    for (const [key, arrow] of this.arrows)
      if (/^unit\/\w+\/$/.test(arrow.from) && servers.has(arrow.to) && arrow.mark === null) this.arrows.delete(key);
  }

  /** A blocked path is the arrow whose two ends both need that path. Returns true if there is such an arrow. */
  #markBlockedPath(about: string): boolean {
    const ends = new Set(about.startsWith('path/') ? this.#graph.dependentsOf(about).map(({ from }) => from) : []);
    const blocked = [...ends]
      .flatMap((id) => this.#graph.needsOf(id))
      .flatMap((edge) => (ends.has(edge.to) && edge.state === 'failing' ? (this.connect(edge) ?? []) : []));
    for (const arrow of blocked) {
      mark(arrow, 'cause');
      mark(this.boxes.get(arrow.from), 'affected');
    }
    return blocked.length > 0;
  }

  #markCause(cause: Finding, affected: readonly Finding[], rank: number): void {
    const { about = '', node } = cause;
    const box = this.#boxOf(about);
    if (box === undefined) {
      const frame = affected.length > 0 || about.startsWith('machine/') ? this.#frameOfNode(node) : null;
      if (frame?.kind === 'machine' && !isOnlyLead(cause)) frame.isCause = true;
      return;
    }
    box.rank = rank;
    if (isOnlyLead(cause) && box.mark !== 'cause') box.isLead = true;
    mark(box, isUnexplained(cause, affected) ? 'affected' : 'cause');
    if (about.startsWith('service/') && !box.services.has(about))
      box.sign = factsOf(cause).unserved === 'scaled-to-zero' ? 'scaled to zero' : 'its Service';
  }

  #boxOf(subject: string): Box | undefined {
    const service = this.#graph.serviceOf(subject);
    if (service === null) return undefined;
    const { type, node, name: subjectName } = parseSubject(service);
    const [namespace = ''] = subjectName.split('/');
    const isInCluster = type === 'workload' || type === 'service';
    const frame = isInCluster ? this.#frame(`namespace ${namespace}`, namespace, 'namespace') : this.#frameOfNode(node);
    const name = this.#graph.nameOf(service).slice(isInCluster ? namespace.length + 1 : 0);
    const key = frame?.kind === 'group' ? `${frame.key} ${name}` : service;
    const box = this.boxes.get(key) ?? { key, name, frame, services: new Set(), mark: null };
    box.services.add(service);
    this.boxes.set(key, box);
    return box;
  }

  #frameOfNode(node: string): Frame | null {
    const machine = this.#machines.get(node);
    if (machine === undefined) return null;
    const { id, name, group } = machine;
    return group === '' ? this.#frame(id, name, 'machine') : this.#frame(`group ${group}`, group, 'group');
  }

  #frame(key: string, name: string, kind: Frame['kind']): Frame {
    const frame = this.#frames.get(key) ?? { key, name, kind, isCause: false };
    this.#frames.set(key, frame);
    return frame;
  }
}

/**
 * Returns true for a finding that only shows harm, such as a failed check, and so must not be marked as a cause. A workload
 * without ready pods is the cause of its victims, or of its own incident if the workload needs nothing else.
 */
function isUnexplained({ cause, about = '', awaitsCause }: Finding, victims: readonly Finding[]): boolean {
  if (about.startsWith('workload/')) return awaitsCause === true && victims.length === 0;
  return kindOf(cause).isHarm === true;
}

function isFailingClient({ from, to, state }: Edge): boolean {
  return state === 'failing' && from.startsWith('unit/') && to.startsWith('path/');
}

function mark(item: { mark: Mark } | undefined, role: Mark): void {
  if (item !== undefined && item.mark !== 'cause') item.mark = role;
}

/** Skips the edge from a port to the path from its clients, which would also mark the clients whose path works. */
function reach(starts: readonly string[], edgesAt: (id: string) => readonly Edge[], end: 'from' | 'to'): Set<string> {
  const reached = new Set(starts);
  for (const id of reached)
    for (const edge of edgesAt(id))
      if (!edge.from.startsWith('port/') || !edge.to.startsWith('path/')) reached.add(edge[end]);
  return reached;
}
