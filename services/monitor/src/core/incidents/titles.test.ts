import { type Finding, inState } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { IncidentLog } from './incident-log.ts';
import { describeIncident } from './incident.ts';
import { formatIncidents, parseIncidents } from './stored-incidents.ts';
import { ProblemTracker } from './tracker.ts';

const startMs = Date.UTC(2026, 11, 1);
const since = new Date(startMs).toISOString();
const down = (name: string): Finding =>
  findingOf('a', `check-down:${name}`, { since, statement: { subject: name, ...inState('down'), end: '' } });

/** Returns the database as the cause of the given sites. The first site is the harm. */
function outageOf(sites: readonly string[], revision?: number): Finding[] {
  const cause = down('database');
  const victims = sites.map((name) => ({ ...down(name), role: 'affected' as const, causeKey: cause.key }));
  const harm = victims[0] && { harm: { ...victims[0], link: 'cause' as const } };
  const notified = revision !== undefined && { notified: { by: 'a', receivers: ['chat'], revision } };
  return [{ ...cause, ...harm, ...notified }, ...victims];
}

/** Shows each list of findings to a log twice, and returns the title of the database's entry after each list. */
function titlesAfter(steps: readonly (readonly Finding[] | 'restart')[], roundMs = 20_000): (string | undefined)[] {
  let now = { wallMs: startMs, monotonicMs: 0 };
  let log = new IncidentLog(now, () => undefined);
  let tracker = new ProblemTracker(now, () => 0);
  return steps.map((step) => {
    if (step === 'restart') {
      const saved = parseIncidents(formatIncidents(log.incidents));
      log = new IncidentLog(now, () => undefined);
      tracker = new ProblemTracker(now, () => 0);
      log.restore(saved);
    } else
      for (let round = 0; round < 2; round++) {
        now = { wallMs: now.wallMs + roundMs, monotonicMs: now.monotonicMs + roundMs };
        const network = { asOf: { node: 'a' }, nodes: [{ id: 'a', state: 'alive' }] };
        log.update(tracker.update({ ...network, findings: step } as never, now), now);
      }
    return log.incidents[0] && describeIncident(log.incidents[0], now.wallMs).title;
  });
}

const ofApp = 'app is down, because database is down';
const ofShop = 'shop is down, because database is down';

it('an incident has the title of its last message, while its victims recover, after a restart and after its end', () => {
  const steps = [
    outageOf(['app'], 1),
    outageOf(['shop', 'app'], 1),
    outageOf(['shop', 'app'], 2),
    outageOf(['app'], 2),
  ];
  expect(titlesAfter([...steps, 'restart', outageOf(['app']), outageOf([], 2), []])).toEqual([
    ofApp,
    ofApp,
    ...Array<string>(6).fill(ofShop),
  ]);
});

it('an incident without a message keeps the title with its widest harm', () => {
  const steps = [[], ['app'], ['shop', 'app'], ['app'], []].map((sites) => outageOf(sites));
  expect(titlesAfter([...steps, []])).toEqual(['database is down', ofApp, ofShop, ofShop, ofShop, ofShop]);
});

it('a node that hears of a message just before or after it sees the widest harm keeps the title of that message', () => {
  expect(titlesAfter([outageOf(['app'], 1), outageOf(['shop', 'app'], 1)], 1_000).at(-1)).toBe(ofShop);
  expect(titlesAfter([outageOf(['shop', 'app']), outageOf(['app'], 1)], 1_000).at(-1)).toBe(ofShop);
});

it.each([
  ['after the message', 1, 1],
  ['before the news of the message', undefined, 1],
  ['without a message', undefined, undefined],
])('a site that one prober has seen recover %s stays in the title', (_when, earlierRevision, revision) => {
  const recovering = [...outageOf(['app'], revision), down('shop')];
  expect(titlesAfter([outageOf(['shop', 'app'], earlierRevision), recovering], 1_000).at(-1)).toBe(ofShop);
});

it('a site that gets another cause before any message leaves the title', () => {
  const proxy = down('proxy');
  const blamedAnew = [...outageOf(['app']), proxy, { ...down('shop'), role: 'affected' as const, causeKey: proxy.key }];
  expect(titlesAfter([outageOf(['shop', 'app']), blamedAnew], 1_000).at(-1)).toBe(ofApp);
});
