import { expect, it } from 'vitest';
import { withoutInhibited } from '../../../../../test/support/findings.ts';
import * as kindLists from './kind-lists.ts';
import { findingKinds } from './finding-kinds.ts';
import { completeFinding, type FindingDraft } from './finder.ts';

const findingOf = (subject: FindingDraft['subject'], cause: string, isQuiet = false) =>
  completeFinding({ subject, cause, severity: 'critical', text: cause, isQuiet }, { nameOf: (id) => id });

it('no two features declare the same cause', () => {
  expect(Object.values(kindLists).flatMap((list) => Object.keys(list))).toEqual([...findingKinds.keys()]);
});

it.each([...findingKinds])('the cause %s is explained in full sentences', (name, cause) => {
  expect(name).toMatch(/^[a-z][a-z0-9-]*$/);
  expect(cause.meaning).toMatch(/^[A-Z`].*\.$/);
  expect(cause.advice).toMatch(/^[A-Z`].*\.$/);
});

it('a finding takes its phrases from the table, and a rule of a user gets general phrases', () => {
  expect(findingOf('a', 'filesystem-full').pluralPhrase).toBe('have full disks');
  expect(findingOf('a', 'constructor').phrase).toBe('reports constructor');
});

it('a diagnosis inhibits only the other findings about its subject', () => {
  const kept = [findingOf('a', 'crash-loop'), findingOf('a', 'clock'), findingOf('b', 'missing')];
  expect(withoutInhibited([findingOf('a', 'missing'), ...kept])).toEqual(kept);
});

it('a non-alerting finding hides no alerting finding', () => {
  const kept = [findingOf('a', 'crash-loop', true), findingOf('a', 'missing')];
  expect(withoutInhibited([...kept, findingOf('a', 'silent', true)])).toEqual(kept);
});
