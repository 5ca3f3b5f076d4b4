import { incidentIdOf } from '@starling/monitor/api';
import { formatState, parseState } from '../../../../telemetry/src/feature/state.ts';
import { expect, it } from 'vitest';
import { completeFinding } from '../../core/findings/finder.ts';
import type { LoggedIncident } from '../../core/incidents/incident.ts';
import { type PeerLog, reconcile } from './reconcile.ts';
import { entriesOf, incidentsCopy, summariesOf } from './summaries.ts';

const nowMs = 1_800_000_000_000;
const hourMs = 3_600_000;
/** The node has started a moment ago, and its log ends three hours ago. */
const restart = { absence: { fromMs: nowMs, untilMs: nowMs }, earliestMs: nowMs - 3 * hourMs };

function outage(name: string, hoursAgo: number, severity: 'warning' | 'critical' = 'critical'): LoggedIncident {
  const subject = { type: 'network' as const, nodes: [], name };
  const draft = { subject, cause: 'check-down', id: `check:${name}`, severity, text: 'down: HTTP status 502' };
  const finding = completeFinding(draft, { nameOf: String });
  const startMs = nowMs - hoursAgo * hourMs;
  const times = { id: incidentIdOf(finding.key, startMs), startMs, lastMs: startMs + 60_000 };
  return { ...times, outcome: 'resolved', source: 'observed', finding, steps: [], toldTitle: `${name} is down` };
}

function peerWith(logged: readonly LoggedIncident[], presentSinceMs = 0): PeerLog {
  const text = formatState(incidentsCopy, { presentSinceMs, summaries: summariesOf(logged, nowMs) });
  return { presentSinceMs, entries: entriesOf(parseState(incidentsCopy, text).summaries, nowMs) };
}

const shop = outage('shop', 2);

it('a node adopts an incident once, and only if two nodes have it or only one other node runs', () => {
  const adopted = reconcile([], [peerWith([shop]), peerWith([shop]), peerWith([])], restart);
  expect(adopted).toEqual([{ ...shop, source: 'recorded' }]);
  expect(reconcile(adopted, [peerWith([shop]), peerWith([shop])], restart)).toEqual([]);
  expect(reconcile([], [peerWith([shop, shop]), peerWith([])], restart)).toEqual([]);
  expect(reconcile([], [peerWith([shop])], restart)).toEqual(adopted);
  expect(reconcile([], [peerWith([outage('shop', -1)])], restart)).toEqual([]);
});

it('a single peer is believed about a time in which this node and the other peers were away', () => {
  const returned = peerWith([], nowMs - hourMs);
  expect(reconcile([], [peerWith([shop]), returned], restart)).toHaveLength(1);
  expect(reconcile([], [peerWith([outage('shop', 5)]), returned], restart)).toEqual([]);
});

it('the peers give an end that the node has missed, and change no end that the node has seen', () => {
  const peers = [-30_000, 0, 900_000].map((laterMs) => peerWith([{ ...shop, lastMs: shop.lastMs + laterMs }]));
  expect(reconcile([{ ...shop, outcome: 'unknown', lastMs: shop.startMs }], peers, restart)).toEqual([shop]);
  expect(reconcile([{ ...shop, lastMs: shop.lastMs + 20_000 }], peers, restart)).toEqual([]);
});

it('an end that no peer has seen stays unknown', () => {
  const unfinished = { ...shop, outcome: 'unknown' } as const;
  const own = { ...unfinished, lastMs: shop.startMs };
  expect(reconcile([own], [peerWith([unfinished]), peerWith([unfinished])], restart)).toEqual([unfinished]);
});

it('an incident that has partly ended is adopted with its open victim, whose end a later round gives', () => {
  const inIncident = (entry: LoggedIncident, role: object): LoggedIncident => ({
    ...entry,
    finding: { ...entry.finding, incident: shop.id, ...role },
  });
  const cause = inIncident(shop, { role: 'cause' });
  const victim = inIncident(outage('blog', 2), { role: 'affected', causeKey: shop.finding.key });
  const outcomesOf = (entries: readonly LoggedIncident[]) => entries.map(({ id, outcome }) => [id, outcome]);
  const unrelated = { ...outage('wiki', 2), outcome: 'open' } as const;
  const adopted = reconcile([], [peerWith([cause, { ...victim, outcome: 'open' }, unrelated])], restart);
  expect(outcomesOf(adopted).sort()).toEqual(
    [
      [cause.id, 'resolved'],
      [victim.id, 'unknown'],
    ].sort(),
  );
  expect(outcomesOf(reconcile(adopted, [peerWith([cause, victim])], restart))).toEqual([[victim.id, 'resolved']]);
});

it('a node with a wrong clock gives and takes the times of the other clocks', () => {
  const ahead = { ...shop, startMs: shop.startMs + hourMs, lastMs: shop.lastMs + hourMs };
  expect(summariesOf([ahead], nowMs + hourMs, hourMs)).toEqual(summariesOf([shop], nowMs));
  expect(entriesOf(summariesOf([shop], nowMs), nowMs + hourMs, hourMs)).toEqual([{ ...ahead, source: 'recorded' }]);
});

it('the summaries of a long log are limited, and old warnings push out no outage', () => {
  const warnings = Array.from({ length: 1_100 }, (_, i) => outage(`warning-${i}`, 30, 'warning'));
  const summaries = summariesOf([...warnings, outage('shop', 500)], nowMs);
  expect(summaries.map(({ name }) => name).filter((name) => !name.startsWith('warning'))).toEqual(['shop']);
  expect(summaries).toHaveLength(1_000);
});

it('two occurrences of one finding stay apart, although the second begins when the first ends', () => {
  const next = { ...shop, id: incidentIdOf(shop.finding.key, shop.lastMs), startMs: shop.lastMs };
  const second = { ...next, lastMs: next.startMs + 55_000 };
  const peers = [peerWith([shop, second]), peerWith([shop, second])];
  const unfinished = { ...shop, outcome: 'unknown', lastMs: shop.lastMs - 1_000 } as const;
  const adopted = { ...second, source: 'recorded' } as const;
  expect(reconcile([unfinished], peers, restart)).toEqual(expect.arrayContaining([shop, adopted]));
  const returned = { ...restart, absence: { fromMs: shop.startMs, untilMs: second.lastMs } };
  expect(reconcile([shop, adopted], peers, returned)).toEqual([]);
  expect(reconcile([], [peerWith([shop]), peerWith([shop, second])], restart)).toMatchObject([{ id: shop.id }]);
  expect(reconcile([{ ...shop, lastMs: second.lastMs }], peers, restart)).toEqual([]);
});

it('one peer cannot reword an incident against two, or shorten it against one', () => {
  const reworded = { ...shop, outcome: 'removed', finding: { ...shop.finding, severity: 'warning' } } as const;
  const peers = [peerWith([reworded]), peerWith([shop]), peerWith([shop])];
  expect(reconcile([], peers, restart)).toEqual([{ ...shop, source: 'recorded' }]);
  const long = { ...shop, lastMs: shop.startMs + hourMs };
  expect(reconcile([], [peerWith([shop]), peerWith([long])], restart)).toMatchObject([{ outcome: 'unknown' }]);
});

it('one peer cannot withdraw an acknowledgement that two peers still have', () => {
  const given = { by: 'kim', comment: '', time: new Date(shop.startMs + 10_000).toISOString() };
  const withdrawn = { signedBy: 'bob', time: new Date(shop.startMs + 20_000).toISOString() };
  const kept = { ...shop, acknowledgements: [given] } as LoggedIncident;
  const ended = { ...shop, acknowledgements: [{ ...given, withdrawn }] } as LoggedIncident;
  const withdrawalIn = (logs: LoggedIncident[]) =>
    reconcile(
      [],
      logs.map((log) => peerWith([log])),
      restart,
    )[0]?.acknowledgements?.map((item) => item.withdrawn?.signedBy);
  expect(withdrawalIn([ended, kept, kept])).toEqual([undefined]);
  expect(withdrawalIn([kept, ended, ended])).toEqual(['bob']);
});
