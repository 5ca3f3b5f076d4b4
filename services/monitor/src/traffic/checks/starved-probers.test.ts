import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { stallsKind } from '../../records/stalls.ts';
import { steadyVotesKind, votesKind } from './record.ts';
import { verdictsOf } from './verdicts.ts';

const nowMs = Date.UTC(2027, 0, 4);
const check = { id: 1, name: 'shop', intervalMs: 15_000, timeoutMs: 5_000, target: { host: 'shop' } } as ServiceCheck;
const ids = ['a', 'b', 'c'];

const lastingFailure = { viewer: 'a', failedAgoMs: 60_000, passPublishedAgoMs: 70_000, passingAgoMs: 1e6, stalls: 3 };

/** The check fails from the node `a`, and the nodes `b` and `c` have last published a pass. */
function stateOf(situation: typeof lastingFailure, { arePassesSteady = false, isCutOff = false } = {}): string {
  const { viewer, failedAgoMs, passPublishedAgoMs, passingAgoMs, stalls } = situation;
  const votesOf = (id: string): object => {
    const [outcome, agoMs] = id === 'a' ? ['connect-timeout', failedAgoMs] : ['passed', passingAgoMs];
    const vote = { check: 1, outcome, status: 0, sinceMs: nowMs - agoMs, strip: '1' };
    return { atMs: id === 'a' ? nowMs : nowMs - passPublishedAgoMs, votes: [vote] };
  };
  const view = {
    asOf: { node: viewer, time: new Date(nowMs).toISOString(), ...(isCutOff && { cutOffSince: '' }) },
    nodes: ids.map((id) => ({ id, state: 'alive', labels: {} }) as NodeStatus),
    record: (kind: unknown, id: string): unknown => {
      if (kind === stallsKind) return Array.from({ length: stalls }, () => ({ atMs: nowMs, durationMs: 9_000 }));
      if (arePassesSteady && id !== 'a' && kind === votesKind) return { ...votesOf(id), votes: [] };
      return kind === votesKind || kind === steadyVotesKind ? votesOf(id) : undefined;
    },
    ageMs: (_id: string, unixMs: number): number => nowMs - unixMs,
    localTime: (_id: string, unixMs: number): number => unixMs,
  } as unknown as FinderView;
  const probed = arePassesSteady ? ({ ...check, entrance: { probers: new Map() } } as unknown as ServiceCheck) : check;
  return verdictsOf(new Map([[probed, { regular: ids }]]), view)[0]?.state ?? '';
}

it('a lasting failure is an outage although starved probers have last published a pass', () => {
  expect(stateOf(lastingFailure)).toBe('down');
});

it('the old passes of starved probers do not end an outage when the failing prober is cut off', () => {
  expect(stateOf(lastingFailure, { isCutOff: true })).toBe('unknown');
});

it('the steady passes of starved probers count only if these probers have published since the failure', () => {
  const longFailure = { ...lastingFailure, failedAgoMs: 130_000 };
  expect(stateOf({ ...longFailure, passPublishedAgoMs: 140_000 }, { arePassesSteady: true })).toBe('down');
  expect(stateOf({ ...longFailure, passPublishedAgoMs: 5_000 }, { arePassesSteady: true })).toBe('partial');
});

it.each([
  ['the failure is new', { failedAgoMs: 20_000 }],
  ['the other probers have stalled only once', { stalls: 1 }],
  ['the other probers still pass minutes later', { failedAgoMs: 200_000 }],
  ['the other probers have seen a recovery', { passingAgoMs: 10_000, passPublishedAgoMs: 0 }],
  ['the probe of this node passes', { viewer: 'b' }],
])('the failure of one prober is no outage if %s', (_title, difference) => {
  expect(stateOf({ ...lastingFailure, ...difference })).toMatch(/^(?:up|partial)$/);
});
