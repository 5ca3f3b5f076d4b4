import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { maxChecks } from './limits.ts';
import { readRules } from '../rules/rules-file.ts';
import { defaultRules } from '../rules/rules.ts';
import { maxPolicyBytes, packPolicy, unpackPolicy } from './packing.ts';
import { validPolicy } from './policy.fixture.ts';
import { type Policy, readPolicy, ruleSetFor } from './policy.ts';
import { maxPackedPolicyBytes } from './record.ts';

const json = `// The shop.
{
  "$schema": "policy.schema.json",
  "rules": { "filesystem-full": { "above": 0.8, "on": { "role": "db" } }, },
  "checks": {
    "shop": { "url": "https://shop.example/health", "contains": "ok", "every": "30s" }, /* and its database: */
    "database": "tcp://db-1:5432",
  },
  "history": ["queue_length"],
}`;
const yaml = `# The shop.
---
rules:
  filesystem-full:
    above: 0.8
    on: { role: db }
checks:
  shop:
    url: https://shop.example/health  # public
    contains: ok
    every: 30 seconds
  database: tcp://db-1:5432
history:
- queue_length
`;
const database = { name: 'db-1', labels: { role: 'db' } };
const meaningOf = (policy: Policy) => [policy.checks, policy.history, ruleSetFor(policy, database)];
const errorsOf = async (text: string) => {
  const read = await readPolicy(text);
  return read.ok ? read.value.errors.join('; ') : read.reason;
};

describe('the forms of a file', () => {
  it.each([
    ['YAML', yaml],
    ['YAML from a web page', yaml.replaceAll(/^ +|(?<=^ *\w+:) /gm, (spaces) => '\u00a0'.repeat(spaces.length))],
    ['JSON from Helm, which turns the key "on" into "true"', json.replace('"on"', '"true"')],
    ['JSON indented with tabs', json.replaceAll('  ', '\t')],
  ])('%s means the same as JSON with comments', async (_, text) => {
    expect(meaningOf(await validPolicy(text))).toEqual(meaningOf(await validPolicy(json)));
  });

  it('YAML keeps numbers and truth values as they were typed where a text is meant', async () => {
    const { checks } = await validPolicy(
      'checks:\n  007: { url: "http://a", contains: 1.10, on: { rack: 07, gpu: true, country: no } }',
    );
    expect(checks).toMatchObject([
      { name: '007', contains: '1.10', on: { rack: ['07'], gpu: ['true'], country: ['no'] } },
    ]);
  });

  it.each([
    'rules:\n  a: { metric: m, above: 1, where: { version: 1.10 }, except: { rack: [1e3, 2.0] } }',
    '{ "rules": { "a": { "metric": "m", "above": 1, "where": { "version": 1.10 }, "except": { "rack": [1e3, 2.0] } } } }',
  ])('a filter keeps numbers as they were typed in %j', async (text) => {
    expect(ruleSetFor(await validPolicy(text), database).rules['a']).toMatchObject({
      where: { version: ['1.10'] },
      except: { rack: ['1e3', '2.0'] },
    });
  });

  it.each([
    ['>\n      Welcome to\n      the shop\n', 'Welcome to the shop', []],
    ['|\n      Welcome\n', 'Welcome', []],
    ['"Welcome\\n"', 'Welcome\n', []],
    ['!!timestamp 2027-01-11', '2027-01-11', []],
    ['Order # The heading.', 'Order', []],
    ['Order #1', 'Order', [expect.stringMatching(/^line 4: # begins a comment/)]],
  ])('the YAML text %j is read as meant, or raises a doubt', async (typed, contains, doubts) => {
    const policy = await validPolicy(`checks:\n  a:\n    url: http://a\n    contains: ${typed}`);
    expect(policy).toMatchObject({ checks: [{ contains }], doubts });
  });

  it.each(['{ checks: { a: http://a } }', '{\n  # The shop.\n  "checks": { a: "http://a" },\n}'])(
    'the YAML %j may begin with a brace',
    async (text) => expect((await validPolicy(text)).checks).toMatchObject([{ name: 'a' }]),
  );

  it('a stored policy with U+FFFD keeps all its checks', async () => {
    const { checks } = await validPolicy(
      'checks:\n  a: { url: http://a, contains: \uFFFD }\n  b: http://b # B\uFFFDro',
    );
    expect(checks).toMatchObject([{ name: 'a', contains: '\uFFFD' }, { name: 'b' }]);
  });

  it('a section that begins with x- holds anchors', async () => {
    const { checks } = await validPolicy('x-web: &web\n  every: 5s\nchecks:\n  a: { <<: *web, url: "http://a" }');
    expect(checks).toMatchObject([{ intervalMs: 5_000 }]);
  });

  it('a mean of the exit codes of a job is doubtful', async () => {
    expect((await validPolicy('rules: { job-failed: { over: 40s } }')).hints).toEqual([
      expect.stringContaining('--failures'),
    ]);
  });

  it('YAML anchors and merge keys share fields, and the own fields win', async () => {
    const { checks } = await validPolicy(
      'checks:\n  a: &web { url: "http://a", every: 5s }\n  b: { <<: *web, url: "http://b" }',
    );
    expect(checks[1]).toMatchObject({ url: 'http://b', intervalMs: 5_000 });
  });

  it('a section whose items are commented out is empty', async () => {
    expect((await validPolicy('rules:\nchecks:\n  # shop: http://a\n')).checks).toEqual([]);
  });

  it('the example of the manual is valid, and raises no doubt', async () => {
    for (const page of ['monitor/rules', 'monitor/checks', 'monitor/machines']) {
      const manual = readFileSync(new URL(`../../../../../docs/${page}.md`, import.meta.url), 'utf8');
      const examples = [...manual.matchAll(/```yaml\n((?:#.*\n)*(?:rules|checks):[^`]*)```/g)];
      expect(examples.length).toBeGreaterThan(0);
      for (const [, example = ''] of examples)
        expect(await validPolicy(example)).toMatchObject({ doubts: [], hints: [] });
    }
  });
});

describe('errors', () => {
  it.each([
    ['', /it is empty/],
    ['# nothing\n', /it is empty/],
    ['[]', /must be an object/],
    ['{\n"checks": {\n"a": "http://a"\n"b": "http://b" } }', /^line 4: invalid JSON/],
    ['checks:\n\ta: http://a', /^line 2: invalid YAML: Tabs/],
    ['checks: {}\n---\nrules: {}', /^line 2: .*second document/],
    ['checks:\n  a: *web', /^line 2: .*no anchor web/],
    ['checks: &a\n  b: *a', /nested too deeply/],
    ['['.repeat(60_000), /nested too deeply|invalid JSON/],
    [`#${'x'.repeat(maxPolicyBytes)}`, /larger than 64 KiB/],
    ['check:\n  a: http://a', /^section check: .*did you mean checks\? \(line 1\)/],
    ['cpu-busy: false', /Rules belong in the section rules/],
    ['checks:\n  - url: http://a', /^section checks: it must be an object/],
    ['checks:\n  a: http://a\n  a: http://b', /^check a: it is given twice \(line 3\)/],
    ['checks:\n  a:\n    url: http://a\n    url: http://b', /"url" is given twice \(line 4\)/],
    ['checks:\n  a:\n    url: http://a\n    contain: ok', /did you mean contains\? \(line 4\)/],
    ['checks:\n  a:\n    every: 5s', /^check a: it needs a "url".*\(line 2\)/],
    ['checks:\n  my shop: http://a', /a name has/],
    ['checks:\n  a: shop.example', /must be a URL/],
    ['checks:\n  a: db-1:5432', /must be a URL/],
    ['checks:\n  a: file:///etc/passwd', /must be a URL/],
    ['checks:\n  a: tcp://db-1', /needs a port/],
    ['checks:\n  a: tcp://db-1:5432/shop', /takes no path/],
    ['checks:\n  a: https://admin:hunter2@a', /^(?!.*hunter2).*must not contain a password/],
    ['checks:\n  a: dns:a?type=ANY', /takes only \?type=/],
    ['checks:\n  a: dns://10.0.0.2', /needs a name to ask for/],
    ['checks:\n  a: { url: "tcp://a:1", contains: ok }', /"contains" does not apply to a tcp check/],
    ['checks:\n  a: { url: "http://a", every: 60 }', /"every": "60" is not a duration/],
    ['checks:\n  a: { url: "http://a", timeout: 5m }', /not between 10ms and 30s/],
    ['checks:\n  a: { url: "http://a", status: 2xx }', /"status" must be/],
    ['checks:\n  a: { url: "http://a", each: yes }', /"each" must be true or false/],
    ['checks:\n  a: { url: "http://a", on: db }', /"on" must give/],
    ['rules:\n  filesystem-ful: { above: 0.8 }', /^rule filesystem-ful: .*did you mean filesystem-full\? \(line 2\)/],
    ['rules:\n  cpu-busy:\n    abov: 0.8', /^rule cpu-busy: "abov" .*\(line 3\)/],
    [
      'rules:\n  queue:\n  - { metric: q, above: 1, on: { a: b } }\n  - { above: 2, on: { c: d } }',
      /"metric" is missing/,
    ],
    ['history: [a b]', /must list names of metrics/],
  ])('bad policy %# is rejected with its cause', async (text, expected) =>
    expect(await errorsOf(text)).toMatch(expected),
  );

  it('an unreadable item is skipped, and the other items stay', async () => {
    const read = await readPolicy('checks:\n  a: grpc://a:1\n  b: http://b\nrules:\n  cpu-busy: false\nlater: 1');
    expect(read).toMatchObject({ value: { checks: [{ name: 'b' }], rules: [{ name: 'cpu-busy' }] } });
    expect(read.ok && read.value.errors).toHaveLength(2);
  });

  it('a check of localhost from three places is doubtful', async () => {
    const { hints } = await validPolicy({ checks: { a: 'http://localhost', b: { url: 'http://[::1]', each: true } } });
    expect(hints).toEqual([expect.stringMatching(/^check a: localhost is a different machine/)]);
  });
});

it.each([
  ['HTTPS://Bücher.example', { protocol: 'https', host: 'xn--bcher-kva.example', port: 443, path: '/' }],
  ['tcp://[fd12::1]:5432', { protocol: 'tcp', host: 'fd12::1', port: 5432 }],
  ['tls://Mail.example:993', { protocol: 'tls', host: 'mail.example', port: 993 }],
  ['dns:shop.example', { host: '', path: 'shop.example', dnsType: 'A' }],
  ['dns://shop.example', { host: '', path: 'shop.example' }],
  ['dns://10.0.0.2/_sip._tcp.example?type=srv', { host: '10.0.0.2', port: 53, dnsType: 'SRV' }],
])('the URL %s names its target', async (url, target) => {
  expect((await validPolicy({ checks: { a: url } })).checks[0]?.target).toMatchObject(target);
});

describe('the layers of rules', () => {
  const text = `rules:
    filesystem-full:
      - { above: 0.85, critical: 0.95 }
      - { above: 0.7, on: { role: db, zone: [a, b] } }
      - { enabled: false, on: { name: build-* } }
    queue: { metric: queue_length, above: 10 }`;

  it('each node gets the changes that select it, in their order', async () => {
    const policy = await validPolicy(text);
    const ruleOf = (name: string, labels = {}) => ruleSetFor(policy, { name, labels }).rules['filesystem-full'];
    expect(ruleOf('web', { role: 'db' })).toMatchObject({ above: 0.85, critical: 0.95 });
    expect(ruleOf('db', { role: 'db', 'topology.kubernetes.io/zone': 'b' })).toMatchObject({
      above: 0.7,
      critical: 0.95,
    });
    expect(ruleOf('build-7')).toBeUndefined();
    expect(ruleSetFor(policy, database).rules['cpu-busy']).toBe(defaultRules['cpu-busy']);
  });

  it('the rules file of a node changes the rules of the policy', async () => {
    const base = ruleSetFor(await validPolicy(text), database);
    expect(readRules('{ "queue": { "above": 50 } }', base)).toMatchObject({
      value: { rules: { queue: { metric: 'queue_length', above: 50, expectsValues: true } } },
    });
    const switchedOff = readRules('{ "queue": false }', base);
    expect(switchedOff.ok && Object.keys(switchedOff.value.rules)).toEqual(Object.keys(defaultRules));
  });
});

describe('sizes', () => {
  const checksOf = (count: number) =>
    Array.from({ length: count }, (_, index) => {
      const name = ((index + 1) * 2_654_435_761).toString(36);
      return `  # Asked for by team ${index % 7}.\n  ${name}:\n    url: https://${name}.example.org/health\n    contains: ok\n`;
    }).join('');

  it('the largest number of checks fits in a signed entry with its comments, and one more is an error', async () => {
    const { text, checks } = await validPolicy(`checks:\n${checksOf(maxChecks)}`);
    expect(checks).toHaveLength(maxChecks);
    expect(packPolicy(text).length).toBeLessThan(maxPackedPolicyBytes);
    expect(unpackPolicy(packPolicy(text))).toBe(text);
    expect(await errorsOf(`checks:\n${checksOf(maxChecks + 1)}`)).toMatch(/at most 100 checks/);
  });

  it('a small entry that inflates beyond the limit is not unpacked', () => {
    expect(unpackPolicy(packPolicy('x'.repeat(maxPolicyBytes + 1)))).toBeNull();
    expect(unpackPolicy(Uint8Array.of(1, 2, 3))).toBeNull();
  });
});
