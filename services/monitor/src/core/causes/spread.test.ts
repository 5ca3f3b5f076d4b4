/** The evidence that a fault collects on its way to the check of the shop. */
import type { Finding } from '@starling/monitor/api';
import { describe, expect, it } from 'vitest';
import { allExceptions } from '../findings/exceptions.ts';
import { closed, database, failing, faultOf, learned, minutes } from './cases.fixture.ts';
import { doubts, type Link } from './evidence.ts';
import { noHistory } from './fault.ts';
import { findingAbout, graphOf } from './graph.fixture.ts';
import { spreadFaults } from './spread.ts';
import type { Need } from './subject.ts';

type Edges = Record<string, (string | Need)[]>;

const shop = 'check//shop';
const app = 'port/app/80';

/** Returns the links with which the first finding reaches the shop. */
function linksOfFirst(findings: Finding[], edges: Edges): Link[] {
  const context = { graph: graphOf(edges), history: noHistory, isSilenced: () => false, exceptions: allExceptions };
  const links = spreadFaults(findings.map(faultOf), [shop], context).get(shop) ?? [];
  return links.filter(({ cause }) => cause.finding === findings[0]);
}

describe('a subject with eight newer faults', () => {
  const ports = Array.from({ length: 8 }, (_, i) => `port/new/${i}`);
  const newer = ports.map((port) => closed(port, 1));

  it('takes no further fault, except a fault of its own', () => {
    expect(linksOfFirst([closed(database), ...newer], { [shop]: [...ports, database] })).toEqual([]);
    expect(linksOfFirst([findingAbout(shop, 'check-down'), ...newer], { [shop]: ports })).toHaveLength(1);
  });

  it('still has room for a partial fault', () => {
    const pool = [database, 'port/b/5432'].map((subject) => ({ subject, pool: 'db' }));
    expect(linksOfFirst([closed(database), ...newer], { [shop]: [...ports, ...pool] })).toHaveLength(1);
  });

  it('takes stronger evidence for its eighth fault', () => {
    const edges = { [shop]: [...ports, learned(database), app], [app]: [database] };
    const links = linksOfFirst([closed(database), ...newer.slice(1)], edges);
    expect(links.map(({ doubt }) => doubt)).toEqual([doubts.probable, doubts.certain]);
  });
});

it('a fault reaches a subject again if its second way has a later deadline', () => {
  const edges = { [shop]: [database, app], [app]: [{ subject: database, ...failing(10) }] };
  expect(linksOfFirst([closed(database)], edges).at(-1)?.harmDeadlineMs).toBe(minutes(10) + 10_000);
});

it('a fault stays behind a working edge and behind DNS on its further way', () => {
  const resolver = 'resolver/app/';
  const edges: Edges = {
    [shop]: [app],
    [app]: [{ subject: resolver, isAssumed: true, state: 'working' }],
    [resolver]: [database],
  };
  expect(linksOfFirst([closed(database)], edges)).toMatchObject([
    { isBehindWorkingEdge: true, isBehindSharedService: true },
  ]);
});

it.each<[string, Edges]>([
  ['a known edge to DNS', { [shop]: ['resolver/app/'], 'resolver/app/': [database] }],
  ['an assumed edge to a server', { [shop]: [{ subject: database, isAssumed: true }] }],
])('a fault behind %s is neither behind a shared service nor partial', (_title, edges) => {
  const [link] = linksOfFirst([closed(database)], edges);
  expect([link?.cause.subject.id, link?.isBehindSharedService, link?.isPartial]).toEqual([
    database,
    undefined,
    undefined,
  ]);
  expect(link).not.toHaveProperty('isPartial');
});

describe('a pool', () => {
  const other = 'port/b/80';
  const pool = { [shop]: [app, other].map((subject) => learned(subject, { pool: 'app' })) };
  const isPartial = (findings: Finding[], edges: Edges) =>
    linksOfFirst(findings, { ...pool, ...edges }).every((link) => link.isPartial === true);

  it('passes a fault below one running member as partial, and as no guess', () => {
    const [link] = linksOfFirst([closed(database)], { ...pool, [app]: [learned(database)] });
    expect([link?.isPartial, link?.isGuess]).toEqual([true, undefined]);
  });

  it('does not count a member as lost that a fault reaches only in part', () => {
    const databases = [database, 'port/c/5432'].map((subject) => learned(subject, { pool: 'db', state: 'working' }));
    const edges = { [app]: databases, [other]: [learned('port/d/80')], 'port/d/80': [learned(database)] };
    expect(isPartial([closed(database)], edges)).toBe(true);
  });

  it('does not count a member as stopped that is only assumed to need a stopped subject', () => {
    const edges = { [other]: [{ subject: database, isAssumed: true }] };
    expect(isPartial([closed(app), closed(database)], edges)).toBe(true);
  });

  it('counts the failed check of one member together only with a failed check that probes the other member', () => {
    const checks = ['check//a', 'check//b'].map((about) => findingAbout(about, 'check-down'));
    const edgesWith = (isTarget: boolean) => ({
      'check//a': [{ subject: app, isTarget: true }],
      'check//b': [{ subject: other, isTarget }],
    });
    expect([true, false].map((isTarget) => isPartial(checks, edgesWith(isTarget)))).toEqual([false, true]);
  });
});
