import { expect, it } from 'vitest';
import { decodeContainer, decodeOwner, decodeUnit, withProgramFirst } from './units.ts';

const id = '5d5d5d5d5d5d';

it.each([
  ['container shop/db', 'container', 'shop/db'],
  ['pod 0a1b', 'pod', '0a1b'],
  ['guest 101', 'guest', '101'],
  ['workload shop/web', 'workload', 'shop/web'],
  ['containerd.service', 'plain', 'containerd.service'],
  ['probably container blog', 'plain', 'probably container blog'],
  ['', 'plain', ''],
])('the unit "%s" has the type %s and the name "%s"', (unit, type, name) => {
  expect(decodeUnit(unit)).toEqual({ type, name });
});

it.each([
  ['container shop/db-2', { project: 'shop', service: 'db-2', isUnnamed: false }],
  ['container blog', { project: 'blog', isUnnamed: false }],
  [
    'container a-long-pro~ject/db',
    { project: 'a-long-pro~ject', service: 'db', cutProject: 'a-long-pro', isUnnamed: false },
  ],
  ['container shop/a-long~name', { project: 'shop', service: 'a-long~name', isUnnamed: false }],
  [`container ${id} (postgres)`, { project: id, id, isUnnamed: true }],
  [`container ${id}_shop-db-1`, { project: `${id}_shop-db-1`, id, isUnnamed: false }],
  ['workload shop/web', undefined],
])('the decoder finds the parts of a container in "%s"', (unit, parts) => {
  expect(decodeContainer(unit)).toEqual(parts);
});

it.each([
  ['nginx', { isContainer: false, rest: 'nginx', programWord: 'nginx' }],
  ['user 999', { user: '999', isContainer: false, rest: '' }],
  ['shop/db', { isContainer: true, rest: 'shop/db', programWord: 'shop' }],
  [`container ${id}`, { isContainer: true, containerId: id, rest: '' }],
  [
    withProgramFirst(`container ${id} (redis)`),
    { isContainer: true, containerId: id, rest: 'redis in ', programWord: 'redis' },
  ],
])('the decoder finds the parts of the owner "%s"', (owner, parts) => {
  expect(decodeOwner(owner)).toEqual(parts);
});
