import { expect, it } from 'vitest';
import { openState, parseState, type StateDeclaration, stored } from './state.ts';

const declaration: StateDeclaration<{ atMs: number }> = {
  name: 'example.json',
  maxBytes: 100,
  content: 'example',
  schema: stored.object({ atMs: stored.time }),
};

it.each(['{"atMs":-1}', '{"atMs":1e16}', '{"atMs":"1"}', '{}', 'null', '{"at'])('the file %s is damaged', (text) => {
  expect(() => parseState(declaration, text)).toThrow();
});

it('a file with a field of a later release opens', () => {
  expect(parseState(declaration, '{"atMs":1,"later":true}')).toMatchObject({ atMs: 1 });
});

it('a state is written only if it has changed, or if the last write has failed', async () => {
  const writes: string[] = [];
  const file = {
    read: async <T>(parse: (text: string) => T) => parse('{"atMs":1}'),
    write: async (text: string) => void writes.push(text.trim()),
    hasWriteError: false,
  };
  const state = await openState(declaration, file);
  let value = state.loaded ?? { atMs: 0 };
  state.track(() => value);
  await state.save();
  expect(writes).toEqual([]);
  value = { atMs: 2 };
  await state.save();
  expect(writes).toEqual(['{"atMs":2}']);
  file.hasWriteError = true;
  await state.save();
  expect(writes).toEqual(['{"atMs":2}', '{"atMs":2}']);
});
