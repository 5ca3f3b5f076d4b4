import type { NetworkResponse } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { formatNetwork } from './network.ts';

const answer = {
  asOf: { name: 'web-1', time: '2027-01-01T00:00:00.000Z' },
  nodes: [
    { id: 'a', name: 'web-1', zone: 'east', links: 2, lossRatio: 0, roundTripSeconds: 0.0004 },
    { id: 'b', name: 'web-2', zone: 'west', links: 2, lossRatio: 0.052, roundTripSeconds: 0.08 },
    { id: 'c', name: 'old', zone: null, links: null, lossRatio: null, roundTripSeconds: null },
  ],
  zones: [{ zones: ['east', 'west'], links: 1, lossRatio: 0.1, roundTripSeconds: 0.08 }],
  badLinks: [{ from: 'a', to: 'b', fault: 'loss', lossRatio: 0.1 }],
  findings: [],
} as unknown as NetworkResponse;

it('the network is not called well while a link is bad, and what is not measured comes first', () => {
  expect(formatNetwork(answer, 2)).toBe(`Some links are reported as bad; there is no verdict yet.
Loss is not measured on 1 of 3 machines: they use TCP, or do not report.

BAD LINK FROM  TO     FAULT
web-1          web-2  10.0 % loss

ZONES         LINKS  LOSS    ROUND TRIP
east to west  1      10.0 %  80.0 ms

MACHINE  ZONE  LINKS  LOSS          ROUND TRIP
old      -     -      not measured  not measured
web-2    west  2      5.2 %         80.0 ms
... and 1 more (--all shows them)

Answered by the machine web-1 at 2027-01-01T00:00:00.000Z
`);
});

it('a network without links says so, and a zone cannot move the cursor', () => {
  const nodes = [{ ...answer.nodes[2], zone: '\u001b[2J' }] as NetworkResponse['nodes'];
  const text = formatNetwork({ ...answer, nodes, zones: [], badLinks: [] }, 30);
  expect(text).toMatch(/^No link is measured\./);
  expect(text).not.toContain('\u001b');
});
