import type { Reading } from '@starling/telemetry/feature';
import { gauge } from '@starling/telemetry/records';
import { expect, it } from 'vitest';
import { ConditionMonitor } from './condition-monitor.ts';
import { LabelIndex } from './label-index.ts';
import { summarizeRules } from './rule-report.ts';
import type { Rules } from './rules.ts';
import { fits } from './selection.ts';
import { findSeriesDoubts } from './series-doubts.ts';

it('the candidates of a filter include every series that fits it, in their order', () => {
  const labelSets: Record<string, string>[] = [
    {},
    { queue: 'mail' },
    { queue: 'mail-2', site: 'a.example', sites: 'b.example,c.example' },
    { 'shop.queue': 'mail' },
    { queue: 'ADDRESS:80 (5f0c21ab)' },
    { 'system.filesystem.mountpoint': '/data' },
  ];
  const readings = labelSets.map((labels) => ({ metric: gauge('m', labels), value: 1 }));
  const index = new LabelIndex(readings);
  const patterns = ['', '*', 'mail', 'm*2', '*ail', 'ADDRESS:80', '10.0.0.1:80', 'c.example', '/data/', '/d*/'];
  for (const key of ['queue', 'shop_queue', 'site', 'mountpoint'])
    for (const list of patterns.flatMap((first) => patterns.map((second) => [first, second]))) {
      const where = { [key]: list };
      const isSelected = ({ metric }: Reading): boolean => fits(where, metric.attributes);
      expect(index.candidates('m', where).filter(isSelected)).toEqual(readings.filter(isSelected));
    }
});

it.each([
  ['whole values', (i: number) => ({ where: { queue: [`q${i}.`] } }), 1],
  ['patterns', (i: number) => ({ where: { queue: [`q${i}.*`] }, except: { zone: ['none'] } }), 1],
  ['an unknown label', (i: number) => ({ where: { other: [`q${i}.`] } }), 0],
])('500 rules with %s read 10,000 series at most three times as often as one rule', (_, filterOf, matches) => {
  const countReads = (ruleCount: number): number => {
    let reads = 0;
    const metrics = Array.from({ length: 10_000 }, (__, i) => {
      const metric = gauge('depth', { queue: `q${i}.` });
      return {
        ...metric,
        get attributes(): typeof metric.attributes {
          reads += 1;
          return metric.attributes;
        },
      };
    });
    const rules: Rules = Object.fromEntries(
      Array.from({ length: ruleCount }, (__, i) => [
        `rule-${i}`,
        { metric: 'depth', above: 1, text: '{queue}', expectsValues: true, ...filterOf(i) },
      ]),
    );
    const monitor = new ConditionMonitor(rules);
    const readings = metrics.map((metric) => ({ metric, value: 0 }));
    for (const monotonicMs of [0, 60_000]) monitor.update(readings, true, { monotonicMs, wallMs: monotonicMs });
    findSeriesDoubts(rules, metrics);
    expect(new Set(summarizeRules(monitor.rules, metrics).rules.map(({ series }) => series))).toEqual(
      new Set([matches]),
    );
    return reads;
  };
  expect(countReads(500)).toBeLessThan(3 * countReads(1));
});
