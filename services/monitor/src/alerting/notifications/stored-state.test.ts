import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { recoverState } from './stored-state.ts';

it('after damage, a failed check gets its end although it does not alert yet, and another note gets none', () => {
  const notes = ['check-down', 'port-gone'].map((cause) => ({ ...findingOf('web', cause), isQuiet: true }));
  expect(recoverState(notes).announced.map(({ finding }) => finding.cause)).toEqual(['check-down']);
});
