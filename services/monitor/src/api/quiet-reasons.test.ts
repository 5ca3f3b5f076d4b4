import { expect, it } from 'vitest';
import { explainQuiet, quietReasons } from './quiet-reasons.ts';

const noteOf = (...names: string[]) => ({ isQuiet: true, quietReasons: names });
const labelsOf = (...findings: Parameters<typeof explainQuiet>[0]) => explainQuiet(findings).map(({ label }) => label);

it.each([...quietReasons])('the reason %s is explained in full sentences', (name, { sentence, remedy }) => {
  expect(name).toMatch(/^[a-z][a-z-]*$/);
  expect(sentence).toMatch(/^[A-Z][^`]*\.$/);
  expect(remedy).toMatch(/^[A-Z`].*\.$/);
});

it('an incident names each reason once, and no reason if one of its findings alerts', () => {
  expect(labelsOf(noteOf('muted'), noteOf('muted'), noteOf('planned-stop'))).toEqual(['muted', 'planned stop']);
  expect(labelsOf(noteOf('muted'), {})).toEqual([]);
});

it('a wait is left out if no message will follow it', () => {
  expect(labelsOf(noteOf('just-started', 'entrances-only-shown'))).toEqual(['entrances only shown']);
});

it('a note that an earlier release has stored has no reason, and the reason of a later release stays text', () => {
  expect(labelsOf({ isQuiet: true })).toEqual([]);
  const [reason] = explainQuiet([noteOf('new\u001b[2J')]);
  expect(reason?.sentence).toMatch(/^A later release gives the reason "new.*"\.$/);
  expect(`${reason?.label} ${reason?.sentence}`).not.toContain('\u001b');
});
