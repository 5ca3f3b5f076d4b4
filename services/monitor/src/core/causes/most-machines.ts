/**
 * Makes one incident of a fault that most machines have, whatever its kind. The findings of the single machines, and their
 * victims, become the victims of one finding about the network:
 *
 *     most machines have a failed systemd unit (4 of 5): for example, shop on web-1 failed (exit code 1)
 */
import { groupBy } from '@starling/contract';
import { describeFinding, describeTitle, type Finding, startMsOf } from '@starling/monitor/api';
import type { KindOf } from '../findings/finding-kind.ts';
import { completeFinding } from '../findings/finder.ts';
import { togetherMs } from '../findings/began-together.ts';
import type { GroupedFinding, Mentions } from './other-faults.ts';

export interface MostMachinesOptions {
  readonly kindOf: KindOf;
  /** The number of machines that can have a fault. */
  readonly machines: number;
  /** What the text calls the machines, such as `pod`. */
  readonly memberNoun?: string;
  /** Returns true if the previous findings had this key. Such an incident lasts while two machines have the fault. */
  readonly wasListed: (key: string) => boolean;
}

const name = 'most machines';
/** Two machines often have the same fault by chance. */
const minMachines = 3;

export function isOfMostMachines(finding: Finding): boolean {
  return finding.node === '' && finding.name === name;
}

/** @param findings the grouped findings */
export function withFaultsOfMostMachines(
  findings: readonly GroupedFinding[],
  options: MostMachinesOptions,
): readonly Finding[] {
  const { kindOf, machines, wasListed } = options;
  const candidates = findings.filter(({ node, cause, causeKey, suspicion, isQuiet, since }) => {
    // Absences have the findings about zones and partitions, and a kind with `everywhere` has a subject in the graph.
    const isOwnFault = node !== '' && kindOf(cause).class !== 'absence' && kindOf(cause).everywhere === undefined;
    return isOwnFault && since !== null && causeKey === undefined && suspicion === undefined && isQuiet !== true;
  });
  const commonByKey = new Map<string, Finding>();
  for (const alike of groupBy(candidates, ({ id }) => id).values()) {
    const members = startedTogether(alike);
    const [first] = members;
    if (first === undefined || members.length < 2) continue;
    const common = commonFindingOf(first, members, options);
    const isMost = members.length >= minMachines && members.length > machines / 2;
    if (isMost || wasListed(common.key)) for (const { key } of members) commonByKey.set(key, common);
  }
  const regrouped = findings.map(({ mentioned, ...finding }): Finding => {
    if (commonByKey.size === 0) return finding;
    const common = commonByKey.get(finding.causeKey ?? finding.key);
    if (common === undefined) return { ...finding, ...(mentioned && sentencesOf(mentioned, commonByKey)) };
    const { awaitsCause: _, ...victim } = finding;
    return { ...victim, role: 'affected', causeKey: common.key, certainty: finding.certainty ?? 'certain' };
  });
  return [...new Set(commonByKey.values()), ...regrouped];
}

/** Lets a message mention the fault of most machines once, in place of the fault of each machine. */
function sentencesOf(
  { alsoOpen, possiblyRelated }: Mentions,
  commonByKey: ReadonlyMap<string, Finding>,
): Partial<Finding> {
  const merged = (others: readonly Finding[]): string[] => [
    ...new Set(others.map((other) => describeFinding(commonByKey.get(other.key) ?? other))),
  ];
  return {
    ...(alsoOpen.length > 0 && { alsoOpen: merged(alsoOpen) }),
    ...(possiblyRelated.length > 0 && { possiblyRelated: merged(possiblyRelated) }),
  };
}

/** Returns the findings that began close to the median start, oldest first. */
function startedTogether(findings: readonly Finding[]): Finding[] {
  const sorted = [...findings].sort((a, b) => startMsOf(a) - startMsOf(b) || a.key.localeCompare(b.key));
  const medianMs = sorted.map(startMsOf)[sorted.length >> 1] ?? 0;
  return sorted.filter((finding) => Math.abs(startMsOf(finding) - medianMs) <= togetherMs.machines);
}

function commonFindingOf(
  first: Finding,
  members: readonly Finding[],
  { machines, memberNoun = 'machine' }: MostMachinesOptions,
): Finding {
  const most = `most ${memberNoun}s`;
  const { cause, id, since, pluralPhrase, evidence } = first;
  const finding = completeFinding(
    {
      subject: { type: 'network', nodes: members.map(({ node }) => node), name },
      cause,
      id,
      severity: members.some(({ severity }) => severity === 'critical') ? 'critical' : 'warning',
      text: `${most} ${pluralPhrase} (${members.length} of ${machines}): for example, ${describeFinding(first)}`,
      statement: {
        subject: most,
        present: pluralPhrase,
        past: 'had the same fault',
        figures: `${members.length} of ${machines}`,
        detail: `for example, ${describeFinding(first)}`,
        pastDetail: `for example, ${describeTitle(first, 'past')}`,
        end: 'have recovered',
        isPlural: true,
      },
      phrases: [pluralPhrase, pluralPhrase],
      since,
      evidence: { ...evidence, affected: members.length, machines },
    },
    { nameOf: String },
  );
  return { ...finding, role: 'cause', ...(members.some(({ awaitsCause }) => awaitsCause) && { awaitsCause: true }) };
}
