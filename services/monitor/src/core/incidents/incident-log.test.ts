import type { AsOf, NodeStatus } from '@starling/contract';
import { type Finding, incidentIdOf, wholeIncidentsOf } from '@starling/monitor/api';
import { describe, expect, it } from 'vitest';
import { hashOfId } from '../rules/withdrawals.ts';
import { findingOf } from '../../../../../test/support/findings.ts';
import { eventsOfIncident } from './events.ts';
import { IncidentLog, incidentLimits } from './incident-log.ts';
import { describeIncident, findIncident } from './incident.ts';
import { pastFindings } from '../../past-findings.ts';
import { recordedIncidents } from '../../recorded-incidents.ts';
import { formatIncidents, parseIncidents } from './stored-incidents.ts';
import { problemLimits } from './problem.ts';
import { ProblemTracker } from './tracker.ts';

const epochMs = Date.UTC(2026, 11, 1);
const msAt = (minute: number): number => epochMs + minute * 60_000;
const timeAt = (minute: number): string => new Date(msAt(minute)).toISOString();
const minuteOf = (time: string | null): number | null => (time === null ? null : (Date.parse(time) - epochMs) / 60_000);

/** A test rig for the incident log of the node `a`, in a network with one other node, `b`. */
class Rig {
  log: IncidentLog;
  readonly tracker = new ProblemTracker({ wallMs: 0, monotonicMs: 0 }, () => 0);
  b: Partial<NodeStatus> | null = {};
  asOf: Partial<AsOf> = {};
  clockErrorMs = 0;
  conditionStartMs: number | undefined;

  constructor(startMinute = -10) {
    this.log = new IncidentLog(
      { wallMs: msAt(startMinute), monotonicMs: msAt(startMinute) },
      () => this.conditionStartMs,
    );
    this.tracker.hasReturned = (key, startMs) => this.log.hasReturned(key, startMs);
  }

  /** Feeds the given findings to the log at this minute, and returns them as the API would serve them. */
  see(minute: number, ...given: Finding[]): readonly Finding[] {
    const now = { wallMs: msAt(minute) + this.clockErrorMs, monotonicMs: msAt(minute) };
    const nodes = [{ id: 'a', state: 'alive' }, ...(this.b === null ? [] : [{ id: 'b', state: 'alive', ...this.b }])];
    const findings = this.log.withFixedStarts(given, now);
    const asOf = { node: 'a', ...this.asOf } as AsOf;
    this.log.update(this.tracker.update({ findings, asOf, nodes: nodes as NodeStatus[] }, now), now);
    return findings;
  }

  restarted(minute: number): Rig {
    const next = new Rig(minute);
    next.log.restore(parseIncidents(formatIncidents(this.log.incidents)));
    for (const finding of next.log.unfinished) next.tracker.resume({ finding });
    return next;
  }

  /** Cause, start, end and outcome of each incident. */
  get summary(): unknown[][] {
    return this.log.incidents.map((incident) => {
      const { finding, start, end, outcome } = describeIncident(incident, 0);
      return [finding.cause, minuteOf(start), minuteOf(end), outcome];
    });
  }

  at(minute: number): Finding[] {
    return pastFindings({ asOf: { node: 'a', name: 'a', time: timeAt(minute) }, nodes: [] }, this.log.incidents);
  }
}

const disk = (percent: number, since = 1, severity: Finding['severity'] = 'warning'): Finding =>
  findingOf('b', 'filesystem-full:/srv', {
    severity,
    text: `/srv is ${percent} % full`,
    since: timeAt(since),
    evidence: { value: percent / 100, threshold: severity === 'warning' ? 0.9 : 0.97 },
    isCondition: true,
  });
const missing = (since: number): Finding => findingOf('b', 'missing', { since: timeAt(since) });
const cut = (since: number): Finding =>
  findingOf('', 'network-cut:pair:a:b', {
    subject: { type: 'pair', nodes: ['a', 'b'], name: 'a and b' },
    text: 'cannot reach each other',
    since: timeAt(since),
  });

describe('an incident', () => {
  it('has the start, the end and the worst value of its finding, and each moment has its own text', () => {
    const rig = new Rig();
    rig.see(2, disk(91));
    rig.see(5, disk(99, 1, 'critical'));
    rig.see(6, disk(94, 1, 'critical'));
    rig.see(8, disk(92));
    rig.see(9);
    expect(rig.log.incidents.map((incident) => describeIncident(incident, 0))).toMatchObject([
      { start: timeAt(1), end: timeAt(9), durationSeconds: 480, worstValue: 0.99, finding: disk(99, 1, 'critical') },
    ]);
    expect([0, 2, 5, 8, 9].map((minute) => rig.at(minute))).toEqual([
      [],
      [disk(91)],
      [disk(99, 1, 'critical')],
      [disk(92)],
      [],
    ]);
    expect(rig.log.incidents.flatMap(eventsOfIncident).map(({ type, text }) => [type, text])).toEqual([
      ['condition', 'b: /srv is 99 % full.'],
      ['recovered', 'Resolved: b no longer has this problem: "/srv is 99 % full".'],
    ]);
  });

  it('keeps the text of its fault if the service is stopped for the repair', () => {
    const rig = new Rig();
    rig.see(2, findingOf('b', 'container-down', { severity: 'warning', text: 'keeps crashing' }));
    rig.see(5, findingOf('b', 'container-down', { severity: 'critical', text: 'was stopped', suspicion: 'planned' }));
    rig.see(6);
    expect(rig.log.incidents.map(({ finding }) => finding.text)).toEqual(['keeps crashing']);
  });

  it('has the lowest value as its worst if its rule fires below a threshold', () => {
    const rig = new Rig();
    for (const value of [8, 3, 6]) rig.see(2, findingOf('b', 'free', { evidence: { value, threshold: 10 } }));
    expect(rig.log.incidents.map((incident) => describeIncident(incident, 0).worstValue)).toEqual([3]);
  });

  it('keeps the newest value of a field that another feature adds, also over a restart', () => {
    const rig = new Rig();
    rig.see(2, { ...disk(99), added: 'first' } as Finding);
    rig.see(3, { ...disk(91), added: 'second' } as Finding);
    rig.see(4, disk(91));
    expect(rig.restarted(5).at(2)).toMatchObject([{ added: 'second' }]);
  });

  it('starts when it is first seen if its finding has no start, and each occurrence has its own id', () => {
    const rig = new Rig();
    const reboot = findingOf('b', 'reboot-required');
    for (const minute of [1, 30]) expect(rig.see(minute, reboot)).toEqual([reboot]);
    rig.see(31);
    rig.see(40, reboot);
    expect(rig.summary).toEqual([
      ['reboot-required', 1, 31, 'resolved'],
      ['reboot-required', 40, null, 'open'],
    ]);
  });

  it('is found by the id that another node gives it, but not by the id of another occurrence', () => {
    const [here, there] = [new Rig(), new Rig()];
    here.see(2, missing(1));
    here.see(3);
    there.see(2, missing(0.9));
    there.see(3);
    there.see(100, missing(99));
    expect(there.log.incidents.map(({ id }) => findIncident(here.log.incidents, id))).toEqual([
      here.log.incidents[0],
      undefined,
    ]);
  });
});

describe('the end of an incident', () => {
  it('does not come while its node is absent, or while this node is cut off', () => {
    const rig = new Rig();
    rig.see(2, disk(91), cut(1));
    rig.asOf = { cutOffSince: timeAt(3) };
    rig.see(3);
    Object.assign(rig, { asOf: {}, b: { state: 'failed' } });
    rig.see(4, missing(3));
    rig.b = {};
    rig.see(60, disk(91));
    expect(rig.summary).toEqual([
      ['filesystem-full', 1, null, 'open'],
      ['network-cut', 1, 60, 'resolved'],
      ['missing', 3, 60, 'resolved'],
    ]);
  });

  it.each([
    ['replaced', {}, [findingOf('b', 'crash-loop')]],
    ['replaced', { state: 'left' }, [findingOf('b', 'shut-down')]],
    ['removed', null, []],
    ['removed', { state: 'left', stopReason: 'retired' }, []],
  ] as const)('is %s and has no "Resolved" event if the node is then %j', (outcome, b, findings) => {
    const rig = new Rig();
    rig.see(2, missing(1));
    rig.b = b;
    rig.see(3, ...findings);
    expect(rig.summary[0]).toEqual(['missing', 1, 3, outcome]);
    expect(rig.log.incidents.slice(0, 1).flatMap(eventsOfIncident)).toMatchObject([{ type: 'failed' }]);
  });
});

it('a cut between two nodes that a flapping connection explains is replaced, not resolved', () => {
  const rig = new Rig();
  rig.see(2, cut(1));
  rig.see(3, findingOf('b', 'connection-flapping'));
  expect(rig.summary[0]).toEqual(['network-cut', 1, 3, 'replaced']);
});

it.each([
  [3.1, 'resolved'],
  [4, 'replaced'],
])('a problem that is replaced at minute 3 and ends at minute %s is %s', (minute, outcome) => {
  const rig = new Rig();
  rig.see(2, cut(1));
  rig.see(3, findingOf('b', 'connection-flapping'));
  rig.see(minute);
  expect(rig.summary[0]?.[3]).toBe(outcome);
});

it('a node that has just started dates an outage by its votes, and not by the moment at which it lacked them', () => {
  const rig = new Rig(10);
  const check = findingOf('', 'check:shop', { cause: 'check-down', since: timeAt(1) });
  const cutOff = findingOf('', 'cut-off:a', { evidence: { isolatedNode: 'a' } });
  rig.see(10.1, { ...check, cause: 'check-unknown', severity: 'warning', since: null }, cutOff);
  expect(rig.see(10.2, check)[0]?.since).toBe(timeAt(1));
  expect(rig.summary.map(([cause]) => cause)).toEqual(['check-down']);
});

it('the id that a cut-off node has sent leads to the absence of that node', () => {
  const rig = new Rig();
  rig.see(2, missing(1));
  const found = (key: string) => findIncident(rig.log.incidents, incidentIdOf(key, msAt(1.2)))?.finding.cause;
  expect(['b/cut-off', 'zone/cut-off:b', 'a/cut-off'].map(found)).toEqual(['missing', 'missing', undefined]);
});

it('a problem that lasted only a moment before a restart cannot have been announced', () => {
  const rig = new Rig();
  rig.see(1, disk(99), cut(1));
  rig.see(1.01, disk(99));
  rig.see(2);
  expect([...rig.restarted(3).log.interrupted.keys()]).toEqual([disk(99).key]);
});

it('an incident that a node has adopted after its end cannot have been announced by that node', () => {
  const [peer, rig] = [new Rig(), new Rig()];
  peer.see(1, disk(99));
  peer.see(2);
  rig.log.adopt(peer.log.incidents.map((incident) => ({ ...incident, source: 'recorded' })));
  expect([peer, rig].map((node) => node.restarted(3).log.interrupted.size)).toEqual([1, 0]);
});

describe('an incident with a victim', () => {
  const shop = findingOf('a', 'shop', { since: timeAt(1) });
  const victimOf = ({ key }: Finding): Finding => ({ ...shop, role: 'affected', causeKey: key });
  const rolesOf = ({ log }: Rig) => log.incidents.map(({ finding }) => [finding.cause, finding.role, finding.incident]);

  it('keeps its id when deeper causes arrive, and over a restart', () => {
    const rig = new Rig();
    rig.see(1, shop);
    const id = rig.log.incidents[0]?.id;
    rig.see(2, disk(99), victimOf(disk(99)));
    rig.b = { state: 'failed' };
    rig.see(3, missing(3), victimOf(missing(3)));
    rig.see(3.1, missing(3), victimOf(missing(3)));
    const expected = [
      ['shop', 'affected', id],
      ['filesystem-full', 'affected', id],
      ['missing', 'cause', id],
    ];
    expect(rolesOf(rig)).toEqual(expected);
    const later = rig.restarted(4);
    later.see(5, missing(3), victimOf(missing(3)));
    expect(rolesOf(later)).toEqual(expected);
  });

  it('keeps the id that people have got when it later explains an older incident', () => {
    const rig = new Rig();
    rig.see(1, shop);
    rig.see(2, shop, disk(99));
    rig.see(3, disk(99), victimOf(disk(99)));
    expect(rolesOf(rig)[1]).toEqual(['filesystem-full', 'cause', rig.log.incidents[1]?.id]);
  });

  it('keeps its id when the cause and the victim change places twice', () => {
    const rig = new Rig();
    rig.see(1, disk(99), victimOf(disk(99)));
    const id = rig.log.incidents[0]?.id;
    rig.see(2, shop, { ...disk(99), role: 'affected', causeKey: shop.key });
    expect(rolesOf(rig)[1]).toEqual(['shop', 'cause', id]);
    rig.see(3, disk(99), victimOf(disk(99)));
    expect(rolesOf(rig)).toEqual([
      ['filesystem-full', 'cause', id],
      ['shop', 'affected', id],
    ]);
  });

  it('keeps its id over a restart at which the machine of its cause looks absent', () => {
    const before = new Rig();
    before.see(1, shop);
    before.see(2, disk(99), victimOf(disk(99)));
    const rig = before.restarted(3);
    rig.log.keepOpen([disk(99)]);
    rig.see(3, disk(99), victimOf(disk(99)));
    expect(rolesOf(rig)).toEqual(rolesOf(before));
  });

  it('gets a new id and a new worst value if it has ended and returned while the node did not run', () => {
    const before = new Rig();
    before.see(2, disk(99), victimOf(disk(99)));
    const rig = before.restarted(60);
    rig.see(60, disk(92, 50), { ...victimOf(disk(92)), since: timeAt(50) });
    rig.see(61, disk(92, 50), { ...victimOf(disk(92)), since: timeAt(50) });
    const [, , cause, victim] = rig.log.incidents;
    expect(cause?.finding).toMatchObject({ text: '/srv is 92 % full', incident: cause?.id });
    expect(victim?.finding.incident).toBe(cause?.id);
  });

  it('shares its id with no later incident of the victim that gave the id', () => {
    const rig = new Rig();
    rig.see(0.5, cut(0.5));
    rig.see(1, cut(0.5), shop);
    rig.see(2, cut(0.5), disk(99), victimOf(disk(99)));
    rig.see(3, cut(0.5), victimOf(cut(0.5)));
    rig.see(6, cut(0.5), shop);
    expect(new Set(rolesOf(rig).map(([, , id]) => id)).size).toBe(3);
  });

  it('stays closed if its victim leads another incident after a restart', () => {
    const before = new Rig();
    before.see(1, shop);
    before.see(2, disk(99), victimOf(disk(99)));
    before.see(2.5, shop);
    const rig = before.restarted(3);
    rig.see(3, shop, { ...cut(3), role: 'affected', causeKey: shop.key });
    const incidents = wholeIncidentsOf(rig.log.incidents.map((entry) => describeIncident(entry, 0)));
    expect(incidents.map(({ cause, outcome }) => [cause.finding.cause, outcome])).toEqual([
      ['shop', 'open'],
      ['filesystem-full', 'resolved'],
    ]);
  });

  it('outlasts a gap of seconds, and never changes after its end, although its cause returns with the old start', () => {
    const rig = new Rig();
    const listIncidents = () => wholeIncidentsOf(rig.log.incidents.map((entry) => describeIncident(entry, 0)));
    for (const minute of [1, 2.1]) {
      rig.see(minute, disk(99), victimOf(disk(99)));
      rig.see(minute + 1);
    }
    const [ended] = listIncidents();
    expect(ended).toMatchObject({ start: timeAt(1), end: timeAt(3.1) });
    for (const minute of [7, 8])
      expect(rig.see(minute, disk(99), { ...victimOf(disk(99)), since: timeAt(7) })[0]?.since).toBe(timeAt(1));
    expect(listIncidents()).toEqual([
      ended,
      expect.objectContaining({ start: timeAt(7), victims: [expect.anything()] }),
    ]);
  });

  it('loses a victim that outlasts its cause to an incident with another id', () => {
    const rig = new Rig();
    rig.see(1, shop);
    const id = rig.log.incidents[0]?.id;
    rig.see(2, disk(99), victimOf(disk(99)));
    rig.see(3, shop);
    expect(rolesOf(rig)[0]).toEqual(['shop', 'affected', id]);
    rig.see(5, shop);
    expect(rolesOf(rig)).toEqual([
      ['shop', undefined, expect.not.stringMatching(id ?? '')],
      ['filesystem-full', 'cause', id],
    ]);
  });
});

describe('after a restart of the node', () => {
  it('a finding that has lasted continues its incident', () => {
    const before = new Rig();
    before.see(2, disk(91), cut(1));
    const rig = before.restarted(3);
    rig.see(3);
    expect(rig.see(4, disk(91), cut(3.5)).map(({ since }) => minuteOf(since))).toEqual([1, 1]);
    expect(rig.log.incidents.map(({ id, outcome }) => [id, outcome])).toEqual(
      before.log.incidents.map(({ id }) => [id, 'open']),
    );
  });

  it('an incident whose end was missed ends at its last sighting', () => {
    const before = new Rig();
    before.see(2, missing(1));
    const rig = before.restarted(5_000);
    rig.see(5_001, missing(4_000));
    expect(rig.summary).toEqual([
      ['missing', 1, 2, 'unknown'],
      ['missing', 4_000, null, 'open'],
    ]);
  });

  it('the remembered nodes are no incidents while they are silent at first', () => {
    const rig = new Rig(0);
    rig.see(0.1, findingOf('b', 'silent'));
    expect(rig.summary).toEqual([]);
  });
});

describe('when a clock is set', () => {
  const yearsMs = 25 * 365 * 86_400_000;

  it.each([yearsMs, -yearsMs, 3_600_000])('the start of a finding stays if its node moves it by %d ms', (errorMs) => {
    const rig = new Rig();
    rig.see(2, disk(91));
    expect(rig.see(2.1, disk(91, 1 + errorMs / 60_000))).toEqual([disk(91)]);
    expect(rig.summary).toEqual([['filesystem-full', 1, null, 'open']]);
  });

  it('a new condition starts at the time that the age of its record gives', () => {
    const rig = new Rig();
    rig.conditionStartMs = msAt(1);
    expect(rig.see(2, disk(91, -600))).toEqual([disk(91)]);
  });

  it('the incidents of this run keep their age and id, and those of earlier runs keep their time', () => {
    const before = new Rig();
    before.see(2, missing(1));
    before.see(3);
    const rig = before.restarted(4);
    rig.see(6, disk(91, 5));
    const ids = rig.log.incidents.map(({ id }) => id);
    rig.clockErrorMs = 3_600_000;
    rig.see(7, disk(91, 5));
    expect(rig.summary).toEqual([
      ['missing', 1, 3, 'resolved'],
      ['filesystem-full', 65, null, 'open'],
    ]);
    rig.clockErrorMs = 0;
    expect(rig.see(8, disk(91, 5))).toEqual([disk(91, 5)]);
    expect(rig.log.incidents.map(({ id }) => id)).toEqual(ids);
  });
});

it('a full log drops transient incidents first, and then the oldest', () => {
  const rig = new Rig();
  rig.see(1, findingOf('b', 'oldest'));
  rig.see(2, findingOf('b', 'second'));
  rig.see(3, findingOf('b', 'silent'));
  rig.see(4, ...Array.from({ length: incidentLimits.maxClosed - 1 }, (_, i) => findingOf('b', `many:${i}`)));
  rig.see(5);
  expect(rig.summary.map(([cause]) => cause).filter((cause) => cause !== 'many')).toEqual(['second']);
});

it('a noisy node does not push the incidents of other nodes out of a full log', () => {
  const rig = new Rig();
  rig.see(1, findingOf('a', 'rare'));
  rig.see(2, ...Array.from({ length: incidentLimits.maxClosed + 10 }, (_, i) => findingOf('b', `many:${i}`)));
  rig.see(3);
  expect(rig.summary).toHaveLength(incidentLimits.maxClosed);
  expect(rig.summary).toContainEqual(['rare', 1, 2, 'resolved']);
});

it('a node with ever new conditions behind more-conditions keeps a limited number of incidents open', () => {
  const rig = new Rig();
  const overflow = findingOf('b', 'more-conditions', { isCondition: true });
  for (let i = 0; i < 3 * problemLimits.maxHiddenPerNode; i++)
    rig.see(1 + i, overflow, findingOf('b', `job-failed:${i}`, { isCondition: true }));
  expect(rig.log.openCount).toBe(problemLimits.maxHiddenPerNode + 2);
  expect(new Set(rig.log.incidents.map(({ outcome }) => outcome))).toEqual(new Set(['open', 'unknown']));
});

it('a long incident keeps a limited number of texts, among them the first and the newest', () => {
  const rig = new Rig();
  for (let minute = 2; minute < 90; minute++) rig.see(minute, disk(minute));
  expect(rig.log.incidents[0]?.steps).toHaveLength(incidentLimits.maxSteps);
  expect([rig.at(2), rig.at(89)]).toEqual([[disk(2)], [disk(89)]]);
});

it('the signed history of a node adds only what the log lacks', () => {
  const rig = new Rig();
  rig.see(2, disk(91), missing(1));
  rig.see(9);
  const record = (type: 'warning' | 'lost' | 'stopped', since: number, until: number) =>
    ({ type, sinceMs: msAt(since), untilMs: msAt(until), id: 'filesystem-full:/srv', text: 'full' }) as const;
  const records = [
    ...[record('warning', -90, -80), record('lost', -70, -60), record('stopped', -50, -40)],
    ...[record('lost', -30, -29), record('stopped', -20, -18), record('warning', 1, 9), record('lost', 0.5, 9)],
  ];
  const added = recordedIncidents({ id: 'b', name: 'b' }, records, rig.log.incidents);
  expect(added.map(({ finding, startMs }) => [finding.cause, startMs])).toEqual([
    ['filesystem-full', msAt(-90)],
    ['missing', msAt(-70)],
    ['shut-down', msAt(-50)],
  ]);
  const withdrawals = [{ idHash: hashOfId('filesystem-full:/srv'), reason: 'rule-changed' }] as const;
  const twice = [record('warning', -90, -80), record('warning', -50, -40)];
  const outcomes = recordedIncidents({ id: 'b', name: 'b' }, twice, [], withdrawals).map(({ outcome }) => outcome);
  expect(outcomes).toEqual(['resolved', 'withdrawn']);
});

it.each(['', '{}', '{"incidents":[null]}', '{"incidents":[{"id":"a","finding":{},"steps":[]}]}'])(
  'the damaged file %j is rejected',
  (text) => expect(() => parseIncidents(text)).toThrow(),
);

it('a check without a result after a restart leaves its past outage in the incident of its cause', () => {
  const cause = findingOf('b', 'port-closed:6379', { since: timeAt(1) });
  const check = findingOf('', 'check:shop', { cause: 'check-down', since: timeAt(1) });
  const rig = new Rig();
  rig.see(1, { ...cause, role: 'cause' }, { ...check, role: 'affected', causeKey: cause.key });
  rig.see(2);
  const next = rig.restarted(60);
  next.see(60, { ...check, cause: 'check-unknown', since: null });
  next.see(60.2);
  const entries = next.log.incidents.map((incident) => describeIncident(incident, 0));
  expect(wholeIncidentsOf(entries).map(({ victims }) => victims.length)).toEqual([1]);
});
