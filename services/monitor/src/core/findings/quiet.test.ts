import { expect, it } from 'vitest';
import { completeFinding } from './finder.ts';
import { type Quiet, quietIf, withQuietIf } from './quiet.ts';

const findingWith = (quiet: Quiet) =>
  completeFinding({ subject: 'a', cause: 'check-down', severity: 'critical', text: '', ...quiet }, { nameOf: String });

it('a finding names each reason that holds', () => {
  const quiet = quietIf({ 'never-worked': true, 'pods-still-ready': false, 'workloads-only-shown': true });
  expect(findingWith(quiet)).toMatchObject({ isQuiet: true, quietReasons: ['never-worked', 'workloads-only-shown'] });
});

it('a finding for which no reason holds has neither field', () => {
  expect(findingWith(quietIf({ muted: false }))).toStrictEqual(findingWith({}));
});

it('a later reason joins the earlier reasons once, and a reason that does not hold ends no earlier reason', () => {
  const waiting = findingWith(quietIf({ 'just-started': true }));
  expect(withQuietIf(waiting, { muted: false })).toBe(waiting);
  expect(withQuietIf(waiting, { muted: true, 'just-started': true }).quietReasons).toEqual(['just-started', 'muted']);
});
