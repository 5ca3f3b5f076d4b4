import { expect, it } from 'vitest';
import { connectionCollector } from './connections.ts';
import { gatewayLimits } from './gateway-limits.ts';

const time = '2026-12-22T14:30:00.000Z';
const idOf = (number: number) => String(number).padStart(64, '0');

function targetsOf(count: number, asked: number[] = []) {
  return Array.from({ length: count }, (_, number) => ({
    read: async (): Promise<unknown> => {
      asked.push(number);
      return { asOf: { node: idOf(number), name: `node-${number}`, time }, peers: [] };
    },
  }));
}

it('asks the targets only for a request, and once for requests that come close together', async () => {
  const asked: number[] = [];
  let nowMs = 0;
  const collect = connectionCollector({ all: targetsOf(2, asked) }, () => nowMs);
  expect(asked).toEqual([]);
  await Promise.all([collect(), collect()]);
  expect(asked).toEqual([0, 1]);
  nowMs += gatewayLimits.connectionsIntervalMs;
  await collect();
  expect(asked).toEqual([0, 1, 0, 1]);
});

it('leaves out a target without a usable answer', async () => {
  const all = [...targetsOf(1), { read: async () => null }, { read: async () => ({ peers: 7 }) }];
  expect(await connectionCollector({ all }, () => 0)()).toEqual({
    nodes: [{ id: idOf(0), name: 'node-0', peers: [] }],
  });
});

it('asks a limited number of targets, from the whole list', async () => {
  const asked: number[] = [];
  await connectionCollector({ all: targetsOf(128, asked) }, () => 0)();
  expect([asked.length, asked[0], asked.at(-1)]).toEqual([gatewayLimits.maxConnectionTargets, 0, 124]);
});

it('asks many targets less often', async () => {
  const asked: number[] = [];
  let nowMs = 0;
  const collect = connectionCollector({ all: targetsOf(30, asked) }, () => nowMs);
  for (; nowMs < 12_000; nowMs += gatewayLimits.connectionsIntervalMs) await collect();
  expect(asked).toHaveLength(60);
});
