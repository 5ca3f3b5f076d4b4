/** docs/policy.schema.json is generated, and agrees with the reader of policies. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { policySchema, readPolicy } from '@starling/features/policy';
import { expect, it } from 'vitest';
import { contractError } from '../support/contract-check.js';

it('docs/policy.schema.json is what the code generates', () => {
  const path = join(import.meta.dirname, '..', '..', 'docs', 'policy.schema.json');
  const text = `${JSON.stringify(policySchema(), null, 2)}\n`;
  if (process.env['STARLING_WRITE_DOCUMENTS'] === '1') writeFileSync(path, text);
  expect(JSON.parse(readFileSync(path, 'utf8')), 'run npm run docs').toEqual(JSON.parse(text));
});

it.each<[object, boolean]>([
  [{ $schema: 'policy.schema.json', rules: null, history: ['queue_length'] }, true],
  [
    { checks: { a: 'dns:a', 'b.1': { url: 'https://a', status: [200, 401], on: { rack: [1, 'b*'] }, each: true } } },
    true,
  ],
  [{ rules: { 'cpu-busy': false, temperature: [{ above: 70 }, { enabled: false, on: { role: 'db' } }] } }, true],
  [{ check: {} }, false],
  [{ checks: { 'my shop': 'http://a' } }, false],
  [{ checks: { a: 'ftp://a' } }, false],
  [{ checks: { a: { url: 'http://a', interval: '5s' } } }, false],
  [{ checks: { a: { url: 'http://a', every: 5 } } }, false],
  [{ rules: { 'cpu-busy': true } }, false],
  [{ rules: { 'cpu-busy': { measure: 'median' } } }, false],
])('the schema and the reader agree about %j', async (policy, isValid) => {
  const read = await readPolicy(JSON.stringify(policy));
  expect([contractError(policySchema(), policy) === null, read.ok && read.value.errors.length === 0]).toEqual([
    isValid,
    isValid,
  ]);
});

it('the schema has every field that a rule can have', async () => {
  const read = await readPolicy('{ "rules": { "cpu-busy": { "unknown": 1 } } }');
  const fields =
    /is not one of ([a-z, ]+)/i
      .exec(read.ok ? read.value.errors.join() : '')?.[1]
      ?.trim()
      .split(', ') ?? [];
  expect(fields.length).toBeGreaterThan(8);
  expect(fields.filter((field) => !JSON.stringify(policySchema()).includes(`"${field}":{`))).toEqual([]);
});
