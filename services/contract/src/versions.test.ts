import { expect, it } from 'vitest';
import type { NodeSummary } from './types.ts';
import { describeMixedVersions, groupByVersion } from './versions.ts';

const node = (name: string, version: string, state: NodeSummary['state'] = 'alive') => ({ name, version, state });
const describeNodes = (...nodes: ReturnType<typeof node>[]) => describeMixedVersions(groupByVersion(nodes));

it('the sentence counts the nodes of the newest version, and names the older nodes', () => {
  expect(
    describeNodes(node('web-10', '0.9.0'), node('db', '0.10.0'), node('web-9', '0.9.0'), node('cache', '0.10.0')),
  ).toBe('Versions are mixed: 0.10.0 on 2 machines; 0.9.0 on web-9 and web-10.');
});

it('absent nodes and nodes of unknown version do not make versions mixed', () => {
  const others = [node('dead', '0.1.0', 'failed'), node('retired', '0.1.0', 'left'), node('joining', '')];
  expect(describeNodes(node('web-1', '0.2.0'), ...others)).toBeNull();
  expect(describeNodes()).toBeNull();
});

it('the sentence names at most four versions, without control characters', () => {
  const nodes = [1, 2, 3, 4, 5].map((number) => node(`n${number}`, `0.${number}.0`));
  expect(describeNodes(...nodes, node('n6', '1\u001b[2J'))).toBe(
    'Versions are mixed: 1\ufffd[2J on n6; 0.5.0 on n5; 0.4.0 on n4; 0.3.0 on n3; and 2 more.',
  );
});
