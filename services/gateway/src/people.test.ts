import { formatPerson, personHeader } from '@starling/contract';
import { expect, it } from 'vitest';
import { personReader, readAddressRanges } from './people.ts';

const personOf = personReader({ userHeader: 'Remote-User', trustedProxies: ['10.0.0.0/24', '::1'] });
const utf8 = Buffer.from('Jürgen').toString('latin1');
const typed = { name: 'Kim & 😀', source: 'browser' } as const;

it.each([
  ['10.0.0.7', [utf8], formatPerson(typed), { name: 'Jürgen', source: 'proxy' }],
  ['::ffff:10.0.0.7', ['kim'], undefined, { name: 'kim', source: 'proxy' }],
  ['::1', ['x'.repeat(500)], undefined, { name: 'x'.repeat(64), source: 'proxy' }],
  ['10.0.1.7', ['kim'], formatPerson(typed), typed],
  ['10.0.0.7', ['boss', 'kim'], undefined, undefined],
  ['10.0.0.7', [''], undefined, undefined],
  ['10.0.0.7', [], 'proxy boss', undefined],
])('a request from %s with the users %j and the statement %s is by %j', (remoteAddress, users, stated, person) => {
  const raw = { socket: { remoteAddress }, headersDistinct: { 'remote-user': users } };
  expect(personOf({ headers: { [personHeader]: stated }, raw } as never)).toEqual(person);
});

it.each(['proxy.example', '10.0.0.0/33', '0.0.0.0/0', '10.0.0.1/'])('%s is rejected as a trusted proxy', (range) => {
  expect(readAddressRanges(`::1,${range}`)).toMatchObject({ ok: false, reason: expect.stringContaining(range) });
});
