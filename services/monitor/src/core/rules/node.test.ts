import { expect, it } from 'vitest';
import { contextOf } from '../feature/context.fixture.ts';
import { settingsOf } from '../../../../telemetry/src/feature/context.fixture.ts';
import { MemoryHost } from '../../machine/memory-host.fixture.ts';
import { MemoryDirectory } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { conditionsFeature } from './node.ts';
import { conditionsKind } from '@starling/telemetry/records';

const queueRule = (above: number): string => JSON.stringify({ queue: { metric: 'queue', above, text: 'It is long' } });
const queue = { metric: { name: 'queue', attributes: {}, unit: '', type: 'gauge', exponent: 0 }, value: 5 } as const;

async function start(rules: string | null) {
  const host = new MemoryHost();
  if (rules !== null) host.files.set('/rules.json', rules);
  const published = new Map<unknown, unknown>();
  const feature = await conditionsFeature.start({
    ...contextOf(
      {
        settings: settingsOf(conditionsFeature, { rules: '/rules.json' }),
        machine: host.open(),
        isIdle: () => true,
        publish: (kind, value) => void published.set(kind, value),
      },
      new MemoryDirectory(host.time),
    ),
    policy: () => null,
    storedSeries: () => [],
    nodesWithout: () => [],
    explanations: () => [],
  });
  const evaluate = (): unknown => {
    feature.onReadings?.([queue], true);
    return published.get(conditionsKind) ?? [];
  };
  return { host, evaluate };
}

it('an idle node evaluates a changed rules file after 16 s', async () => {
  const { host, evaluate } = await start(queueRule(10));
  expect(evaluate()).toEqual([]);
  host.files.set('/rules.json', queueRule(1));
  await host.time.advance(16_000);
  expect(evaluate()).toMatchObject([{ id: 'queue', threshold: 1 }]);
});

it('a node does not start with a missing or an invalid rules file', async () => {
  await expect(start(null)).rejects.toThrow('STARLING_RULES cannot be read: ENOENT');
  await expect(start('{')).rejects.toThrow('STARLING_RULES, /rules.json: line 1: invalid JSON');
});
