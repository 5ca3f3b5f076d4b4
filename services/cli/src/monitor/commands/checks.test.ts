import type { CheckInfo, ChecksResponse } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { checksCsv, formatChecks, formatUnwatched } from './checks.ts';

const totals = { availability: 0.999999, durationSeconds: 0.012, observedSeconds: 86_400 };
const up = {
  name: 'mail',
  url: 'tcp://mail:25',
  state: 'up',
  verdict: 'up',
  summary: 'up',
  since: null,
  reason: null,
  durationSeconds: 0.002,
  certificate: null,
} as CheckInfo;
const slow: CheckInfo = {
  ...up,
  name: 'shop',
  verdict: 'slow',
  summary: 'slow',
  since: '2027-01-10T11:50:00.000Z',
  reason: '=1,3 s',
  history: { day: { ...totals, availability: 1 }, month: totals, year: { ...totals, observedSeconds: 864_000 } },
};
const answer = { asOf: { time: '2027-01-10T12:00:00.000Z' }, checks: [up, slow] } as ChecksResponse;

it('a slow check comes first, and an outage never rounds up to 100 %', () => {
  expect(formatChecks(answer, false)).toMatch(
    /^shop: slow since 11:50 UTC: =1,3 s\nmail: up, 2 ms\n\n.*\nshop +100 %, 12 ms +99\.99 %, 12 ms +99\.99 %, 12 ms +10 days\n$/,
  );
});

it('the list ends with the entrances that it omits', () => {
  const unlisted = { count: 2, text: '2 more entrances are watched.' };
  expect(formatChecks({ ...answer, unlisted }, false)).toMatch(/\n\n2 more entrances are watched\.\n$/);
});

it('the sites that are not watched are listed with their reasons, and the rest is counted', () => {
  const site = {
    name: 'pdf.example',
    declaredBy: 'nginx',
    machine: 'web-1',
    reason: 'a request would wake its backend',
  };
  expect(formatUnwatched({ ...answer, unwatched: { sites: [site], omitted: 3 } })).toMatch(
    /^\nNOT WATCHED .*\npdf\.example +nginx on web-1 +a request would wake its backend\n\.{3} and 3 more/,
  );
  expect(formatUnwatched(answer)).toBe('');
});

it('the CSV has a row for each check, also without a history, and no formula', () => {
  const [header, mail, shop] = checksCsv(answer).split('\n');
  expect(header).toMatch(/^name,url,verdict,since,reason,duration_seconds,day_availability,.*,year_observed_seconds$/);
  expect(mail).toBe('"mail","tcp://mail:25","up","","",0.002,,,,,,,,,');
  expect(shop).toMatch(/,"slow",.*,"'=1,3 s",0.002,1,0.012,86400,0.999999,0.012,86400,0.999999,0.012,864000$/);
});
