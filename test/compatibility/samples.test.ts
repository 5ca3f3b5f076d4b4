/** The files that are new since 0.1.0 keep their format, and every stored file has a fixture. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { StoredFile } from '../../services/features/src/feature.js';
import { lastRelease } from './releases.js';
import { operatorSamples, samples } from './samples.js';
import { declaredDataFiles, filesIn, fixtures } from './stored-files.js';

function fileInMemory(): StoredFile & { text: string | null } {
  const file = {
    text: null as string | null,
    read: async <T>(parse: (text: string) => T) => (file.text === null ? null : parse(file.text)),
    write: async (text: string) => void (file.text = text),
  };
  return file;
}

it.each(Object.entries({ ...samples, ...operatorSamples }))(
  '%s is written as in its fixture, and read whole',
  async (name, sample) => {
    const file = fileInMemory();
    await sample.write(file);
    const message = 'The format has changed. Once a release has the file, such a change needs a tested migration';
    await expect(file.text, message).toMatchFileSnapshot(join(fixtures, 'samples', name));
    expect(await sample.read(file)).toEqual(sample.expected);
  },
);

it('every file that the sources declare has a fixture', () => {
  const released = filesIn(join(fixtures, lastRelease, 'web-1', 'data'));
  const message = 'Add a sample of the new file to test/compatibility/samples.ts';
  expect(declaredDataFiles(), message).toEqual([...new Set([...released, ...Object.keys(samples)])].sort());
});
