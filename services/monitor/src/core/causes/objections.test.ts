/** The limits of each objection, and of the way of a fault through the graph. */
import type { Finding } from '@starling/monitor/api';
import { describe, expect, it } from 'vitest';
import { allExceptions } from '../findings/exceptions.ts';
import { kindOf } from '../findings/finding-kinds.ts';
import { blame } from './blame.ts';
import {
  causeOfFirst,
  closed,
  database,
  down,
  failing,
  faultOf,
  group,
  groupWith,
  learned,
  minutes,
  recovering,
  shopWith,
  undated,
  withoutSubject,
} from './cases.fixture.ts';
import { noHistory } from './fault.ts';
import { findingAbout, graphOf } from './graph.fixture.ts';
import { type Graph, linkQualityOf } from './graph.ts';
import { spreadFaults } from './spread.ts';
import type { Need } from './subject.ts';

type Case = [title: string, victim: Finding, fault: Finding, graph: Graph];

const app = 'port/app/80';
const shop = shopWith({});
const failedUnit = findingAbout('unit/app/shop', 'unit-failed');
const ownUnit = graphOf({ 'check//shop': [app], [app]: ['unit/app/shop'] });
const missing = findingAbout('machine/app/', 'missing');
const fullDisk = findingAbout('disk/app//srv', 'filesystem-full');
const unknownEnd = closed(app, 0, { evidence: { ending: 'unknown' } });
const unreliable = findingAbout('check//shop', 'check-unreliable', 2);
const errors = (evidence = {}) => findingAbout(app, 'service-errors', 1, { evidence });
const inCluster = (finding: Finding, cluster: string) => ({ ...finding, owners: [{ cluster }] }) as unknown as Finding;
const poolOf = (need: Partial<Need>) =>
  graphOf({ 'check//shop': [database, 'port/b/5432'].map((subject) => ({ subject, pool: 'db', ...need })) });
const path = findingAbout('path/db/from its clients', 'dependency-unreachable', 0, { evidence: { port: 5_432 } });

it.each<Case>([
  [
    'keeps recurring, although the victim has worked since',
    down(5),
    closed(database, 0, { evidence: { course: 'recurring' } }),
    shopWith({}, 4),
  ],
  [
    'is a crash loop that the victim has not outlived',
    down(),
    closed(database, 0, { evidence: { reason: 'crash' } }),
    shop,
  ],
  ['began shortly before the errors of its client', errors(), closed(database), shop],
  ['is the machine of a port whose ending is unknown', unknownEnd, missing, shop],
  ['has cut off the machine of a closed port', closed(app), findingAbout('machine/app/', 'cut-off'), shop],
  ['has a victim without a start', undated(down()), closed(database), shopWith({}, 5)],
  ['lets some probes of its victim pass', unreliable, closed(database), shopWith({}, 5)],
  ['is a known server of a pool, two minutes before scattered failures', unreliable, closed(database), poolOf({})],
  [
    'is the only assumed server, two minutes before scattered failures',
    unreliable,
    closed(database),
    shopWith({ isAssumed: true }),
  ],
  ['slows an assumed server of a pool', unreliable, findingAbout(database, 'check-slow'), poolOf({ isAssumed: true })],
  ['is a full disk, two minutes before slowness', findingAbout('check//shop', 'check-slow', 2), fullDisk, shop],
  [
    'is noticed slowly, and dated a minute after its victim',
    down(),
    findingAbout('machine/app/', 'machine-not-ready', 1),
    shop,
  ],
  [
    'is a closed port whose edge still seems to work',
    down(),
    closed(database, 0, { evidence: { port: 5_432 } }),
    shopWith({ state: 'working' }),
  ],
  [
    'is a blocked path below a working edge to another port',
    down(),
    path,
    graphOf({ 'check//shop': [learned(app, { state: 'working' })], [app]: [path.about ?? ''] }),
  ],
  ['lies behind an edge that failed earlier', down(0.2), closed(database), shopWith(failing(-5), 0.05)],
  [
    'is at a subject that also claims to work',
    down(),
    closed(database),
    graphOf({ 'check//shop': [database] }, { [database]: Infinity }),
  ],
])('a fault is the cause if it %s', (_title, victim, fault, graph) => {
  expect(causeOfFirst([victim, fault], graph)).toBe(fault.key);
});

it.each<Case>([
  [
    'is the unit of another service, long before a port closed',
    closed(app, 10),
    failedUnit,
    graphOf({ [app]: [learned('unit/app/shop')] }),
  ],
  ['is the machine, long before its port closed', closed(app, 10), missing, shop],
  ['is the unit, long before its check failed', down(10), failedUnit, ownUnit],
  [
    'only slowed the unit, long before its port closed',
    closed(app, 10),
    findingAbout('unit/app/shop', 'memory-limit'),
    ownUnit,
  ],
  ['began while the site above the victim still worked', errors({ workedAtMs: minutes(0.5) }), closed(database), shop],
  [
    'is a planned stop after a victim that is not recovering',
    down(),
    closed(database, 4, { suspicion: 'planned' }),
    shop,
  ],
  ['is in another cluster', inCluster(down(), 'one'), inCluster(closed(database), 'two'), shop],
  ['is a full disk below a port whose ending is unknown', unknownEnd, fullDisk, shop],
  [
    'is an assumed server of a pool, two minutes before scattered failures',
    unreliable,
    closed(database),
    poolOf({ isAssumed: true }),
  ],
  [
    'is only probable at an edge that fails much later',
    down(10),
    closed(database),
    graphOf({ 'check//shop': [learned(app, failing(9.9))], [app]: [learned(database)] }, { 'check//shop': 9.8 }),
  ],
  ['shares with the victim only the lack of a subject', withoutSubject(down()), withoutSubject(closed(database)), shop],
])('a fault is not the cause if it %s', (_title, victim, fault, graph) => {
  expect(causeOfFirst([victim, fault], graph)).toBeUndefined();
});

it('a later crash does not take over a victim that is recovering', () => {
  expect(groupWith([down(), closed(app, 4)], shop, { history: recovering })[0]?.causeKey).toBeUndefined();
});

it('a port that stays closed leads to its cause, although the check above the port has outlived that cause', () => {
  expect(causeOfFirst([down(1), closed(app, 1), closed(database)], shopWith({}, 0.5))).toBe(closed(database).key);
});

it('a requested stop of the service itself does not rank behind a later crash', () => {
  const stop = closed(app, 0, { evidence: { ended: 'on-request' } });
  expect(causeOfFirst([down(), stop, closed(database, 0.1)], graphOf({ 'check//shop': [app, database] }))).toBe(
    stop.key,
  );
});

it('a cause is another service if any link of the chain leads to another service', () => {
  const victim = down();
  expect(blame([victim, closed(app), closed(database)], shop, kindOf).causes.get(victim)?.isRemote).toBe(true);
});

it('a broken disk is a certain cause only if the victim is known to need that disk', () => {
  const certaintyOf = (disk: string, graph: Graph) =>
    group([down(), findingAbout(disk, 'disk-stalled')], graph)[0]?.certainty;
  expect(certaintyOf('disk/app/', shop)).toBe('possible');
  expect(certaintyOf('disk/app/sda', graphOf({ 'check//shop': ['disk/app/sda'] }))).toBe('certain');
});

describe('a subject with more faults than it holds', () => {
  const old = Array.from({ length: 9 }, (_, i) => closed(`port/old/${i}`, -60));
  const graph = graphOf({ 'check//shop': [...old.map(({ about = '' }) => about), database] });

  it.each([
    ['the newest fault', closed(database)],
    ['a fault without a start', undated(closed(database))],
  ])('keeps %s', (_title, fault) => {
    expect(causeOfFirst([down(), ...old, fault], graph)).toBe(fault.key);
  });
});

it.each([
  ['path/a/', true],
  ['path/a/to port 5432', false],
  ['path//', false],
  ['cpu/a/', false],
])('a fault of %s lowers the quality of the links of its machine: %s', (about, isLowered) => {
  const fault = faultOf(findingAbout(about, 'network-loss'));
  const context = { graph: shop, history: noHistory, isSilenced: () => false, exceptions: allExceptions };
  expect(spreadFaults([fault], [], context).has(linkQualityOf(fault.subject.node))).toBe(isLowered);
});

describe('an incident does not mention', () => {
  it('its own cause as a fault that was not blamed', () => {
    const graph = graphOf({
      'check//shop': [learned(database, { isGuess: true, ...failing(0) }), app],
      [app]: [database],
    });
    expect(group([closed(database), down()], graph)[0]).not.toHaveProperty('notBlamed');
  });

  it('a suspicion as an open fault', () => {
    const suspicion = closed(database, 0, { suspicion: 'early' });
    expect(group([down(1), suspicion], shopWith({}, 0.5))[0]).not.toHaveProperty('alsoOpen');
  });

  it('an outlived fault, unless the incident is about harm', () => {
    expect(group([closed(app, 10), closed(database)], shop)[0]).not.toHaveProperty('alsoOpen');
  });

  it('a later fault as possibly related', () => {
    expect(group([down(), closed(database, 5)], shop)[0]).not.toHaveProperty('possiblyRelated');
  });

  it('one other incident both as outlived and as possibly related', () => {
    const graph = graphOf({ 'check//shop': [database], [database]: ['unit/db/postgres'] }, { 'check//shop': 4 });
    const loop = closed(database, 0, { evidence: { reason: 'crash' } });
    const [outage] = group([down(5), loop, findingAbout('unit/db/postgres', 'unit-failed')], graph);
    expect([outage?.alsoOpen?.length, outage?.possiblyRelated]).toEqual([1, undefined]);
  });
});

it('a unit that keeps restarting is possibly related to a check that passed in between', () => {
  const graph = graphOf({ 'check//shop': ['unit/app/shop'] }, { 'check//shop': 4 });
  expect(group([down(5), findingAbout('unit/app/shop', 'unit-restarting')], graph)[0]?.possiblyRelated).toHaveLength(1);
});

it('a failed path leads to a cause that is a guess on one way, and explains the victim on another way', () => {
  const failedPath = findingAbout('path/db/to port 5432', 'dependency-unreachable');
  const graph = graphOf({
    'check//shop': ['path/db/to port 5432', 'unit/app/shop', learned(database, { isGuess: true, ...failing(0) })],
    'path/db/to port 5432': [learned(database)],
  });
  const laterUnit = findingAbout('unit/app/shop', 'unit-failed', 0.1);
  expect(causeOfFirst([down(), failedPath, closed(database), laterUnit], graph)).toBe(closed(database).key);
});
