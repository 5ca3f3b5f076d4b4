import { expect, it } from 'vitest';
import type { Call } from '../../records/kubernetes/pod-edges.ts';
import { fact } from '../../records/kubernetes/workloads-record.ts';
import { ChangeLog, type ChangeRound } from './changes.ts';

const minuteMs = 60_000;

/** The first three of 200 rollouts within a minute are the rollouts of `front`, `pay` and `db`, which call each other. */
function afterBurst(round: Partial<ChangeRound>): { urgent: string[]; routine: string[] } {
  const log = new ChangeLog();
  const names = ['front', 'pay', 'db', ...Array.from({ length: 197 }, (_, i) => `other${i}`)];
  for (const [i, name] of names.entries()) log.add([fact(name, 'rollout', '', 300 * i)], 300 * i);
  const callTo = (target: string): Call[] => [{ target, state: 'working' } as Call];
  const byCaller = new Map([
    ['front', callTo('pay')],
    ['pay', callTo('db')],
  ]);
  const { urgent, routine } = log.report({
    troubled: [],
    checked: [],
    map: { byCaller, byService: new Map(), listeners: new Map() },
    backersOf: (service) => [service],
    nowMs: 2 * minuteMs,
    ...round,
  });
  return { urgent: urgent.map(({ name }) => name), routine: routine.map(({ name }) => name) };
}

it('the rollouts of a troubled workload and of what it needs outlast any number of other rollouts', () => {
  const { urgent } = afterBurst({ troubled: ['pay'], nowMs: 600 * minuteMs });
  expect(urgent.slice(0, 3)).toEqual(['pay', 'db', 'other196']);
});

it('the rollouts below a check are published before the check fails', () => {
  expect(afterBurst({ checked: ['front'] }).urgent.slice(0, 3)).toEqual(['front', 'pay', 'db']);
});

it('a burst of rollouts fills the record only while a finding could name them', () => {
  expect(afterBurst({}).routine).toHaveLength(100);
  expect(afterBurst({ nowMs: 30 * minuteMs })).toMatchObject({ urgent: { length: 25 }, routine: [] });
});

it('a changed field outlasts later changes while there is room, and comes first once its workload fails', () => {
  const log = new ChangeLog();
  const names = Array.from({ length: 30 }, (_, i) => `web${i}`);
  for (const [i, name] of names.entries()) log.add([fact(name, 'changed', 'image', i)], i);
  const map = { byCaller: new Map(), byService: new Map(), listeners: new Map() };
  const round = { troubled: [], checked: names, map, backersOf: () => [], nowMs: minuteMs };
  expect(log.report(round).furtherDetails.map(({ name }) => name)).toContain('web0');
  expect(log.report({ ...round, troubled: ['web0'] }).details[0]?.name).toBe('web0');
  expect(log.report({ ...round, nowMs: 30 * minuteMs }).furtherDetails).toEqual([]);
});
