import { decodeText } from '@starling/runtime';
import { describe, expect, it } from 'vitest';
import { readRules } from './rules-file.ts';
import { defaultRules } from './rules.ts';

function read(content: string | object) {
  const result = readRules(typeof content === 'string' ? content : JSON.stringify(content));
  if (!result.ok) throw new Error(result.reason);
  return { rules: result.value.rules, doubts: [...result.value.doubts.values()].flat() };
}

describe('a file as people save it', () => {
  const clean = '{\n  "cpu-busy": false,\n  "filesystem-full": { "above": 0.8 }\n}\n';

  it.each([
    ['a byte order mark', Buffer.from(`\ufeff${clean}`)],
    ['UTF-16 with CRLF', Buffer.from(`\ufeff${clean.replaceAll('\n', '\r\n')}`, 'utf16le')],
    ['comments', Buffer.from(`// ours\n${clean.replace('false,', 'false, /* builds */')}`)],
    ['trailing commas', Buffer.from(clean.replace('0.8 }', '0.8, },'))],
    ['no-break spaces', Buffer.from(clean.replaceAll(' ', '\u00a0'))],
  ])('gives the same rules with %s', (_what, bytes) => {
    expect(read(decodeText(bytes, 'rules.json'))).toEqual(read(clean));
    expect(read(clean).rules['filesystem-full']?.above).toBe(0.8);
  });

  it.each([
    ['{\n"cpu-busy": false\n"temperature": false }', 'line 3: invalid JSON: comma expected'],
    ["{\n'cpu-busy': false }", 'Use plain double quotes'],
    ['{\n# ours\n}', 'line 2: invalid JSON: invalid symbol at #. A comment begins with //'],
    ['{\n"cpu-busy": {\n"Above": 1 } }', 'cpu-busy: "Above" is not one of metric, measure, above'],
    [
      '{\n"cpu-busy": {\n"above": "80%" } }',
      'such as 0.8 for 80 %, a size, such as "10GB", or a duration, such as "25h" (line 3)',
    ],
    ['{ "Filesystem_Full": { "above": 0.8 } }', '"metric" is missing; did you mean filesystem-full?'],
    ['{ "cpu-busy": { "constructor": 1 } }', '"constructor" is not one of'],
    ['{ "cpu-busy": { "except": {} } }', '"except" must be an object'],
    ['', 'it must be a JSON object'],
  ])('is rejected with the cause: %j', (text, reason) => {
    expect(() => read(text)).toThrow(reason);
  });
});

describe('a doubtful rule', () => {
  it.each([
    ['filesystem-full', { above: 80 }, 'For 80 %, write 0.8. The default 0.9 applies'],
    ['inodes-used', { critical: 99.5 }, 'For 99.5 %, write 0.995. The default 0.97 applies'],
    ['memory-pressure', { above: 20 }, 'For 20 %, write 0.2. The default 0.2 applies'],
    ['filesystem-filling', { above: 95 }, 'For 95 %, write 0.95. The default 1 applies'],
    ['cpu-busy', { above: 1 }, 'is never crossed, since no value is above 1. The default 0.95 applies'],
    ['source-failed', { above: 1 }, 'is never crossed'],
  ] as const)('leaves the default %s in force with %j', (name, change, doubt) => {
    const { rules, doubts } = read({ [name]: change });
    expect(doubts).toEqual([expect.stringContaining(doubt)]);
    expect(rules[name]).toMatchObject(defaultRules[name] as object);
  });

  it.each([
    [{ metric: 'system.memory.utilization', above: 90 }, 'write 0.9'],
    [{ metric: 'cache_hit_ratio', below: 80 }, 'write 0.8'],
    [{ metric: 'web_up', below: 0 }, 'no value is below 0'],
    [{ metric: 'orders_total', below: 0 }, 'no value is below 0'],
    [{ metric: 'queue', above: 100, critical: 10 }, '"critical": 10 has no effect until the value is above 100'],
    [{ metric: 'job_timestamp_seconds', above: 90_000 }, 'add "measure": "age"'],
  ])('is reported: %j', (rule, doubt) => {
    expect(read({ mine: rule }).doubts).toEqual([expect.stringContaining(doubt)]);
  });

  it.each([
    { metric: 'compression_ratio', below: 1.5 },
    { metric: 'gpu_utilization', above: 90 },
    { metric: 'http.server.duration', above: 5 },
    { metric: 'freezer_celsius', below: -30, critical: -40 },
    { metric: 'system.memory.utilization', above: 0 },
    { metric: 'job_timestamp_seconds', measure: 'age', above: '25h' },
  ])('is not %j', (rule) => expect(read({ mine: rule }).doubts).toEqual([]));

  it('is one that is given twice, of which the last counts', () => {
    const { rules, doubts } = read(
      '{\n"a": { "metric": "x", "above": 1 },\n"a": { "metric": "y", "above": 1, "above": 2 } }',
    );
    expect(rules['a']).toMatchObject({ metric: 'y', above: 2 });
    expect(doubts).toEqual([
      'it is given twice, in lines 2 and 3. Only the last counts',
      '"above" is given twice, in lines 3 and 3. Only the last counts',
    ]);
  });

  it('is one that reverses a default rule, whose critical value it does not inherit', () => {
    const { rules, doubts } = read({ 'filesystem-full': { below: 0.1 } });
    expect(doubts).toEqual([expect.stringContaining('reverses the default rule')]);
    expect(rules['filesystem-full']?.critical).toBeUndefined();
  });
});
