import { expect, it } from 'vitest';
import { MemoryHost } from '../../machine/memory-host.fixture.ts';
import { Sampler } from './sampler.ts';

it.each([
  [5_000, true, [0, 1, 2, 3, 4, 5, 6]],
  [40_000, true, [0, 1, 5]],
  [40_000, false, [0, 1, 2, 3, 4, 5, 6]],
])('a calm host with %d sockets (regular samples: %s) runs ss in the minutes %j', async (count, isRegular, minutes) => {
  const host = new MemoryHost();
  const sampled = new Set<number>();
  let minute = 0;
  host.files.set('/proc/net/sockstat', `TCP: inuse ${count} orphan 0\n`);
  host.programs.set('ss', () => {
    sampled.add(minute);
    return '';
  });
  const sampler = new Sampler({ machine: host.open() } as never, false);
  const never = (): boolean => false;
  const context = { isRegular, isExamined: never, symptomAtMsOf: () => null, isKnownEdge: never, isMember: never };
  for (; minute < 7; minute++) await sampler.sampleHost(new Map(), { ...context, nowMs: minute * 60_000 });

  expect([...sampled]).toEqual(minutes);
});
