import type { IncidentInfo, IncidentResponse } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { answerOf } from '../../../../monitor/src/past/reports/report.ts';
import { formatIncident, formatIncidentList, incidentsCsv } from './incidents.ts';

const asOf = { node: 'a', name: 'a', time: '2026-12-22T16:00:00.000Z' };
const disk: IncidentInfo = {
  id: '3fa2c41d-1797862800',
  incidentId: '3fa2c41d-1797862800',
  title: '=host-2 has a full disk',
  start: '2026-12-21T14:20:00.000Z',
  end: '2026-12-21T14:50:00.000Z',
  durationSeconds: 1_800,
  outcome: 'resolved',
  worstValue: 0.98,
  source: 'observed',
  finding: findingOf('b', 'filesystem-full:/srv', { name: '=host-2', text: '/srv is 98 % full' }),
};
const open: IncidentInfo = {
  ...disk,
  start: '2026-12-22T15:59:30.000Z',
  end: null,
  durationSeconds: 30,
  outcome: 'open',
};

it('the list has the start, the duration and the worst value of each incident, with the newest last', () => {
  const lines = formatIncidentList({ asOf, incidents: [open, disk] }).split('\n');
  expect(lines[1]).toMatch(/^3fa2c41d-\d+ +2026-12-21 14:20 UTC +30 min.* critical +=host-2 has a full disk$/);
  expect(lines[2]).toMatch(/^ +\/srv is 98 % full$/);
  expect(lines[3]).toMatch(/ 15:59 UTC +30 s, still open /);
  expect(formatIncidentList({ asOf, incidents: [] })).toBe('No incidents in this period.\n');
});

function describeIncident(answer: IncidentResponse): string {
  const { incident, whole } = answer;
  const { report } = answerOf(asOf, { cause: whole?.cause ?? incident, victims: whole?.affected ?? [] });
  return formatIncident(answer, report);
}

it('one incident has its end and advice, without the control characters that a node may send', () => {
  const text = describeIncident({ asOf, incident: disk, meaning: 'Full.', advice: 'Delete\u001b[2J files.' });
  expect(text).toMatch(/End +2026-12-21 14:50 UTC\n[^]*What to do +Delete/);
  expect(text).not.toContain('\u001b');
});

it('the CSV has the worst value as a number, and no cell that a spreadsheet would run', () => {
  expect(incidentsCsv([disk])).toContain(`,"'=host-2","/srv is 98 % full",1800,0.98\n`);
});

it('a cause and its victim are one incident, with the id and the severity of the victim that came first', () => {
  const incident = '00000001-1797862790';
  const cause = { ...disk, finding: { ...disk.finding, severity: 'warning', role: 'cause', incident } } as const;
  const shop = { ...findingOf('c', 'down', { name: 'shop' }), role: 'affected', incident } as const;
  const victim = { ...disk, id: incident, finding: shop };
  expect(
    formatIncidentList({ asOf, incidents: [cause, victim] })
      .trim()
      .split('\n')
      .slice(1),
  ).toEqual([
    expect.stringMatching(/^00000001-\d+ .* critical +=host-2 has a full disk$/),
    expect.stringMatching(/^ +\/srv is 98 % full$/),
    expect.stringMatching(/^ +Affected: shop$/),
  ]);
  const whole = { cause, affected: [victim], meaning: 'Full.', advice: '' };
  expect(describeIncident({ asOf, incident: victim, meaning: 'Down.', advice: '', whole })).toMatch(
    /^=host-2 has a full disk\n\nAt its worst +\/srv is 98 % full\n[^]*Affected +shop: down \(30 min[^]*Meaning +Full/,
  );
});

it('an incident is open while its harm lasts, and does not list the subject of its title as affected', () => {
  const incident = disk.id;
  const title = 'shop is down, because a disk is full';
  const cause = { ...disk, title, finding: { ...disk.finding, role: 'cause', incident } } as const;
  const statement = { subject: 'shop', present: 'is down', past: 'was down', end: 'works again' };
  const finding = { ...findingOf('', 'down', { name: 'shop', statement }), role: 'affected', incident } as const;
  const victim = { ...open, start: disk.start, durationSeconds: 2_400, finding };
  const text = formatIncidentList({ asOf, incidents: [cause, victim] });
  expect(text).toContain('40 min 00 s, still open');
  expect(text).not.toMatch(/affected/i);
});
