import type { Finding, IncidentInfo } from '@starling/contract';
import { expect, it } from 'vitest';
import { findingOf } from '../../../test/support/findings.js';
import { chartWindowOf, describeNotification, fillAdvice, splitCode } from './incident-text.js';

const hourMs = 3_600_000;

it('the chart of a past incident shows the time before and after it', () => {
  expect(chartWindowOf(10 * hourMs, 12 * hourMs, 20 * hourMs)).toEqual({ spanMs: 4 * hourMs, endMs: 13 * hourMs });
});

it('the chart of an incident before the last day is wide enough for values in steps of two hours', () => {
  expect(chartWindowOf(30 * hourMs, 30.5 * hourMs, 100 * hourMs)).toEqual({
    spanMs: 48.5 * hourMs,
    endMs: 54.5 * hourMs,
  });
});

it.each<[Partial<Finding>, Partial<IncidentInfo>, string]>([
  [{ notified: { by: 'web-1', receivers: ['ntfy ntfy.sh'] }, isQuiet: true }, {}, 'ntfy ntfy.sh (sent by web-1)'],
  [{ isQuiet: true }, {}, 'Nobody: this finding is only shown.'],
  [{}, { source: 'recorded' }, 'Unknown: this node did not see the incident.'],
  [{}, {}, 'No node has reported a notification yet.'],
])('an incident says who was notified: %j %j', (fields, more, text) => {
  const incident = { source: 'observed', end: null, finding: { ...findingOf('a', 'missing'), ...fields }, ...more };
  expect(describeNotification(incident as IncidentInfo)).toBe(text);
});

it('the chart of an open or recent incident reaches the present', () => {
  expect(chartWindowOf(10 * hourMs, null, 12 * hourMs)).toEqual({ spanMs: 3 * hourMs, endMs: null });
  expect(chartWindowOf(10 * hourMs, 12 * hourMs, 12.5 * hourMs)).toEqual({ spanMs: 3.5 * hourMs, endMs: null });
});

it('advice names the check and the mount point, unless a shell would read the name as more than a word', () => {
  const diskAt = (path: string): string => `system.filesystem.utilization{system.filesystem.mountpoint="${path}"}`;
  const evidences: Finding['evidence'][] = [{ check: 'shop' }, { metric: diskAt('/srv') }, { metric: diskAt('/a;b') }];
  expect(evidences.map((evidence) => fillAdvice('<name> <mount point>', { evidence }))).toEqual([
    'shop <mount point>',
    '<name> /srv',
    '<name> <mount point>',
  ]);
});

it('the commands in advice are marked as code', () => {
  expect(splitCode('Run `top` now.').filter(({ isCode }) => isCode)).toEqual([{ text: 'top', isCode: true }]);
});
