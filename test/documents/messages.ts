/** Generates docs/reference/messages.txt, which has the messages of every kind of finding as a chat gets them. */
import { describeAffected, type Finding } from '@starling/monitor/api';
import { findingKinds } from '../../services/monitor/src/core/findings/finding-kinds.ts';
import { withFaultsOfMostMachines } from '../../services/monitor/src/core/causes/most-machines.ts';
import { Graph } from '../../services/monitor/src/core/causes/graph.ts';
import { withHarmsAndLeads } from '../../services/monitor/src/core/causes/leads.ts';
import { kindOf } from '../../services/monitor/src/core/findings/finding-kinds.ts';
import type { MessageItem, Notification } from '../../services/monitor/src/alerting/notifications/message.ts';
import { bodyLinesOf, present } from '../../services/monitor/src/alerting/notifications/presentation.ts';
import { exampleFindings } from './examples/index.ts';
import { now, usualNames } from './examples/scene.ts';

const context = {
  cluster: 'prod',
  sender: 'web-1',
  pageUrl: null,
  now: new Date(now),
};

const introduction = `The messages of every kind of finding: the first message and the end. Each message has a title and a
body. The advice is on the page of the incident. A quiet finding sends a message only as the cause of another finding.

\`npm run docs\` writes this file. The real finders find these findings in the made-up network of test/documents/examples.`;

export async function messagesText(): Promise<string> {
  const findings = await exampleFindings(usualNames);
  const firstOf = (cause: string): Finding => {
    const finding = findings.find((other) => other.cause === cause);
    if (finding === undefined) throw new Error(`test/documents/examples has no finding of the kind ${cause}`);
    return finding;
  };
  const harm = firstOf('check-down');
  const sections = [...findingKinds]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([cause, { advice }]) => {
      const lives = findings.filter((finding) => finding.cause === cause).map((finding) => lifeOf(finding));
      return sectionOf(cause, [...lives, `Advice  ${advice}`]);
    });
  const ofMostMachines = ['overloaded', 'unit-failed', 'filesystem-full'].map((cause) => {
    const copies = ['db-1', 'db-2', 'db-3'].map((name) => onMachine(firstOf(cause), name));
    const [common] = withFaultsOfMostMachines(copies, { kindOf, machines: 4, wasListed: () => false });
    if (common === undefined) throw new Error(`The machines have no common ${cause}`);
    return lifeOf(common);
  });
  const others = [
    sectionOf('A rule of your own', [lifeOf(firstOf(usualNames.job))]),
    sectionOf('A fault of most machines', ofMostMachines),
    sectionOf(
      'A fault that harms a check',
      ['unit-failed', 'filesystem-read-only', 'missing', 'service-waiting'].map((cause) =>
        lifeWithHarmOf(firstOf(cause), harm),
      ),
    ),
    sectionOf('Remarks on any kind', remarksOn(firstOf('unit-failed'))),
  ];
  return `${[introduction, ...sections, ...others].join('\n\n')}\n`;
}

function sectionOf(title: string, parts: readonly string[]): string {
  return [`== ${title}`, ...parts].join('\n\n');
}

function onMachine(finding: Finding, name: string): Finding {
  return { ...finding, key: `${name}/${finding.id}`, node: name, name, subject: { type: 'node', nodes: [name] } };
}

function lifeOf(finding: Finding): string {
  return [
    print('First', { finding, status: 'begun' }),
    print('End', { finding, status: 'ended', durationSeconds: 600 }),
  ].join('\n');
}

/** A check fails because of a fault that people already know, and later both end. */
function lifeWithHarmOf(finding: Finding, harm: Finding): string {
  const incident = {
    id: '',
    causeKey: finding.key,
    kind: finding.cause,
    severity: 'critical',
  } as const;
  const victim = { ...harm, causeKey: finding.key, certainty: 'certain' } as const;
  const [leading = finding] = withHarmsAndLeads([finding, victim], new Graph({ nodes: [] }, []));
  const affected = describeAffected([harm], finding, { when: 'until then' });
  return [
    print('First', { finding, status: 'begun' }),
    print('Update', { finding: leading, status: 'begun', note: 'new-harm', isUpdate: true, incident }),
    print('End', {
      finding: leading,
      status: 'ended',
      durationSeconds: 600,
      incident: { ...incident, affected, alsoAffected: '' },
    }),
  ].join('\n');
}

function remarksOn(finding: Finding): string[] {
  const acknowledged = { by: 'gateway/web-1', comment: 'I am on it', time: '', person: { name: 'Kim' } };
  const whileOpen = [
    'flapping',
    'lasting',
    'silence-ended',
    'new-cause',
    'unacknowledged',
    'reminder',
    'outlasted',
    'cause-unseen',
    'cause-ruled-out',
  ] as const;
  const atEnd = [
    'missed',
    'harmless',
    'replaced',
    'silenced',
    'removed',
    'rule-changed',
    'unmeasured',
    'check-removed',
    'became-usual',
    'unwatched',
  ] as const;
  return [
    print('Update', { finding: { ...finding, acknowledged } as Finding, status: 'begun', note: 'acknowledged' }),
    ...whileOpen.map((note) => print('Update', { finding, status: 'begun', note })),
    ...atEnd.map((note) => print('End', { finding, status: 'ended', note })),
  ];
}

function print(label: string, item: MessageItem): string {
  const message: Notification = { items: [item] };
  const lines = [`[${present(message, context).title}]`, ...bodyLinesOf(message, context, { maxBytes: 4_000 })];
  return lines.map((line, i) => `${(i === 0 ? label : '').padEnd(8)}${line}`).join('\n');
}
