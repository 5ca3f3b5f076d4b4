import { beforeAll, describe, expect, it } from 'vitest';
import {
  cluster,
  makeAuthority,
  createCheckInput,
  nowMs,
  toBase64,
  trustIn,
  type FixtureAuthority,
  type CredentialOverrides,
} from './authority.fixture.ts';
import type { Verification } from './checks.ts';
import { checkRecord, type RecordCheckInput } from './record-check.ts';
import { fromBase64 } from './signature-check.ts';

const hour = 3_600_000;
let root: FixtureAuthority;
beforeAll(async () => {
  root = await makeAuthority('CN=root');
});

const failedCheckOf = (verification: Verification) =>
  verification.checks.find((check) => check.outcome === 'failed')?.title ?? null;

function flipped(text: string, bit: number): string {
  const bytes = fromBase64(text) as Uint8Array;
  const at = bit >> 3;
  bytes[at] = (bytes[at] as number) ^ (1 << (bit & 7));
  return toBase64(bytes);
}

function withBundle(input: RecordCheckInput, index: number, change: (bytes: string) => string): RecordCheckInput {
  const bundles = input.record.bundles.map((bundle, i) =>
    i === index ? { ...bundle, bytes: change(bundle.bytes) } : bundle,
  );
  return { ...input, record: { ...input.record, bundles } };
}

describe('checkRecord', () => {
  it('verifies a sound record and lists every check', async () => {
    const verification = await checkRecord(await createCheckInput(root));
    expect(verification.verdict).toBe('verified');
    expect(verification.checks.map(({ title, outcome }) => `${title} ${outcome}`)).toEqual([
      'Node signature passed',
      'Certificate chain passed',
      'Usage passed',
      'Name passed',
      'Validity passed',
      'Leaf signature passed',
      'Labels shown passed',
      'Records passed',
      'History passed',
    ]);
    expect(verification.rootFingerprint).toMatch(/^[0-9a-f]{64}$/);
  });

  it('tells which period of its past the node has signed, and returns the values', async () => {
    const input = await createCheckInput(root);
    const { checks, history } = await checkRecord(input);
    expect(checks.at(-1)?.text).toBe(
      'This node signed what it measured from 2026-11-24T11:58:28.000Z to 2026-11-24T11:59:58.000Z, by its own clock (record 1:8).',
    );
    expect(history?.recap.series[0]?.hour).toEqual([0.25, undefined, 0.5]);
    expect(history?.metrics.map(({ unit }) => unit)).toEqual(['1', 'By', '1']);
    const forged = await checkRecord(withBundle(input, 1, (bytes) => flipped(bytes, 999)));
    expect([forged.verdict, forged.history]).toEqual(['refused', undefined]);
  });

  it('includes the signed increment of that recap in the history, and no other', async () => {
    const recapEndMs = Date.parse('2026-11-24T11:59:58Z');
    const series = [{ hour: [1], day: [], dayMaxima: [] }];
    const increment = { recapEndMs, endMs: recapEndMs + 30_000, steps: 1, series };
    const { checks, history } = await checkRecord(await createCheckInput(root, root, {}, undefined, increment));
    expect(checks.at(-1)?.text).toContain('to 2026-11-24T12:00:28.000Z, by its own clock (records 1:8 and 1:9).');
    expect(history?.recap.series[0]?.hour).toEqual([0.25, undefined, 0.5, 1]);
    const stale = await checkRecord(await createCheckInput(root, root, {}, undefined, { ...increment, recapEndMs: 1 }));
    expect(stale.history?.recap.series[0]?.hour).toHaveLength(3);
  });

  it('tells which values a node has from its predecessor', async () => {
    const predecessor = { nodeId: 'ab'.repeat(32), ownSteps: 1 };
    const { checks } = await checkRecord(await createCheckInput(root, root, {}, predecessor));
    expect(checks.at(-1)?.text).toMatch(
      /from 2026-11-24T11:59:28.000Z to .* It states that it has the older values, from 2026-11-24T11:58:28.000Z, from its predecessor abab/,
    );
  });

  it('takes the number of the newest bundle from the signed bytes, not from the gateway', async () => {
    const input = await createCheckInput(root);
    const bundles = input.record.bundles.map((bundle) => ({ ...bundle, sequence: 1_000 })).reverse();
    expect((await checkRecord({ ...input, record: { ...input.record, bundles } })).newest).toEqual({
      incarnation: 1,
      sequence: 9,
    });
    expect((await checkRecord(withBundle(input, 0, (bytes) => flipped(bytes, 999)))).newest).toBeNull();
  });

  it('refuses a bundle with any bit flipped', async () => {
    const input = await createCheckInput(root);
    const bits = (fromBase64(input.record.bundles[0]?.bytes ?? '') as Uint8Array).length * 8;
    // A stride that is prime to 8 meets every bit of a byte.
    for (let bit = 0; bit < bits; bit += 37) {
      const { verdict } = await checkRecord(withBundle(input, 0, (bytes) => flipped(bytes, bit)));
      expect(verdict, `bit ${bit} of ${bits}`).toBe('refused');
    }
  });

  it('refuses a credential with any bit flipped', async () => {
    const input = await createCheckInput(root);
    const bits = (fromBase64(input.record.credential) as Uint8Array).length * 8;
    for (let bit = 0; bit < bits; bit += 61) {
      const { verdict } = await checkRecord({
        ...input,
        record: { ...input.record, credential: flipped(input.record.credential, bit) },
      });
      expect(verdict, `bit ${bit} of ${bits}`).toBe('refused');
    }
  });

  it('refuses another node’s record, and one of another cluster', async () => {
    const input = await createCheckInput(root);
    const other = await createCheckInput(root);
    expect((await checkRecord({ ...input, nodeId: other.nodeId })).verdict).toBe('refused');
    expect((await checkRecord({ ...input, cluster: 'other' })).verdict).toBe('refused');
    expect(failedCheckOf(await checkRecord({ ...input, record: { ...input.record, bundles: [] } }))).toBe(
      'Node signature',
    );
    expect(
      failedCheckOf(await checkRecord({ ...input, record: { ...input.record, credential: other.record.credential } })),
    ).toBe('Credential');
  });

  it('refuses a chain that leads to no trusted root', async () => {
    const input = await createCheckInput(root);
    const namesake = await makeAuthority('CN=root');
    expect(failedCheckOf(await checkRecord({ ...input, trust: trustIn(namesake) }))).toBe('Certificate chain');
    expect(failedCheckOf(await checkRecord({ ...input, trust: { roots: [] } }))).toBe('Roots');
    expect(
      failedCheckOf(await checkRecord({ ...input, trust: { roots: [{ fingerprint: '', pem: 'nonsense' }] } })),
    ).toBe('Roots');
    expect((await checkRecord({ ...input, trust: trustIn(namesake, root) })).verdict).toBe('verified');
  });

  it('follows a chain over an intermediate, and refuses one without it', async () => {
    const middle = await makeAuthority('CN=middle', root);
    expect(
      (await checkRecord(await createCheckInput(root, middle, { intermediates: [middle.certificate] }))).verdict,
    ).toBe('verified');
    expect(failedCheckOf(await checkRecord(await createCheckInput(root, middle)))).toBe('Certificate chain');
  });

  it('refuses a leaf that another leaf issued', async () => {
    const impostor = await makeAuthority('CN=impostor', root, 'impostor');
    expect(
      failedCheckOf(
        await checkRecord(await createCheckInput(root, impostor, { intermediates: [impostor.certificate] })),
      ),
    ).toBe('Certificate chain');
  });

  it('tells what is certain of a node whose certificate has expired since its last record', async () => {
    const later = { nowMs: nowMs + 2 * hour };
    const verification = await checkRecord({ ...(await createCheckInput(root)), ...later });
    expect(verification.verdict).toBe('expired');
    expect(verification.checks.find(({ outcome }) => outcome === 'expired')?.text).toMatch(
      /^The certificate expired at 2026-11-24T13:00:00.000Z. It was valid .* which states 2026-11-24T12:00:00.000Z/,
    );
    const stranger = trustIn(await makeAuthority('CN=root'));
    expect((await checkRecord({ ...(await createCheckInput(root)), ...later, trust: stranger })).verdict).toBe(
      'refused',
    );
    const overrides = { leafUntilMs: nowMs - 1_000 };
    expect((await checkRecord({ ...(await createCheckInput(root, root, overrides)), ...later })).verdict).toBe(
      'refused',
    );
  });

  const cases: readonly [string, CredentialOverrides, string | null][] = [
    ['accepts a leaf that names no node', { uris: [`spiffe://${cluster}/leaf/box-7`] }, null],
    ['accepts a shared leaf', { uris: [`spiffe://${cluster}/shared`] }, null],
    ['accepts a leaf with an Ed25519 key', { algorithm: 'Ed25519' }, null],
    ['refuses a leaf of a gateway', { uris: [`spiffe://${cluster}/gateway/web`] }, 'Name'],
    ['refuses a leaf of another cluster', { uris: ['spiffe://other/leaf/box-7'] }, 'Name'],
    ['refuses a leaf that names another node', { uris: [`spiffe://${cluster}/node/${'0'.repeat(64)}`] }, 'Name'],
    ['refuses two URIs', { uris: [`spiffe://${cluster}/shared`, `spiffe://${cluster}/leaf/box-7`] }, 'Name'],
    ['refuses a leaf for servers only', { usages: ['1.3.6.1.5.5.7.3.1'] }, 'Usage'],
    ['refuses a leaf for clients only', { usages: ['1.3.6.1.5.5.7.3.2'] }, 'Usage'],
    ['refuses a leaf that is an authority', { isAuthority: true }, 'Usage'],
    ['refuses an expired leaf', { leafUntilMs: nowMs - 1_000 }, 'Certificate chain'],
    ['refuses an expired credential', { credentialUntilMs: nowMs - 1_000 }, 'Validity'],
    ['refuses a credential beyond its leaf', { credentialUntilMs: nowMs + 2 * hour }, 'Validity'],
    ['refuses a credential of another cluster', { credentialCluster: 'other' }, 'Credential'],
    ['refuses a credential for another node', { vouchesFor: '1'.repeat(64) }, 'Credential'],
  ];
  it.each(cases)('%s', async (_, overrides, failedCheck) => {
    const verification = await checkRecord(await createCheckInput(root, root, overrides));
    expect(failedCheckOf(verification)).toBe(failedCheck);
    expect(verification.verdict).toBe(failedCheck === null ? 'verified' : 'refused');
  });
});
