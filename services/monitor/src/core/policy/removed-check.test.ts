import { inState } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { type FindingDraft, completeFinding } from '../findings/finder.ts';
import { IncidentLog } from '../incidents/incident-log.ts';
import { ProblemTracker } from '../incidents/tracker.ts';
import { sentenceOf } from '../../alerting/notifications/message.ts';
import { SenderNetwork } from '../../alerting/notifications/notifier.fixture.ts';

const findingOf = (changes: Partial<FindingDraft> = {}) =>
  completeFinding(
    {
      subject: { type: 'network', name: 'shop', nodes: [] },
      id: 'check:shop',
      cause: 'check-down',
      severity: 'critical',
      text: 'down',
      statement: { subject: 'shop', ...inState('down'), end: 'works again' },
      evidence: { check: 'shop' },
      ...changes,
    },
    { nameOf: (id) => id },
  );
const unknown = findingOf({ cause: 'check-unknown', severity: 'warning', text: 'unknown', isQuiet: true });

it('an outage does not resolve while votes are missing, nor when its check is removed', async () => {
  const network = await SenderNetwork.start(1);
  network.policy = null;
  for (const findings of [[findingOf()], [unknown], [findingOf()], []]) {
    network.findings = findings;
    await network.run(30);
  }
  expect(network.receivers.chat.messages.map(({ items }) => sentenceOf(items[0], new Date()))).toEqual([
    'shop is down',
    'No longer watched, because the check was removed: shop is down',
  ]);
});

it.each([
  [['shop'], 'resolved'],
  [['other'], 'withdrawn'],
])(
  'with the checks %j in the policy, an outage that ends without votes stays an outage, and is %s',
  (names, outcome) => {
    // In the first half minute of a node, such an end waits for further probes.
    const now = { monotonicMs: 60_000, wallMs: 1_000_000 };
    const log = new IncidentLog(now, () => undefined);
    const tracker = new ProblemTracker(now, () => 0);
    const policy = { checks: names.map((name) => ({ name })) };
    const view = { asOf: { node: 'a', name: 'a', time: '' }, nodes: [], policy };
    for (const findings of [[findingOf()], [unknown], []]) log.update(tracker.update({ ...view, findings }, now), now);
    expect(log.incidents).toMatchObject([{ outcome, finding: { cause: 'check-down' } }]);
  },
);
