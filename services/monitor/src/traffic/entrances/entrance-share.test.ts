import { createHash } from 'node:crypto';
import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import type { Declaration } from '../../records/entrances/declaration.ts';
import { EntranceShare } from './entrance-share.ts';

function nodesOf(count: number): NodeStatus[] {
  const ids = Array.from({ length: count }, (_, i) => createHash('sha256').update(`${i}`).digest('hex')).sort();
  return ids.map((id) => ({ id, name: id, labels: {} }) as NodeStatus);
}

function declarationsOf(count: number): Declaration[] {
  return Array.from({ length: count }, (_, i) => ({ name: `team-${1_000 + i}.example` }) as Declaration);
}

it('600 entrances go to 18 of 24 nodes, and the three probers of an entrance have different turns', () => {
  const declarations = declarationsOf(600);
  const nodes = nodesOf(24);
  const turnsByNode = nodes.map(({ id }) => {
    const share = new EntranceShare(declarations, nodes, id);
    return declarations.map(({ name }) => share.turnAt(name));
  });
  const turnsByEntrance = declarations.map((_, i) => turnsByNode.flatMap((turns) => turns[i]?.index ?? []).sort());
  expect(new Set(turnsByEntrance.map((indexes) => indexes.join()))).toEqual(new Set(['0,1,2']));
  const counts = turnsByNode.map((turns) => turns.filter((turn) => turn !== null).length);
  expect(counts.filter((count) => count > 0)).toHaveLength(18);
  expect(Math.max(...counts)).toBeLessThan(130);
});

it('a fourth list in a small cluster does not make the requests rarer', () => {
  const nodes = nodesOf(4);
  const share = new EntranceShare(declarationsOf(5), nodes, nodes[3]?.id ?? '');
  expect(share.turnAt('team-1000.example')).toEqual({ index: 2, count: 3 });
});

it('an annotated entrance is listed in place of the hundredth name', () => {
  const declarations = [...declarationsOf(150), { name: 'www.example', isChosen: true } as Declaration];
  const share = new EntranceShare(declarations, [], '');
  const names = ['team-1098.example', 'team-1099.example', 'www.example'];
  expect(names.map((name) => share.isAlwaysListed(name))).toEqual([true, false, true]);
});
