import { expect, it } from 'vitest';
import { doubtsAboutCheck } from '../../core/policy/check-definition.ts';
import { validPolicy } from '../../core/policy/policy.fixture.ts';
import { type CheckTarget, parseTarget } from '../../platform/probes/target.ts';
import { Secrets } from './secrets.ts';

const file = `
shop:
  hosts: [Shop.example, 'http://app-1:8080']
  headers: { Authorization: Bearer s3cret }
`;

async function secretFor(definition: object, ...texts: string[]) {
  const [check] = (await validPolicy({ checks: { test: { secret: 'shop', ...definition } } })).checks;
  const secrets = new Secrets();
  for (const text of texts.length === 0 ? [file] : texts) await secrets.receive(text);
  return secrets.find(check!);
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

it.each([
  ['a syntax error in another entry', `${file}new:\n  headers:\n    X-Api-Key: @Xy7\n`, true],
  ['a mistake in the entry itself', file.replace('hosts', 'host'), true],
  ['an emptied file', '', true],
  ['the removal of the entry', '{}', false],
])('%s takes a secret from its check only if that is meant', async (_, edited, isKept) => {
  expect((await secretFor({ url: 'https://shop.example/' }, file, edited)).ok).toBe(isKept);
});

it.each([
  ['an alias without an anchor', `${file}new: *other`, 'line 5'],
  ['a fence of Markdown', '\n```yaml', 'line 2'],
  ['a missing value in JSON', '// The secrets\n{\n"new": }', 'line 3'],
  ['brackets without an end', `// The secrets\n${'['.repeat(100_000)}`, 'it'],
])('the error for %s names the line if the parser knows it', async (_, text, place) => {
  const secrets = new Secrets();
  await secrets.receive(text);
  expect(secrets.error).toMatch(new RegExp(`^${place} is no valid YAML`));
});

it('the error of the file names the line, and ends with the mistake', async () => {
  const secrets = new Secrets();
  await secrets.receive(`${file}new: @Xy7`);
  expect(secrets.error).toMatch(/^line 5 is no valid YAML/);
  await secrets.receive(`${file}new: { hosts: a }`);
  expect(secrets.error).toMatch(/^line 5: an entry has/);
  await secrets.receive(file);
  expect(secrets.error).toBeNull();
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
  's3cret:',
  'shop: { headers: { Authorization: *s3cret } }',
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
