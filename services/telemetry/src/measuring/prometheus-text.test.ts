import { describe, expect, it } from 'vitest';
import { parsePrometheusText, PrometheusParser } from './prometheus-text.ts';

const parse = (text: string, ...selected: string[]) =>
  [...parsePrometheusText(text, (name) => selected.length === 0 || selected.includes(name))].filter(
    (result) => result !== null,
  );
const series = (text: string, ...selected: string[]) =>
  parse(text, ...selected).map((result) =>
    'reason' in result ? result.reason : [result.name, result.type, result.value],
  );

describe('parsePrometheusText', () => {
  it('accepts a line with only a name and a number', () => {
    expect(parse('backup_age_seconds 12\n')).toEqual([
      {
        name: 'backup_age_seconds',
        labels: {},
        type: 'gauge',
        family: { name: 'backup_age_seconds', type: 'untyped' },
        value: 12,
        line: 1,
      },
    ]);
  });

  it('reads labels with escapes, and the timestamp', () => {
    const [result] = parse('a{path="C:\\\\x",text="say \\"}\\"\\n",} +1.5e3 1700000000000\n');
    expect(result).toMatchObject({ labels: { path: 'C:\\x', text: 'say "}"\n' }, value: 1_500, timestamp: 1.7e12 });
  });

  it('recognizes counters by their type, or by their name', () => {
    expect(series('# TYPE jobs counter\njobs 1\norders_total 2\n# TYPE old_total gauge\nold_total 3\n')).toEqual([
      ['jobs', 'counter', 1],
      ['orders_total', 'counter', 2],
      ['old_total', 'gauge', 3],
    ]);
  });

  it('returns all series of histograms and summaries', () => {
    const text =
      '# HELP t Time\n# TYPE t histogram\nt_bucket{le="1"} 1\nt_bucket{le="+Inf"} 2\nt_sum 3\nt_count 2\n' +
      '# TYPE s summary\ns{quantile="0.5"} 1\ns_sum 9\ns_count 4\n';
    const expected = [
      ['t_bucket', 'counter', 1],
      ['t_bucket', 'counter', 2],
      ['t_sum', 'counter', 3],
      ['t_count', 'counter', 2],
      ['s', 'gauge', 1],
      ['s_sum', 'counter', 9],
      ['s_count', 'counter', 4],
    ];
    expect(series(text)).toEqual(expected);
    expect(series(text, 't', 's_count')).toEqual([...expected.slice(0, 4), ...expected.slice(6)]);
  });

  it('rejects a bucket or a quantile without its bound', () => {
    expect(series('# TYPE t histogram\nt_bucket{le="x"} 1\nt 1\n# TYPE s summary\ns 1\n')).toEqual([
      'a bucket needs a number in the label le',
      'the series of a histogram must end with _bucket, _sum or _count',
      'a quantile needs a number in the label quantile',
    ]);
  });

  it.each([
    ['    # TYPE a gauge\n\ta 12  ', { name: 'a', value: 12 }],
    ['a { b = "1" , } 2', { labels: { b: '1' }, value: 2 }],
    ['a{} 2 0', { labels: {}, value: 2 }],
    ['a{b="\\x"} 1', { labels: { b: '\\x' } }],
    ['#\u00A0TYPE\u00A0a\u00A0counter\na 3', { type: 'counter' }],
    ['a nan', { value: Number.NaN }],
    ['a -infinity', { value: -Infinity }],
    ['{"my.metric", "my.label"="x"} 3', { name: 'my.metric', labels: { 'my.label': 'x' }, value: 3 }],
    ['# TYPE "my.metric" counter\n{"my.metric"} 3', { name: 'my.metric', type: 'counter' }],
    ['# TYPE a counter\n# TYPE a counter\na 3', { type: 'counter' }],
    ['# TYPE a unknown\na{b="#"} 3 1700000000.5 # {trace="}"} 1\n# EOF', { labels: { b: '#' }, value: 3 }],
    [`# HELP a ${'x'.repeat(20_000)}\na 3`, { value: 3 }],
  ])('accepts the form %#', (text, expected) => {
    expect(parse(`${text}\n`)).toMatchObject([expected]);
  });

  it('drops empty labels', () => {
    expect(parse('a{b="",c="d"} 1\n')).toEqual([expect.objectContaining({ labels: { c: 'd' } })]);
  });

  it('ignores what is wrong with metrics that are not selected', () => {
    expect(series(`# TYPE b banana\nb{c="${'x'.repeat(20_000)}"} x\na 1\n`, 'a')).toEqual([['a', 'gauge', 1]]);
  });

  it('gives the same result for a text that arrives in parts', () => {
    const text = '# TYPE a counter\r\na{b="ü"} 12\r\nbad\nd 3\n';
    const parser = new PrometheusParser(() => true);
    expect(
      [...Buffer.from(text)]
        .flatMap((byte) => [...parser.write(Uint8Array.of(byte))])
        .filter((result) => result !== null),
    ).toEqual(parse(text));
  });

  it('serves a valid U+FFFD, and rejects only the line that has an invalid byte', () => {
    const bytes = Buffer.concat([
      Buffer.from('board_info{version="\uFFFD1"} 1\n'),
      Buffer.from('# HELP a Größe\na{b="ü"} 1\nc 2\n', 'latin1'),
    ]);
    expect([...new PrometheusParser(() => true).write(bytes)]).toMatchObject([
      { name: 'board_info', labels: { version: '\uFFFD1' } },
      null,
      { line: 3, reason: 'the line is not valid UTF-8' },
      { name: 'c', value: 2 },
    ]);
  });

  it('accepts NaN and infinity', () => {
    expect(series('a NaN\nb +Inf\nc -Inf\n').map((result) => result[2])).toEqual([Number.NaN, Infinity, -Infinity]);
  });

  it.each([
    ['a', 'the value is missing'],
    ['a{b="c"} ', 'the value is missing'],
    ['a 12,5', 'comma'],
    ['a 1 kg', 'a number'],
    ['a 1 2 3', 'a number'],
    ['a 0x10', 'a number'],
    ['a{b="c" 1', 'a number'],
    ['a} 1', 'a number'],
    ['a-1', 'a number'],
    ['1a 1', 'name of a metric'],
    ['a{b=c} 1', 'label'],
    ['a{b="c",b="d"} 1', 'label'],
    ['a\0 \x001\0', 'UTF-8'],
    [`a{b="${'x'.repeat(20_000)}"} 1`, 'longer than'],
    ['# TYPE good banana', 'TYPE'],
    ['# TYPE before counter', 'TYPE'],
  ])('rejects only the line %j', (line, reason) => {
    const results = parse(`before 1\n${line}\ngood 2\n`);
    expect(results).toMatchObject([
      { name: 'before' },
      { line: 2, reason: expect.stringContaining(reason) },
      { name: 'good' },
    ]);
  });

  it('takes linear time for a line that does not match', () => {
    // In quadratic time, this would exceed the time limit of a test.
    const line = `a{${'}'.repeat(2_000)}${'1'.repeat(2_000)} x\n`;
    expect(parse(line.repeat(2_000))).toHaveLength(2_000);
  });

  it('rejects a last line without a line feed, which may be incomplete', () => {
    expect(parse('a 1\nb 12')).toMatchObject([
      { name: 'a' },
      { line: 2, reason: expect.stringContaining('incomplete') },
    ]);
  });
});
