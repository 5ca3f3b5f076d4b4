import { expect, it } from 'vitest';
import type { Entrance, UnwatchedReason } from '../../records/entrances/record.ts';
import { findClosedSites } from './closed-sites.ts';

const listing = (...states: Entrance['state'][]) => ({
  entrances: states.map((state) => ({ name: 'shop', state }) as Entrance),
});
const skipping = (reason: UnwatchedReason) => ({
  entrances: [],
  notes: { controllers: [], omitted: 0, unwatched: [{ name: 'shop', declaredBy: 'nginx', reason }] },
});

it.each([
  ['most probers see a maintenance', [listing('maintenance'), listing('maintenance'), listing('well')]],
  ['its backend was removed', [listing('removed')]],
  ['its backend is scaled to zero', [skipping('scaled-to-zero')]],
])('a site is closed if %s', (_title, lists) => {
  expect([...findClosedSites(lists)]).toEqual(['shop']);
});

it.each([
  ['one prober repeats its claim', [listing('maintenance', 'maintenance'), listing('well')]],
  ['the probes only fail', [listing('failing')]],
  ['Starling only lacks access', [listing('unseen'), skipping('access-rule')]],
])('a site is not closed if %s', (_title, lists) => {
  expect([...findClosedSites(lists)]).toEqual([]);
});
