/** The stored files keep their format, and every stored file has a fixture. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { lastRelease } from './releases.ts';
import { fileInMemory } from './file-in-memory.ts';
import { operatorSamples, samples } from './samples.ts';
import { declaredDataFiles, filesIn, fixtures, releasesWith, unpackedName } from './stored-files.ts';

it.each(Object.entries({ ...samples, ...operatorSamples }))(
  '%s is written as in its fixture, and read whole',
  async (name, sample) => {
    const file = fileInMemory();
    await sample.write(file);
    const message =
      'The fixture differs or is missing, and `vitest run --update` writes it. A released format needs a tested migration';
    await expect(file.text, message).toMatchFileSnapshot(join(fixtures, 'samples', name));
    expect(await sample.read(file)).toEqual(sample.expected);
  },
);

const releasedSamples = releasesWith('samples').flatMap((release) =>
  filesIn(join(fixtures, release, 'samples')).map((name) => [name, release] as const),
);

it.each(releasedSamples)('%s is read whole as %s wrote it', async (name, release) => {
  const sample = { ...samples, ...operatorSamples }[name];
  const file = fileInMemory();
  await file.write(readFileSync(join(fixtures, release, 'samples', name), 'utf8'));
  expect(await sample?.read(file)).toEqual(sample?.expectedFromRelease?.[release] ?? sample?.expected ?? 'a sample');
});

it('every file that the sources declare has a fixture', () => {
  const released = filesIn(join(fixtures, lastRelease, 'web-1', 'data'))
    .map(unpackedName)
    .filter((name) => !/\.spare-\d$/.test(name));
  const message = 'Add a sample of the new file to test/processes/compatibility/samples.ts';
  expect(declaredDataFiles(), message).toEqual([...new Set([...released, ...Object.keys(samples)])].sort());
});
