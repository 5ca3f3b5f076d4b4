/** Today's code reads the records of the releases, and the last release reads today's records. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type RecordKind, recordKinds } from '@starling/features';
import { describe, expect, it } from 'vitest';
import { plain } from '../../protocol/vectors/keys.js';
import { importReleased } from './released-build.js';
import { lastRelease, type Release, skipReason } from './releases.js';
import { fixtures, releasesWith } from './stored-files.js';

interface Vector {
  readonly name: string;
  readonly kind: number;
  readonly payload: string;
  readonly value: object;
}

function vectorsOf(release: Release): (Vector & { readonly release: Release })[] {
  const vectors = JSON.parse(readFileSync(join(fixtures, release, 'payloads.json'), 'utf8')) as Vector[];
  return vectors.map((vector) => ({ ...vector, release }));
}

const releasedVectors = releasesWith('payloads.json').flatMap(vectorsOf);
const reason = skipReason(lastRelease);

it.each(releasedVectors)('a $name record of $release keeps its number, its values and its bytes', (vector) => {
  const kind = recordKinds.find(({ number }) => number === vector.kind);
  expect(kind?.name).toBe(vector.name);
  const decoded = kind?.decode(Uint8Array.from(Buffer.from(vector.payload, 'hex')));
  // Today's record may have further fields at its end.
  expect({ value: plain(decoded) }).toMatchObject({ value: vector.value });
  expect(plain(kind?.encode(decoded))).toMatch(new RegExp(`^${vector.payload}`));
});

describe.skipIf(reason !== '')(`${lastRelease}${reason}`, () => {
  const releasedKinds = recordKinds.filter(({ number }) => releasedVectors.some(({ kind }) => kind === number));

  it.each(releasedKinds)("decodes today's examples of $name", async (kind) => {
    const module = await importReleased<Record<string, RecordKind>>(lastRelease, 'record-kinds');
    const released = Object.values(module).find(({ number }) => number === kind.number);
    for (const example of kind.examples) expect(released?.decode(kind.encode(example)) ?? null).not.toBeNull();
  });
});
