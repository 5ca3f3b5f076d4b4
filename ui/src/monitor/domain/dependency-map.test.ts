import { type Finding, firstCommandOf } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { layoutPicture } from './dependency-layout.ts';
import { type DependencyMap, dependencyMapOf, partOfMap } from './dependency-map.ts';
import type { Area } from '../../domain/graph-layout.ts';
import { findingOf, graphOf, type Pair } from '../../../../services/monitor/src/core/causes/service-graph.fixture.ts';
import { ServiceGraph } from '../../../../services/monitor/src/core/causes/service-graph.ts';

function mapOf(
  pairs: readonly Pair[],
  findings: readonly Finding[] = [],
  groupOf = (_index: number) => '',
): DependencyMap {
  const machines = Array.from({ length: 1_000 }, (_, i) => ({ id: `m${i}`, name: `m${i}`, group: groupOf(i) }));
  return dependencyMapOf(new ServiceGraph(graphOf(pairs)), machines, findings);
}

const marksOf = ({ boxes }: DependencyMap): string[] => boxes.map(({ name, mark }) => `${name} ${mark}`);
const use = (client: number, server: number): Pair[] => [
  [`unit/m${client}/app`, `port/m${server}/80`],
  [`port/m${server}/80`, `unit/m${server}/app`],
];
/** Twelve machines with long arrows and cycles. */
const tangle = Array.from({ length: 12 }, (_, i) => [...use(i, (i + 1) % 4), ...use(i, (5 * i + 7) % 12)]).flat();
const shop: Pair[] = [
  ['check//shop', 'port/m0/80'],
  ['port/m0/80', 'unit/m0/web.service'],
  ['unit/m0/web.service', 'port/m0/5432'],
  ['port/m0/5432', 'unit/m0/container shop/db'],
];

it.each([340, 700, 1_400])('no box lies over another box or outside the picture at a width of %d', (width) => {
  const areas = [...layoutPicture(mapOf(tangle), width).boxes.values()];
  const overlap = (a: Area, b: Area): boolean =>
    a !== b && Math.abs(a.left - b.left) < a.width && Math.abs(a.top - b.top) < a.height;
  expect(areas).toHaveLength(12);
  expect(areas.filter((a) => a.left + a.width > width || areas.some((b) => overlap(a, b)))).toEqual([]);
});

it('an incident that reorders the edges moves no box', () => {
  const during = mapOf([...tangle].reverse(), [findingOf('port/m3/80')]);
  expect(layoutPicture(during, 900).boxes).toEqual(layoutPicture(mapOf(tangle), 900).boxes);
});

it('each service of a single host is a box, and the way from the cause to its victim is marked', () => {
  const victim = findingOf('check//shop', { cause: 'check-down', role: 'affected', causeKey: 'port/m0/5432' });
  const map = mapOf(shop, [findingOf('port/m0/5432'), victim]);
  expect(marksOf(map)).toEqual(['shop affected', 'shop/db cause', 'web null']);
  expect(map.arrows.map(({ mark }) => mark)).toEqual(['affected', 'affected']);
});

it('unnamed programs have a box as clients of a database, but not as visitors of a site', () => {
  const namesWith = (port: string): string[] => {
    const graph = new ServiceGraph(graphOf([...shop, ['unit/m0/', port]]), ['shop']);
    return dependencyMapOf(graph, [], []).boxes.map(({ name }) => name);
  };
  expect(namesWith('port/m0/5432')).toContain('other programs');
  expect(namesWith('port/m0/80')).toEqual(['shop', 'shop/db', 'web']);
});

it('a failed check is no cause, and the services below it show what their examination has found', () => {
  const examined = [{ about: 'port/m0/80', signs: ['waits for db'] }] as unknown as NonNullable<Finding['examined']>;
  const { boxes } = mapOf(shop, [findingOf('check//shop', { cause: 'check-down', awaitsCause: true, examined })]);
  expect(boxes.map(({ mark, sign }) => sign ?? mark)).toEqual(['affected', null, 'waits for db']);
});

it('a killed service is captioned with its end, and not with the errors in its log', () => {
  const examined = [{ about: 'port/m0/80', signs: ['logs new errors'] }] as unknown as NonNullable<Finding['examined']>;
  const statement = { subject: 'web', present: 'was killed', past: 'was killed', end: '' };
  const { boxes } = mapOf(shop, [findingOf('port/m0/80', { cause: 'port-closed', statement, examined })]);
  expect(boxes.flatMap(({ sign }) => sign ?? [])).toEqual(['was killed']);
});

it('an arrow passes through a Service to its workload, and the client that cannot reach the Service is a victim', () => {
  const pairs: Pair[] = [
    ['workload//shop/front', 'service//shop/pay'],
    ['service//shop/pay', 'workload//shop/payments'],
    ['path//shop/pay', 'service//shop/pay'],
  ];
  const fields = { role: 'affected', causeKey: 'service//shop/pay', evidence: { workload: 'shop/front' } } as const;
  const map = mapOf(pairs, [findingOf('service//shop/pay'), findingOf('path//shop/pay', fields)]);
  expect(marksOf(map)).toEqual(['front affected', 'payments cause']);
  expect(map.boxes[1]?.sign).toBe('its Service');
  const scaled = findingOf('service//shop/pay', { evidence: { unserved: 'scaled-to-zero' } });
  expect(mapOf(pairs, [scaled, findingOf('path//shop/pay', fields)]).boxes[1]?.sign).toBe('scaled to zero');
});

it('a large fleet has one box for each service of a group', () => {
  const pairs = Array.from({ length: 990 }, (_, i) => use(10 + i, i % 10)).flat();
  const map = mapOf(pairs, [findingOf('port/m3/80')], (i) => (i < 10 ? 'back' : 'front'));
  expect(map.boxes.map(({ frame, services, mark }) => [frame?.name, services.size, mark])).toEqual([
    ['back', 10, 'cause'],
    ['front', 990, null],
  ]);
});

it('a part of a large picture consists of whole chains, and during an incident only of its chain', () => {
  const pairs = Array.from({ length: 250 }, (_, i): Pair => [`workload//n${i}/front`, `workload//n${i}/db`]);
  const calm = partOfMap(mapOf(pairs), 7, () => true);
  expect([calm.boxes.length, calm.arrows.length]).toEqual([6, 3]);
  const during = partOfMap(mapOf(pairs, [findingOf('workload//n177/db')]), 7, () => true);
  expect(during.boxes.map(({ key }) => key)).toEqual(['workload//n177/db', 'workload//n177/front']);
});

it('a picture without room for all incidents shows the first incident, although its chain is shorter', () => {
  const pairs = ['a/db', 'a/cache', 'b/db'].map((name): Pair => [`workload//${name[0]}/front`, `workload//${name}`]);
  const map = mapOf(pairs, [findingOf('workload//b/db'), findingOf('workload//a/db')]);
  expect(partOfMap(map, 3, () => true).boxes.map(({ key }) => key)).toEqual(['workload//b/db', 'workload//b/front']);
});

it('a machine that uses many outside ports cannot fill the picture', () => {
  const map = mapOf(Array.from({ length: 64 }, (_, port): Pair => ['unit/m0/app', `endpoint/m0/${port}`]));
  expect(partOfMap(map, 14, () => true).boxes.length).toBeLessThanOrEqual(14);
});

it('a name that a shell would interpret gives no command', () => {
  const commandOf = (about: string): string | undefined =>
    firstCommandOf(findingOf(about), graphOf([]), String)?.command;
  expect(commandOf('unit/m0/redis@1.service')).toBe('journalctl -u redis@1.service -n 50');
  expect(commandOf('service//shop/pay')).toBe('kubectl -n shop describe service pay');
  for (const about of ['unit/m0/a;b', 'unit/m0/--help', 'disk/m0//a b', 'workload//shop/$(id)', 'check//`id`'])
    expect(commandOf(about)).toBeUndefined();
});
