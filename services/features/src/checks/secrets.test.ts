import { expect, it } from 'vitest';
import { doubtsAboutCheck } from '../base/policy/check-definition.js';
import { validPolicy } from '../base/policy/policy.fixture.js';
import { type CheckTarget, parseTarget } from '../shared/probes/target.js';
import { findSecret } from './secrets.js';

const file = `
shop:
  hosts: [Shop.example, 'http://app-1:8080']
  headers: { Authorization: Bearer s3cret }
`;

async function secretFor(definition: object, text = file): ReturnType<typeof findSecret> {
  const [check] = (await validPolicy({ checks: { test: { secret: 'shop', ...definition } } })).checks;
  return findSecret(text, check!);
}

it.each([
  [{ url: 'https://shop.example/health' }, true],
  [{ url: 'http://app-1:8080/' }, true],
  [{ url: 'https://app-1:8080/', verify: false }, true],
  [{ url: 'https://other.example/' }, false],
  [{ url: 'https://shop.example.other.example/' }, false],
  [{ url: 'https://shop.example:8443/' }, false],
  [{ url: 'http://shop.example:443/' }, false],
  [{ url: 'https://shop.example/', verify: false }, false],
  [{ url: 'https://shop.example/', secret: 'other' }, false],
])('the check %j gets the secret: %s', async (definition, isAllowed) => {
  expect((await secretFor(definition)).ok).toBe(isAllowed);
});

it('a redirect to another host gets no secret', async () => {
  const secret = await secretFor({ url: 'https://shop.example/' });
  const headersFor = (url: string): unknown => secret.ok && secret.value(parseTarget(url) as CheckTarget);
  expect(headersFor('https://shop.example/login')).toEqual({ authorization: 'Bearer s3cret' });
  expect(headersFor('https://other.example/')).toBeNull();
});

it.each([
  'shop: { hosts: shop.example, headers: { Authorization: "s3cret }',
  'shop: { hosts: shop.example, headers: { Authorization s3cret } }',
  'shop: { hosts: shop.example, headers: { Authorization: "s3cret\\r\\nX: y" } }',
  'shop: { headers: { Authorization: s3cret } }',
  'shop: { hosts: shop.example, headers: { X-Token: abc,s3cret } }',
  'shop: s3cret',
])('the reason for the faulty file %j does not quote the secret', async (text) => {
  const result = await secretFor({ url: 'https://shop.example/' }, text);
  expect(result.ok).toBe(false);
  expect(JSON.stringify(result)).not.toContain('s3cret');
});

it.each([
  [{ headers: { Authorization: 'Bearer x' } }, /with "secret"/],
  [{ headers: { Host: 'other.example' }, secret: 'shop' }, /another host/],
  [{ headers: { 'X-HTTP-Method-Override': 'DELETE' } }, /cannot set/],
])('a policy with %j is rejected', async (fields, reason) => {
  await expect(validPolicy({ checks: { test: { url: 'https://shop.example/', ...fields } } })).rejects.toThrow(reason);
});

it.each([
  [{ url: 'https://shop.example/', headers: { 'X-Api-Key': 'x' } }, /use "secret"/],
  [{ url: 'dns://ns1.example' }, /dns:\/\/ns1.example\/NAME/],
])('the check %j is accepted with a doubt', async (test, doubt) => {
  const { checks } = await validPolicy({ checks: { test } });
  expect(checks.flatMap(doubtsAboutCheck)).toEqual([expect.stringMatching(doubt)]);
});
