import { expect, it } from 'vitest';
import { type BlindSpot, BlindSpots, noteBlindSpot, noteRead, type SightMemory } from './blind-spots.ts';
import { unused } from '../feature/context.fixture.ts';

const minuteMs = 60_000;

function startNode(saved: SightMemory | null = null) {
  const published: (readonly BlindSpot[])[] = [];
  const blindSpots = new BlindSpots((_kind, value) => void published.push(value as BlindSpot[]));
  const context = { blindSpots };
  const timers: (() => unknown)[] = [];
  let nowMs = 0;
  const surroundings = {
    clock: { now: () => ({ monotonicMs: nowMs, wallMs: 1_000 + nowMs }) },
    scheduler: { after: (_delayMs: number, work: () => unknown) => (timers.push(work), { cancel: unused }) },
    onChange: () => undefined,
  };
  const memory = blindSpots.start(surroundings, saved);
  /** Reads the ports once a minute. */
  const read = (minutes: number, error: string | null): void => {
    for (let minute = 0; minute < minutes; minute++, nowMs += minuteMs) noteRead(context, 'ports', error);
  };
  const lost = (): string[] => (published.at(-1) ?? []).flatMap(({ what, isLost }) => (isLost === true ? what : []));
  return { context, published, timers, memory, read, lost };
}

it('the features of a node share one list of blind spots, which is published only when it changes', () => {
  const { context, published } = startNode();
  noteBlindSpot(context, 'logs', null);
  noteBlindSpot(context, 'logs', 'permission denied');
  noteBlindSpot({ ...context }, 'waits', 'ss is not installed');
  noteBlindSpot(context, 'waits', 'ss is not installed');
  noteBlindSpot(context, 'logs', null);
  const logs = { what: 'logs', reason: 'permission denied', reasonName: 'unavailable', sinceMs: 1_000 };
  const waits = { what: 'waits', reason: 'ss is not installed' };
  expect(published).toMatchObject([[logs], [logs, waits], [waits]]);
});

it('a list that is too long for its record keeps its loss, and says that it is incomplete', () => {
  const { context, published, read, lost } = startNode();
  for (let number = 1; number <= 13; number++) noteBlindSpot(context, `source ${number}`, 'permission denied');
  read(2, null);
  read(6, 'EACCES');
  expect(lost()).toEqual(['ports']);
  expect(published.at(-1)?.slice(10)).toMatchObject([
    { what: 'source 10', reason: 'permission denied' },
    { what: 'further sources', reason: 'a node lists at most 12' },
  ]);
});

it.each([
  ['was watched and has failed for five minutes is lost', 2, 6, ['ports']],
  ['has failed for a shorter time is not lost', 2, 5, []],
  ['was never read is not lost', 0, 60, []],
  ['was read only once is not lost', 1, 60, []],
])('a source that %s', (_, goodMinutes, failedMinutes, expected) => {
  const { read, lost } = startNode();
  read(goodMinutes, null);
  read(failedMinutes, 'EACCES');
  expect(lost()).toEqual(expected);
});

it('a source that is lost with a restart counts as lost, and keeps its start across the next restart', () => {
  const first = startNode();
  first.read(2, null);
  const second = startNode(first.memory());
  second.read(6, 'EACCES');
  const third = startNode(second.memory());
  third.read(1, 'EACCES');
  for (const work of third.timers) work();
  expect(third.published).toEqual([second.published.at(-1)]);
  expect(third.lost()).toEqual(['ports']);
  third.read(1, null);
  expect(third.lost()).toEqual([]);
});

it('a loss whose source is no longer read ends only after a wait', () => {
  const { context, read, lost, timers } = startNode();
  read(2, null);
  read(6, 'EACCES');
  noteBlindSpot(context, 'ports', null);
  expect(lost()).toEqual(['ports']);
  for (const work of timers) work();
  expect(lost()).toEqual([]);
});

it('a full record that hides faults is a loss only if the cut lasts', () => {
  const { context, timers, lost } = startNode();
  context.blindSpots.onCut('some faults', 'their record is full');
  noteBlindSpot(context, 'some faults', null);
  context.blindSpots.onCut('some faults', 'their record is full');
  timers[0]?.();
  expect(lost()).toEqual([]);
  timers[1]?.();
  expect(lost()).toEqual(['some faults']);
});
