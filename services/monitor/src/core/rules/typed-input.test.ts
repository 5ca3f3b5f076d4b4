/** These tests check that no part of a rules file is ignored or reinterpreted without a warning. */
import type { MetricDefinition } from '@starling/gossip';
import { describe, expect, it } from 'vitest';
import { finderViewOf, type NetworkSnapshot } from '../findings/finder.ts';
import { ConditionMonitor } from './condition-monitor.ts';
import { summarizeRules } from './rule-report.ts';
import { readRules, type RuleSet } from './rules-file.ts';
import type { RuleSummaries } from './rules-record.ts';
import { findSeriesDoubts } from './series-doubts.ts';
import { unmatchedRuleFindings } from './unmatched-rules.ts';

function read(file: object): RuleSet {
  const result = readRules(JSON.stringify(file));
  if (!result.ok) throw new Error(result.reason);
  return result.value;
}

function disk(mountpoint: string): MetricDefinition {
  const attributes = { 'system.filesystem.mountpoint': mountpoint };
  return { name: 'system.filesystem.utilization', attributes, unit: '1', type: 'gauge', exponent: -3 };
}

describe('a threshold with a unit', () => {
  it.each([
    ['system.filesystem.usage', '500MB', 500e6],
    ['node_memory_MemFree_bytes', '2 GiB', 2 ** 31],
    ['system.network.io', '10MB/s', 10e6],
    ['backup_size', '1G', 2 ** 30],
    ['backup_age_seconds', '90min', 5_400],
    ['replication_lag', '5m', 300],
    ['query_latency_ms', '1.5s', 1_500],
    ['certificate_left_days', '2w', 14],
  ])('is converted to the unit of %s: %s', (metric, below, value) => {
    const { rules, doubts } = read({ mine: { metric, below } });
    expect(rules['mine']?.below).toBe(value);
    expect([...doubts]).toEqual([]);
  });

  it.each([
    ['system.filesystem.usage', '500m', 500 * 2 ** 20, 'is read as a size, not as minutes'],
    ['queue_length', '2m', 120, 'is read as minutes'],
    ['system.memory.usage', '2h', 7_200, 'is not measured in seconds'],
    ['backup_age_seconds', '1GB', 1e9, 'is not measured in bytes'],
    ['heap_mb', '1GB', 1e9, 'has another unit'],
  ])('is doubtful for %s: %s', (metric, below, value, doubt) => {
    const { rules, doubts } = read({ mine: { metric, below } });
    expect(rules['mine']?.below).toBe(value);
    expect(doubts.get('mine')).toEqual([expect.stringContaining(doubt)]);
  });

  it('leaves the default in force if a size is given for a share', () => {
    const { rules, doubts } = read({ 'filesystem-full': { critical: '10GB' } });
    expect(rules['filesystem-full']?.critical).toBe(0.97);
    expect(doubts.get('filesystem-full')?.[0]).toContain('is not measured in bytes');
  });
});

describe('the text and the exceptions of a rule', () => {
  const doubtsOf = (change: object): string[] =>
    [...findSeriesDoubts(read({ 'filesystem-full': change }).rules, [disk('/')]).values()].flat();

  it.each([
    [{ text: '{valeu} full' }, '{valeu} in its text is no placeholder; did you mean {value}?'],
    [{ text: '{{ $value }}' }, 'did you mean {value}?'],
    [{ text: '{host}' }, 'use {value}, {over}, {metric}, {time}, {reason}, {mountpoint}'],
    [{ except: { mountpoint: '/boot, /' } }, 'in "except" matches nothing'],
    [{ except: { mountpoint: '^(/|/boot)$' } }, 'in "except" matches nothing'],
    [{ except: { mount_point: '/boot' } }, 'no attribute mount_point; did you mean mountpoint?'],
  ])('are doubtful with %j', (change, doubt) => expect(doubtsOf(change)).toEqual([expect.stringContaining(doubt)]));

  it('raise no doubt with an exception that this machine does not need', () => {
    expect(doubtsOf({ except: { mountpoint: ['/boot', '/'] } })).toEqual([]);
  });

  it('raise no doubt with known placeholders', () => {
    expect(doubtsOf({ text: '{mountpoint}: {value} of {system.filesystem.mountpoint}, see {1}' })).toEqual([]);
  });
});

describe('a list of patterns', () => {
  function runMachine(patterns: readonly string[], mounts: readonly string[]): [ConditionMonitor, RuleSummaries] {
    const monitor = new ConditionMonitor(read({ 'filesystem-full': { where: { mountpoint: patterns } } }).rules);
    const readings = mounts.map((mount) => ({ metric: disk(mount), value: 0.99 }));
    for (const atMs of [0, 40_000]) monitor.update(readings, true, { monotonicMs: atMs, wallMs: atMs });
    return [monitor, summarizeRules(monitor.rules, mounts.map(disk))];
  }

  function findingsOf(patterns: readonly string[], ...machines: (readonly string[])[]): string[] {
    const summaries = machines.map((mounts) => runMachine(patterns, mounts)[1]);
    const nodes = summaries.map((_, index) => ({ id: String(index), name: String(index), state: 'alive' }));
    const record = (_: unknown, id: string) => summaries[Number(id)];
    const snapshot = { asOf: {}, nodes, record } as unknown as NetworkSnapshot;
    return [...new Set(unmatchedRuleFindings(finderViewOf(snapshot)).map(({ text }) => text))];
  }

  it('matches a mount point that was written with a slash at its end', () => {
    const [monitor] = runMachine(['/', '/backup/'], ['/', '/backup', '/other']);
    expect(monitor.save().current.map(({ id }) => id)).toEqual(['filesystem-full:/', 'filesystem-full:/backup']);
  });

  it('is a finding only for a pattern that matches on no machine', () => {
    expect(findingsOf(['/data', '/srv'], ['/data'], ['/srv'])).toEqual([]);
    expect(findingsOf(['/data', '/srv', '/bakup'], ['/data', '/backup'], ['/srv'])).toEqual([
      'A part of the rule filesystem-full matches nothing: no series has mountpoint=/bakup',
    ]);
  });
});
