import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { withQuietIf } from '../../core/findings/quiet.ts';
import { findForgettableMachines } from './vanished-machines.ts';

const since = '2027-01-01T00:00:00.000Z';
const dayLaterMs = Date.parse('2027-01-02T00:00:00.000Z');
const missing = { key: 'spot/missing', node: 'spot', cause: 'missing', since } as Finding;
const unneeded = withQuietIf(missing, { 'ephemeral-machine': true });

it('an ephemeral machine that nothing needs may be forgotten after a day, and no sooner', () => {
  expect(findForgettableMachines([unneeded], dayLaterMs - 1)).toEqual([]);
  expect(findForgettableMachines([unneeded], dayLaterMs)).toEqual(['spot']);
});

it.each([
  ['its absence alerts', [missing]],
  ['its message is only delayed', [withQuietIf(missing, { 'delayed-by-policy': true })]],
  ['its absence explains a failed check', [unneeded, { cause: 'check-down', causeKey: missing.key } as Finding]],
  ['the start of its absence is unknown', [{ ...unneeded, since: null }]],
])('a machine is kept if %s', (_title, findings) => {
  expect(findForgettableMachines(findings, dayLaterMs)).toEqual([]);
});
