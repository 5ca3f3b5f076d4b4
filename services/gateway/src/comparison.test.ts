import { differenceTexts, disagreementText, type NodeSummary, schemas } from '@starling/contract';
import { expect, it, onTestFinished } from 'vitest';
import { exampleOf } from '../../../test/support/schema-example.ts';
import { Comparison, disagreementOf } from './comparison.ts';
import type { Target } from './target.ts';

const asOf = { time: '2026-12-22T14:30:00.000Z' };
const nodes = (states: Readonly<Record<string, [NodeSummary['state'], number]>>) =>
  Object.entries(states).map(([name, [state, stateSinceSeconds]]) => ({ id: name, name, state, stateSinceSeconds }));

it('two views disagree about the nodes that only one of them has had as alive or suspect for a while', () => {
  const own = nodes({
    'node-1': ['alive', 900],
    'node-7': ['failed', 480],
    'web-10': ['failed', 470],
    'web-9': ['failed', 465],
    late: ['suspect', 900],
    dead: ['failed', 900],
    recent: ['failed', 9],
  });
  const other = nodes({
    'node-1': ['left', 800],
    'node-7': ['alive', 900],
    'web-10': ['alive', 900],
    'web-9': ['alive', 900],
    late: ['alive', 900],
    recent: ['alive', 900],
    'web-11': ['alive', 30],
  });
  const disagreement = disagreementOf({ name: 'node-1', asOf, nodes: own }, { name: 'node-7', asOf, nodes: other });
  if (disagreement === null) throw new Error('they agree');
  expect(disagreementText(disagreement, (iso) => iso.slice(11, 16))).toBe(
    'node-1 and node-7 have disagreed about 5 machines since 14:16.',
  );
  const split = disagreementOf(
    { name: 'a', asOf, nodes: nodes({ a: ['alive', 900], b: ['failed', 480] }) },
    { name: 'b', asOf, nodes: nodes({ a: ['failed', 480], b: ['alive', 900] }) },
  );
  expect(split && disagreementText(split, (iso) => iso.slice(11, 16))).toBe(
    'The network has been split since 14:22: a and b reach different machines.',
  );
  expect(differenceTexts(disagreement)).toEqual([
    'node-1 sees 1 machine as reporting, node-7 as shut down: node-1',
    'node-1 sees 3 machines as missing, node-7 as reporting: node-7, web-9, web-10',
    'node-1 sees 1 machine as unknown, node-7 as reporting: web-11',
  ]);
  expect(disagreementOf({ name: 'node-1', asOf, nodes: own }, { name: 'node-7', asOf, nodes: own })).toBeNull();
});

const idOf = (name: string): string => name.repeat(64);

/** Returns a target whose view has the nodes a and b, of which only the target's own node is alive. */
function sideOf(ownName: string): Target {
  const view = {
    ...(exampleOf(schemas.nodesResponse) as object),
    nodes: ['a', 'b'].map((name) => ({
      ...(exampleOf(schemas.nodesResponse.properties.nodes.items) as object),
      id: idOf(name),
      name,
      state: name === ownName ? 'alive' : 'failed',
      stateSinceSeconds: 480,
    })),
  };
  return {
    name: ownName,
    readSelf: async () => ({ asOf, node: { view: `digest of ${ownName}` } }),
    read: async () => view,
  } as unknown as Target;
}

it('a comparison during a partition says which nodes report on each side', async () => {
  const shown = sideOf('a');
  const comparison = new Comparison({
    targets: { all: [shown, sideOf('b')] },
    shown: () => shown,
    isWatched: () => false,
    random: () => 0,
    onChanged: () => undefined,
  });
  onTestFinished(() => comparison.stop());
  expect((await comparison.request())?.sides).toMatchObject([
    { name: 'a', reporting: [idOf('a')] },
    { name: 'b', reporting: [idOf('b')] },
  ]);
});
