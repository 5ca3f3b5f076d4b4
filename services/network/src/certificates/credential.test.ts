import 'reflect-metadata';
import { createHash, generateKeyPairSync, webcrypto, X509Certificate } from 'node:crypto';
import { Pkcs10CertificateRequestGenerator } from '@peculiar/x509';
import { parseCertificates, TrustedRoots } from '@starling/runtime/certificates';
import { encodeCredential, decodeCredential, limits } from '@starling/gossip';
import { beforeAll, describe, expect, it } from 'vitest';
import {
  type TestAuthority,
  clientAuth,
  type LeafOptions,
  createTestAuthority,
  serverAuth,
  withMirroredSignature,
} from '../../../../test/support/authority.ts';
import { clusterTagOf, makeCredential, verifyCredential } from './credential.ts';
import { makeSigningRequest } from './request/signing-request.ts';

const cluster = 'starling';
const clusterTag = clusterTagOf(cluster);
const nodeId = 'ab'.repeat(32);
const otherId = 'cd'.repeat(32);
const uri = `spiffe://${cluster}/leaf/one`;
let root: TestAuthority;
let signingRequest: Awaited<ReturnType<typeof makeSigningRequest>>;

beforeAll(async () => {
  root = await createTestAuthority('root');
  signingRequest = await makeSigningRequest(uri);
});

function rootsOf(...authorities: readonly TestAuthority[]): TrustedRoots {
  return new TrustedRoots(authorities.map(({ root: pem }) => new X509Certificate(pem)));
}

/** A credential as its holder makes it, of a leaf with these changes. */
async function credentialOf(changes: LeafOptions = {}, by: TestAuthority = root, above = ''): Promise<Uint8Array> {
  const leaf = await by.sign(signingRequest.signingRequestPem, changes);
  return makeCredential({ clusterTag, nodeId, chainPem: leaf + above, keyPem: signingRequest.keyPem });
}

function judge(
  bytes: Uint8Array,
  changes: { roots?: TrustedRoots; cluster?: string; acceptsShared?: boolean; wallMs?: number } = {},
) {
  const name = changes.cluster ?? cluster;
  return verifyCredential(bytes, {
    roots: changes.roots ?? rootsOf(root),
    cluster: name,
    clusterTag: clusterTagOf(name),
    acceptsShared: changes.acceptsShared ?? true,
    wallMs: changes.wallMs ?? Date.now(),
  });
}

/** After the root began. */
function soon(): Date {
  return new Date(Date.now() + 2_000);
}

function rejectedWith(reason: string) {
  return { ok: false, reason };
}

describe('clusterTagOf', () => {
  it('gives the first 8 bytes of SHA-256 over the name (PROTOCOL 1.2)', () => {
    expect(Buffer.from(clusterTagOf('starling')).toString('hex')).toBe(
      createHash('sha256')
        .update('starling cluster')
        .update(Buffer.of(0))
        .update('starling')
        .digest('hex')
        .slice(0, 16),
    );
  });
});

describe('verifyCredential accepts', () => {
  it('a sound credential, and gives the facts of its leaf', async () => {
    const bytes = await credentialOf({ notBefore: soon() });
    const [leaf] = decodeCredential(bytes)?.chain ?? [];
    const certificate = new X509Certificate(leaf as Uint8Array);
    expect(judge(bytes)).toEqual({
      ok: true,
      value: {
        nodeId,
        cluster,
        leafFingerprint: createHash('sha256')
          .update(leaf as Uint8Array)
          .digest(),
        // A SubjectPublicKeyInfo of P-256 ends in the 65 bytes of the point.
        leafKeyId: createHash('sha256')
          .update(certificate.publicKey.export({ type: 'spki', format: 'der' }).subarray(-65))
          .digest('hex')
          .slice(0, 32),
        leafTbsFingerprint: expect.objectContaining({ length: 32 }),
        uri,
        binding: 'first-come',
        notBeforeMs: Date.parse(certificate.validFrom),
        notAfterMs: Date.parse(certificate.validTo),
        rootFingerprint: createHash('sha256').update(new X509Certificate(root.root).raw).digest(),
      },
    });
  });

  it.each([
    [`spiffe://${cluster}/node/${nodeId}`, 'named'],
    [`spiffe://${cluster}/shared`, 'shared'],
  ])('%s with the binding %s', async (name, binding) => {
    expect(judge(await credentialOf({ uris: [name] }))).toMatchObject({
      ok: true,
      value: { uri: name, binding },
    });
  });

  it('a shared leaf only if the own leaf is shared too', async () => {
    expect(judge(await credentialOf({ uris: [`spiffe://${cluster}/shared`] }), { acceptsShared: false })).toEqual(
      rejectedWith('wrong-uri'),
    );
  });

  it('a chain with two intermediates, until the first authority expires', async () => {
    const first = await root.intermediate('first');
    const second = await first.intermediate('second');
    const bytes = await credentialOf(
      { notAfter: new Date(Date.now() + 9 * 3_600_000) },
      second,
      second.root + first.root,
    );
    const endOfFirst = Date.parse(new X509Certificate(first.root).validTo);
    expect(judge(bytes)).toMatchObject({ ok: true, value: { notAfterMs: endOfFirst } });
    expect(judge(bytes, { wallMs: endOfFirst + 1 })).toEqual(rejectedWith('expired'));
  });

  it('an Ed25519 leaf', async () => {
    const keys = (await webcrypto.subtle.generateKey('Ed25519', true, ['sign', 'verify'])) as CryptoKeyPair;
    const request = await Pkcs10CertificateRequestGenerator.create(
      { keys, signingAlgorithm: { name: 'Ed25519' } },
      crypto,
    );
    const leaf = await root.sign(request.toString('pem'), { uris: [uri], usages: [serverAuth, clientAuth] });
    const keyPem = `-----BEGIN PRIVATE KEY-----\n${Buffer.from(await webcrypto.subtle.exportKey('pkcs8', keys.privateKey)).toString('base64')}\n-----END PRIVATE KEY-----\n`;
    const bytes = makeCredential({ clusterTag, nodeId, chainPem: leaf, keyPem });
    expect(judge(bytes)).toMatchObject({ ok: true });
    bytes[bytes.length - 1] = (bytes.at(-1) as number) ^ 1;
    expect(judge(bytes)).toEqual(rejectedWith('bad-signature'));
  });

  it('both forms of an ECDSA signature, and gives one TBS fingerprint for them', async () => {
    const leaf = await root.sign(signingRequest.signingRequestPem);
    const verdictOf = (chainPem: string, id: string) =>
      judge(makeCredential({ clusterTag, nodeId: id, chainPem, keyPem: signingRequest.keyPem }));
    const [one, same, another] = [
      verdictOf(leaf, nodeId),
      verdictOf(withMirroredSignature(leaf), otherId),
      verdictOf(await root.sign(signingRequest.signingRequestPem), nodeId),
    ];
    if (!one.ok || !same.ok || !another.ok) throw new Error('refused');
    expect(same.value.leafFingerprint).not.toEqual(one.value.leafFingerprint);
    expect(same.value.leafTbsFingerprint).toEqual(one.value.leafTbsFingerprint);
    expect(another.value.leafTbsFingerprint).not.toEqual(one.value.leafTbsFingerprint);
  });
});

describe('makeCredential', () => {
  it('throws for another type of key, no certificate, or a chain that is too long', async () => {
    const leaf = await root.sign(signingRequest.signingRequestPem);
    const rsa = generateKeyPairSync('rsa', { modulusLength: 2_048 })
      .privateKey.export({ type: 'pkcs8', format: 'pem' })
      .toString();
    const make = (chainPem: string, keyPem: string) => () => makeCredential({ clusterTag, nodeId, chainPem, keyPem });
    expect(make(leaf, rsa)).toThrow('ECDSA on P-256, or Ed25519');
    expect(make('', signingRequest.keyPem)).toThrow('needs a certificate and its key');
    expect(make(leaf.repeat(5), signingRequest.keyPem)).toThrow('The chain of 5 certificates');
  });
});

describe('verifyCredential checks dates', () => {
  it('at every call', async () => {
    const bytes = await credentialOf({ notBefore: soon() });
    const roots = rootsOf(root);
    const { notBeforeS = 0, notAfterS = 0 } = decodeCredential(bytes) ?? {};
    expect(judge(bytes, { roots, wallMs: notAfterS * 1_000 })).toMatchObject({ ok: true });
    expect(judge(bytes, { roots, wallMs: notAfterS * 1_000 + 1 })).toEqual(rejectedWith('expired'));
    expect(judge(bytes, { roots, wallMs: notBeforeS * 1_000 - 120_000 })).toMatchObject({ ok: true });
    expect(judge(bytes, { roots, wallMs: notBeforeS * 1_000 - 120_001 })).toEqual(rejectedWith('not-yet-valid'));
  });

  it('of the root; if it was renewed under its key, the last of its certificates counts', async () => {
    const bytes = await credentialOf({ notAfter: new Date(Date.now() + 99 * 3_600_000) });
    const end = Date.parse(new X509Certificate(root.root).validTo);
    expect(judge(bytes, { wallMs: end + 1 })).toEqual(rejectedWith('expired'));
    const renewed = new X509Certificate(await root.renewed(new Date(end + 3_600_000)));
    const original = new X509Certificate(root.root);
    for (const both of [
      [renewed, original],
      [original, renewed],
    ])
      expect(judge(bytes, { roots: new TrustedRoots(both), wallMs: end + 1 })).toMatchObject({ ok: true });
  });
});

describe('verifyCredential refuses a credential', () => {
  it.each<[string, LeafOptions, string]>([
    ['of a leaf without client auth', { usages: [serverAuth] }, 'wrong-usage'],
    ['of a leaf without server auth', { usages: [clientAuth] }, 'wrong-usage'],
    ['of a leaf with anyExtendedKeyUsage only', { usages: ['2.5.29.37.0'] }, 'wrong-usage'],
    ['of an authority', { isAuthority: true }, 'wrong-usage'],
    ['of a leaf without a URI', { uris: [] }, 'wrong-uri'],
    ['of a leaf with two URIs', { uris: [uri, `spiffe://${cluster}/shared`] }, 'wrong-uri'],
    ['of a leaf whose URI contains the text of another', { uris: [`https://x, URI:${uri}`] }, 'wrong-uri'],
    ['of a gateway', { uris: [`spiffe://${cluster}/gateway/one`] }, 'wrong-uri'],
    ['of another cluster', { uris: ['spiffe://other/leaf/one'] }, 'wrong-cluster'],
    ['of another node', { uris: [`spiffe://${cluster}/node/${otherId}`] }, 'wrong-node'],
    ['of an expired leaf', { notAfter: new Date(Date.now() - 2_000) }, 'expired'],
    ['of a leaf that is not valid yet', { notBefore: new Date(Date.now() + 600_000) }, 'not-yet-valid'],
  ])('%s', async (_, changes, reason) => {
    expect(judge(await credentialOf(changes))).toEqual(rejectedWith(reason));
  });

  it('under another root of the same name, or without its intermediate', async () => {
    const impostor = await createTestAuthority('root');
    expect(judge(await credentialOf({}, impostor))).toEqual(rejectedWith('untrusted-chain'));
    const between = await root.intermediate('between');
    expect(judge(await credentialOf({}, between))).toEqual(rejectedWith('untrusted-chain'));
    expect(judge(await credentialOf({}, between, between.root))).toMatchObject({ ok: true });
    const stranger = await root.intermediate('stranger');
    expect(judge(await credentialOf({}, between, stranger.root))).toEqual(rejectedWith('untrusted-chain'));
    expect(judge(await credentialOf(), { roots: rootsOf() })).toEqual(rejectedWith('untrusted-chain'));
  });

  it('of a leaf that another leaf issued', async () => {
    // The signer has the name and key of a leaf under the root, which is no authority.
    const leafAsAuthority = await root.intermediate('leaf', { isAuthority: false });
    expect(judge(await credentialOf({}, leafAsAuthority, leafAsAuthority.root))).toEqual(
      rejectedWith('untrusted-chain'),
    );
  });

  it('under an authority with name constraints', async () => {
    const limited = await root.intermediate('limited', { nameConstraints: true });
    expect(judge(await credentialOf({}, limited, limited.root))).toEqual(rejectedWith('untrusted-chain'));
  });

  it('with the tag of another cluster', async () => {
    expect(judge(await credentialOf(), { cluster: 'other' })).toEqual(rejectedWith('wrong-cluster'));
  });

  it('that is valid outside the period of its leaf', async () => {
    const good = decodeCredential(await credentialOf());
    if (good === null) throw new Error('not decoded');
    for (const changes of [
      { notBeforeS: good.notBeforeS - 1 },
      { notAfterS: good.notAfterS + 1 },
      { notBeforeS: good.notAfterS, notAfterS: good.notBeforeS },
    ]) {
      expect(judge(Buffer.concat([encodeCredential({ ...good, ...changes }), good.leafSignature]))).toEqual(
        rejectedWith('malformed'),
      );
    }
  });

  it('whose leaf is encoded so that it has another fingerprint', async () => {
    const good = decodeCredential(await credentialOf());
    if (good === null) throw new Error('not decoded');
    const [leaf = new Uint8Array(0)] = good.chain;
    const pem = Buffer.from(parseCertificates(new X509Certificate(leaf).toString())?.[0]?.toString() ?? '');
    for (const other of [Buffer.concat([leaf, Buffer.of(0)]), pem]) {
      expect(judge(Buffer.concat([encodeCredential({ ...good, chain: [other] }), good.leafSignature]))).toEqual(
        rejectedWith('malformed'),
      );
    }
  });

  it('with any byte changed or missing', async () => {
    const good = await credentialOf();
    const roots = rootsOf(root);
    for (let at = 0; at < good.length; at += 7) {
      const changed = good.slice();
      changed[at] = (changed[at] as number) ^ 0x40;
      expect(judge(changed, { roots }).ok, `byte ${at}`).toBe(false);
      expect(judge(good.subarray(0, at), { roots })).toEqual(rejectedWith('malformed'));
    }
    expect(judge(Buffer.concat([good, Buffer.of(0)]))).toEqual(rejectedWith('malformed'));
    expect(judge(new Uint8Array(limits.maxCredentialBytes + 1))).toEqual(rejectedWith('malformed'));
  });
});
