/** Today's code reads the records of the releases, and the last release reads today's records. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RecordKind } from '@starling/telemetry/records';
import { recordKinds } from '@starling/monitor/record-kinds';
import { describe, expect, it } from 'vitest';
import { plain } from '../../protocol/vectors/keys.ts';
import { importReleased } from './released-build.ts';
import { lastRelease, type Release, skipReason } from './releases.ts';
import { fixtures, releasesWith } from './stored-files.ts';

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

/** Nodes neither publish nor read the record `check-totals`, or the list `ended` of the record `machines`. */
const isRetired = ({ name, value }: Vector): boolean =>
  name === 'check-totals' || (name === 'machines' && 'ended' in value);
const releasedVectors = releasesWith('payloads.json')
  .flatMap(vectorsOf)
  .filter((vector) => !isRetired(vector));

it.each(releasedVectors)('a $name record of $release keeps its number, its values and its bytes', (vector) => {
  const kind = recordKinds.find(({ number }) => number === vector.kind);
  expect(kind?.name).toBe(vector.name);
  const decoded = kind?.decode(Uint8Array.from(Buffer.from(vector.payload, 'hex')));
  // Today's record may have further fields at its end.
  expect({ value: plain(decoded) }).toMatchObject({ value: vector.value });
  expect(plain(kind?.encode(decoded))).toMatch(new RegExp(`^${vector.payload}`));
});

it('a stored machines record with the list of ended incidents keeps its machines', () => {
  const { payload, value } = vectorsOf('0.9.0').find(
    (vector) => vector.name === 'machines' && isRetired(vector),
  ) as Vector;
  const decoded = recordKinds.find(({ name }) => name === 'machines')?.decode(Buffer.from(payload, 'hex'));
  expect(plain(decoded)).toEqual({ ...value, ended: undefined });
});

describe.skipIf(skipReason !== '')(`${lastRelease}${skipReason}`, () => {
  const releasedKinds = recordKinds.filter(({ number }) => releasedVectors.some(({ kind }) => kind === number));

  it.each(releasedKinds)("decodes today's examples of $name", async (kind) => {
    const module = await importReleased<{ recordKinds: readonly RecordKind[] }>('record-kind-list');
    const released = module.recordKinds.find(({ number }) => number === kind.number);
    for (const example of kind.examples) expect(released?.decode(kind.encode(example)) ?? null).not.toBeNull();
  });
});
