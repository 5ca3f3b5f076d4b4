/** Checks the vector files as a second implementation would (spec/PROTOCOL.md section 12). */
import { createHash, createPublicKey, verify, X509Certificate as NodeCertificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { verify as nobleVerify, hashes } from '@noble/ed25519';
import {
  decodeBundle,
  encodeBundle,
  fromHex,
  signingInputOfBundle,
  peekBundle,
  appendSignature,
  signatureOfBundle,
  signingInput,
} from '@starling/gossip';
import { describe, expect, it } from 'vitest';
import { decodeMessage, encodeMessage, isUnknownMessage } from '../../../services/gossip/src/format/codec.ts';
import { clusterTagOf, verifyCredential } from '../../../services/network/src/certificates/credential.ts';
import { TrustedRoots } from '../../../services/runtime/src/certificates/trusted-roots.ts';
import { createSignatureVerifier } from '../../../services/network/src/identity/verify-signature.ts';
import { WebCertificate } from '../../../services/verification/src/certificate.ts';
import { explainCredential } from '../../../services/verification/src/credential-check.ts';
import { isNodeSignature } from '../../../services/verification/src/node-signature.ts';
import { plain } from './keys.ts';
import { payloadCodecs } from './payload-vectors.ts';

hashes.sha512 = (message) => new Uint8Array(createHash('sha512').update(message).digest());

const read = <T>(name: string) => JSON.parse(readFileSync(join(import.meta.dirname, name), 'utf8')) as T;
const bytesOf = (hex: string) => fromHex(hex) as Uint8Array;
const verifySignature = createSignatureVerifier();

function nodeCryptoVerify(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  const key = createPublicKey({
    key: { kty: 'OKP', crv: 'Ed25519', x: Buffer.from(publicKey).toString('base64url') },
    format: 'jwk',
  });
  return verify(null, message, key, signature);
}

describe('messages', () => {
  const messages = read<{ name: string; bytes: string; message: { type: string } }[]>('messages.json');
  it.each(messages)('$name', ({ bytes, message }) => {
    const decoded = decodeMessage(bytesOf(bytes));
    expect(plain(decoded)).toEqual(message);
    expect(plain(decoded === null ? null : encodeMessage(decoded))).toBe(bytes);
  });

  it('cover every type', () => {
    expect(new Set(messages.map(({ message }) => message.type))).toEqual(
      new Set([
        'hello',
        'proof',
        'push',
        'ihave',
        'graft',
        'prune',
        'digest',
        'digest-reply',
        'join',
        'live',
        'question',
        'answer',
        'branch',
        'runs',
        'receipt-request',
        'receipt',
      ]),
    );
  });

  it.each(read<{ name: string; bytes: string }[]>('refused-messages.json'))(
    'a message is rejected: $name',
    ({ bytes }) => {
      expect(decodeMessage(bytesOf(bytes))).toBeNull();
      expect(isUnknownMessage(bytesOf(bytes))).toBe(false);
    },
  );
});

interface RecordFile {
  readonly cluster: string;
  readonly clusterTag: string;
  readonly bundles: {
    name: string;
    nodeId: string;
    bytes: string;
    signed: string;
    incarnation: number;
    sequence: number;
    timeMs: number;
    lifetimeMs: number;
    records: { kind: number; payload: string; value: unknown }[];
  }[];
  readonly proofs: { role: 0 | 1; dialler: End; acceptor: End; signed: string; signature: string }[];
  readonly refused: { name: string; bytes: string; reason: string }[];
}
type End = { fingerprint: string; nonce: string; nodeId: string };

describe('records', () => {
  const file = read<RecordFile>('records.json');

  it('have the tag of their cluster', () => {
    expect(Buffer.from(clusterTagOf(file.cluster)).toString('hex')).toBe(file.clusterTag);
  });

  it.each(file.bundles)('$name', async (vector) => {
    const bytes = bytesOf(vector.bytes);
    const decoding = decodeBundle(bytes);
    if (!decoding.ok) throw new Error(decoding.reason);
    const { origin, incarnation, sequence, timeMs, lifetimeMs, records } = decoding.value;
    expect({ nodeId: origin, incarnation, sequence, timeMs, lifetimeMs }).toEqual({
      nodeId: vector.nodeId,
      incarnation: vector.incarnation,
      sequence: vector.sequence,
      timeMs: vector.timeMs,
      lifetimeMs: vector.lifetimeMs,
    });
    expect(records.map(({ kind, payload }) => ({ kind, payload: plain(payload) }))).toEqual(
      vector.records.map(({ kind, payload }) => ({ kind, payload })),
    );
    const encoded = encodeBundle({
      clusterTag: peekBundle(bytes)?.clusterTag ?? new Uint8Array(0),
      origin,
      incarnation,
      sequence,
      timeMs,
      lifetimeMs,
      records,
    });
    expect(plain(appendSignature(encoded, signatureOfBundle(bytes)))).toBe(vector.bytes);
    const signed = signingInputOfBundle(bytes);
    expect(plain(signed)).toBe(vector.signed);
    const verdicts = [
      nodeCryptoVerify(bytesOf(origin), signed, signatureOfBundle(bytes)),
      nobleVerify(signatureOfBundle(bytes), signed, bytesOf(origin)),
      await verifySignature(bytesOf(origin), signed, signatureOfBundle(bytes)),
    ];
    expect(verdicts).toEqual([true, true, true]);
  });

  const payloads = [
    ...file.bundles.flatMap(({ records }) => records).filter(({ value }) => value !== null),
    ...read<RecordFile['bundles'][number]['records']>('payloads.json'),
  ];
  it.each(payloads)(
    'a payload of kind $kind decodes to its value, also with further bytes',
    ({ kind, payload, value }) => {
      const codec = payloadCodecs.find(({ number }) => number === kind);
      const decoded = codec?.decode(bytesOf(payload));
      expect(plain(decoded)).toEqual(value);
      expect(plain(codec?.encode(decoded))).toBe(payload);
      expect(plain(codec?.decode(bytesOf(`${payload}ff0001`)))).toEqual(value);
    },
  );

  it.each(file.proofs)('the proof of role $role is valid', ({ role, dialler, acceptor, signed, signature }) => {
    const body = bytesOf(
      `0${role}${dialler.fingerprint}${acceptor.fingerprint}${dialler.nonce}${acceptor.nonce}${dialler.nodeId}${acceptor.nodeId}`,
    );
    expect(plain(signingInput('starling/proof/1', body))).toBe(signed);
    const signer = bytesOf(role === 0 ? dialler.nodeId : acceptor.nodeId);
    expect([
      nodeCryptoVerify(signer, bytesOf(signed), bytesOf(signature)),
      nobleVerify(bytesOf(signature), bytesOf(signed), signer),
    ]).toEqual([true, true]);
  });

  it.each(file.refused)('a message is rejected: $name', ({ bytes, reason }) => {
    expect(decodeBundle(bytesOf(bytes))).toEqual({ ok: false, reason });
  });
});

interface CredentialFile {
  readonly cluster: string;
  readonly nowMs: number;
  readonly root: string;
  readonly credentials: { name: string; nodeId: string; bytes: string; verdict: string; roots?: string[] }[];
}

describe('credentials, judged by the node and by the page', () => {
  const { cluster, nowMs, root, credentials } = read<CredentialFile>('credentials.json');
  const clusterTag = clusterTagOf(cluster);
  it.each(credentials)('$name: $verdict', async ({ nodeId, bytes, verdict, roots: ofItsOwn }) => {
    const trusted = (ofItsOwn ?? [root]).map(bytesOf);
    const roots = new TrustedRoots(trusted.map((der) => new NodeCertificate(der)));
    const judged = verifyCredential(bytesOf(bytes), { roots, cluster, clusterTag, acceptsShared: true, wallMs: nowMs });
    expect(judged.ok ? 'admitted' : judged.reason).toBe(verdict);
    const checked = await explainCredential({
      bytes: bytesOf(bytes),
      nodeId,
      cluster,
      clusterTag,
      roots: trusted.map((der) => new WebCertificate(der)),
      nowMs,
      publishedMs: nowMs,
    });
    expect(checked.checks.every(({ outcome }) => outcome === 'passed')).toBe(verdict === 'admitted');
    expect(checked.certificate?.rootFingerprint ?? null).toBe(judged.ok ? plain(judged.value.rootFingerprint) : null);
  });
});

describe('signatures, verified by the node and by the page', () => {
  const signatures =
    read<{ name: string; publicKey: string; message: string; signature: string; valid: boolean }[]>('signatures.json');
  it.each(signatures)('$name: $valid', async ({ publicKey, message, signature, valid }) => {
    const args = [bytesOf(publicKey), bytesOf(message), bytesOf(signature)] as const;
    expect({ node: await verifySignature(...args), page: await isNodeSignature(...args) }).toEqual({
      node: valid,
      page: valid,
    });
  });

  it('include those on which the libraries differ', () => {
    const lenient = signatures.filter(({ publicKey, message, signature, valid }) => {
      const args = [bytesOf(publicKey), bytesOf(message), bytesOf(signature)] as const;
      const accepts = (verifier: () => boolean) => {
        try {
          return verifier();
        } catch {
          return false;
        }
      };
      return (
        accepts(() => nodeCryptoVerify(...args)) !== valid ||
        accepts(() => nobleVerify(args[2], args[1], args[0])) !== valid
      );
    });
    expect(lenient.length).toBeGreaterThan(20);
  });
});
