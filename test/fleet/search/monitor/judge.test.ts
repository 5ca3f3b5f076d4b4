/** Each judge of the runs that disturb the monitor accepts a right history, and rejects a wrong history. */
import { describe, expect, it } from 'vitest';
import type { Fault, FinalView, History, Moment, NodeState, Report, Setting } from './history.ts';
import { judge, type Property } from './judge.ts';

const hosts = ['host-1', 'host-2'];
const receivers = ['chat', 'pager'];
const value: Fault = { id: 'planted:value', host: 'host-2', from: 100, to: 400 };
const lasting: Fault = { ...value, to: Infinity };

/** Both hosts send, and see each other. `change` returns what differs for a node, or null if the node does not run. */
function momentsOf(change: (host: string, at: number) => Partial<NodeState> | null = () => ({})): Moment[] {
  return Array.from({ length: 200 }, (_, index) => {
    const at = 5 * (index + 1);
    const nodes = hosts.flatMap((host) => {
      const changes = change(host, at);
      const peers = hosts.filter((other) => other !== host);
      return changes === null ? [] : { host, peers, sees: hosts, reaches: receivers, ...changes };
    });
    return { at, members: hosts, nodes };
  });
}

function toChat(at: number, status: Report['status'], fields: Partial<Report> = {}): Report {
  const id = fields.id ?? value.id;
  const finding = { key: id, id, cause: id, name: 'host-2', sentence: id };
  return { at, status, receiver: 'chat', sender: 'host-1', ...finding, ...fields };
}

function toBoth(at: number, status: Report['status'], fields: Partial<Report> = {}): Report[] {
  return receivers.map((receiver) => toChat(at, status, { ...fields, receiver }));
}

function historyOf(changes: Partial<History>): History {
  const nothing = { reports: [], settings: [], views: [], openKeys: [], errors: [] };
  return { receivers, faults: [value], moments: momentsOf(), end: 1_000, ...nothing, ...changes };
}

function violated(changes: Partial<History>): Property[] {
  return [...new Set(judge(historyOf(changes)).violations.map(({ property }) => property))];
}

const alerts = toBoth(120, 'begun');
const ends = toBoth(420, 'ended', { durationSeconds: 300 });
const chatOnly = [toChat(120, 'begun'), toChat(420, 'ended')];
const unreadable = { id: 'source-failed' };

it('a history in which each receiver gets the alert and its end violates nothing', () => {
  expect(judge(historyOf({ reports: [...alerts, ...ends] }))).toMatchObject({
    violations: [],
    reports: 4,
    duplicates: 0,
  });
});

describe('an alert', () => {
  it('is lost if only the other receiver gets it', () => {
    expect(judge(historyOf({ reports: chatOnly })).violations).toEqual([
      { property: 'told', text: 'pager has not heard of planted:value by 300 s' },
    ]);
  });

  it('is lost if it comes late, or if only its end comes', () => {
    expect(violated({ faults: [lasting], reports: toBoth(405, 'begun') })).toEqual(['told']);
    expect(violated({ reports: ends })).toEqual(['told']);
  });

  it('is due from the second sender if the first sender has died', () => {
    const moments = momentsOf((host, at) => (host === 'host-1' && at > 125 ? null : {}));
    expect(violated({ moments, reports: chatOnly })).toEqual(['told']);
  });

  it('is due afterwards at a receiver that has failed during the whole fault', () => {
    const moments = momentsOf((_, at) => (at < 500 ? { reaches: ['chat'] } : {}));
    const missed = toChat(600, 'ended', { receiver: 'pager', note: 'missed' });
    expect(violated({ moments, reports: [...chatOnly, missed] })).toEqual([]);
    expect(violated({ moments, reports: chatOnly })).toEqual(['told']);
  });

  it('is not due for a fault that is over before anybody must notice it', () => {
    expect(violated({ faults: [{ ...value, to: 200 }] })).toEqual([]);
  });

  it('is due again if it was closed while its fault lasts', () => {
    const reports = [...alerts, ...toBoth(200, 'ended', { note: 'unmeasured' })];
    expect(violated({ faults: [lasting], reports })).toEqual(['told']);
    expect(violated({ faults: [lasting], reports: [...reports, ...toBoth(300, 'begun')] })).toEqual([]);
  });

  it('cannot be replaced by a warning', () => {
    expect(violated({ reports: toBoth(50, 'begun', unreadable), openKeys: [unreadable.id] })).toEqual(['told']);
  });
});

describe('an end', () => {
  it('is lost if it is absent or late', () => {
    expect(violated({ reports: alerts })).toEqual(['ended']);
    expect(violated({ reports: [...alerts, ...toBoth(700, 'ended')] })).toEqual(['ended']);
  });

  it('is not due while nobody sees the host, or while the problem counts as flapping', () => {
    const moments = momentsOf((_, at) => (at > 300 ? { sees: ['host-1'] } : {}));
    expect(violated({ moments, reports: alerts })).toEqual([]);
    const reports = [...toBoth(120, 'begun', { note: 'flapping' }), ...toBoth(900, 'ended')];
    expect(violated({ reports })).toEqual([]);
  });

  it('is due for an alert about Starling that no node has open any more', () => {
    const stuck = { faults: [], reports: toBoth(50, 'begun', unreadable) };
    expect(violated(stuck)).toEqual(['ended']);
    expect(violated({ ...stuck, openKeys: [unreadable.id] })).toEqual([]);
    expect(violated({ ...stuck, moments: momentsOf(() => ({ reaches: [] })) })).toEqual([]);
  });

  it.each([undefined, 'missed', 'check-removed'])('with the note %s is false while its fault lasts', (note) => {
    expect(violated({ reports: [...alerts, ...toBoth(390, 'ended', { note })] })).toEqual(['truthful']);
  });

  it('is false if it states more time than has passed', () => {
    expect(violated({ reports: [...alerts, ...toBoth(420, 'ended', { durationSeconds: 7_500 })] })).toEqual([
      'truthful',
    ]);
  });
});

describe('harm that no sender can see or tell', () => {
  const blind = { moments: momentsOf(() => ({ sees: ['host-1'] })), openKeys: [unreadable.id] };

  it('needs a warning', () => {
    expect(violated(blind)).toEqual(['warned']);
    expect(violated({ ...blind, reports: [toChat(50, 'begun', unreadable)] })).toEqual([]);
  });

  it.each([
    ['is about another host', [toChat(50, 'begun', { ...unreadable, name: 'host-1' })]],
    ['is about something else', [toChat(50, 'begun', { ...unreadable, cause: 'clock' })]],
    ['comes after the harm', [toChat(450, 'begun', unreadable)]],
    ['was resolved before the harm', [toChat(20, 'begun', unreadable), toChat(60, 'ended', unreadable)]],
  ])('is not excused by a warning that %s', (_, reports) => {
    expect(violated({ ...blind, reports })).toEqual(['warned']);
  });

  it('is excused by a warning about the senders', () => {
    const moments = momentsOf((_, at) => (at > 60 ? { reaches: [] } : {}));
    expect(violated({ moments })).toEqual(['warned']);
    expect(violated({ moments, reports: [toChat(50, 'begun', { id: 'no-sender' })] })).toEqual([]);
  });

  it('is excused at one receiver by a warning about that receiver', () => {
    const run = { moments: momentsOf(() => ({ reaches: ['chat'] })), openKeys: ['notifications-failing'] };
    const warningOf = (sentence: string): Report => toChat(180, 'begun', { id: 'notifications-failing', sentence });
    expect(violated({ ...run, reports: [...chatOnly, warningOf('pager fails')] })).toEqual([]);
    expect(violated({ ...run, reports: [...chatOnly, warningOf('mail fails')] })).toEqual(['warned']);
  });

  it('needs no warning once the owner has removed its host', () => {
    const moments = blind.moments.map((moment) => (moment.at > 150 ? { ...moment, members: ['host-1'] } : moment));
    expect(violated({ moments })).toEqual([]);
  });
});

describe('a setting', () => {
  const empty: FinalView = { host: 'host-1', silences: [], checks: [], unacknowledged: [] };
  const settingOf = (type: Setting['type']): Setting => ({ at: 50, host: 'host-2', type, name: 'edit-5' });
  const lostCheck = { faults: [], settings: [settingOf('check')], views: [empty], openKeys: ['lost'] };

  it.each<[Setting['type'], Partial<FinalView>, Partial<FinalView>]>([
    ['silence', { silences: ['edit-5'] }, {}],
    ['cancellation', {}, { silences: ['edit-5'] }],
    ['acknowledgement', {}, { unacknowledged: ['edit-5'] }],
    ['check', { checks: ['edit-5'] }, {}],
  ])('of the type %s must hold on every node', (type, right, wrong) => {
    const run = { faults: [], settings: [settingOf(type)] };
    const kept = { ...empty, ...right };
    expect(violated({ ...run, views: [kept] })).toEqual([]);
    expect(violated({ ...run, views: [kept, { ...empty, ...wrong }] })).toEqual(['kept']);
  });

  it('may be gone after its cancellation, or if its node has never had a peer since', () => {
    expect(violated({ ...lostCheck, settings: [settingOf('silence'), settingOf('cancellation')] })).toEqual([]);
    expect(violated({ ...lostCheck, moments: momentsOf(() => ({ peers: [] })) })).toEqual([]);
  });

  it('may be lost if a message names it', () => {
    const naming = (sentence: string): Report[] => [toChat(90, 'begun', { id: 'lost', sentence })];
    expect(violated({ ...lostCheck, reports: naming('the check edit-5 is lost') })).toEqual([]);
    expect(violated({ ...lostCheck, reports: naming('the check edit-55 is lost') })).toEqual(['kept']);
  });

  it('may be lost if a message says that the acknowledgement has ended', () => {
    const views = [{ ...empty, unacknowledged: ['edit-5'] }];
    const run = { faults: [], settings: [settingOf('acknowledgement')], views, openKeys: ['edit-5'] };
    expect(violated({ ...run, reports: toBoth(90, 'begun', { id: 'edit-5', note: 'unacknowledged' }) })).toEqual([]);
    expect(violated({ ...run, reports: toBoth(90, 'begun', { id: 'edit-5' }) })).toEqual(['kept']);
  });

  it('has not held if a silenced fault is told', () => {
    const faults = [{ ...lasting, isSilenced: true }];
    expect(violated({ faults })).toEqual([]);
    expect(violated({ faults, reports: alerts })).toEqual(['kept']);
  });
});

it('a repeated alert or end is counted, and violates nothing', () => {
  const repeats = [toChat(130, 'begun'), toChat(140, 'begun', { note: 'acknowledged' })];
  const reports = [...alerts, ...repeats, ...ends, toChat(430, 'ended')];
  expect(judge(historyOf({ reports }))).toMatchObject({ violations: [], duplicates: 2 });
});

it('an error of a node fails the run', () => {
  expect(violated({ faults: [], errors: ['host-1: TypeError'] })).toEqual(['ran']);
});

it('a lost check needs no message only if no sender is left, people know that, and every node shows the loss', () => {
  const settings: Setting[] = [{ at: 300, host: 'host-1', type: 'check', name: 'left' }];
  const view: FinalView = { host: 'host-1', silences: [], checks: [], unacknowledged: [], warnings: ['lacks left'] };
  const moments = momentsOf((_, at) => (at > 200 ? { reaches: [] } : {}));
  const reports = toBoth(150, 'begun', { id: 'too-few-senders' });
  const shown = { faults: [], settings, moments, reports, views: [view], openKeys: ['too-few-senders'] };
  expect(violated(shown)).toEqual([]);
  expect(violated({ ...shown, moments: momentsOf() })).toEqual(['kept']);
  expect(violated({ ...shown, reports: [] })).toEqual(['kept']);
  expect(violated({ ...shown, views: [view, { ...view, warnings: [] }] })).toEqual(['kept']);
});

it('"began and ended" is a false end of a lasting fault, unless the message says that the fault is no longer watched', () => {
  const missed = (fields: Partial<Report>): Partial<History> => ({
    faults: [{ ...value, to: 900 }],
    moments: momentsOf((_, at) => (at > 200 ? { sees: ['host-1'] } : {})),
    reports: toBoth(250, 'ended', { note: 'missed', ...fields }),
  });
  expect(violated(missed({}))).toEqual(['truthful']);
  expect(violated(missed({ endNote: 'removed' }))).toEqual([]);
});
