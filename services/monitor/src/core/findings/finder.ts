/**
 * Each feature has a "finder", a function that derives findings from the state of the network. This file runs the
 * finders, fills in default fields and sorts the findings.
 */
import { type AsOf, distinctName, groupBy, type NodeStatus, printable, qualifiedNameOf } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import { type Finding, sortFindings, type Statement, withRemark, withSubject } from '@starling/monitor/api';
import { type SubjectId, subjectId } from '../causes/subject.ts';
import type { FinderView, NetworkSnapshot } from '../../records/finder-view.ts';
import type { Phrases } from './finding-kind.ts';
import { kindOf } from './finding-kinds.ts';
import { derived } from '../../platform/derived.ts';
import { withExpiredCertificates } from '../../records/expired-certificates.ts';
import { withPatience } from '../../records/stalls.ts';
import { type Quiet, quietOf } from './quiet.ts';

export type { FinderView, NetworkSnapshot };

export interface FindingDraft extends Pick<Finding, 'cause' | 'severity' | 'text'>, Quiet {
  /** What the finding is about: the id of one node, or a named subject such as a zone or a service. */
  readonly subject: NodeId | (Finding['subject'] & { readonly name: string });
  /** The parts of the sentences that people read. `text` is for programs, and is shown only if there is no statement. */
  readonly statement?: Statement | undefined;
  /** How the summary headline words this finding. The default is the wording declared for the finding's cause. */
  readonly phrases?: Phrases;
  /**
   * The finding's id. The default is the name of the finding's `cause`. Two findings about one node must have different
   * ids, and so must two findings that are not about a node.
   */
  readonly id?: string;
  /** When the problem began, in ISO 8601 and by the clock of the node that computes the finding. */
  readonly since?: string | null | undefined;
  readonly evidence?: Finding['evidence'];
  readonly isCondition?: boolean;
  /** The finding's subject in the graph of what needs what. The default follows from `about` of the finding's cause. */
  readonly about?: SubjectId | undefined;
  /**
   * Marks evidence that becomes a finding only while it explains an alerting finding. Give it the id of the finding that
   * would follow after the usual delay. A `planned` suspicion, such as a reboot, also mutes the services of its machine.
   */
  readonly suspicion?: Finding['suspicion'];
}

/**
 * A pure function that derives a feature's findings from the state of the network. It may run once a second, so its
 * cost must be linear in the number of nodes. Wrap a finder in `derived`, unless it reads the state of its feature.
 */
export type Finder = (view: FinderView) => readonly FindingDraft[];

/** Returns the view of the network as a node sees it now. A starved node that is only late counts as alive. */
export function currentViewOf(network: {
  asOf(): AsOf;
  statuses(): readonly NodeStatus[];
  readonly record: FinderView['record'];
}): FinderView {
  const view = finderViewOf({
    asOf: network.asOf(),
    nodes: network.statuses(),
    record: (kind, node) => network.record(kind, node),
  });
  return finderViewOf(withExpiredCertificates(withPatience(view)));
}

/** @param onDeadline gets the Unix time from which an answer of the view's functions may differ */
export function finderViewOf(
  { asOf, nodes, record = (): undefined => undefined }: NetworkSnapshot,
  onDeadline?: (unixMs: number) => void,
): FinderView {
  let names: ReadonlyMap<NodeId, string> | undefined;
  const nameOf = (id: NodeId): string =>
    (names ??= namesOf(nodes)).get(id) ?? (id === asOf.node ? printable(asOf.name) : id.slice(0, 8));
  const nowMs = Date.parse(asOf.time);
  let clockOffsets: ReadonlyMap<NodeId, number> | undefined;
  const toOwnClock = (id: NodeId, unixMs: number): number => {
    clockOffsets ??= clockOffsetsOf(nodes);
    return unixMs - (clockOffsets.get(id) ?? 0) + (clockOffsets.get(asOf.node) ?? 0);
  };
  const readClock = (): number => {
    onDeadline?.(nowMs);
    return nowMs;
  };
  const ageMs = (id: NodeId, unixMs: number): number => readClock() - toOwnClock(id, unixMs);
  const localTime = (id: NodeId, unixMs: number): number => {
    const ownMs = toOwnClock(id, unixMs);
    return Math.max(0, ownMs > nowMs ? readClock() : ownMs);
  };
  const isReached = (unixMs: number): boolean => {
    if (nowMs < unixMs) onDeadline?.(unixMs);
    return nowMs >= unixMs;
  };
  return { asOf, nodes, record, nameOf, ageMs, localTime, isReached };
}

/** Collects the findings of the given features, and sorts them: critical first, then oldest first. */
export function runFinders(finders: readonly Finder[], view: FinderView): Finding[] {
  return sortFindings(finders.flatMap((find) => find(view)).map((draft) => completeOnce(draft, view)));
}

const completedDrafts = new WeakMap<FindingDraft, Finding>();

/** A finder may return the same draft again. Only the finding about a node depends on the view, for the node's name. */
function completeOnce(draft: FindingDraft, view: FinderView): Finding {
  const known = completedDrafts.get(draft);
  if (known !== undefined && (known.node === '' || known.name === view.nameOf(known.node))) return known;
  const finding = completeFinding(draft, view);
  completedDrafts.set(draft, finding);
  return finding;
}

/** Fills in a finding's default fields, and replaces unprintable characters, since its texts may come from any node. */
export function completeFinding(draft: FindingDraft, { nameOf }: Pick<FinderView, 'nameOf'>): Finding {
  const {
    cause,
    severity,
    phrases = kindOf(cause).phrases,
    id = cause,
    since = null,
    evidence = {},
    isCondition = false,
  } = draft;
  const { name, subject } = subjectOf(draft, nameOf);
  const node = typeof draft.subject === 'string' ? draft.subject : '';
  const text = printable(draft.text);
  const about = draft.about ?? declaredSubjectOf(cause, node, evidence);
  return {
    key: `${node || subject.type}/${id}`,
    cause,
    id,
    severity,
    subject,
    node,
    name,
    text,
    sentence: withSubject({ node, name }, text),
    phrase: printable(phrases[0]),
    pluralPhrase: printable(phrases[1]),
    ...(draft.statement !== undefined && { statement: printableStatement(draft.statement) }),
    since,
    evidence,
    isCondition,
    ...quietOf(draft),
    ...(about !== undefined && { about: printable(about) }),
    ...(draft.suspicion !== undefined && { suspicion: draft.suspicion }),
  };
}

/** Returns the subject that the table of causes declares. It is always on the finding's own node, whatever a node claims. */
function declaredSubjectOf(cause: string, node: NodeId, { metric = '' }: Finding['evidence']): SubjectId | undefined {
  const [type, attribute] = kindOf(cause).about ?? [];
  if (type === undefined || node === '') return undefined;
  const attributes = attribute === undefined ? [] : [...String(metric).matchAll(/[{,]([^{,=]+)="((?:[^"\\]|\\.)*)"/g)];
  const name = attributes.find(([, key]) => key === attribute)?.[2] ?? '';
  return subjectId(type, node, name.replace(/\\(.)/g, '$1'));
}

/**
 * Returns a copy of the finding with the given `text`, and with its `sentence` field rebuilt from that text. The text
 * must not contain control characters. The former statement is dropped, because it belongs to the former text.
 */
export function withText(finding: Finding, text: string, statement?: Statement): Finding {
  return withStatement({ ...finding, text, sentence: withSubject(finding, text) }, statement);
}

export function withStatement({ statement: _, ...finding }: Finding, statement: Statement | undefined): Finding {
  return statement === undefined ? finding : { ...finding, statement: printableStatement(statement) };
}

/** Appends a clause, such as `its clients are served by db-2`, to the text and to the statement of a finding. */
export function withClause(finding: Finding, clause: string): Finding {
  return withText(finding, `${finding.text}; ${clause}`, finding.statement && withRemark(finding.statement, clause));
}

/** Leaves out the empty parts, so that a finder need not test for them. */
function printableStatement(statement: Statement): Statement {
  const parts = Object.entries(statement).filter(([, part]) => part !== '' && part !== false);
  return Object.fromEntries(
    parts.map(([name, part]) => [name, typeof part === 'string' ? printable(part) : part]),
  ) as Statement;
}

function subjectOf({ subject }: FindingDraft, nameOf: FinderView['nameOf']): Pick<Finding, 'name' | 'subject'> {
  if (typeof subject === 'string') return { name: nameOf(subject), subject: { type: 'node', nodes: [subject] } };
  const { name, ...rest } = subject;
  return { name: printable(name), subject: rest };
}

const namesOf = derived((nodes: readonly NodeStatus[]): ReadonlyMap<string, string> => {
  // A machine that has left for good passes its plain name to the machine that replaces it.
  const keptNames = new Set(nodes.filter(({ stopReason }) => stopReason !== 'retired').map(qualifiedNameOf));
  const holders = nodes.filter((node) => node.stopReason !== 'retired' || !keptNames.has(qualifiedNameOf(node)));
  const byName = groupBy(holders, ({ name }) => name);
  const byQualifiedName = groupBy(holders, qualifiedNameOf);
  const nameOf = (node: NodeStatus): string => {
    const [holder, other] = byQualifiedName.get(qualifiedNameOf(node)) ?? [];
    const name = byName.get(node.name)?.length === 1 ? node.name : qualifiedNameOf(node);
    return distinctName(name, node.id, holder === node && other === undefined);
  };
  return new Map(nodes.map((node) => [node.id, nameOf(node)]));
});

/** Returns the milliseconds by which each wrong clock is ahead of the other clocks of the network. */
function clockOffsetsOf(nodes: readonly NodeStatus[]): ReadonlyMap<NodeId, number> {
  const offsets = new Map<NodeId, number>();
  for (const { id, clockOffsetSeconds = 0 } of nodes)
    if (clockOffsetSeconds !== 0) offsets.set(id, 1_000 * clockOffsetSeconds);
  return offsets;
}
