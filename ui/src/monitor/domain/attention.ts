/** The list "Needs attention": the findings by machine or by shared cause, then hints. */
import { compareNames, groupBy, nounOfMembers, printable } from '@starling/contract';
import {
  describeBelowTitle,
  describeFinding,
  describeIncidentTitle,
  describeInRow,
  describePredicate,
  type Finding,
  groupByIncident,
  namesOfAffected,
  startOf,
  titleOf,
  traitsOf,
} from '@starling/monitor/api';
import { rejectionAdvice } from '@starling/monitor/ui';
import { type FindingRow, findingRowsOf } from './finding-rows.ts';
import { formatCount, formatMetric, formatSpan } from '../../domain/format.ts';
import { shownMetric } from '../../domain/metric-choice.ts';
import { nameOf, type NetworkView } from '../../domain/network-view.ts';
import type { Severity } from '../../domain/timeline.ts';

export interface AttentionItem {
  /** Stays the same while the problem lasts. */
  readonly key: string;
  readonly severity: Severity;
  readonly title: string;
  /** More about it; may be empty. */
  readonly text: string;
  /** What the nodes have in common and most others have not, such as `zone eu-west-1b`. */
  readonly traits: readonly string[];
  /** ISO 8601; null if unknown, or if the nodes began at different times. */
  readonly since: string | null;
  /** Sorted by name; empty for a problem of the network. */
  readonly nodes: readonly { readonly id: string; readonly name: string }[];
  /** The findings that the item stands for; absent for a hint. */
  readonly findings?: readonly Finding[];
  /** The victims; absent unless the item is the cause of an incident. */
  readonly affected?: readonly Finding[];
}

/** How long a refusal that can happen in a healthy network stays listed, milliseconds. */
export const transientMs = 10 * 60_000;
/** Fewer nodes have no usual value. */
const minCompared = 8;
/** A share (of time, or of a resource) differs if it is this much above the median ... */
const minDifference = 0.25;
/** ... and if its distance from the median is this many times the usual one, which is the median of all distances. */
const minTimesUsual = 8;

/** Worst first. `findings` belong to the view. */
export function attentionOf(view: NetworkView, findings: readonly Finding[]): AttentionItem[] {
  const nodes = [...view.nodes.values()].map(({ node }) => node);
  const rows = findingRowsOf(findings).map((row): AttentionItem => {
    const [{ key, cause, subject, evidence }] = row.findings;
    const [worst] = groupByIncident([...row.findings, ...(row.affected ?? [])]);
    const named = new Map(
      row.findings.flatMap((finding) => finding.subject.nodes.map((id) => [id, nameOf(view, id)] as const)),
    );
    const isHostedCheck = subject.type === 'network' && evidence['check'] !== undefined && named.size === 1;
    const traits = subject.type === 'zone' || isHostedCheck ? [] : traitsOf(nodes, new Set(named.keys()));
    const host = isHostedCheck && row.findings.length === 1 ? [...named.values()].join() : '';
    const { title, text } = wordsOf(row, host, nounOf(view, named.keys()));
    return {
      key: row.type === 'cause' ? `${cause}${worst?.isQuiet === true ? ' note' : ''}` : key,
      severity: worst?.isQuiet === false ? worst.severity : 'info',
      title: printable(title),
      text: printable(text),
      traits,
      since: startOf(row.findings),
      nodes: [...named].map(([id, shown]) => ({ id, name: shown })).sort(compareNames),
      findings: row.findings,
      ...(row.affected !== undefined && { affected: row.affected }),
    };
  });
  return [...rows, ...rejectionItems(view, findings), ...outlierItems(view, new Set(findings.map(({ node }) => node)))];
}

function nounOf(view: NetworkView, ids: Iterable<string>): string {
  return nounOfMembers([...ids].flatMap((id) => view.nodes.get(id)?.node ?? []));
}

/** Returns a row for each victim, services of the whole network first. The same fault on several machines is one row. */
export function victimRowsOf(
  affected: readonly Finding[],
  cause?: Finding,
  memberNoun = 'machine',
): { key: string; name: string; text: string; label: string }[] {
  const sorted = [...affected].sort((a, b) => Number(a.node !== '') - Number(b.node !== '') || compareNames(a, b));
  const groups = groupBy(sorted, ({ node, key, id }) => (node === '' ? key : id));
  return [...groups].map(([key, group]) => {
    const names = namesOfAffected(group);
    const name = names.length > 2 ? `${formatCount(names.length)} ${memberNoun}s` : names.join(', ');
    return { key, name, ...wordsOfVictim(group[0], namesOfAffected([group[0]]), cause) };
  });
}

/** Returns a note for each check of the cause's own service, without the words that the card has already. */
export function ownCheckNotesOf(
  checks: readonly Finding[],
  victims: readonly { text: string }[],
  cause?: Finding,
): string[] {
  return victimRowsOf(checks, cause)
    .filter(({ text }) => !victims.some((victim) => victim.text === text))
    .map(({ text }) => `Its check ${printable(text)}`);
}

/**
 * Returns what follows a victim's name, such as `is down: HTTP status 503`. The label, `down: HTTP status 503`, has no verb
 * for a state, so that it also fits several names.
 */
function wordsOfVictim(
  victim: Finding,
  names: readonly string[],
  cause: Finding | undefined,
): { text: string; label: string } {
  if (victim.statement === undefined) return { text: victim.text, label: victim.text };
  // A victim need not repeat the reason that the card gives for the cause, or for the harm in its title.
  const isRepeated = [cause?.statement?.detail, cause?.harm?.statement?.detail].includes(victim.statement.detail);
  const statement = isRepeated ? { ...victim.statement, detail: '' } : victim.statement;
  const subjects = names.flatMap((name) => [name, `the site ${name}`]);
  const text = describeInRow({ ...victim, statement }, subjects);
  const { subject, state, timing } = statement;
  const isState = state !== undefined && timing !== 'moment' && subjects.includes(subject);
  return { text, label: isState ? describePredicate({ ...statement, present: state }, 'present') : text };
}

/** Returns the title that the chat has too, and what the sentence adds to that title. `host` is the machine of a check, or empty. */
function wordsOf(
  { type, findings }: FindingRow,
  host: string,
  memberNoun: string,
): Pick<AttentionItem, 'title' | 'text'> {
  const [first, ...others] = findings;
  if (type === 'cause' && others.some(({ name }) => name !== first.name))
    return {
      title: titleOf(findings, memberNoun),
      text: first.text === first.cause ? '' : `for example, ${describeFinding(first)}`,
    };
  const more = others.length === 0 ? '' : `, and ${formatCount(others.length)} more like it`;
  const hasTitle = [first.statement, first.title, first.harm, first.leads].some((part) => part !== undefined);
  // A cause or a lead has a row of its own, so the facts below the title describe the harm.
  const details = hasTitle ? describeBelowTitle(first.harm ?? first) : '';
  // The machine of a finding about requests is only the router's machine.
  const place = host === '' || 'counted' in first.evidence ? '' : `it runs on ${host}`;
  const facts = [details, place].filter((part) => part !== '');
  return {
    title: `${hasTitle ? describeIncidentTitle(first) : describeFinding(first)}${more}`,
    text: facts.join('; '),
  };
}

/** Nodes that find nothing wrong, but have a much higher value than most others. */
function outlierItems(view: NetworkView, withFindings: ReadonlySet<string>): AttentionItem[] {
  const compared = [...view.nodes.values()].filter(({ node }) => node.state === 'alive' && !withFindings.has(node.id));
  return [...view.metrics].flatMap(([id, definition]) => {
    const metric = shownMetric(id, definition);
    if (metric.unit !== '1' && metric.unit !== 's/s') return [];
    const values = compared.flatMap((known) => {
      const value = known.readings.get(id) ?? null;
      return value === null ? [] : [{ id: known.node.id, name: nameOf(view, known.node.id), value }];
    });
    if (values.length < minCompared) return [];
    const median = medianOf(values.map(({ value }) => value));
    const usual = medianOf(values.map(({ value }) => Math.abs(value - median)));
    const least = median + Math.max(minDifference, minTimesUsual * usual);
    const higher = values.filter(({ value }) => value >= least).sort((a, b) => b.value - a.value);
    const [highest] = higher;
    if (highest === undefined) return [];
    const text = (value: number) => {
      const { number, unit } = formatMetric(value, metric.unit, metric.name);
      return `${number} ${unit}`.trim();
    };
    const noun = nounOf(
      view,
      higher.map((node) => node.id),
    );
    return {
      key: `outlier:${id}`,
      severity: 'info' as const,
      title: `${higher.length === 1 ? `${highest.name} differs` : `${formatCount(higher.length)} ${noun}s differ`} from the rest`,
      text: `${metric.title}: ${higher.length === 1 ? '' : 'up to '}${text(highest.value)}, median ${text(median)}`,
      traits: traitsOf(
        compared.map(({ node }) => node),
        new Set(higher.map((node) => node.id)),
      ),
      since: null,
      nodes: higher.sort(compareNames),
    };
  });
}

function medianOf(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;
}

/** Counts of rejected records that no finding states. */
function rejectionItems(view: NetworkView, findings: readonly Finding[]): AttentionItem[] {
  return Object.entries(view.refused).flatMap(([reason, count]) => {
    const advice = rejectionAdvice(reason);
    if (advice === null || count === 0 || findings.some(({ id }) => id === `records-rejected:${reason}`)) return [];
    const lastMs = view.lastRejectedMs.get(reason);
    const sinceMs = lastMs === undefined ? null : view.readAtMs - lastMs;
    if (!advice.lasting && (sinceMs === null || sinceMs > transientMs)) return [];
    const last = sinceMs === null ? '' : `, last ${formatSpan(sinceMs / 1_000)} ago`;
    return {
      key: `refused:${reason}`,
      severity: 'info' as const,
      title: `${formatCount(count)} ${count === 1 ? 'record' : 'records'} rejected`,
      text: `by ${nameOf(view, view.asOf.node)} since it started${last}: ${advice.text}`,
      traits: [],
      since: null,
      nodes: [],
    };
  });
}
