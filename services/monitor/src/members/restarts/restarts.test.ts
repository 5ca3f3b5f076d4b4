import type { NodeStatus } from '@starling/contract';
import { describe, expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { withoutInhibited } from '../../../../../test/support/findings.ts';
import { finderViewOf, runFinders } from '../../core/findings/finder.ts';
import { membershipFindings } from '../presence/findings.ts';
import { parseState } from '../../../../telemetry/src/feature/state.ts';
import { crashLoopFindings, withReasonOfReturn } from './findings.ts';
import { maxRestarts, type Restart } from '@starling/telemetry/records';
import { beginRun, runLogFile } from './run-log.ts';

const startMs = Date.UTC(2026, 0, 1, 12);
const crashes = (seconds: number[], fields: Partial<Restart> = {}) =>
  seconds.map((at) => ({ atMs: startMs + at * 1_000, isAfterCrash: true, isAfterBoot: false, ...fields }));

function sentences(restarts: Restart[], nowSeconds: number, fields: Partial<NodeStatus> = {}) {
  const view = finderViewOf({
    asOf: { node: 'a', name: 'a', time: new Date(startMs + nowSeconds * 1_000).toISOString() },
    nodes: [{ id: 'b', name: 'b', state: 'alive', ...fields } as NodeStatus],
    record: () => restarts as never,
  });
  const findings = runFinders([membershipFindings, crashLoopFindings], view);
  return withoutInhibited(findings).map(({ sentence }) => sentence);
}

describe('a crash loop', () => {
  it('is two crashes within a minute, or three within a quarter of an hour', () => {
    expect(sentences(crashes([0]), 1)).toEqual([]);
    expect(sentences(crashes([0, 30]), 31)).toEqual(['b: the Starling process keeps crashing (2 restarts in 30 s)']);
    expect(sentences(crashes([0, 300]), 301)).toEqual([]);
    expect(sentences(crashes([0, 300, 600]), 601)).toEqual([
      'b: the Starling process keeps crashing (3 restarts in 10 min 00 s)',
    ]);
    expect(sentences(crashes([0, 600, 1_200]), 1_201)).toEqual([]);
  });

  it('does not count stops on request', () => {
    expect(sentences(crashes([0, 5, 10, 15], { isAfterCrash: false }), 16)).toEqual([]);
  });

  it('names the machine if each crash was followed by a boot', () => {
    expect(sentences(crashes([0, 60], { isAfterBoot: true }), 61)).toEqual([]);
    expect(sentences(crashes([0, 60, 120], { isAfterBoot: true }), 121)).toEqual([
      'b: the machine keeps crashing (3 restarts in 2 min 00 s)',
    ]);
  });

  it('outlasts the longest delay of Kubernetes, and ends when no further crash follows', () => {
    expect(sentences(crashes([0, 80, 240]), 240 + 310)).toHaveLength(1);
    expect(sentences(crashes([0, 30]), 30 + 120)).toEqual([]);
  });

  it('replaces the absence of its node, until the node stays away', () => {
    const failed = { state: 'failed' } as const;
    expect(sentences(crashes([0, 30]), 60, failed)).toEqual([
      'b: the Starling process keeps crashing (2 restarts in 30 s) and is down now',
    ]);
    expect(sentences(crashes([0, 30]), 150, failed)).toEqual(['b: missing']);
  });

  it('is found although the clock of its node is wrong', () => {
    expect(sentences(crashes([3_600, 3_630]), 31, { clockOffsetSeconds: 3_600 }).join()).toContain('keeps crashing');
  });
});

describe('the log of runs', () => {
  const boot = { id: 'one', atMs: 1_000 };
  const first = beginRun(null, boot, 2_000);

  it.each([
    ['a crash', first, boot, true, false],
    ['a stop', { ...first, hasStopped: true }, { ...boot, atMs: 1_900 }, false, false],
    ['another boot id', first, { ...boot, id: 'two' }, true, true],
    ['a later boot with the same id', { ...first, hasStopped: true }, { ...boot, atMs: 50_000 }, false, true],
  ])('tells %s', (_name, previous, now, isAfterCrash, isAfterBoot) => {
    expect(beginRun(parseState(runLogFile, JSON.stringify(previous)), now, 60_000).restarts).toEqual([
      { atMs: 60_000, isAfterCrash, isAfterBoot },
    ]);
  });

  it('keeps the last restarts', () => {
    let run = first;
    for (let i = 1; i <= 20; i++) run = beginRun(run, boot, i);
    expect([run.restarts.length, run.restarts.at(-1)?.atMs]).toEqual([maxRestarts, 20]);
  });

  it.each(['{}', JSON.stringify({ ...first, restarts: [{ atMs: -1 }] })])('rejects %s', (text) => {
    expect(() => parseState(runLogFile, text)).toThrow('unknown format');
  });
});

it('a resolved absence says whether the node had restarted, if that is known', () => {
  const missing = findingOf('b', 'missing', { evidence: { incarnation: 4 } });
  const reboot = crashes([0], { isAfterCrash: false, isAfterBoot: true });
  expect(withReasonOfReturn(missing, { incarnation: 5, labels: {} }, reboot).sentence).toBe(
    'b: missing (the machine rebooted)',
  );
  expect(withReasonOfReturn(missing, { incarnation: 4, labels: {} }, reboot).text).toBe(
    'missing (the node had not restarted)',
  );
  expect(withReasonOfReturn(missing, { incarnation: 5, labels: {} }, undefined)).toBe(missing);
  expect(withReasonOfReturn(findingOf('b', 'cpu-busy'), { incarnation: 5, labels: {} }, reboot).text).toBe('cpu-busy');
});
