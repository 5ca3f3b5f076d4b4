import { expect, it } from 'vitest';
import {
  describeBelowTitle,
  describeEnd,
  describeFinding,
  describeTitle,
  happened,
  inState,
  type Statement,
  timeless,
  unableTo,
  type WordedFinding,
} from './statement.ts';

const onDatabase = { name: 'db-1', node: 'a', text: '', phrase: 'reports orders' };
const start = '14:20 UTC';

// docs/reference/messages.txt has the wording of every kind of finding.
it.each<[string, Statement, string[]]>([
  [
    'a state',
    { subject: 'shop', ...inState('down'), ...timeless('HTTP status 502'), remark: 'web-1 is up', end: 'works again' },
    [
      'shop is down',
      'shop is down: HTTP status 502, since 14:20 UTC; web-1 is up',
      'Since 14:20 UTC: HTTP status 502; web-1 is up',
      'Resolved: shop works again after 10 min. From 14:20 UTC, it was down: HTTP status 502',
    ],
  ],
  [
    'a moment',
    { subject: 'reports on updates', ...happened('was killed'), figures: '2 kills', end: 'runs again' },
    [
      'reports on updates was killed',
      'reports on updates was killed (2 kills) at 14:20 UTC',
      'At 14:20 UTC (2 kills)',
      'Resolved: reports on updates runs again after 10 min. At 14:20 UTC, it was killed (2 kills)',
    ],
  ],
  [
    'a detail that is true only while the problem lasts',
    { subject: 'a and b', ...unableTo('reach c', true), detail: 'the port is closed' },
    [
      'a and b cannot reach c',
      'a and b cannot reach c: the port is closed, since 14:20 UTC',
      'Since 14:20 UTC: the port is closed',
      'Resolved: a and b can reach c again after 10 min',
    ],
  ],
])('%s has a title, a sentence, a line below its title and an end', (_, statement, expected) => {
  const finding = { ...onDatabase, statement };
  expect([
    describeTitle(finding),
    describeFinding(finding, 'present', start),
    describeBelowTitle(finding, start),
    describeEnd(finding, { duration: '10 min', start }),
  ]).toEqual(expected);
});

it.each<[string, WordedFinding, string]>([
  ["a user's rule", { ...onDatabase, text: 'Orders are lost' }, 'db-1: Orders are lost'],
  [
    "a user's text for a default rule",
    { ...onDatabase, title: 'redis on db-1 is down', text: 'Call Kim' },
    'redis on db-1 is down: Call Kim',
  ],
  [
    'a stored incident of an earlier release',
    { name: 'zone-b', node: '', text: 'zone-b is cut off' },
    'zone-b is cut off',
  ],
])('%s keeps its text in both tenses', (_, finding, sentence) => {
  expect([describeFinding(finding), describeFinding(finding, 'past')]).toEqual([sentence, sentence]);
  expect(describeEnd(finding)).toBe(`Resolved: ${finding.name} no longer has this problem: "${finding.text}"`);
});
