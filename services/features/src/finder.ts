/** Turns a node's view into findings. Each feature drafts its own findings; this file completes and sorts them. */
import { type AsOf, distinctName, type Finding, type NodeStatus, printable, sortFindings } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { Phrases } from './cause.js';
import { causeOf } from './causes.js';
import type { RecordKind } from './record-kind.js';

/** The network at one moment, as one node sees it. */
export interface NetworkSnapshot {
  readonly asOf: AsOf;
  readonly nodes: readonly NodeStatus[];
  /** The current record of a node; undefined if it has none or it is unreadable. Absent for a past moment. */
  readonly record?: <Value>(kind: RecordKind<Value>, node: NodeId) => Value | undefined;
}

export interface FinderView extends Required<NetworkSnapshot> {
  /** Returns a name for the node that is safe to show and unique in the network. */
  readonly nameOf: (node: NodeId) => string;
}

export type { Phrases };

export interface FindingDraft extends Pick<Finding, 'cause' | 'severity' | 'text'> {
  /** The id of one node, or a subject with its name for people. */
  readonly subject: NodeId | (Finding['subject'] & { readonly name: string });
  /** The wording in headlines. Defaults to the phrases in the table of causes. */
  readonly phrases?: Phrases;
  /**
   * Defaults to the cause. The id must be unique among the findings of one node, or among all findings without a node.
   */
  readonly id?: string;
  /** ISO 8601, by the clock of the node whose view it is. */
  readonly since?: string | null | undefined;
  readonly evidence?: Finding['evidence'];
  readonly isCondition?: boolean;
  readonly isQuiet?: boolean;
}

/**
 * Drafts findings from a view. A finder is pure and runs about once a second, so its cost must be linear in the node
 * count.
 */
export type Finder = (view: FinderView) => readonly FindingDraft[];

export function finderViewOf({ asOf, nodes, record = (): undefined => undefined }: NetworkSnapshot): FinderView {
  let names: ReadonlyMap<NodeId, string> | undefined;
  const nameOf = (id: NodeId): string =>
    (names ??= namesOf(nodes)).get(id) ?? (id === asOf.node ? printable(asOf.name) : id.slice(0, 8));
  return { asOf, nodes, record, nameOf };
}

/** Runs the finders and sorts their findings: critical first, then oldest first. */
export function runFinders(finders: readonly Finder[], view: FinderView): Finding[] {
  return sortFindings(finders.flatMap((find) => find(view)).map((draft) => completeFinding(draft, view)));
}

/** Makes all texts printable, since they may contain the words of any node. */
export function completeFinding(draft: FindingDraft, { nameOf }: Pick<FinderView, 'nameOf'>): Finding {
  const {
    cause,
    severity,
    phrases = causeOf(cause).phrases,
    id = cause,
    since = null,
    evidence = {},
    isCondition = false,
    isQuiet = false,
  } = draft;
  const { name, subject } = subjectOf(draft, nameOf);
  const node = typeof draft.subject === 'string' ? draft.subject : '';
  const text = printable(draft.text);
  return {
    key: `${node || subject.type}/${id}`,
    cause,
    id,
    severity,
    subject,
    node,
    name,
    text,
    sentence: sentenceOf({ node, name }, text),
    phrase: printable(phrases[0]),
    pluralPhrase: printable(phrases[1]),
    since,
    evidence,
    isCondition,
    ...(isQuiet && { isQuiet }),
  };
}

/** Returns the finding with another text, which must be printable, and with the sentence for that text. */
export function withText(finding: Finding, text: string): Finding {
  return { ...finding, text, sentence: sentenceOf(finding, text) };
}

function sentenceOf({ node, name }: Pick<Finding, 'node' | 'name'>, text: string): string {
  // The text about a zone may begin with the name of the zone.
  return node === '' && text.startsWith(`${name} `) ? text : `${name}: ${text}`;
}

function subjectOf({ subject }: FindingDraft, nameOf: FinderView['nameOf']): Pick<Finding, 'name' | 'subject'> {
  if (typeof subject === 'string') return { name: nameOf(subject), subject: { type: 'node', nodes: [subject] } };
  const { name, ...rest } = subject;
  return { name: printable(name), subject: rest };
}

function namesOf(nodes: readonly NodeStatus[]): ReadonlyMap<string, string> {
  const counts = new Map<string, number>();
  for (const { name } of nodes) counts.set(name, (counts.get(name) ?? 0) + 1);
  return new Map(nodes.map(({ id, name }) => [id, distinctName(name, id, counts.get(name) === 1)]));
}
