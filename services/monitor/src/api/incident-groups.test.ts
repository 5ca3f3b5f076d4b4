import { expect, it } from 'vitest';
import { describeAffected, describeAlsoAffected, describeSurroundings } from './incident-groups.ts';
import type { Finding } from './types.ts';

const check = (name: string) => ({ about: `check//${name}`, node: '', name, cause: 'check-down' }) as Finding;
const causeIn = (service: string, facts = {}) => ({ evidence: { service, ...facts } }) as unknown as Finding;

it('does not list a service as its own victim', () => {
  const victims = [check('shop'), check('database')];
  expect(describeAffected(victims, causeIn('database'))).toBe('Affected: shop');
  expect(describeAffected(victims, causeIn('redis'))).toBe('Affected: database, shop');
  expect(describeAffected([check('database')], causeIn('database'))).toBe('');
});

it('lists the check of a service unless the cause says that the whole service is down', () => {
  for (const cause of [{ ...causeIn('shop'), cause: 'service-errors' }, causeIn('shop', { servedBy: 'web-2' })])
    expect(describeAffected([check('shop')], cause)).toBe('Affected: shop');
});

it('does not repeat the machine in the name of an entrance', () => {
  const onWeb1 = (name: string) => ({ ...check(name), about: `check/ab/${name}`, node: 'ab', name: 'web-1' });
  expect(describeAffected([onWeb1('web-1:443')])).toBe('Affected: web-1:443');
  expect(describeAffected([onWeb1('shop.example')])).toBe('Affected: shop.example on web-1');
});

it('does not list the machine of the cause as its victim', () => {
  const on = (node: string) => ({ ...causeIn(''), about: `machine/${node}/`, node, name: node });
  expect(describeAffected([on('web-1')], on('web-1'))).toBe('');
  expect(describeAffected([on('web-1'), on('web-2')], on('web-1'))).toBe('Affected: web-2');
});

it('an older fault is named without words that read as a recovery', () => {
  const outage = { ...causeIn('queue'), name: 'web-1', evidence: { check: 'web-1:80' }, alsoOpen: ['a fault'] };
  expect(describeSurroundings(outage)).toEqual(['Also open, and older than this incident: a fault']);
});

it('a workload that is listed as affected is not also at risk', () => {
  const cause = { ...causeIn('queue'), atRisk: ['shop/web', 'shop/worker'] };
  expect(describeSurroundings(cause, ['shop/web-2', 'shop/worker'])).toEqual(['At risk: shop/web']);
  expect(describeSurroundings(cause, 'Affected: shop/worker and shop/web')).toEqual([]);
  expect(describeSurroundings(cause, 'Affected: shop/web. Affected for a short time: shop/worker')).toEqual([]);
});

it('no line clears a service, and the harm in the title is not listed again', () => {
  const examined = [{ service: 'postgresql', machine: 'db-1', role: 'other', signs: [], lines: [], hasLog: true }];
  expect(describeSurroundings({ evidence: { check: 'shop' }, examined } as unknown as Finding)).toEqual([]);
  const victims = ['shop', 'blog'].map((name) => ({ ...check(name), key: name }));
  const cause = { ...causeIn('redis'), harm: { key: 'shop', name: 'shop' }, atRisk: ['shop'] } as unknown as Finding;
  expect(describeAlsoAffected(victims, cause)).toBe('Also affected: blog');
  expect(describeAlsoAffected([...victims, { ...check('shop'), key: 'requests' }], cause)).toBe('Also affected: blog');
  expect(describeSurroundings(cause)).toEqual([]);
});
