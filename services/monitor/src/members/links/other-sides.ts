/**
 * Merges the findings from both sides of a network partition, for the web UI and `starling status`. A node knows
 * nothing about the other side, but a gateway that reaches both sides can pass on what each side reports.
 */
import { listOf, type NodeStatus } from '@starling/contract';
import { factsOf, type Finding, inState, isLossOfAllSenders, type MonitorDisagreement } from '@starling/monitor/api';
import { kindOf, isAbsence } from '../../core/findings/finding-kinds.ts';
import { finderViewOf, type NetworkSnapshot, withText } from '../../core/findings/finder.ts';

type Side = NonNullable<MonitorDisagreement['sides']>[number];

/** Returns the nodes that look missing from this side of a network partition, but are alive on another side. */
export function runningElsewhere(view: NetworkSnapshot, disagreement: MonitorDisagreement | null): ReadonlySet<string> {
  const reporting = new Set(otherSidesOf(view, disagreement).flatMap((side) => side.reporting));
  return new Set(view.nodes.flatMap(({ id, state }) => (reporting.has(id) && isUnreached(state) ? id : [])));
}

/**
 * Adds the findings from the other sides of a network partition, and changes "missing" to "cut off" for nodes that run
 * there. The result is unsorted.
 */
export function withOtherSides(
  findings: readonly Finding[],
  view: NetworkSnapshot,
  disagreement: MonitorDisagreement | null,
): readonly Finding[] {
  const sides = otherSidesOf(view, disagreement);
  if (sides.length === 0) return findings;
  const running = runningElsewhere(view, disagreement);
  const { nameOf } = finderViewOf(view);
  const own = findings.flatMap((finding) => rewordIfRunning(finding, running, nameOf(view.asOf.node), nameOf));
  const byKey = new Map(own.map((finding) => [finding.key, finding]));
  const states = new Map(view.nodes.map(({ id, state }) => [id, state]));
  // During a network partition, use a finding from the other side only if it is about nodes that this side cannot see.
  // Never use the other side's findings that a node has gone silent, because an isolated node sees all other nodes as
  // silent.
  const isNews = (finding: Finding): boolean =>
    finding.cause !== 'silent' &&
    finding.subject.nodes.every((id) =>
      isAbsence(finding) && finding.cause !== 'crash-loop'
        ? isUnreached(states.get(id)) && !running.has(id)
        : states.get(id) !== 'alive',
    );
  for (const finding of sides.flatMap((side) => side.findings).filter(isNews)) {
    const known = byKey.get(finding.key);
    if (known === undefined || hasNewerRecord(finding, known)) byKey.set(finding.key, finding);
  }
  // A sender on any side still notifies people.
  const hasSender = [findings, ...sides.map((side) => side.findings)].some((list) => !list.some(isLossOfAllSenders));
  return [...byKey.values()].filter((finding) => !(hasSender && isLossOfAllSenders(finding)));
}

/** Returns the sides of a network partition other than the side of the node that the user is viewing. */
function otherSidesOf({ asOf }: NetworkSnapshot, disagreement: MonitorDisagreement | null): readonly Side[] {
  return disagreement?.sides?.filter(({ reporting }) => !reporting.includes(asOf.node)) ?? [];
}

function isUnreached(state: NodeStatus['state'] | undefined): boolean {
  return state === 'suspect' || state === 'failed';
}

/**
 * Compares two findings about the same missing node. Returns true if the first finding is based on a newer message from
 * that node, and is therefore more accurate.
 */
function hasNewerRecord(finding: Finding, other: Finding): boolean {
  const a = factsOf(finding);
  const b = factsOf(other);
  return (Number(a.incarnation) - Number(b.incarnation) || Number(a.sequence) - Number(b.sequence)) > 0;
}

function rewordIfRunning(
  finding: Finding,
  running: ReadonlySet<string>,
  viewer: string,
  nameOf: (node: string) => string,
): Finding[] {
  const nodes = finding.subject.nodes.filter((id) => running.has(id));
  if (nodes.length === 0) return [finding];
  if (finding.cause === 'silent') return [];
  const [phrase, pluralPhrase] = kindOf('cut-off').phrases;
  const common = { subject: finding.name, end: 'is back' };
  if (finding.cause === 'missing') {
    const text = `running, but cut off from ${viewer}`;
    return [withText({ ...finding, cause: 'cut-off', phrase, pluralPhrase }, text, { ...common, ...inState(text) })];
  }
  if (finding.cause !== 'zone-unreachable') return [finding];
  const names = listOf(nodes.map(nameOf).sort());
  const reached = `${names} ${nodes.length === 1 ? 'is' : 'are'} running, but out of reach of ${viewer}`;
  const lost = finding.subject.nodes
    .filter((id) => !running.has(id))
    .map(nameOf)
    .sort();
  const rest = lost.length === 0 ? '' : `; no side reaches ${listOf(lost)}`;
  const statement = { ...common, ...inState('cut off'), detail: `${reached}${rest}` };
  return [withText({ ...finding, phrase, pluralPhrase }, `${finding.name} ${phrase}: ${statement.detail}`, statement)];
}
