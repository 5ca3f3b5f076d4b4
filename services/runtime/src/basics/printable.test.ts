import { describe, expect, it } from 'vitest';
import { distinctName, printable, printableJson } from './printable.ts';

const harmful = [
  '\n',
  '\r',
  '\t',
  '\u0000',
  '\u001b[2K',
  '\u007f',
  '\u0085',
  '\u009b1A',
  '\u200b',
  '\u202e',
  '\u2066',
  '\u2028',
  '\u2029',
  '\ufeff',
  '\ud800',
  '\u{e0041}',
  '\u3164',
  '\u034f',
];

describe('printable', () => {
  it.each(harmful.map((text) => [JSON.stringify(text), text]))('replaces the control characters in %s', (_, text) => {
    expect(printable(`a${text}b`)).toMatch(/^a\ufffd(?:\[2K|1A)?b$/);
  });

  it.each([
    ['a warning sign', 'Release 4.2 \u26a0\ufe0f'],
    ['a keycap', '1\ufe0f\u20e3'],
    ['a joined emoji with a skin tone', '\u{1f469}\u{1f3fd}\u200d\u{1f4bb}'],
    ['a joined emoji with a selector', '\u{1f3f3}\ufe0f\u200d\u{1f308}'],
    ['the flag of Wales', '\u{1f3f4}\u{e0067}\u{e0062}\u{e0077}\u{e006c}\u{e0073}\u{e007f}'],
    ['a Persian word', '\u0645\u06cc\u200c\u0631\u0648\u0645'],
    ['a Japanese name', '\u845b\u{e0100}'],
  ])('keeps %s', (_title, text) => {
    expect(printable(text)).toBe(text);
  });

  it('replaces joiners, selectors and tags that would stay invisible', () => {
    expect(printable('a\u200db\ufe0f\u26a0\ufe0f\ufe0f')).toBe('a\ufffdb\ufffd\u26a0\ufe0f\ufffd');
    expect(printable(`\u{1f3f4}${'\u{e0061}'.repeat(20)}\u{e007f}`)).toBe(`\u{1f3f4}${'\ufffd'.repeat(21)}`);
  });

  it('keeps text in any language', () => {
    for (const text of ['node-1', 'a b', '\u00c5ngstr\u00f6m', '\u0436\u6f22\u0639', '\u{1f426}', '\ufffd'])
      expect(printable(text)).toBe(text);
  });
});

describe('distinctName', () => {
  const id = '1a2b3c4d'.repeat(8);

  it('is the name alone only if it is unique and cannot look like another one', () => {
    expect(distinctName('node-1', id, true)).toBe('node-1');
    expect(distinctName('node-1', id, false)).toBe('1a2b3c4d · node-1');
    for (const name of ['node-1 ', 'n\u043ede-1', 'node-1\u00a0', '1a2b3c4d · node-1', 'node  1', ''])
      expect(distinctName(name, id, true)).toBe(`1a2b3c4d · ${name}`);
    expect(distinctName('node-\u202e1', id, true)).toBe('1a2b3c4d · node-\ufffd1');
  });

  it('has no marks that cover the text around it', () => {
    expect(distinctName(`\u0301a${'\u0301'.repeat(5)}b`, id, true)).toBe(
      `1a2b3c4d · \ufffda${'\u0301'.repeat(3)}\ufffd\ufffdb`,
    );
  });
});

describe('printableJson', () => {
  it('escapes control characters without changing the value', () => {
    const value = { name: harmful.join(''), list: ['\u{1f426}'] };
    const json = printableJson(value);
    expect(JSON.parse(json)).toEqual(value);
    expect(json.split('\n').map(printable).join('\n')).toBe(json);
  });
});
