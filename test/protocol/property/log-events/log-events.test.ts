/** Records in the formats of real programs: the quotation explains the fault, and has nothing that is private. */
import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { isCommonWord } from '../../../../services/monitor/src/platform/foreign-text/vocabulary.ts';
import { repetitions } from '../../../support/repetitions.ts';
import { judgeEvent, type LogEvent, scoreEvents } from './score.ts';

/** The events are made up and model-labelled. */
function eventsOf(name: string): LogEvent[] {
  return JSON.parse(readFileSync(new URL(`./${name}.json`, import.meta.url), 'utf8')) as LogEvent[];
}

it('each known event is judged and quoted as its labels say', async () => {
  expect((await scoreEvents(eventsOf('known-events'))).misses).toEqual([]);
});

/** A model wrote and labelled this set. The reader has been adapted to the set, so its score is not blind. */
it('the second set of events keeps its score', async () => {
  const score = await scoreEvents(eventsOf('second-events'));
  expect(score.passedDetails, score.misses.join('\n')).toBe(0);
  expect(score.explained, score.misses.join('\n')).toBeGreaterThanOrEqual(94);
  expect(score.harmlessAsErrors).toBeLessThanOrEqual(1);
});

/** Each `§` is a place at which a program writes a value. `¶` is such a place inside quotation marks, for a value with spaces. */
const records = [
  '{"level":"error","msg":"login failed","user":"¶","body":{"pw":"¶","message":"¶"},"tags":["¶"]}',
  '{"level":50,"err":{"type":"Error","message":"login failed for §","config":{"auth":"¶"}},"req":{"url":"/§"}}',
  '{"@t":"2027-01-05T10:00:01Z","@l":"Error","@mt":"login failed for {User}","User":"¶"}',
  'time=2027-01-05T10:00:01Z level=error msg="login failed" user=§ note="¶" err="bad password \\"§\\""',
  'E0105 10:00:01.123456       1 auth.go:12] "login failed" err="denied" user="¶"',
  '2027-01-05T10:00:01Z ERR login failed user=§ note="¶"',
  '2027-01-05T10:00:01.123Z\tERROR\tauth/login.go:12\tlogin failed\t{"user": "¶"}',
  'Jan  5 10:00:01 web-1 sshd[811]: login failed for invalid user § from 203.0.113.9 port 51234',
  'Jan  5 10:00:01 web-1 postfix/smtp[811]: warning: login failed: to=<§@mail.example>, from=§@mail.example',
  '2027/01/05 10:00:01 [error] 811#811: *7 login failed, client: 203.0.113.9, server: _, request: "GET /§?q=§ HTTP/1.1"',
  '[Tue Jan 05 10:00:01 2027] [auth:error] [pid 811] AH01617: user §: login failed for "/§", referer: https://a.example/§',
  '2027-01-05 10:00:01 UTC [811] §@shop ERROR:  login failed near "¶"\n2027-01-05 10:00:01 UTC [811] STATEMENT:  SET a = \'¶\'',
  "2027-01-05 10:00:01 812 [Warning] login failed for user '¶'@'10.0.0.7' (using password: YES)",
  "Traceback (most recent call last):\n  File \"a.py\", line 1\n    login('¶')\nValueError: login failed: ['¶', {'a': '¶'}]",
  "sqlalchemy.exc.DataError: login failed\n[SQL: SELECT '¶']\n[parameters: ('¶',)]",
  '10:00:01.123 [§] ERROR a.b.Login - login failed\njava.lang.IllegalStateException: login failed for jdbc:mysql://a:§@db/b?password=§\n\tat a.b.C.d(C.java:1)',
  "[05-Jan-2027 10:00:01 UTC] PHP Fatal error:  Uncaught Exception: login failed with token § in /a.php:1\nStack trace:\n#0 /a.php(1): login('¶')",
  'production.ERROR: login failed (Connection: mysql, SQL: update `users` set `name` = ¶)',
  'NoMethodError (login failed for #<User id: 7, name: "¶">):',
  'panic: login failed: parsing "¶": invalid syntax\n\ngoroutine 1 [running]:\nmain.login({0x1, §})',
  "fail: Shop.Login[1]\n      login failed: Server=db;User Id=§;Password=§\n      System.Exception: login failed: '¶'",
  "Error: login failed: password is §\n    at login (/a.js:1:1) {\n  input: '¶'\n}",
  'ERROR login failed: Command failed: mysql -u § --password § -p§',
  'ERROR login failed, Authorization: Bearer §',
];
const letters = (pattern: RegExp): fc.Arbitrary<string> => fc.stringMatching(pattern, { size: 'medium' });
/** A common word of error messages passes even as a password, which the threat model says. */
const secret = fc
  .oneof(
    letters(/^([bdfgklmnprstvz][aeiou]){4,6}$/),
    letters(/^[A-Z]([bdfgklmnprstvz][aeiou]){4}[0-9]{0,4}[!#%*+]?$/),
    letters(/^[A-Za-z0-9_-]{12,40}$/),
    letters(/^[0-9a-f]{16,32}$/),
    letters(/^[1-9][0-9]{5,15}$/),
    letters(/^([bdfgklmnprstvz][aeiou]){3}[._-]([bdfgklmnprstvz][aeiou]){3}$/),
  )
  .filter((value) => !isCommonWord(value));

it.each(records)('no secret comes out of the record %j', async (record) => {
  const property = fc.property(secret, secret, async (first, second) => {
    const text = record.replaceAll('§', first).replaceAll('¶', `${first} is down ${second}`);
    const event = { format: '', text, isError: true, mustContain: ['login failed'] };
    const { passedDetails, missingWords } = await judgeEvent({ ...event, mustNotContain: [first, second, 'is down'] });
    expect([...passedDetails, ...missingWords]).toEqual([]);
  });
  await fc.assert(property, { numRuns: repetitions(120) });
});

it('no text can close its quotation, mention a channel or carry a link', async () => {
  const pieces = [
    '"',
    "'",
    '`',
    '“',
    ' ',
    ' ',
    '@channel',
    '@',
    '<!here>',
    '<',
    '>',
    'https://',
    'a.example',
    'www.',
    '.com',
  ];
  const words = ['column ', 'error', 'disk', '[', '](', ')', ': ', '=', '\\', '\u202e', '\r', '/'];
  const text = fc.array(fc.constantFrom(...pieces, ...words), { maxLength: 12, size: 'max' });
  const property = fc.property(text, async (parts) => {
    const { quotations } = await judgeEvent({ format: '', text: `ERROR it failed ${parts.join('')}`, isError: true });
    expect(quotations.join(' ')).not.toMatch(/["`“@<\u202e\r]|:\/\/|\]\(|\w\.(?:com|example)\b/);
  });
  await fc.assert(property, { numRuns: repetitions(2_000) });
});
