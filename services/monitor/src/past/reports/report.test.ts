import { type Finding, happened, type IncidentReportResponse, inState, timeless, titleOf } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import type { ReportEntry } from './entries.ts';
import type { KeptEvidence } from './kept.ts';
import { answerOf, type ReportFacts } from './report.ts';

const epochMs = Date.UTC(2026, 11, 1);
const timeAt = (minute: number): string => new Date(epochMs + minute * 60_000).toISOString();
const asOf = { node: 'a', name: 'ops-1', time: timeAt(100) };

function entryOf(finding: Finding, from: number, until: number | null, more: Partial<ReportEntry> = {}): ReportEntry {
  return {
    id: '3fa2c41d-1',
    incidentId: '3fa2c41d-1',
    title: titleOf([finding]),
    start: timeAt(from),
    end: until === null ? null : timeAt(until),
    durationSeconds: 60 * ((until ?? 100) - from),
    outcome: until === null ? 'open' : 'resolved',
    worstValue: null,
    source: 'observed',
    finding,
    ...more,
  };
}

const redis = findingOf('b', 'port-closed:6379', {
  name: 'db-1',
  about: 'port/b/6379',
  text: 'port 6379 (redis) has stopped listening',
  statement: { subject: 'redis on db-1', ...happened('was killed (signal 9)'), end: 'runs again' },
  evidence: { service: 'redis', signal: 'SIGKILL' },
});
const checkOf = (name: string): Finding =>
  findingOf('', `check:${name}`, {
    subject: { type: 'network', nodes: [], name },
    cause: 'check-down',
    about: `check//${name}`,
    text: 'down from 3 of 3 machines: HTTP status 500',
    statement: { subject: name, ...inState('down'), ...timeless('HTTP status 500'), end: 'works again' },
    evidence: { check: name, url: 'http://shop/' },
  });
const shop = checkOf('shop');
const killed = entryOf(redis, 10, 19);
const reportOf = (facts: Partial<ReportFacts>): IncidentReportResponse =>
  answerOf(asOf, { cause: killed, victims: [], ...facts });

it.each<[Partial<ReportFacts>, string, string]>([
  [{ victims: [entryOf(shop, 10, 19)] }, 'shop was down for 9 min: redis on db-1 was killed (signal 9)', '9 min 00 s'],
  [
    { victims: [entryOf({ ...shop, certainty: 'possible' }, 10, null)] },
    'shop has been down for 90 min, probably because redis on db-1 was killed (signal 9)',
    '1 h 30 min',
  ],
  [{}, 'redis on db-1 was killed (signal 9); the problem lasted 9 min', '9 min 00 s'],
  [{ cause: entryOf(shop, 10, 19) }, 'shop was down for 9 min; the cause is unknown', '9 min 00 s'],
  [{ cause: entryOf(shop, 10, 19, { source: 'recorded' }) }, 'shop was down for 9 min', '9 min 00 s'],
  [
    { cause: entryOf(shop, 10, 19, { outcome: 'withdrawn' }) },
    'shop was down for at least 9 min; the cause is unknown',
    'at least 9 min 00 s',
  ],
  [
    { cause: entryOf(shop, 10, 19, { outcome: 'unknown' }) },
    'shop was down for an unknown time; the cause is unknown',
    'unknown: end not seen',
  ],
])('the headline states only a duration that was seen (%#)', (facts, headline, duration) => {
  const { report } = reportOf(facts);
  expect([report.headline, report.figures[0]?.value]).toEqual([headline, duration]);
});

it("the chart of a rule's metric has the threshold", () => {
  const chart = { title: '', subject: 'db-1', name: '', unit: '', start: timeAt(0), stepSeconds: 10, values: [218] };
  const charts = ['queue_length', 'workers'].map((metric) => ({ ...chart, metric }));
  const kept = { id: '', startMs: 0, isCritical: false, chain: [], changes: [], examined: [], messages: [], charts };
  const cause = entryOf(findingOf('b', 'queue', { evidence: { metric: 'queue_length', threshold: 100 } }), 10, 19);
  expect(reportOf({ cause, kept }).report.charts.map(({ threshold }) => threshold)).toEqual([100, undefined]);
});

it('the time in which a check was only slow does not count as its outage', () => {
  const steps = [
    {
      afterMs: 0,
      severity: 'warning',
      text: 'slow from 3 of 3 machines: 3 s',
      statement: { subject: 'shop', ...inState('slow'), ...timeless('3 s'), end: '' },
      evidence: {},
    },
    { afterMs: 50 * 60_000, severity: 'critical', text: shop.text, evidence: {} },
  ] as const;
  const { report } = reportOf({ cause: entryOf(shop, 0, 53, { steps }) });
  expect(report.headline).toMatch(/^shop was down for 3 min/);
  expect(report.rows[0]?.spans.map(({ state, text }) => [state, text])).toEqual([
    ['impaired', 'was slow: 3 s'],
    ['failing', 'was down: HTTP status 500'],
  ]);
});

it('a port that was last seen open before the incident is dated by the finding about that port', () => {
  const closed = { type: 'port-closed', subject: '6379', detail: '', text: 'port 6379 stopped listening' };
  const changes = [{ ...closed, time: timeAt(9.75), node: 'b', name: 'db-1', signer: 'b' }];
  const victims = [entryOf({ ...shop, changes }, 10, 19)];
  expect(reportOf({ victims }).report.events).toEqual([
    { type: 'change', time: timeAt(10), text: 'port 6379 stopped listening on db-1' },
  ]);
  expect(reportOf({ cause: entryOf({ ...shop, changes }, 10, 19) }).report.events).toEqual([
    { type: 'change', time: timeAt(9.75), text: 'port 6379 stopped listening on db-1, soon after this time' },
  ]);
});

it('a service is shown as working only where its probes have passed', () => {
  const chart = {
    metric: 'failing',
    subject: 'shop',
    title: '',
    name: 'ratio',
    unit: '1',
    start: timeAt(0),
    stepSeconds: 300,
  };
  const kept: KeptEvidence = {
    id: killed.id,
    startMs: epochMs,
    isCritical: true,
    chain: [],
    examined: [],
    changes: [],
    messages: [],
    charts: [{ ...chart, values: [null, 0, 1, 1, 0, null, 0.5] }],
  };
  const { report } = reportOf({ victims: [entryOf(shop, 9, 19)], kept });
  expect(
    report.rows.map(({ spans }) => spans.flatMap(({ state, start, end }) => (state === 'working' ? [start, end] : []))),
  ).toEqual([[timeAt(5), timeAt(9), timeAt(20), timeAt(25)], []]);
});

it('an incident of an earlier release has its harm and its cause, counts the victims without a row, and says what it lacks', () => {
  const victims = Array.from({ length: 30 }, (_, i) => entryOf(checkOf(`site-${i}`), 10, 19));
  const { report } = reportOf({ victims });
  expect(report.headline).toContain('(29 more affected)');
  expect([report.rows.slice(0, 3).map(({ role }) => role), report.rows.length, report.omittedRows]).toEqual([
    ['chain', 'cause', 'affected'],
    22,
    9,
  ]);
  expect(report.notExamined).toEqual([expect.stringContaining('kept no charts')]);
});

it('each other alerting incident of the same time is listed once, with the reason why it is not the cause', () => {
  const ruledOut = (node: string) => ({
    key: `${node}/overloaded`,
    sentence: node,
    rule: 'outlived',
    reason: 'It has worked since.',
  });
  const overload = findingOf('', 'overloaded', { subject: { type: 'network', nodes: [], name: 'most machines' } });
  const others = [
    {
      cause: entryOf(overload, 0, null),
      victims: ['a', 'b'].map((node) => entryOf(findingOf(node, 'overloaded'), 0, null)),
    },
    { cause: entryOf(checkOf('blog'), 15, 30), victims: [] },
    { cause: entryOf(checkOf('later'), 25, 30), victims: [] },
    { cause: entryOf({ ...checkOf('note'), isQuiet: true }, 15, 30), victims: [] },
    { cause: entryOf(shop, 1, 2), victims: [] },
  ];
  const { report } = reportOf({
    cause: entryOf({ ...shop, notBlamed: [ruledOut('a'), ruledOut('b')] }, 10, 19),
    others,
  });
  expect(report.otherFaults.map(({ text, reason }) => `${text.split(' ')[0]}: ${reason}`)).toEqual([
    'most: It has worked since.',
    expect.stringMatching(/^blog: .*may still be related/),
  ]);
  expect(report.figures.at(-1)?.value).toBe('once');
});

it('Markdown says once that other faults may be related, and begins with the faults of the same machine', () => {
  const full = findingOf('b', 'filesystem-full', { name: 'db-1' });
  const others = [checkOf('blog'), full].map((finding) => ({ cause: entryOf(finding, 15, 30), victims: [] }));
  const { markdown } = reportOf({ others });
  expect(markdown.match(/may still be related/g)).toHaveLength(1);
  expect(markdown).toMatch(/may still be related\.\n\n- db-1.*\n- blog/);
});

it('a report repeats neither a possibly related fault nor a harmed service that was at risk', () => {
  const notBlamed = [{ key: 'b/full', sentence: 'db-1: / is full', rule: 'witnessed', reason: 'It failed by itself.' }];
  const finding = { ...redis, notBlamed, possiblyRelated: ['db-1: / is full'], atRisk: ['shop', 'blog'] };
  const { report, markdown } = reportOf({ cause: entryOf(finding, 10, 19), victims: [entryOf(shop, 10, 19)] });
  expect(report.otherFaults).toEqual([]);
  expect(markdown).toContain('- At risk: blog\n- Possibly related: db-1: / is full\n');
});

it.each<[string, number[], string | undefined]>([
  ['failing', [0, 0, 1, 1, 0], '0 % before, up to 100 % during, 0 % after'],
  ['duration', [0.5, 0.5, 0.5, 0.2, 0.5], undefined],
  ['system.memory.utilization', [0.22, 0.22, 0.27, 0.25, 0.22], undefined],
  ['free', [1, 1, 1, 0, 1], '100 % before, down to 0 % during, 100 % after'],
])('Markdown has a measurement of %s only if the values tell something', (metric, values, expected) => {
  const chart = { metric, values, subject: 'x', title: 'T', name: 'ratio', unit: '1', start: timeAt(0) };
  const charts = [{ ...chart, stepSeconds: 300 }];
  const kept = {
    id: killed.id,
    startMs: epochMs,
    isCritical: true,
    chain: [],
    examined: [],
    changes: [],
    messages: [],
  };
  expect(/- T, x: (.*)/.exec(reportOf({ kept: { ...kept, charts } }).markdown)?.[1]).toBe(expected);
});

it('advice names the mount point, unless a shell would read the name as more than a word', () => {
  const adviceFor = (path: string): string | undefined => {
    const evidence = { metric: `system.filesystem.utilization{system.filesystem.mountpoint="${path}"}` };
    return reportOf({ cause: entryOf(findingOf('b', 'filesystem-full', { evidence }), 1, 2) }).report.advice[0];
  };
  expect([adviceFor('/srv'), adviceFor('/a;b')]).toEqual([
    expect.stringContaining(' /srv '),
    expect.stringContaining('<mount point>'),
  ]);
});

it('notes, names and log lines stay text in Markdown', () => {
  const text = '![x](http://a.example/i.png) <img> *a* _b_ snake_case `c` @team #12 &lt;';
  const examined = [
    {
      about: 'port/b/6379',
      service: '- [x]',
      machine: 'db-1',
      role: 'cause' as const,
      signs: [],
      lines: ['a `b`\n# c'],
      hasLog: true,
    },
  ];
  const { markdown } = reportOf({
    cause: entryOf({ ...redis, examined }, 10, 19),
    notes: [{ incident: killed.id, atMs: epochMs, text, by: 'web-1' }],
  });
  expect(markdown).toContain(
    'Note: web-1: !\\[x\\](`http://a.example/i.png`) \\<img\\> \\*a\\* \\_b\\_ snake_case \\`c\\` `@team` `#12` \\&lt;\n',
  );
  expect(markdown).toContain('- \\- \\[x\\] on db-1 logged\n  - In its log: `` a `b`\ufffd# c ``\n');
});

it('a mention after a backtick becomes code in Markdown', () => {
  const { markdown } = reportOf({ notes: [{ incident: killed.id, atMs: epochMs, text: '`@team`', by: 'web-1' }] });
  expect(markdown).toContain('Note: web-1: \\``@team`\\`\n');
});

it('the report of a note says why no message was sent, unless a victim alerts or a message was sent before', () => {
  const note: Finding = { ...shop, isQuiet: true, quietReasons: ['entrances-only-shown'] };
  const { report, markdown } = reportOf({ cause: entryOf(note, 10, 19) });
  expect(report.figures).toContainEqual({ label: 'Message', value: 'none: entrances only shown' });
  expect(markdown).toMatch(/No message .*are switched off\. Set `STARLING_ENTRANCES=notify`/);
  const told = entryOf({ ...note, notified: { by: 'ops-1', receivers: ['slack'] } }, 10, 19);
  for (const facts of [{ cause: told }, { cause: entryOf(note, 10, 19), victims: [killed] }])
    expect(reportOf(facts).markdown).not.toContain('No message');
});

it('a report says once that the database waits, and has no figure that only says "none"', () => {
  const waits = {
    subject: 'db on db-1',
    present: 'keeps its clients waiting',
    past: '',
    figures: 'up to 19 s',
    end: '',
  };
  const title = 'db on db-1 keeps its clients waiting';
  const service = { about: 'port/b/5432', service: 'db', machine: 'db-1', lines: [], hasLog: true };
  const finding: Finding = {
    ...findingOf('b', 'service-waiting:5432', { about: service.about, statement: waits }),
    harm: { ...shop, link: 'lead' },
    leads: [{ type: 'wait', title, text: `${title} (up to 19 s)` }],
    examined: [{ ...service, role: 'cause', signs: ['keeps its clients waiting (up to 25 s)'] }],
  };
  const { report } = reportOf({ cause: entryOf(finding, 10, null), victims: [entryOf(shop, 10, null)], others: [] });
  expect([report.title, ...report.overview.map(({ text }) => text)]).toEqual([
    `shop is down; ${title}`,
    'HTTP status 500',
    'Try first, on b',
  ]);
  expect(JSON.stringify(report.evidence)).not.toContain('waiting');
  expect(report.figures.map(({ label }) => label)).toEqual(['Harm so far']);
});

it('a report has its harm after the end, and its way back only until the end', () => {
  const change = { type: 'linked', subject: '/srv/a', detail: '', text: '/srv/a was switched', time: timeAt(10) };
  const wayBack = { text: '', command: 'ln -sfn v1 /srv/a' };
  const finding = { ...redis, changes: [{ ...change, node: 'b', name: 'db-1', signer: 'b', wayBack }] };
  const markdownUntil = (end: number | null): string =>
    reportOf({ cause: entryOf(finding, 10, end), victims: [entryOf(shop, 10, end)] }).markdown;
  expect(markdownUntil(null)).toContain('- Way back, on db-1: `ln -sfn v1 /srv/a`\n');
  expect(markdownUntil(19)).toContain('- shop is down: HTTP status 500\n- Changed just before, on db-1: /srv/a was');
  expect(markdownUntil(19)).not.toContain('Way back');
});
