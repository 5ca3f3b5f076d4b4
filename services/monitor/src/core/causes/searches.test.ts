/** The searches that a new finding starts: for its cause below, and for its harm above. */
import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { kindOf } from '../findings/finding-kinds.ts';
import { closed, database, down, minutes, shopWith, undated } from './cases.fixture.ts';
import { CauseSearch } from './cause-search.ts';
import { findingAbout } from './graph.fixture.ts';
import { HarmSearch } from './harm-search.ts';

function subjectsSearchedFor(finding: Finding): string[] {
  const ids: string[] = [];
  new CauseSearch(kindOf, (subjects) => ids.push(...subjects.map(({ id }) => id))).update(
    [finding],
    shopWith({}),
    'db',
  );
  return ids;
}

/** Returns the time for a test of the subject from each search that the successive findings start. */
function testTimesOf(subject: string, findings: Finding[]): (number | null)[] {
  const times: (number | null)[] = [];
  const search = new HarmSearch(kindOf, (timeOf) => times.push(timeOf(subject)));
  for (const finding of findings) search.update([finding], shopWith({}));
  return times;
}

it('a fault that is no symptom starts a search for its cause only if it awaits a cause', () => {
  expect(subjectsSearchedFor(closed(database))).toEqual([]);
  expect(subjectsSearchedFor({ ...closed(database), awaitsCause: true })).toContain(database);
});

it('a node looks at its own subjects and at the subjects of the network, and not at other machines', () => {
  expect(subjectsSearchedFor(down())).toContain('check//shop');
  expect(subjectsSearchedFor(down())).not.toContain('port/app/80');
});

it('a fault starts the search for its harm as soon as it has a start, and a forecast starts none', () => {
  expect(testTimesOf('check//shop', [undated(closed(database)), closed(database)])).toEqual([minutes(0) + 10_000]);
  expect(testTimesOf('check//shop', [findingAbout('disk/db//', 'filesystem-filling')])).toEqual([]);
});

it('a check is tested for a full disk of any machine below it, but not for its own failure', () => {
  expect(testTimesOf('check//shop', [findingAbout('disk/db//', 'filesystem-full')])).toEqual([minutes(0)]);
  expect(testTimesOf('check//shop', [down()])).toEqual([null]);
});
