/**
 * Condenses the graph of what needs what into the boxes and arrows of the dependency layer. A machine is one box with all
 * its ports and units, and a check is a line in the box of its target. An incident marks boxes and arrows that exist anyway.
 */
import { compareNames, describeSubject, type Finding, type GraphResponse, groupByIncident } from '@starling/contract';

export type Graph = Pick<GraphResponse, 'subjects' | 'edges'>;
type Subject = Graph['subjects'][number];
type Edge = Graph['edges'][number];

export type Mark = 'cause' | 'affected' | 'warning' | null;

/** `group` is empty unless the machine is drawn together with others, as in a large fleet. */
export interface MappedMachine {
  readonly id: string;
  readonly name: string;
  readonly group: string;
}

export interface Box {
  readonly key: string;
  readonly name: string;
  readonly nodes: string[];
  /** What the box serves, or what has failed in it. */
  readonly details: Set<string>;
  readonly checks: Set<string>;
  /** True if only a fault has brought the box into the picture. Such a box never moves another box. */
  isTransient: boolean;
  mark: Mark;
}

export interface Arrow {
  readonly from: string;
  readonly to: string;
  isTransient: boolean;
  isIdle: boolean;
  mark: Mark;
}

export interface DependencyMap {
  readonly boxes: readonly Box[];
  readonly arrows: readonly Arrow[];
  /** The number of arrows that are left out, because the picture would be too full. */
  readonly omitted: number;
}

/** Limits for the arrows, and for the boxes that are no machines. What an incident marks has the same room again. */
const maxArrows = 80;
const maxOtherBoxes = 16;
const servingTypes: readonly string[] = ['port', 'endpoint', 'workload', 'check', 'job'];

/** Returns the shortest chain of needs from a subject to its cause, with both ends. Empty if there is no chain. */
export function chainOf({ edges }: Graph, from: string, to: string): string[] {
  const needs = indexOf(edges, 'from');
  const chains = new Map([[from, [from]]]);
  // A Map's iterator also visits the entries that are added during the iteration.
  for (const [id, chain] of chains)
    for (const edge of needs.get(id) ?? []) if (!chains.has(edge.to)) chains.set(edge.to, [...chain, edge.to]);
  return chains.get(to) ?? [];
}

export function dependencyMapOf(
  graph: Graph,
  machines: readonly MappedMachine[],
  findings: readonly Finding[],
): DependencyMap {
  const drawing = new Drawing(graph, machines);
  for (const edge of graph.edges) drawing.addLasting(edge);
  for (const { cause, affected, severity, isQuiet } of groupByIncident(findings).reverse()) {
    if (affected.length > 0 || (severity === 'critical' && !isQuiet)) drawing.markIncident(cause, affected);
    else if (!isQuiet) for (const box of drawing.boxesOfNodes(cause)) box.mark ??= 'warning';
  }
  // The order of the graph's edges changes with the findings, so everything is sorted by name.
  const all = [...drawing.boxes.values()].sort(compareNames);
  const isMachine = ({ nodes }: Box): boolean => nodes.length > 0;
  const boxes = [
    ...all.filter(isMachine),
    ...limit(
      all.filter((box) => !isMachine(box)),
      maxOtherBoxes,
    ),
  ];
  const arrows = limit(
    boxes.flatMap((from) => boxes.flatMap((to) => drawing.arrows.get(`${from.key} ${to.key}`) ?? [])),
    maxArrows,
  );
  return { boxes, arrows, omitted: drawing.arrows.size - arrows.length };
}

/** Keeps the first lasting items. Further items are kept, as transient items, while an incident marks them. */
function limit<Item extends Box | Arrow>(items: readonly Item[], max: number): Item[] {
  const kept = new Set(items.filter(({ isTransient }) => !isTransient).slice(0, max));
  const marked = items.filter((item) => item.mark !== null && !kept.has(item));
  const causesFirst = marked.sort((a, b) => Number(b.mark === 'cause') - Number(a.mark === 'cause'));
  return [...kept, ...causesFirst.slice(0, max).map((item) => ({ ...item, isTransient: true }))];
}

class Drawing {
  readonly boxes = new Map<string, Box>();
  readonly arrows = new Map<string, Arrow>();
  readonly #subjects: ReadonlyMap<string, Subject>;
  readonly #needs: ReadonlyMap<string, readonly Edge[]>;
  readonly #dependents: ReadonlyMap<string, readonly Edge[]>;
  readonly #boxesByNode = new Map<string, Box>();

  constructor({ subjects, edges }: Graph, machines: readonly MappedMachine[]) {
    this.#subjects = new Map(subjects.map((subject) => [subject.id, subject]));
    this.#needs = indexOf(edges, 'from');
    this.#dependents = indexOf(edges, 'to');
    for (const { id, name, group } of machines) {
      const box = this.#box(group === '' ? id : `group ${group}`, group || name);
      box.nodes.push(id);
      box.isTransient = false;
      this.#boxesByNode.set(id, box);
    }
  }

  /** Draws an edge if the edge also exists while all is well. */
  addLasting(edge: Edge): void {
    const from = this.#subjects.get(edge.from);
    const to = this.#subjects.get(edge.to);
    if (from === undefined || to === undefined || !servingTypes.includes(to.type)) return;
    if (isAbstract(from)) return;
    const server = this.#boxOf(to);
    if (server === undefined) return;
    server.isTransient = false;
    if (to.type === 'port') server.details.add(`${this.#programOf(to)}:${to.name}`);
    if (from.type === 'check' && edge.origin === 'built-in') return void server.checks.add(from.name);
    const arrow = this.#connect(edge);
    const client = this.#boxOf(from);
    if (arrow === undefined || client === undefined) return;
    arrow.isTransient = client.isTransient = false;
    if (from.type === 'job') client.details.add(`job ${from.name}`);
  }

  markIncident(cause: Finding, affected: readonly Finding[]): void {
    const about = cause.about ?? '';
    const leadsToCause = reach([about], this.#dependents, 'from');
    const onPaths = reach(
      affected.map((victim) => victim.about ?? ''),
      this.#needs,
      'to',
    );
    const edges = [...onPaths].flatMap((id) => this.#needs.get(id) ?? []).filter(({ to }) => leadsToCause.has(to));
    const failing = this.#dependents.get(about) ?? [];
    for (const edge of failing) if (edge.state === 'failing') mark(this.#connect(edge), 'affected');
    for (const edge of edges) mark(this.#connect(edge), 'affected');
    for (const box of affected.flatMap((victim) => this.#boxesOf(victim))) mark(box, 'affected');
    // The victim of a failing path is its client.
    for (const { from } of affected
      .flatMap((victim) => this.#dependents.get(victim.about ?? '') ?? [])
      .filter(isFailingClient))
      mark(this.#boxOf(this.#subjects.get(from)), 'affected');
    // A blocked path is the arrow whose two ends both need that path.
    const ends = new Set(about.startsWith('path/') ? failing.map(({ from }) => from) : []);
    const blocked = [...ends]
      .flatMap((id) => this.#needs.get(id) ?? [])
      .flatMap((edge) => (ends.has(edge.to) && edge.state === 'failing' ? (this.#connect(edge) ?? []) : []));
    for (const arrow of blocked) {
      mark(arrow, 'cause');
      mark(this.boxes.get(arrow.from), 'affected');
    }
    if (blocked.length === 0) for (const box of this.#boxesOf(cause)) mark(box, 'cause');
  }

  boxesOfNodes({ subject }: Finding): Box[] {
    return subject.nodes.flatMap((id) => this.#boxesByNode.get(id) ?? []);
  }

  #boxesOf(finding: Finding): Box[] {
    const subject = this.#subjects.get(finding.about ?? '');
    if (subject?.type === 'path' && finding.role === 'affected') return [];
    const box = subject && this.#boxOf(subject);
    return box === undefined ? this.boxesOfNodes(finding) : [box];
  }

  #connect(edge: Edge): Arrow | undefined {
    const [from, to] = [edge.from, edge.to].map((id) => this.#boxOf(this.#subjects.get(id)));
    if (from === undefined || to === undefined || from === to) return undefined;
    const key = `${from.key} ${to.key}`;
    const arrow = this.arrows.get(key) ?? { from: from.key, to: to.key, isTransient: true, isIdle: true, mark: null };
    arrow.isIdle &&= edge.state === 'idle';
    this.arrows.set(key, arrow);
    return arrow;
  }

  #boxOf(subject: Subject | undefined): Box | undefined {
    if (subject === undefined || isAbstract(subject)) return undefined;
    const { id, type, node, name } = subject;
    if (type === 'endpoint') return this.#box(`endpoint ${name}`, `outside :${name}`);
    if (node !== '') return this.#boxesByNode.get(node);
    const targets = type !== 'check' ? [] : (this.#needs.get(id) ?? []).filter(({ origin }) => origin === 'built-in');
    // A check that each node runs has a subject on each machine, and needs no box.
    if (targets.some(({ to }) => to.startsWith('check/'))) return undefined;
    const target = targets.find(({ to }) => /^(port\/\w|workload)/.test(to));
    if (target !== undefined) return this.#boxOf(this.#subjects.get(target.to));
    const box = this.#box(id, describeSubject(type, name));
    if (['check', 'workload', 'zone'].includes(type)) box.details.add(type);
    return box;
  }

  #box(key: string, name: string): Box {
    const empty = { nodes: [], details: new Set<string>(), checks: new Set<string>(), isTransient: true, mark: null };
    const box = this.boxes.get(key) ?? { key, name, ...empty };
    this.boxes.set(key, box);
    return box;
  }

  /** Returns the unit behind a port with a trailing space, or '' if the unit is unknown. */
  #programOf({ id }: Subject): string {
    const units = (this.#needs.get(id) ?? []).map(({ to }) => this.#subjects.get(to));
    const unit = units.find((subject) => subject?.type === 'unit' && subject.name !== '');
    return unit === undefined ? '' : `${unit.name.replace(/\.service$/, '')} `;
  }
}

/** A path, and a port on whichever machine has that port, are no places that a box could stand for. */
function isAbstract({ type, node }: Subject): boolean {
  return type === 'path' || (type === 'port' && node === '');
}

function isFailingClient({ from, to, state }: Edge): boolean {
  return state === 'failing' && from.startsWith('unit/') && to.startsWith('path/');
}

function mark(item: { mark: Mark } | undefined, role: Mark): void {
  if (item !== undefined && item.mark !== 'cause') item.mark = role;
}

function indexOf(edges: readonly Edge[], end: 'from' | 'to'): Map<string, Edge[]> {
  const index = new Map<string, Edge[]>();
  for (const edge of edges) if (index.get(edge[end])?.push(edge) === undefined) index.set(edge[end], [edge]);
  return index;
}

/** Skips the edge from a port to the path from its clients, which would also mark the clients whose path works. */
function reach(
  starts: readonly string[],
  edges: ReadonlyMap<string, readonly Edge[]>,
  end: 'from' | 'to',
): Set<string> {
  const reached = new Set(starts);
  for (const id of reached)
    for (const edge of edges.get(id) ?? [])
      if (!edge.from.startsWith('port/') || !edge.to.startsWith('path/')) reached.add(edge[end]);
  return reached;
}
