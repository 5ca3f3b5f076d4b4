import type { Condition } from '../../records/conditions.ts';
import { expect, it } from 'vitest';
import { maxIncidents } from '../format/recap.ts';
import { MachineLog } from './machine-log.ts';

const minuteMs = 60_000;
const condition = (id: string, changes: Partial<Condition> = {}): Condition => ({
  ...{ id, severity: 'warning', sinceMs: 0, metric: 'm', value: 1, threshold: 0, text: `${id} is high` },
  ...changes,
});
const first = { type: 'stopped', sinceMs: 0, untilMs: 0, id: '', text: '1' };

it('records when a condition began and ended, and its worst severity', () => {
  const log = new MachineLog(null, '1', 0);
  log.update([condition('a', { sinceMs: 5 })], 7);
  log.update([condition('a', { severity: 'critical', text: 'worse' }), condition('b', { sinceMs: 8 })], 9);
  log.update([condition('a')], 20);
  expect(log.incidents).toEqual([
    first,
    { type: 'critical', sinceMs: 5, untilMs: null, id: 'a', text: 'worse' },
    { type: 'warning', sinceMs: 8, untilMs: 20, id: 'b', text: 'b is high' },
  ]);
});

it('continues a condition that returns within minutes, so that one that keeps returning is one incident', () => {
  const log = new MachineLog(null, '1', 0);
  for (let minute = 0; minute < 100; minute++) log.update(minute % 2 === 0 ? [condition('a')] : [], minute * minuteMs);
  expect(log.incidents).toHaveLength(2);
  log.update([condition('a', { sinceMs: 200 * minuteMs })], 200 * minuteMs);
  expect(log.incidents.map(({ untilMs }) => untilMs)).toEqual([0, 99 * minuteMs, null]);
});

it('distinguishes a stop from a crash, and names the version that runs afterwards', () => {
  const crashed = new MachineLog(null, '1', 0);
  crashed.update([condition('a')], 5);
  const stopped = new MachineLog({ incidents: crashed.incidents, endMs: 10 }, '1', 20);
  stopped.stop(30);
  const last = new MachineLog({ incidents: stopped.incidents, endMs: 25 }, '2', 40);
  expect(last.incidents).toEqual([
    first,
    { type: 'warning', sinceMs: 0, untilMs: 10, id: 'a', text: 'a is high' },
    { type: 'lost', sinceMs: 10, untilMs: 20, id: '', text: '1' },
    { type: 'stopped', sinceMs: 30, untilMs: 40, id: '', text: '2' },
  ]);
});

it('forgets what is older than a week, and the oldest beyond its limit', () => {
  const log = new MachineLog(null, '1', 0);
  const dayMs = 86_400_000;
  log.update([condition('a')], 0);
  log.update([], 8 * dayMs);
  log.update([], 16 * dayMs);
  expect(log.incidents).toEqual([]);
  log.update(
    Array.from({ length: maxIncidents + 1 }, (_, i) => condition(`c${i}`)),
    16 * dayMs,
  );
  expect([log.incidents.length, log.incidents[0]?.id]).toEqual([maxIncidents, 'c1']);
});

it('moves the times of this run when the clock is set, and not those of earlier runs', () => {
  const log = new MachineLog({ incidents: [{ ...first, type: 'stopped' }], endMs: 50 }, '1', 100);
  log.update([condition('a', { sinceMs: 200 })], 200);
  log.onClockStep(9_000);
  expect(log.incidents.map(({ sinceMs, untilMs }) => [sinceMs, untilMs])).toEqual([
    [0, 0],
    [50, 9_100],
    [9_200, null],
  ]);
});
