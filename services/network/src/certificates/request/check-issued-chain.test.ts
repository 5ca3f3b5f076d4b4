import { X509Certificate } from 'node:crypto';
import { TrustedRoots } from '@starling/runtime/certificates';
import { beforeAll, describe, expect, it } from 'vitest';
import { createTestAuthority, type TestAuthority, type LeafOptions } from '../../../../../test/support/authority.ts';
import { checkIssuedChain } from './request.ts';
import { makeSigningRequest } from './signing-request.ts';

const uri = 'spiffe://starling/leaf/demo.starling-0';
let root: TestAuthority;
let signingRequest: Awaited<ReturnType<typeof makeSigningRequest>>;

beforeAll(async () => {
  root = await createTestAuthority('root');
  signingRequest = await makeSigningRequest(uri);
});

function check(pem: string, rootPems: readonly string[] = [root.root]) {
  return checkIssuedChain(pem, uri, new TrustedRoots(rootPems.map((one) => new X509Certificate(one))));
}

/** The chain of an answer that is accepted, DER. */
function chainOf(pem: string, rootPems?: readonly string[]): readonly Buffer[] {
  const verdict = check(pem, rootPems);
  if (!verdict.ok) throw new Error(verdict.reason);
  return verdict.value.map(({ raw }) => raw);
}

const ders = (...pems: readonly string[]) => pems.map((pem) => new X509Certificate(pem).raw);

describe('checkIssuedChain', () => {
  it('orders the chain from the leaf to below the root', async () => {
    const first = await root.intermediate('first');
    const second = await first.intermediate('second');
    const leaf = await second.sign(signingRequest.signingRequestPem);
    const other = await createTestAuthority('other');
    expect(chainOf(leaf + root.root + first.root + second.root, [other.root, root.root])).toEqual(
      ders(leaf, second.root, first.root),
    );
    expect(chainOf(leaf + first.root + second.root, [first.root, root.root])).toEqual(ders(leaf, second.root));
  });

  it('ignores another authority with the same name', async () => {
    const [between, twin] = [await root.intermediate('between'), await root.intermediate('between')];
    const leaf = await between.sign(signingRequest.signingRequestPem);
    expect(chainOf(leaf + twin.root + between.root)).toEqual(ders(leaf, between.root));
  });

  it('does not change a chain that leads to no root: the later check explains it', async () => {
    const between = await root.intermediate('between');
    const leaf = await between.sign(signingRequest.signingRequestPem);
    expect(chainOf(leaf)).toEqual(ders(leaf));
    expect(chainOf(leaf + between.root, [(await createTestAuthority('root')).root])).toEqual(ders(leaf, between.root));
  });
});

describe('checkIssuedChain rejects', () => {
  const changed: readonly (readonly [string, LeafOptions, string])[] = [
    ['another URI', { uris: ['spiffe://starling/leaf/demo.starling-1'] }, 'demo.starling-1; expected'],
    ['a second URI', { uris: [uri, 'spiffe://starling/shared'] }, 'not the only one'],
    ['a URI that contains the text of the requested one', { uris: [`https://x, URI:${uri}`] }, 'is https://x'],
    ['no URI', { uris: [] }, 'its URI is missing'],
  ];
  it.each(changed)('%s', async (_, changes, reason) => {
    expect(check(await root.sign(signingRequest.signingRequestPem, changes))).toMatchObject({
      ok: false,
      reason: expect.stringContaining(reason),
    });
  });

  it('no certificate, a damaged one, or too many', async () => {
    const good = await root.sign(signingRequest.signingRequestPem);
    for (const pem of ['', 'hello', good.replace(/[A-Z]{6}/, 'AAAAAA')])
      expect(check(pem)).toMatchObject({ reason: expect.stringContaining('not a PEM certificate') });
    expect(check(good.repeat(200))).toMatchObject({ reason: expect.stringContaining('characters, more than 65536') });
    expect(check(good.repeat(5))).toMatchObject({ reason: expect.stringContaining('more than 4') });
  });
});
