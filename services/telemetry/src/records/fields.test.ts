import { describe, expect, it } from 'vitest';
import { codecOf, field } from './fields.ts';

const itemOf = (states: readonly string[]) => field.object({ state: field.oneOf(states), name: field.text(4) });
const codec = codecOf(field.list(itemOf(['up', 'down']), 2));

it('the largest value fills exactly the stated size, and longer values are shortened', () => {
  const payload = codec.encode(Array(3).fill({ state: 'down', name: 'too long' }));
  expect(payload.length).toBe(codec.maxBytes);
  expect(codec.decode(payload)).toEqual(Array(2).fill({ state: 'down', name: 'too ' }));
});

it('the decoder skips an item of a later release, and rejects a truncated payload', () => {
  const later = codecOf(field.list(itemOf(['up', 'down', 'slow']), 2));
  const payload = later.encode([
    { state: 'slow', name: 'a' },
    { state: 'up', name: 'b' },
  ]);
  expect(codec.decode(payload)).toEqual([{ state: 'up', name: 'b' }]);
  expect(codec.decode(payload.subarray(0, -1))).toBeNull();
});

it('an appended field has its fallback in the payload of an earlier release', () => {
  const earlier = codecOf(field.object({ atMs: field.time }));
  const later = codecOf(field.object({ atMs: field.time, count: field.appended(field.integer(9), 0) }));
  expect(later.decode(earlier.encode({ atMs: 5 }))).toEqual({ atMs: 5, count: 0 });
  expect(later.decode(later.encode({ atMs: -1, count: 12 }))).toEqual({ atMs: 0, count: 9 });
});

describe('a list of sized items', () => {
  const name = field.text(4);
  const note = field.appended(field.text(200), 'none');
  const earlier = codecOf(
    field.object({ items: field.list(field.sized(field.object({ name })), 2), atMs: field.time }),
  );
  const later = codecOf(
    field.object({ items: field.list(field.sized(field.object({ name, note })), 2), atMs: field.time }),
  );

  it('has the length of each item before the item', () => {
    const payload = earlier.encode({ items: [{ name: 'a' }, { name: 'bc' }], atMs: 7 });
    expect([...payload]).toEqual([2, 2, 1, 0x61, 3, 2, 0x62, 0x63, 7]);
  });

  it('is read by an earlier declaration, although the items have outgrown its largest size', () => {
    const items = ['a', 'b'].map((letter) => ({ name: letter, note: letter.repeat(200) }));
    const payload = later.encode({ items, atMs: 7 });
    expect(payload.length).toBeGreaterThan(earlier.maxBytes);
    expect(earlier.decode(payload)).toEqual({ items: [{ name: 'a' }, { name: 'b' }], atMs: 7 });
    expect(later.decode(payload)).toEqual({ items, atMs: 7 });
  });

  it('is read by a later declaration, with the fallback in each item', () => {
    expect(later.decode(earlier.encode({ items: [{ name: 'a' }, { name: 'b' }], atMs: 7 }))).toEqual({
      items: [
        { name: 'a', note: 'none' },
        { name: 'b', note: 'none' },
      ],
      atMs: 7,
    });
  });

  it.each([126, 127, 300])('fills exactly its stated size with texts of %i bytes', (bytes) => {
    const texts = codecOf(field.list(field.sized(field.text(bytes)), 2));
    const payload = texts.encode(Array(3).fill('x'.repeat(bytes + 1)));
    expect(payload.length).toBe(texts.maxBytes);
    expect(texts.decode(payload)).toEqual(Array(2).fill('x'.repeat(bytes)));
  });

  it('loses only the item that has a value of a later release', () => {
    const withStates = (states: readonly string[]) => codecOf(field.list(field.sized(itemOf(states)), 2));
    const payload = withStates(['up', 'slow']).encode([
      { state: 'slow', name: 'a' },
      { state: 'up', name: 'b' },
    ]);
    expect(withStates(['up']).decode(payload)).toEqual([{ state: 'up', name: 'b' }]);
  });

  it.each([
    ['exceeds the payload', [1, 4, 1, 0x61, 7]],
    ['is the largest number', [1, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x0f, 1, 0x61, 7]],
    ['is not in its shortest form', [1, 0x82, 0, 1, 0x61, 7]],
    ['ends inside a field', [1, 1, 1, 7]],
    ['is zero, although the item has a field', [1, 0, 7]],
    ['is missing', [1]],
  ])('is rejected if a length %s', (_, bytes) => {
    expect(earlier.decode(Uint8Array.from(bytes))).toBeNull();
  });
});
