import { expect, it } from 'vitest';
import { readBoolean, readHostPort, readLabels } from './setting-readers.ts';
import { describeIgnoredSettings, requiredSetting, readTable, setting, settingsHelp } from './settings.ts';

const table = {
  listen: setting('GATEWAY_LISTEN', '127.0.0.1:1', readHostPort, 'Where.'),
  plain: setting('PLAIN', null, readBoolean, 'How.'),
  target: requiredSetting('TARGET', readHostPort, 'Whom.'),
};
const read = (environment: Record<string, string>, args: string[] = []) =>
  readTable(table, environment, args, /^STARLING_TEST_/);

it('lists every setting with its default, but only for --help', () => {
  expect(settingsHelp(table, ['--listen', 'x'])).toBeNull();
  const help = settingsHelp(table, ['--help']);
  expect(help).toContain('  --listen, STARLING_GATEWAY_LISTEN (default: 127.0.0.1:1)\n      Where.\n');
  expect(help).toContain('  --target, STARLING_TARGET (required)\n');
});

it('prefers flags to variables, and variables to fallbacks', () => {
  expect(read({ STARLING_TARGET: '[::1]:2' }).values).toEqual({
    listen: { host: '127.0.0.1', port: 1 },
    plain: null,
    target: { host: '::1', port: 2 },
  });
  expect(
    read({ STARLING_GATEWAY_LISTEN: '127.0.0.1:2', STARLING_TARGET: '[::1]:2' }, [
      '--listen=127.0.0.1:3',
      '--target',
      '127.0.0.1:4',
      '--target',
      '127.0.0.1:5',
    ]).values,
  ).toMatchObject({ listen: { port: 3 }, target: { port: 5 } });
});

it('reports all errors, with suggestions for misspelled names', () => {
  expect(
    read({ STARLING_PLAN: 'true', STARLING_PLAIN: 'maybe', STARLING_TEST_X: '1', OTHER: '1' }, [
      '--lisen',
      '127.0.0.1:1',
      '--listen=here',
      'stray',
      '-x',
      '--target',
    ]).errors,
  ).toEqual([
    '--lisen is not a flag; did you mean --listen?',
    'unexpected argument "stray"',
    '-x is not a flag',
    '--target needs a value',
    'STARLING_PLAN is not a setting; did you mean STARLING_PLAIN?',
    '--listen: "here" is not an IP address and a port, such as 127.0.0.1:9740 or [::1]:9740',
    'STARLING_PLAIN: "maybe" is neither true nor false',
    'STARLING_TARGET must be set. Whom.',
  ]);
});

it('treats an empty variable as unset', () => {
  expect(read({ STARLING_GATEWAY_LISTEN: '', STARLING_TARGET: '' }).errors).toEqual([
    'STARLING_TARGET must be set. Whom.',
  ]);
});

it.each([
  ['quotes around a part', 'zone="a",rack=7', 'the quotes in'],
  ['a quote without its counterpart', '127.0.0.1:1"', 'the quotes in'],
  ['a line ending inside', 'a\rb', '"a\\u000db" contains invisible characters'],
])('refuses %s, in a variable and in a flag, whatever the setting accepts', (_what, text, reason) => {
  const any = { any: setting('ANY', null, (value) => ({ ok: true, value }), 'Accepts everything.') };
  const [error, ...others] = readTable(any, { STARLING_ANY: text }, [], /^$/).errors;
  expect(error).toMatch(/^STARLING_ANY: /);
  expect(error).toContain(reason);
  expect(others).toEqual([]);
  expect(readTable(any, {}, [`--any=${text}`], /^$/).errors[0]).toMatch(/^--any: /);
});

it.each([
  ['"a b"', 'the quotes in "a b" would be part of the value'],
  ["'a b'", 'the quotes in'],
  ['a b\r', '"a b\\u000d" contains invisible characters'],
  ['\ufeffa b', 'invisible characters'],
  ['a b ', 'begins or ends with a space'],
  ['a b\n', '"a b\\u000a" contains invisible characters'],
])('rejects %j in a variable and in a flag', (text, reason) => {
  const any = { any: setting('ANY', null, (value) => ({ ok: true, value }), 'Accepts everything.') };
  expect(readTable(any, { STARLING_ANY: text }, [], /^$/).errors).toEqual([expect.stringContaining(reason)]);
  expect(readTable(any, {}, [`--any=${text}`], /^$/).errors).toEqual([expect.stringContaining(reason)]);
});

it('takes a "#" in a variable as a part of the value', () => {
  const withLabels = { labels: setting('LABELS', null, readLabels, 'Which.') };
  expect(readTable(withLabels, { STARLING_LABELS: 'team=ops #oncall,zone=b' }, [], /^$/)).toEqual({
    values: { labels: { team: 'ops #oncall', zone: 'b' } },
    errors: [],
  });
});

it('accepts quotes, spaces and joined characters inside a value', () => {
  const any = { any: setting('ANY', null, (value) => ({ ok: true, value }), 'Accepts everything.') };
  for (const text of ["owner=Bob's team", 'a, b', 'family=\u{1f468}\u200d\u{1f467}'])
    expect(readTable(any, { STARLING_ANY: text }, [], /^$/)).toEqual({ values: { any: text }, errors: [] });
});

it.each(['"', "'", ' ', '\r', '\ufeff'])(
  'does not repeat a URL, which may contain a secret, beside %j',
  (character) => {
    const notify = { notify: setting('NOTIFY', null, (value) => ({ ok: true, value }), 'Accepts everything.') };
    const url = 'https://hooks.example.org/SECRET';
    for (const text of [character + url + character, `alertmanager:${url},${url}?a=SECRET${character}`]) {
      const { errors } = readTable(notify, { STARLING_NOTIFY: text }, [`--notify=${text}`, url], /^$/);
      expect(errors).toHaveLength(2);
      expect(errors.join()).toContain('https:...');
      expect(errors.join()).not.toContain('SECRET');
    }
  },
);

it('joins the values of a repeated list, and warns of any other repeated flag', () => {
  const withList = { ...table, labels: setting('LABELS', null, readLabels, 'Which.') };
  const args = ['--labels=a=1', '--labels=b=2', '--target=127.0.0.1:4', '--target=127.0.0.1:5'];
  expect(readTable(withList, {}, args, /^$/).values.labels).toEqual({ a: '1', b: '2' });
  expect(describeIgnoredSettings(withList, {}, args)).toEqual([expect.stringMatching(/^--target is given more than/)]);
});

it.each(['TARGET', 'starling_target', 'STARLNG_TARGET', 'LISTEN'])(
  'names the variable %s, but not its value',
  (name) => {
    const warnings = describeIgnoredSettings(table, { [name]: 'secret', HTTPS_PROXY: 'x', BUILD_TARGET: 'x' }, []);
    expect(warnings).toEqual([expect.stringMatching(`^The variable ${name} has no effect.* name it STARLING_\\w+$`)]);
  },
);

it('passes several lines only to a setting that reads lines', () => {
  const any = setting('ANY', null, (value) => ({ ok: true, value }), 'Accepts everything.');
  const environment = { STARLING_ANY: 'a,\r\n\nb\n' };
  expect(readTable({ any: { ...any, hasLines: true } }, environment, [], /^$/).values.any).toBe('a,\r\n\nb\n');
  expect(readTable({ any }, environment, [], /^$/).errors).toEqual([expect.stringContaining('it has several lines')]);
});
