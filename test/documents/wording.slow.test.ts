/** Every kind of finding passes through every output, on machines and services whose names are English verbs. */
import { describeAffected, describeTitle, type Finding, headlineOf, titleOf } from '@starling/monitor/api';
import { findingKinds } from '../../services/monitor/src/core/findings/finding-kinds.ts';
import { describe, expect, it } from 'vitest';
import { formatStatusOfTeam } from '../../services/cli/src/monitor/commands/status.ts';
import type { MessageItem } from '../../services/monitor/src/alerting/notifications/message.ts';
import * as receivers from '../../services/monitor/src/alerting/notifications/receivers/index.ts';
import type { ReportEntry } from '../../services/monitor/src/past/reports/entries.ts';
import { answerOf } from '../../services/monitor/src/past/reports/report.ts';
import { attentionOf } from '../../ui/src/monitor/domain/attention.ts';
import type { NetworkView } from '../../ui/src/domain/network-view.ts';
import { exampleFindings } from './examples/index.ts';
import { type Names, now, since, viewOf } from './examples/scene.ts';

const verbs: Names = {
  machine: 'updates',
  peer: 'keeps',
  client: 'has',
  service: 'reports',
  site: 'sells',
  zone: 'runs',
  job: 'is',
};
/** These names have the same lengths and the same order as the verbs, but are no words. */
const nonsense = Object.fromEntries(
  Object.entries(verbs).map(([role, name]: [string, string]) => [role, `${name.slice(0, -1)}q`]),
) as unknown as Names;

const findings = await exampleFindings(verbs);
const twins = await exampleFindings(nonsense);
const context = {
  cluster: 'prod',
  sender: 'gateway',
  pageUrl: 'https://page.example/',
  now: new Date(now),
};
const address = new URL('https://receiver.example/?routing_key=k&chat_id=1&token=t&user=u');

/** Each output shows the beginning, a victim, and the end of a finding, as far as it can. */
const outputs: Record<string, (finding: Finding, harm: Finding, names: Names) => unknown> = {
  ...Object.fromEntries(
    Object.entries(receivers).map(([name, receiver]) => [
      name,
      (finding: Finding, harm: Finding) =>
        itemsOf(finding, harm).map((item) => receiver.request({ items: [item] }, context, address)),
    ]),
  ),
  report: (finding, harm, names) =>
    [null, now].flatMap((end) =>
      [[], [entryOf(harm, end)]].map((victims) =>
        answerOf(viewOf(names).asOf, { cause: entryOf(finding, end), victims }),
      ),
    ),
  terminal: (finding, _harm, names) => [
    headlineOf(viewOf(names).nodes, [finding], String),
    formatStatusOfTeam({ text: 'the team', workloads: [] } as never, [finding], now),
  ],
  'web UI': (finding, _harm, names) => {
    const { asOf, nodes } = viewOf(names);
    const view = { asOf, nodes: new Map(nodes.map((node) => [node.id, { node }])), metrics: new Map(), refused: {} };
    return attentionOf(view as unknown as NetworkView, [finding]).map(({ title, text }) => [title, text]);
  },
};

function itemsOf(finding: Finding, harm: Finding): MessageItem[] {
  const affected = describeAffected([harm], finding);
  const incident = { id: '', causeKey: finding.key, kind: finding.cause, severity: 'critical', affected } as const;
  return [
    { finding, status: 'begun' },
    { finding, status: 'begun', note: 'new-harm', isUpdate: true, incident },
    { finding, status: 'ended', durationSeconds: 600, incident },
  ];
}

function entryOf(finding: Finding, end: string | null): ReportEntry {
  const outcome = end === null ? 'open' : 'resolved';
  return {
    id: '3fa2c41d-1',
    incidentId: '3fa2c41d-1',
    title: titleOf([finding]),
    start: since,
    end,
    durationSeconds: 600,
    outcome,
    worstValue: null,
    source: 'observed',
    finding,
  };
}

it('the examples have every kind, and each has a statement', () => {
  const worded = new Set(findings.flatMap(({ cause, statement }) => (statement === undefined ? [] : cause)));
  expect(
    [...findingKinds.keys()].filter((kind) => !worded.has(kind)),
    'add them to test/documents/examples',
  ).toEqual([]);
  expect(findings.filter(({ cause, statement }) => statement === undefined && findingKinds.has(cause))).toEqual([]);
});

describe.each(Object.entries(outputs))('%s', (_name, output) => {
  const textsOf = (all: readonly Finding[], names: Names): string[] => {
    const harm = all.find(({ cause }) => cause === 'check-down');
    // Ids are hashes of names.
    return all.map((finding) =>
      JSON.stringify(output(finding, harm ?? finding, names)).replaceAll(/\b[0-9a-f]{8,}\b/g, ''),
    );
  };
  const texts = textsOf(findings, verbs);

  it('words a name that is a verb like any other name', () => {
    const names = new RegExp(`(?<=${Object.values(nonsense).join('|').replaceAll('q', '')})q(?![a-z])`, 'gi');
    const expected = textsOf(twins, nonsense).map((text) => text.replaceAll(names, 's'));
    for (const [i, text] of texts.entries()) expect(text).toBe(expected[i]);
  });

  it('shows the title of every kind, and no gap', () => {
    // The receivers escape different characters.
    const lettersOf = (text: string): string => text.replaceAll(/&\w+;|[^a-z0-9]/gi, '').toLowerCase();
    for (const [i, finding] of findings.entries()) {
      expect(lettersOf(texts[i] ?? ''), texts[i]).toContain(lettersOf(describeTitle(finding)));
      expect(texts[i]).not.toMatch(/undefined|NaN|\[object|had this problem/);
    }
  });
});
