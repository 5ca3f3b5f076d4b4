import type { CheckInfo } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { availabilityText, certificateText, describeStrip, isNamedAfterContainer, runsOf } from './check-rows.ts';
import { formatSince } from '../../domain/format.ts';

const nowMs = Date.UTC(2027, 0, 10, 12, 10);
const at = (hour: number, minute: number) => formatSince(Date.UTC(2027, 0, 10, hour, minute), nowMs);

it('a service that had an outage never shows 100 %', () => {
  expect([1, 0.999_999, 0.9993, null].map(availabilityText)).toEqual(['100 %', '99.99 %', '99.93 %', '–']);
});

it('a strip is drawn as runs of equal slots', () => {
  expect(runsOf('001123')).toEqual([
    { start: 0, length: 2, result: 'none' },
    { start: 2, length: 2, result: 'passed' },
    { start: 4, length: 1, result: 'failed' },
    { start: 5, length: 1, result: 'mixed' },
  ]);
});

it.each([
  ['0000', 'No result yet'],
  ['0011', `No failure since ${at(11, 30)}`],
  ['13212', `Failures between ${at(10, 30)} and ${at(11, 30)}, between ${at(12, 0)} and now`],
])('the strip %s is described in words', (strip, text) => {
  expect(describeStrip(strip, { slotSeconds: 1_800 }, nowMs)).toBe(text);
});

it.each([
  ['2027-01-30T13:00:00Z', 'certificate until 2027-01-30 (20 days)'],
  ['2027-01-11T13:00:00Z', 'certificate until 2027-01-11 (24 h)'],
  ['2027-01-09T13:00:00Z', 'certificate expired on 2027-01-09'],
])('a certificate that ends on %s is described with its date', (notAfter, text) => {
  expect(certificateText({ notAfter, isExpiring: false }, nowMs)).toBe(text);
});

it('only the site at a published port is named after its container', () => {
  const declared = {
    'blog1-proxy:8001': 'container blog1/proxy',
    'shop-web:80': 'container shop/web',
    'shop-admin:81/login': 'container shop/admin',
    'wiki.example:8443': 'container wiki/app',
    'web-1:443': 'port 443',
  };
  const sites = Object.entries(declared).map(([name, declaredBy]) => ({ name, entrance: { declaredBy } }) as CheckInfo);
  expect(sites.map(isNamedAfterContainer)).toEqual([true, true, true, false, false]);
});
