import { expect, it } from 'vitest';
import { parseQuery, formatQuery, type PageState } from './page-url.ts';
import { defaultSort } from './node-rows.ts';
import { idOf } from './sample-network.fixture.ts';

const plain: PageState = {
  node: null,
  fields: {},
  page: null,
  view: null,
  group: null,
  metric: null,
  by: null,
  filter: null,
  on: null,
  statistic: null,
  combine: null,
  quantile: null,
  share: null,
  zoom: null,
  sort: defaultSort,
  search: '',
  from: null,
  pastMs: null,
  span: null,
  range: null,
};

it('has an empty query for the default state', () => {
  expect(formatQuery(plain)).toBe('');
  expect(parseQuery('')).toEqual(plain);
});

it('parses what it formatted', () => {
  const state: PageState = {
    node: idOf(1),
    fields: {},
    page: 'network',
    view: 'map',
    group: 'zone',
    metric: `system.disk.io{disk.io.direction="${'read'.repeat(100)}"}`,
    by: 'service',
    filter: 'service="a&b"',
    on: 'db-1',
    statistic: 'max',
    combine: 'mean',
    quantile: '0.5,0.9,0.99',
    share: 'status=5*',
    zoom: { fromMs: Date.UTC(2026, 11, 17, 3), toMs: Date.UTC(2026, 11, 17, 4) },
    sort: { column: 'cpu', direction: 'descending' },
    search: 'zone=a &b',
    from: 'node 3',
    pastMs: Date.UTC(2026, 11, 17, 14, 24, 37),
    span: '6h',
    range: '15m',
  };
  expect(parseQuery(formatQuery(state))).toEqual(state);
  expect(formatQuery(state)).toContain('&at=2026-12-17T14:24:37Z');
});

it('ignores invalid values and limits their length', () => {
  expect(
    parseQuery(
      '?node=../x&page=settings&view=cube&sort=-colour&at=noon&span=year&range=5m&zoom=2027-01-02..2027-01-01&statistic=p99',
    ),
  ).toEqual(plain);
  expect(parseQuery(`?search=${'x'.repeat(1_000)}`).search).toHaveLength(200);
});
