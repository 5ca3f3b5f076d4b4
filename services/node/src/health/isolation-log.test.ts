import { createLog } from '@starling/runtime';
import { beforeEach, expect, it } from 'vitest';
import { IsolationLog } from './isolation-log.ts';

const address = '192.0.2.1:9740';
const since = '2026-12-18T14:22:05.000Z';
let lines: string[];
let cutOffSince: string | null;
let log: IsolationLog;

beforeEach(() => {
  lines = [];
  cutOffSince = since;
  log = new IsolationLog(
    createLog({ level: 'info', format: 'json' }, { write: (line) => void lines.push(line) }),
    () => cutOffSince,
  );
});

const entries = () => lines.map((line) => JSON.parse(line) as Record<string, unknown>);
const fail = (reason: string) => log.onEvent({ type: 'dial-failed', address, reason }, { monotonicMs: 0, wallMs: 0 });
const publish = (second: number) =>
  log.onEvent({ type: 'views-compared', agreeing: 1, total: 1, views: 1 }, { monotonicMs: second * 1_000, wallMs: 0 });

it('a node that is cut off warns once a minute, with the reason of the last failed dial', () => {
  fail('no answer within 4 s');
  for (const second of [0, 1, 59, 60, 61]) publish(second);
  expect(entries()).toMatchObject([
    { level: 'warn', since, address, reason: 'no answer within 4 s' },
    { level: 'warn', since, address, reason: 'no answer within 4 s' },
  ]);
});

it('a node that is not cut off does not warn about failed dials', () => {
  cutOffSince = null;
  fail('no answer');
  publish(0);
  expect(lines).toEqual([]);
});

it.each([
  [
    'refused here: TLS alert 48, certificate of an unknown authority',
    'refused here: TLS alert 48, certificate of an unknown authority',
  ],
  [
    'closed by the other side: TLS alert 48, buy my pills',
    'closed by the other side: TLS alert 48 (it rejects the certificate of this node)',
  ],
  ['closed by the other side: buy my pills', 'closed by the other side'],
])('a warning omits text of the remote side: %s', (reason, logged) => {
  fail(reason);
  publish(0);
  expect(entries()[0]).toMatchObject({ reason: logged });
});

it('a node that waits for its first peer logs the address and the reason too', () => {
  const output = createLog({ level: 'info', format: 'json' }, { write: (line) => void lines.push(line) });
  log = new IsolationLog(
    output,
    () => null,
    () => since,
  );
  fail('no answer');
  publish(0);
  expect(entries()).toMatchObject([{ since, address, reason: 'no answer' }]);
  expect(lines[0]).toContain('Waiting:');
});
