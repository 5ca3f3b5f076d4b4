import type { NodeStatus } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { verdictsIn } from '../../core/incidents/outcome.ts';
import type { Verdict } from '../../core/incidents/problem.ts';
import { healthyReport, serviceReportsKind } from '../common/service-reports.ts';

/** Returns the verdict on a vanished hang of the machine `db`, whose client runs on the machine `app`. */
function verdictOn(hang: Finding, clientState: string, reports: readonly unknown[] = []): Verdict {
  const nodes = [
    { id: 'db', incarnation: 1, state: 'alive' },
    { id: 'app', incarnation: 1, state: clientState },
  ] as NodeStatus[];
  const record = ((kind: unknown) => (kind === serviceReportsKind ? reports : undefined)) as never;
  const observation = { findings: [], nodes, asOf: { node: 'db', name: 'db', time: '' }, record };
  return verdictsIn(observation, (id) => nodes.find((node) => node.id === id))(hang);
}

it.each([
  ['alive', { state: 'ended', outcome: 'resolved' }],
  ['suspect', { state: 'unknown' }],
  ['left', { state: 'ended', outcome: 'unknown', withdrawal: 'unmeasured' }],
])('a hang that has vanished while the node of its client is %s becomes %o', (state, verdict) => {
  const hang = findingOf('db', 'service-waiting', { evidence: { reporter: 'app', reporterIncarnation: 1 } });

  expect(verdictOn(hang, state)).toEqual(verdict);
});

it.each([
  ['shop.service', 'unknown'],
  ['blog.service', 'ended'],
])('a vanished hang of shop.service while %s is stuck at the same port is %s', (unit, state) => {
  const evidence = { reporter: 'app', reporterIncarnation: 1, waitedPort: 5_432, waitingUnit: 'shop.service' };
  const reports = [{ ...healthyReport, unit, waits: [{ port: 5_432, longestMs: 9_000, sinceMs: 1, isStuck: true }] }];

  expect(verdictOn(findingOf('db', 'service-waiting', { evidence }), 'alive', reports).state).toBe(state);
});
