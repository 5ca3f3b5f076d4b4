import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import { finderViewOf, runFinders } from '../../core/findings/finder.ts';
import { catchingUpFindings, withoutAbsencesWhileCatchingUp } from './catching-up.ts';
import { membershipFindings } from './findings.ts';

const time = '2026-12-22T14:00:00.000Z';
const nodes = [
  { id: 'a', name: 'a', state: 'alive' },
  { id: 'b', name: 'b', state: 'failed' },
  { id: 'c', name: 'c', state: 'alive', isKeyShared: true },
] as NodeStatus[];

function findingsOf(phase: { catchingUpSince?: string }) {
  const view = finderViewOf({ asOf: { node: 'a', name: 'a', time, ...phase }, nodes });
  const findings = runFinders([(one) => membershipFindings(one, 60_000), catchingUpFindings], view);
  return withoutAbsencesWhileCatchingUp(findings, view).map(({ key, isQuiet = false }) => [key, isQuiet]);
}

it('says quietly that the view is incomplete, and calls nobody missing meanwhile', () => {
  expect(Object.fromEntries(findingsOf({ catchingUpSince: time }))).toEqual({
    'a/catching-up': true,
    'c/key-shared': false,
  });
  expect(Object.fromEntries(findingsOf({}))).toEqual({ 'b/missing': false, 'c/key-shared': false });
});
