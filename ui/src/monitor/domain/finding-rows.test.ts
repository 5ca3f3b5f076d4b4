import { expect, it } from 'vitest';
import { findingRowsOf } from './finding-rows.ts';
import { findingOf } from '../../../../services/monitor/src/core/causes/service-graph.fixture.ts';

it('a site with a lead has its own row, and the sites without a lead share a row', () => {
  const lead = { type: 'change', title: 'web was rolled out', text: '', time: '2027-01-10T12:00:00Z' } as const;
  const findings = ['a', 'b', 'c'].map((name) =>
    findingOf(`check//${name}`, { cause: 'check-down', name, ...(name === 'b' && { leads: [lead] }) }),
  );
  expect(findingRowsOf(findings).map((row) => row.findings.map(({ name }) => name))).toEqual([['b'], ['a', 'c']]);
});

it('the loss of all senders is the first row, even before a critical incident with victims', () => {
  const cause = findingOf('check//db', { cause: 'check-down', severity: 'critical' });
  const victim = findingOf('check//shop', { cause: 'check-down', severity: 'critical', causeKey: cause.key });
  const noSender = findingOf('check//none', { cause: 'no-sender', severity: 'warning' });
  const rows = findingRowsOf([cause, victim, noSender]);
  expect(rows.map(({ findings }) => findings[0].cause)).toEqual(['no-sender', 'check-down']);
});
