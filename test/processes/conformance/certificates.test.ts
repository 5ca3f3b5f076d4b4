/** Certificates and roots that change while connections are open. */
import { X509Certificate } from 'node:crypto';
import { describeRefusal } from '@starling/telemetry/records';
import { describe, expect, it } from 'vitest';
import { createTestAuthority, type TestAuthority } from '../../support/authority.ts';
import { TrustedRoots } from '../../../services/runtime/src/certificates/trusted-roots.ts';
import { eventually } from '../../support/eventually.ts';
import { issueAuthority, issueLeaf, isVerified } from '../../support/openssl.ts';
import { connect, credentialsOf, leafUri, type Protocol } from '../../support/transport-endpoint.ts';
import { openTestEndpoint, protocols, requireQuic, sharedTestAuthority } from './endpoints.ts';

const fingerprint = (pem: string) => Buffer.from(new X509Certificate(pem).fingerprint256.replaceAll(':', ''), 'hex');

/** An endpoint whose leaf and roots can be replaced. */
async function openRenewableEndpoint(first: TestAuthority, protocol: Protocol) {
  const uri = leafUri();
  let credentials = credentialsOf(await first.issue([uri]), first);
  let roots: readonly TestAuthority[] = [first];
  const endpoint = await openTestEndpoint(() => credentials, {
    protocol,
    endOfTrust: (chain) => new TrustedRoots(roots.map(({ root }) => new X509Certificate(root))).trustedUntilMs(chain),
  });
  return {
    ...endpoint,
    leaf: () => fingerprint(credentials.chainPem),
    async use(issuer: TestAuthority, ...trusted: readonly TestAuthority[]) {
      credentials = credentialsOf(await issuer.issue([uri]), ...trusted);
      roots = trusted;
      endpoint.transport.recheckTrust();
    },
  };
}

describe.each(protocols)('over %s, a renewed leaf', (protocol) => {
  requireQuic(protocol);
  it('is presented on new connections, and open ones lose nothing', async () => {
    const ours = await sharedTestAuthority();
    const [a, b] = [await openRenewableEndpoint(ours, protocol), await openRenewableEndpoint(ours, protocol)];
    const first = await connect(a, b);
    const before = a.leaf();
    await a.use(ours, ours);
    for (let i = 0; i < 50; i++) a.transport.send(first.out.connection, 'stream', Uint8Array.of(i));
    const second = await connect(a, b);
    expect(Buffer.from(first.in.peer.fingerprint).equals(before)).toBe(true);
    expect(Buffer.from(second.in.peer.fingerprint).equals(a.leaf())).toBe(true);
    expect(before.equals(a.leaf())).toBe(false);
    await eventually('the first connection delivered every message', () => b.listener.messages.length === 50);
    expect(a.listener.closed).toHaveLength(0);
  });
});

describe.each(protocols)('over %s, a new certificate authority', (protocol) => {
  requireQuic(protocol);
  it('is introduced in three steps, and no connection closes before its replacement is open', async () => {
    const [old, next] = [await sharedTestAuthority(), await createTestAuthority('Next')];
    const [a, b] = [await openRenewableEndpoint(old, protocol), await openRenewableEndpoint(old, protocol)];
    const first = await connect(a, b);
    // 1. Both endpoints trust both authorities. 2. One after the other presents a leaf of the new one. 3. The old one is no longer trusted.
    await a.use(old, old, next);
    await b.use(old, old, next);
    await a.use(next, old, next);
    const mixed = await connect(a, b);
    await b.use(next, old, next);
    const renewed = await connect(b, a);
    expect(a.listener.closed).toHaveLength(0);
    await a.use(next, next);
    await eventually('the connections with an old leaf are closed', () => a.listener.closed.length === 2);
    expect(a.listener.closed.map(({ connection }) => connection).sort()).toEqual(
      [first.out.connection, mixed.out.connection].sort(),
    );
    expect(a.listener.closed[0]?.reason).toBe('its certificate is no longer trusted here');
    b.transport.send(renewed.out.connection, 'stream', Uint8Array.of(1));
    await eventually('the renewed connection still delivers', () => a.listener.messages.length === 1);
  });

  it('is refused while the peer does not trust it', async () => {
    const [old, next] = [await sharedTestAuthority(), await createTestAuthority('Next')];
    const [a, b] = [await openRenewableEndpoint(old, protocol), await openRenewableEndpoint(old, protocol)];
    await a.use(next, old, next);
    a.transport.dial(b.transport.address);
    await eventually('refused', () => a.listener.failed.length + a.listener.closed.length === 1);
    expect(b.listener.opened).toHaveLength(0);
  });
});

describe.each(protocols)('over %s, a cross-signature by a root that the peer does not trust', (protocol) => {
  requireQuic(protocol);
  it('is named at both ends as the certificate to remove, and the ends meet without it', async () => {
    const [oldRoot, newRoot] = [issueAuthority('Old root'), issueAuthority('New root')];
    const cross = issueAuthority(newRoot.name, { key: newRoot.key, issuer: oldRoot });
    const issuer = issueAuthority('Issuing', { issuer: newRoot });
    const open = (crossPem: string, ...roots: string[]) => {
      const { cert, key } = issueLeaf(leafUri(), { issuer });
      const chainPem = cert + issuer.cert + crossPem;
      expect(isVerified(chainPem, newRoot.cert)).toBe(true);
      const trusted = new TrustedRoots(roots.map((root) => new X509Certificate(root)));
      const endOfTrust = (chain: readonly Uint8Array[]) => trusted.trustedUntilMs(chain);
      return openTestEndpoint({ chainPem, keyPem: key, rootsPem: trusted.pem }, { protocol, endOfTrust });
    };
    const [one, two] = [await open(cross.cert, oldRoot.cert, newRoot.cert), await open('', newRoot.cert)];
    const refusalAt = async ({ transport, listener }: typeof one, other: typeof one) => {
      const before = listener.closed.length;
      transport.dial(other.transport.address);
      return describeRefusal((await eventually('refused', () => listener.failed[0] ?? listener.closed[before])).reason);
    };
    expect(await refusalAt(one, two)).toContain('Remove the cross-signature from its tls.crt');
    expect(await refusalAt(two, one)).toContain('Remove the cross-signature from their tls.crt');
    await connect(await open('', oldRoot.cert, newRoot.cert), two);
  });
});

describe.each(protocols)('a connection over %s', (protocol) => {
  requireQuic(protocol);
  it('closes when the chain of the peer expires, as determined at its start or by recheckTrust', async () => {
    const ours = await sharedTestAuthority();
    const credentials = async () => credentialsOf(await ours.issue([leafUri()]), ours);
    let endMs = Date.now() + 100;
    const [a, b] = [
      await openTestEndpoint(await credentials(), { endOfTrust: () => endMs, protocol }),
      await openTestEndpoint(await credentials(), { protocol }),
    ];
    const reason = 'the certificate has expired, or the connection has reached its maximum age';
    await connect(a, b);
    await eventually('it is closed', () => a.listener.closed[0]?.reason === reason);
    endMs = Date.now() + 3_600_000;
    await connect(a, b);
    endMs = Date.now();
    a.transport.recheckTrust();
    await eventually('it is closed', () => a.listener.closed[1]?.reason === reason);
  });

  it('is refused when the chain is not trusted here, although the library accepted it', async () => {
    const ours = await sharedTestAuthority();
    const strict = await openTestEndpoint(credentialsOf(await ours.issue([leafUri()]), ours), {
      endOfTrust: () => null,
      protocol,
    });
    const other = await openTestEndpoint(credentialsOf(await ours.issue([leafUri()]), ours), { protocol });
    strict.transport.dial(other.transport.address);
    other.transport.dial(strict.transport.address);
    await eventually('both are refused', () => strict.transport.counters()['peers_refused_untrusted-chain'] === 2);
    expect(strict.listener.opened).toEqual([]);
    await eventually(
      'the dialler reports the reason',
      () => strict.listener.failed[0]?.reason === 'its certificate is not trusted here',
    );
    expect(strict.listener.failed[0]?.rejection).toBe('other');
  });
});
