import { expect, it } from 'vitest';
import { addCheck, removeCheck, removeRule, setRule } from './editing.ts';
import { validPolicy } from './policy.fixture.ts';
import { referencesIn } from './references.ts';
import { ruleSettingsOf } from './rule-settings.ts';

const url = 'https://shop.example';
const textOf = (result: Awaited<ReturnType<typeof addCheck>>) => (result.ok ? result.value.text : result.reason);

it.each([
  [
    '# Ours\nchecks:\n    # Data\n    db: tcp://db:1   # main\n\n# Rules\nrules: {}\n',
    `# Ours\nchecks:\n    # Data\n    db: tcp://db:1   # main\n    shop: ${url}\n\n# Rules\nrules: {}\n`,
  ],
  [
    'checks:\r\n  db:\r\n    url: tcp://db:1\r\n  # later\r\n',
    `checks:\r\n  db:\r\n    url: tcp://db:1\r\n  shop: ${url}\r\n  # later\r\n`,
  ],
  ['checks: # none\nrules: {}\n', `checks: # none\n  shop: ${url}\nrules: {}\n`],
  ['checks: { db: tcp://db:1 } # one\n', `checks: { db: tcp://db:1, shop: ${url} } # one\n`],
  [
    '{\n\t"checks": {\n\t\t"db": "tcp://db:1" // main\n\t}\n}',
    `{\n\t"checks": {\n\t\t"db": "tcp://db:1", // main\n\t\t"shop": "${url}"\n\t}\n}`,
  ],
])('a check is added to %j, and removing it restores the text', async (before, after) => {
  expect(textOf(await addCheck(await validPolicy(before), 'shop', { url }))).toBe(after);
  expect(textOf(await removeCheck(await validPolicy(after), 'shop'))).toBe(before);
});

it.each([
  ['rules:\n  cpu-busy: false # loud\n', `rules:\n  cpu-busy: false # loud\nchecks:\n  shop: ${url}\n`],
  ['{}', `{ "checks": { "shop": "${url}" } }`],
  ['{ "checks": null }', `{ "checks":  { "shop": "${url}" } }`],
])('the section is created in %j', async (before, after) => {
  expect(textOf(await addCheck(await validPolicy(before), 'shop', { url }))).toBe(after);
});

it.each(['checks:\n', '{}'])('the text of a field stays text in %j', async (before) => {
  const contains = '"a": {b}, #1 no';
  const result = await addCheck(await validPolicy(before), '1.10', { url: `${url}/?a=1,2`, contains });
  expect(result).toMatchObject({ value: { checks: [{ name: '1.10', url: `${url}/?a=1,2`, contains }] } });
});

it('the first of several checks is removed with all its lines, and the comment above it stays', async () => {
  const policy = await validPolicy('checks:\n  # Data\n  a:\n    url: tcp://a:1\n    every: 1m\n  b: tcp://b:1\n');
  expect(textOf(await removeCheck(policy, 'a'))).toBe('checks:\n  # Data\n  b: tcp://b:1\n');
});

it('an edit that cannot be made names its reason', async () => {
  const policy = await validPolicy('checks:\n  shop: &a { url: tcp://a:1 }\n  copy: *a\n');
  expect(textOf(await addCheck(policy, 'shop', { url }))).toMatch(/has a check shop already/);
  expect(textOf(await addCheck(policy, 'new', { url: 'shop.example' }))).toMatch(/^check new: "url" must be a URL/);
  expect(textOf(await removeCheck(policy, 'shob'))).toMatch(/no check shob.*did you mean shop/);
  expect(textOf(await removeCheck(policy, 'shop'))).toMatch(/there is no anchor a.*by hand/);
});

it.each([
  ['checks:\n', 'checks:\nrules:\n  cpu-busy: { above: 0.8, critical: 0.9 }\n'],
  [
    'rules:\r\n  cpu-busy:\r\n    above: 0.5 # loud\r\n    over: 1h\r\n  temperature: false\r\n',
    'rules:\r\n  cpu-busy:\r\n    above: 0.8 # loud\r\n    over: 1h\r\n    critical: 0.9\r\n  temperature: false\r\n',
  ],
  ['{ "rules": { "cpu-busy": { "above": 0.5 } } }', '{ "rules": { "cpu-busy": { "above": 0.8, "critical": 0.9 } } }'],
])('a threshold is set in %j, and the other fields stay', async (before, after) => {
  expect(textOf(await setRule(await validPolicy(before), 'cpu-busy', { above: 0.8, critical: 0.9 }))).toBe(after);
  const changed = await validPolicy(after);
  expect(ruleSettingsOf(changed.rules)[0]).toMatchObject({ name: 'cpu-busy', state: 'set', above: 0.8, critical: 0.9 });
  expect(textOf(await removeRule(changed, 'cpu-busy'))).not.toContain('cpu-busy');
});

it.each([
  ['{}', 'cpu-busy', { above: 80 }, /For 80 %, write 0\.8/],
  ['{}', 'cpu-busy', { above: -0.05 }, /-0\.05 is always crossed/],
  ['{}', 'queue', { above: 1 }, /"metric" is missing/],
  ['{}', 'a:b', { metric: 'a', above: 1 }, /the name of a rule has/],
  ['{}', 'overloaded', { metric: 'a', above: 1 }, /built-in finding/],
  ['rules: { cpu-busy: false }', 'cpu-busy', { above: 0.8 }, /switched off/],
  ['rules: { cpu-busy: &a { above: 0.5 }, swap-full: *a }', 'swap-full', { above: 0.8 }, /YAML anchor/],
])('in %j, the rule %s does not get %j', async (text, name, fields, reason) => {
  expect(await setRule(await validPolicy(text), name, fields)).toEqual({
    ok: false,
    reason: expect.stringMatching(reason),
  });
});

it.each([
  ['filesystem-full', 'checks:\n', 'checks:\nrules:\n  filesystem-full: { critical: false }\n'],
  [
    'filesystem-full',
    'rules: { filesystem-full: { critical: 0.99 } }',
    'rules: { filesystem-full: { critical: false } }',
  ],
  [
    'queue',
    'rules:\n  queue:\n    metric: a\n    critical: 2\n    above: 1\n',
    'rules:\n  queue:\n    metric: a\n    above: 1\n',
  ],
  ['cpu-busy', 'rules:\n  cpu-busy: { critical: 0.99 }\n', 'rules:\n'],
])('the critical threshold of %s is cleared in %j', async (name, before, after) => {
  expect(textOf(await setRule(await validPolicy(before), name, { critical: false }))).toBe(after);
  const rule = ruleSettingsOf((await validPolicy(after)).rules).find((known) => known.name === name);
  expect([rule?.above, rule?.critical]).toEqual([expect.any(Number), undefined]);
});

it.each([
  ['  a: { url: tcp://a:1, needs: db }\n', '  a: { url: tcp://a:1 }\n'],
  [
    '  a:\n    needs:\n    - check:db\n    - db:1\n    url: tcp://a:1\n',
    '  a:\n    needs: ["db:1"]\n    url: tcp://a:1\n',
  ],
  ['  a: &a { url: tcp://a:1, needs: [db] }\n  b: *a\n', '  a: &a { url: tcp://a:1 }\n  b: *a\n'],
  ['jobs:\n  dump: { needs: [db] } # nightly\n', 'jobs:\n  dump: { needs: [] } # nightly\n'],
])('a removed check leaves the needs in %j', async (before, after) => {
  const removed = await removeCheck(await validPolicy(`checks:\n  db: tcp://db:1\n${before}`), 'db');
  expect(removed).toMatchObject({ value: { text: `checks:\n${after}`, doubts: [] } });
});

it('the references name each entry that the removal of a check or a rule would affect', async () => {
  const policy = await validPolicy(`
checks: { db: tcp://db:1, shop: { url: tcp://shop:1, needs: [db, machine:db] } }
rules: { queue: { metric: a, above: 1 }, cpu-busy: { above: 0.5 } }
routes: { ops: { check: db } }
mutes: { loud: { rule: [queue, cpu-busy, check-slow:shop] } }`);
  expect(referencesIn(policy)).toEqual([
    { from: 'check shop', to: 'check db', isNeed: true },
    { from: 'route ops', to: 'check db', isNeed: false },
    { from: 'mute loud', to: 'rule queue', isNeed: false },
    { from: 'mute loud', to: 'check shop', isNeed: false },
  ]);
});
