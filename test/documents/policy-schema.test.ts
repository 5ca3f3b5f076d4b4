/** The policy's schema and parts of the chart's schema are generated, and agree with the node's readers. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { policySchema, readPolicy } from '@starling/monitor/policy';
import { format, resolveConfig } from 'prettier';
import { expect, it } from 'vitest';
import { policySections } from '../../services/monitor/src/core/policy/policy.ts';
import { addressListPattern } from '../../services/monitor/src/alerting/notifications/addresses.ts';
import { contractError } from '../support/contract-check.ts';

it('docs/policy.schema.json is what the code generates', () => {
  const path = join(import.meta.dirname, '..', '..', 'docs', 'policy.schema.json');
  const text = `${JSON.stringify(policySchema(), null, 2)}\n`;
  if (process.env['STARLING_WRITE_DOCUMENTS'] === '1') writeFileSync(path, text);
  expect(JSON.parse(readFileSync(path, 'utf8')), 'run npm run docs').toEqual(JSON.parse(text));
});

it("the chart's schema has the node's policy sections and address pattern", async () => {
  const path = join(import.meta.dirname, '..', '..', 'charts', 'starling', 'values.schema.json');
  const schema = JSON.parse(readFileSync(path, 'utf8'));
  // The items of a section are left to the node. Helm reads the key `on` as `true`, so their schema would refuse them.
  schema.properties.policy = {
    type: ['object', 'string'],
    additionalProperties: false,
    properties: Object.fromEntries(['$schema', ...Object.keys(policySections)].map((name) => [name, {}])),
    patternProperties: { '^x-': {} },
  };
  schema.properties.node.properties.notify.properties.addresses.items.pattern = addressListPattern;
  if (process.env['STARLING_WRITE_DOCUMENTS'] === '1')
    writeFileSync(
      path,
      await format(JSON.stringify(schema, null, 2), { ...(await resolveConfig(path)), filepath: path }),
    );
  expect(JSON.parse(readFileSync(path, 'utf8')), 'run npm run docs').toEqual(schema);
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
