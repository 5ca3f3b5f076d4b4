import { expect, it } from 'vitest';
import { fittingNotes, leastNeededEvidence, type Note, reportLimits } from './kept.ts';
import { encodeNote, noteOfEntry } from './record.ts';

const dayMs = 86_400_000;
const noteOf = (signer: string, atMs: number): Note => ({
  incident: '3fa2c41d-1',
  atMs,
  text: 'Restarted',
  by: 'web-1',
  signer,
});

it('a member that adds many notes loses only its own oldest notes', () => {
  const flood = Array.from({ length: reportLimits.maxNotes + 1 }, (_, i) => noteOf('b', 10 + i));
  expect(fittingNotes([noteOf('a', 1), ...flood])).toEqual([noteOf('a', 1), ...flood.slice(2)]);
});

it('a note counts only if it is dated at its signing', () => {
  const received = (atMs: number): Note | null =>
    noteOfEntry({ value: encodeNote(noteOf('', atMs)), version: 40 * dayMs, signer: 'a' });
  expect([40 * dayMs, 39 * dayMs, 41 * dayMs].map(received)).toEqual([noteOf('a', 40 * dayMs), null, null]);
});

it("today's warning loses its evidence before last week's outage, unless the warning still lasts", () => {
  const outage = { id: 'outage', startMs: 33 * dayMs, isCritical: true };
  const warning = { id: 'warning', startMs: 39.9 * dayMs, isCritical: false };
  expect(leastNeededEvidence([outage, warning], new Set(), 40 * dayMs)).toBe(warning);
  expect(leastNeededEvidence([outage, warning], new Set(['warning']), 40 * dayMs)).toBe(outage);
});
