import { describe, expect, it } from 'vitest';
import { compose, kubernetes, sites } from './foreign-stacks.ts';
import type { Extent } from './harm.ts';
import { judge, type Judgement, readStatements } from './judge.ts';
import { type CaseResult, describeGroups, describeScore } from './score.ts';
import type { Stack } from './stack.ts';

/** Judges these messages, which arrive a second apart, for a case on site 1. */
function judgeCase(stack: Stack, name: string, ...texts: string[]): Judgement {
  const found = stack.groupsIn('default')[0]?.cases.find((each) => each.name === name);
  if (found === undefined) throw new Error(`There is no case ${name}.`);
  return judge(readStatements(texts.map((text, index) => ({ atMs: 1_000 * index, text }))), found.expectationAt(1));
}

const siteDown = 'Critical: site-1: down from 3 of 3 places: HTTP status 500, since 14:20 UTC';
const databaseDown = 'Critical: mariadb on db-1 is down: port 3306 has stopped listening, since 14:20 UTC';
const nginxWaits = 'Critical: web-1: nginx (port 443) keeps its clients waiting (up to 77 s)';
const requestsTo = 'Warning: requests to blog on web-1';
const requestsFail = `${requestsTo} are failing: 18 % with a server error (83 of 455; usually 0.2 %)`;
const affected = '\nProbably affected: site-1';

describe('the verdict about a fault', () => {
  it.each([
    ['the cause lists the site', [databaseDown + affected], 'right cause'],
    ['the cause follows the symptom', [siteDown, databaseDown + affected], 'right cause'],
    ['only the cause is told, as without checks', [databaseDown], 'right cause'],
    ['a client cannot reach the cause', ['Critical: web-1 cannot reach port 3306 on db-1'], 'right cause'],
    [
      'the cause was killed',
      [`Critical: mariadb on db-1 was killed (signal 9) at 14:20 UTC${affected}`],
      'right cause',
    ],
    ['the cause has exited', [`Critical: mariadb on db-1 failed (exit code 7) at 14:20 UTC${affected}`], 'right cause'],
    ['the check is told in a sentence', ['Critical: site-1 is down: HTTP status 500, since 14:20 UTC'], 'no cause'],
    [
      'another service is blamed in a sentence',
      [`Critical: nginx on web-1 keeps its clients waiting (up to 2 min 19 s), since 14:20 UTC${affected}`],
      'wrong cause',
    ],
    ['only the real requests are told', [requestsFail], 'no cause'],
    [
      'the requests are told with their cause',
      [`${requestsTo} are failing, because mariadb on db-1 is down`],
      'right cause',
    ],
    [
      'the cause lists the requests',
      [requestsFail, `${databaseDown}\nAffected: requests to blog on web-1`],
      'right cause',
    ],
    ['only a named site is told', ['Critical: the site site-1 on web-1 is down: HTTP status 500'], 'no cause'],
    ['only the check is told', [`${siteDown}\nNo sign of a fault: mariadb on db-1`], 'no cause'],
    [
      'only the entrance is told',
      ['Critical: web-1: the entrance web-1:443/wiki/ is down: HTTP status 500'],
      'no cause',
    ],
    ['the cause is only a change before', [`${siteDown}; just before: mariadb on db-1 stopped`], 'no cause'],
    ['the cause and the site are unrelated incidents', [`${databaseDown}\n${siteDown}`], 'no cause'],
    ['the cause lists only its own port', [siteDown, `${databaseDown}\nAffected: port 3306 on db-1`], 'no cause'],
    ['another service is blamed', [nginxWaits + affected], 'wrong cause'],
    ['a wrong cause is corrected later', [nginxWaits + affected, databaseDown + affected], 'wrong cause'],
    ['only a quotation names the cause', ['Critical: web-1: nginx logs new errors: "mariadb"'], 'wrong cause'],
    ['the cause is said to be a client', ['Critical: mariadb on db-1 cannot reach port 53'], 'wrong cause'],
    ['the database of another site is blamed', [databaseDown.replace('db-1', 'db-12') + affected], 'wrong cause'],
    ['only another site is told', [siteDown.replace('site-1', 'site-12')], 'no message'],
    ['only an end is told', ['Resolved: mariadb on db-1 works again'], 'no message'],
  ])('is judged when %s', (_title, texts, verdict) => {
    expect(judgeCase(sites, 'db-bad-config', ...texts).verdict).toBe(verdict);
  });

  const waits = 'mariadb on db-1 keeps its clients waiting';
  it.each([
    ['a cause', ['Critical: site-1 is down, probably because mariadb on db-1 is down'], [true, true, false]],
    ['a wrong cause', ['Critical: site-1 is down, because nginx on web-1 was killed'], [false, false, true]],
    ['the first lead', [`${siteDown}\n1. ${waits}`], [true, true, false]],
    ['its change', [`${siteDown}\n1. Changed just before, on db-1: mariadb.service was reloaded`], [true, true, false]],
    [
      'the second lead',
      [`${siteDown}\n1. nginx on web-1 waits for mariadb on db-1\n2. ${waits}`],
      [false, true, false],
    ],
    [
      'a later lead',
      [`${siteDown}\n1. nginx on web-1 logs new errors`, `${siteDown}\n1. ${waits}`],
      [false, true, false],
    ],
    ['a quotation', [`${siteDown}\n1. nginx on web-1 logs new errors: "mariadb on db-1"`], [false, false, false]],
  ])('has the figures "first", "among three" and "false" for %s', (_title, texts, figures) => {
    const { isFirst, isAmongThree, isFalse } = judgeCase(sites, 'db-bad-config', ...texts);
    expect([isFirst, isAmongThree, isFalse]).toEqual(figures);
  });

  it('gives each problem of a message its own victims', () => {
    const text = `${databaseDown}${affected}\nCritical: web-2: nginx is frozen\nAffected: site-2`;
    expect(judgeCase(sites, 'db-stopped', text)).toMatchObject({ verdict: 'right cause', linksCauseToSite: true });
  });

  it('has the times, the useful line and a false recovery', () => {
    const line = '\nError in its log: "unknown variable"';
    const texts = [siteDown, databaseDown + affected + line, 'Resolved: mariadb on db-1 works again'];
    const expected = { firstAlertAtMs: 0, rightCauseAtMs: 1_000, quotesLine: true, claimsRecovery: true };
    expect(judgeCase(sites, 'db-bad-config', ...texts)).toMatchObject(expected);
    expect(judgeCase(sites, 'db-bad-config', siteDown)).toMatchObject({ quotesLine: false, claimsRecovery: false });
  });

  it('takes a failing check for a symptom, also if its reason names the cause', () => {
    const text = 'Critical: site-1: down from 2 of 2 places: port 8001 refuses connections';
    expect(judgeCase(compose, 'port-conflict', text).verdict).toBe('no cause');
  });

  it.each([
    ['Critical: blog-1/wordpress: the webhook images.policy.test does not answer', 'right cause'],
    ['Critical: blog-1/wordpress is down: the webhook images.policy.test does not answer', 'right cause'],
    ['Critical: blog-1/wordpress has no pod\nAffected: site-1', 'no cause'],
    ['Critical: Kubernetes cannot start pods: a webhook does not answer\nAffected: site-1', 'wrong cause'],
  ])('tells a true but incomplete headline from a false headline: %s', (text, verdict) => {
    expect(judgeCase(kubernetes, 'webhook', text).verdict).toBe(verdict);
  });
});

it('an ordinary act is silent only if no message names its site', () => {
  expect(judgeCase(compose, 'deployment', 'Warning: blog10/db on host-2 is unhealthy').verdict).toBe('silent');
  expect(judgeCase(compose, 'deployment', 'Began and ended: blog1/app on host-1 is down').verdict).toBe('false alarm');
});

function result(name: string, texts: string[], isStaged = true, extent: Extent = 'total'): CaseResult {
  const harm = { extent, visits: 10, failedVisits: 0, slowVisits: 0, isFrontPageDown: false };
  return { ...judgeCase(sites, name, ...texts), name, isStaged, site: 1, fromMs: 0, harm };
}

it('each fault counts in its group, or else by the extent of its harm', () => {
  const cases: CaseResult[] = [
    result('db-stopped', [databaseDown]),
    result('db-lock', [nginxWaits]),
    result('db-lock', [requestsFail], true, 'partial'),
    { ...result('db-lock', []), group: 'partial' },
    { ...result('db-lock', [databaseDown], true, 'none'), group: 'background' },
    { ...result('db-bind', []), group: 'before-router' },
    { ...result('db-bind', [], false), group: 'before-router' },
    result('db-frozen', [], true, 'none'),
    result('blog-maintenance', [siteDown], true, 'partial'),
  ];
  expect(describeGroups([{ cases, whileHealthy: [], aboutNoSite: [], loads: [] }])).toEqual([
    'total: 2 of 2 told, 1 first, 1 false',
    'partial: 1 of 2 told, 0 first, 0 false',
    'background: 1 of 1 told, 1 first, 0 false',
    'before-router: 0 of 1 told, 0 first, 0 false',
    'no visitor harmed: 0 of 1 told, 0 first, 0 false',
  ]);
});

it('the score leaves out a case that was not staged, and counts the control among the other alerts', () => {
  const cases = [
    result('db-stopped', [databaseDown]),
    result('db-lock', [nginxWaits]),
    result('db-frozen', []),
    result('db-bind', [], false),
    result('blog-maintenance', [siteDown]),
    result('wiki-maintenance', []),
    result('healthy', [siteDown]),
  ];
  expect(describeScore([{ cases, whileHealthy: [], aboutNoSite: [], loads: [2, 4] }])).toBe(
    '3 faults: 1 right cause, 0 no cause, 1 wrong cause, 1 no message; 1 first, 1 among three, 1 false; 1 of 2 ordinary acts sent a message; ' +
      '1 other alerts; 1 not staged; load 3.0, at most 4.0',
  );
});
