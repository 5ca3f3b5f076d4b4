/** Searches and sorts the nodes for the table. */
import { compareNames } from '@starling/contract';
import { nameOf, type KnownNode, type Measured, type NetworkView } from './network-view.ts';
import { stateText } from './node-state.ts';
import { type Vitals, vitalNames, vitalsOf } from './vitals.ts';
import type { Problem } from '../plug-in.ts';

const sortColumns = ['state', 'name', ...vitalNames] as const;
export type SortColumn = (typeof sortColumns)[number];

export function isSortColumn(text: string): text is SortColumn {
  return sortColumns.some((known) => known === text);
}

export interface Sort {
  readonly column: SortColumn;
  readonly direction: 'ascending' | 'descending';
}

/** Nodes that need attention first. */
export const defaultSort: Sort = { column: 'state', direction: 'ascending' };

export interface NodeRow {
  readonly known: KnownNode;
  /** See `nameOf`. */
  readonly name: string;
  /** Worst first. */
  readonly problems: readonly Problem[];
  readonly vitals: Vitals;
}

/**
 * Matches nodes whose name, id, state, version, labels or problems contain every word of the search, and no word that
 * has a minus sign in front. `problems` has the problems of the nodes, by id.
 */
export function matcher(search: string, problems: RowFacts['problems']): (known: KnownNode) => boolean {
  const words = search
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== '' && word !== '-');
  if (words.length === 0) return () => true;
  return ({ node }) => {
    const labels = Object.entries(node.labels).map(([key, value]) => `${key}=${value}`);
    const texts = (problems.get(node.id) ?? []).map((problem) => problem.text);
    const text = [node.name, node.id, stateText(node), node.version, ...labels, ...texts].join(' ').toLowerCase();
    return words.every((word) => (word.startsWith('-') ? !text.includes(word.slice(1)) : text.includes(word)));
  };
}

/** What the table shows beside the view, by node id. */
export interface RowFacts {
  /** Worst first. */
  readonly problems: ReadonlyMap<string, readonly Problem[]>;
  /** All metrics, if they are known. */
  readonly all?: ReadonlyMap<string, Measured>;
}

/** Returns a problem for each member that is late or missing, by node id. */
export function problemsOfStates(view: NetworkView | null): RowFacts['problems'] {
  const problems = new Map<string, Problem[]>();
  for (const { node } of view?.nodes.values() ?? [])
    if (node.state === 'suspect' || node.state === 'failed')
      problems.set(node.id, [{ severity: node.state === 'failed' ? 'critical' : 'warning', text: stateText(node) }]);
  return problems;
}

export function rowsOf(view: NetworkView, facts: RowFacts, search: string, sort: Sort): NodeRow[] {
  const compare = comparison(sort);
  return [...view.nodes.values()]
    .filter(matcher(search, facts.problems))
    .map((known) => rowOf(view, facts, known))
    .sort((a, b) => compare(a, b) || byName(a, b) || (a.known.node.id < b.known.node.id ? -1 : 1));
}

/** Fewer rows fit on the screen. */
const minFolded = 10;

/** Leaves out the rows of healthy nodes if there are many, and if the table lists unhealthy nodes first. */
export function foldFine(rows: readonly NodeRow[], sort: Sort): readonly NodeRow[] {
  if (sort.column !== 'state' || sort.direction !== 'ascending') return rows;
  const others = rows.filter(({ known: { node }, problems }) => problems.length > 0 || node.state === 'left');
  const hasProblems = others.some(({ problems }) => problems.length > 0);
  return hasProblems && rows.length - others.length >= minFolded ? others : rows;
}

export function rowOf(view: NetworkView, { problems, all }: RowFacts, known: KnownNode): NodeRow {
  const { id } = known.node;
  const vitals = vitalsOf(known, all?.get(id)?.readings);
  return { known, name: nameOf(view, id), problems: problems.get(id) ?? [], vitals };
}

type Comparison = (a: NodeRow, b: NodeRow) => number;

const byName: Comparison = (a, b) => compareNames(a.known.node, b.known.node);

function comparison({ column, direction }: Sort): Comparison {
  const sign = direction === 'ascending' ? 1 : -1;
  if (column === 'name') return (a, b) => sign * byName(a, b);
  const valueOf = (row: NodeRow): number | null => (column === 'state' ? urgencyOf(row) : row.vitals[column]);
  return (a, b) => {
    const [first, second] = [valueOf(a), valueOf(b)];
    // Rows without a value come last in both directions.
    if (first === null || second === null) return Number(first === null) - Number(second === null);
    return sign * (first - second);
  };
}

/** Nodes that need attention have the lowest values, and the cause of an outage comes before its victims. */
function urgencyOf({ known: { node }, problems }: NodeRow): number {
  const [worst] = problems;
  if (worst?.severity === 'critical' && problems.some(({ role }) => role === 'cause')) return -1;
  if (worst !== undefined) return worst.severity === 'critical' ? 0 : 1;
  return node.state === 'left' ? 3 : 2;
}
