/** The choice between several faults that could each explain a victim. */
import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { kindOf } from '../findings/finding-kinds.ts';
import { blame } from './blame.ts';
import type { Graph } from './graph.ts';
import { findingAbout, graphOf } from './graph.fixture.ts';
import type { Need } from './subject.ts';

const learned = (subject: string, more: Partial<Need> = {}): Need => ({ subject, origin: 'learned', ...more });
const causeOf = (victim: Finding, others: Finding[], graph: Graph) =>
  blame([victim, ...others], graph, kindOf).causes.get(victim)?.cause;
const pool = ['a', 'b'].map((node) => learned(`port/${node}/80`, { pool: 'app' }));

it('a crash is blamed before a requested stop of another server of the pool', () => {
  const stop = findingAbout('port/a/80', 'port-closed', 0, { evidence: { ended: 'on-request' } });
  const crash = findingAbout('port/b/80', 'port-closed', 0.1);

  expect(causeOf(findingAbout('check//shop', 'check-down', 0.2), [stop, crash], graphOf({ 'check//shop': pool }))).toBe(
    crash,
  );
});

it('the check of a dead server does not pass on the blame that the shop has outlived, although a disk may explain that check too', () => {
  const checkOf = (node: string, minute: number) => findingAbout(`check//${node}`, 'check-down', minute);
  const disk = findingAbout('disk/db//', 'filesystem-full', 0.7);
  const graph = graphOf(
    {
      'check//shop': pool,
      'check//a': [{ subject: 'port/a/80', isTarget: true }],
      'check//b': [{ subject: 'port/b/80', isTarget: true }],
      'port/a/80': [learned('port/db/5432')],
      'port/b/80': [learned('port/db/5432')],
    },
    { 'check//shop': 0.25, 'check//a': -0.1, 'check//b': 0.25 },
  );
  const crash = findingAbout('port/a/80', 'port-closed', 0, { evidence: { signal: 'SIGKILL' } });

  const others = [crash, checkOf('a', 0.2), checkOf('b', 0.75), disk];
  expect(causeOf(findingAbout('check//shop', 'check-down', 0.75), others, graph)).toBe(disk);
});

it('the stalls of a node explain a slow check, but no outage, and they make the time of a full disk doubtful', () => {
  const graph = graphOf({ 'check//shop': ['port/web/80'] }, { 'check//shop': -0.1 });
  const stalls = findingAbout('machine/web/', 'overloaded');
  const disk = findingAbout('disk/web//srv', 'filesystem-full');
  const timeouts = findingAbout('check//shop', 'check-down', 0.5, { evidence: { attempts: 'unanswered' } });
  const errors = findingAbout('check//shop', 'check-down', 0.5);

  expect(causeOf(findingAbout('check//shop', 'check-slow'), [stalls], graph)).toBe(stalls);
  expect(causeOf(timeouts, [stalls], graph)).toBeUndefined();
  expect(causeOf(errors, [disk], graph)).toBe(disk);
  expect(causeOf(errors, [disk, stalls], graph)).toBeUndefined();
});
