/** docs/reference/findings.md, from the table of causes. Alerts link to its headings. */
import type { FindingKind, FaultClass } from '../../services/monitor/src/core/findings/finding-kind.ts';
import { findingKinds } from '../../services/monitor/src/core/findings/finding-kinds.ts';
import { pageWithParts } from './markdown.ts';

const classTitles: Readonly<Record<FaultClass, string>> = {
  absence: 'Absent nodes',
  machine: 'Machines and their workloads',
  service: 'Services',
  network: 'The network',
  monitoring: 'Starling and its configuration',
};

export function findingsPage(): string {
  const sorted = [...findingKinds].sort(([a], [b]) => (a < b ? -1 : 1));
  const sections = Object.entries(classTitles).flatMap(([name, title]) => {
    const entries = sorted.filter(([, cause]) => cause.class === name).map(([key, cause]) => entryOf(key, cause));
    return entries.length === 0 ? [] : [`## ${title}`, ...entries];
  });
  return pageWithParts('reference/findings.md', { findings: sections.join('\n\n') });
}

function entryOf(name: string, { phrases, meaning, details, advice, rule, isDiagnosis }: FindingKind): string {
  const facts = [
    meaning,
    `The headline says "${phrases[0]}".`,
    ...(rule === undefined ? [] : ['A [default rule](rules.md#default-rules) of the same name reports it.']),
    ...(isDiagnosis ? ['It replaces the other findings about the same subject.'] : []),
  ];
  const list = details === undefined ? [] : [details.map((detail) => `- ${detail}`).join('\n')];
  return [`### ${name}`, facts.join(' '), ...list, `**What to do:** ${advice}`].join('\n\n');
}
