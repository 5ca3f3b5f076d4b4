/**
 * Checks the signatures and the credential in the record of a node, without trusting that node or the gateway that
 * delivered the record. Only the roots are trusted.
 */
import type { CertificateInfo, RecordResponse, TrustResponse } from '@starling/contract';
import {
  type Bundle,
  clusterTagInput,
  decodeBundle,
  equalBytes,
  fromHex,
  isNodeId,
  peekBundle,
  type Result,
  signatureOfBundle,
  signingInputOfBundle,
} from '@starling/gossip/format';
import { webSha256, WebCertificate } from './certificate.ts';
import { bundleNumberOf, type Check, failed, passed, skipped } from './checks.ts';
import { type CredentialCheckResult, explainCredential } from './credential-check.ts';
import { isNodeSignature } from './node-signature.ts';

export interface SignatureCheckInput {
  readonly record: RecordResponse;
  readonly trust: TrustResponse;
  /** Milliseconds since 1970. */
  readonly nowMs: number;
}

export interface SignedBundle extends Bundle {
  /** The age that the answer states, which no signature covers. */
  readonly ageSeconds: number;
}

export interface CheckedSignatures {
  readonly checks: readonly Check[];
  /** Newest first; empty unless the node has signed all of them. */
  readonly bundles: readonly SignedBundle[];
  /** Null unless the credential leads to a root. */
  readonly certificate: CertificateInfo | null;
}

/** A certificate may expire, so the verdict on an unchanged credential is kept only this long. */
const credentialMemoryMs = 60_000;

const rejection = (check: Check): CheckedSignatures => ({ checks: [check], bundles: [], certificate: null });

/** Checks the records of one node. Most bundles of a record are also in the previous record, and are checked only once. */
export class SignatureChecker {
  readonly #nodeId: string;
  readonly #cluster: string;
  #clusterTag: Uint8Array | undefined;
  /** The valid bundles of the previous record, by their base64. */
  #valid: ReadonlyMap<string, Bundle> = new Map();
  #credential: { readonly key: string; readonly result: CredentialCheckResult } | undefined;

  constructor(nodeId: string, cluster: string) {
    this.#nodeId = nodeId;
    this.#cluster = cluster;
  }

  /** Never throws: every error becomes a check that failed. */
  async check(input: SignatureCheckInput): Promise<CheckedSignatures> {
    if (globalThis.crypto?.subtle === undefined)
      return rejection(skipped('Cryptography', 'Browsers check signatures only on pages from localhost or by https.'));
    const key = fromHex(this.#nodeId);
    if (!isNodeId(this.#nodeId) || key === null) return rejection(failed('Node id', 'It is not a public key.'));
    const clusterTag = (this.#clusterTag ??= await webClusterTagOf(this.#cluster));
    const valid = new Map<string, Bundle>();
    const bundles: SignedBundle[] = [];
    for (const { bytes, ageSeconds } of input.record.bundles) {
      const known = this.#valid.get(bytes);
      const verified: Result<Bundle> =
        known === undefined
          ? await verifyBundle(fromBase64(bytes), this.#nodeId, key, clusterTag)
          : { ok: true, value: known };
      if (!verified.ok) return rejection(failed('Node signature', verified.reason));
      valid.set(bytes, verified.value);
      const { origin, incarnation, sequence, timeMs, lifetimeMs, records } = verified.value;
      bundles.push({
        origin,
        incarnation,
        sequence,
        timeMs,
        lifetimeMs,
        records,
        bytes: verified.value.bytes,
        ageSeconds,
      });
    }
    this.#valid = valid;
    const numbers = bundles.map(bundleNumberOf).join(', ');
    const [newest] = bundles.sort((a, b) => b.incarnation - a.incarnation || b.sequence - a.sequence);
    if (newest === undefined) return rejection(failed('Node signature', 'There is no record to check.'));
    const { checks, certificate } = await this.#checkCredential(input, clusterTag, newest.timeMs);
    const signature = passed('Node signature', `Valid Ed25519 signature of this node. Records: ${numbers}.`);
    return { checks: [signature, ...checks], bundles, certificate };
  }

  async #checkCredential(
    { record, trust, nowMs }: SignatureCheckInput,
    clusterTag: Uint8Array,
    publishedMs: number,
  ): Promise<CredentialCheckResult> {
    const key = JSON.stringify([record.credential, trust.roots, Math.floor(nowMs / credentialMemoryMs)]);
    if (this.#credential?.key === key) return this.#credential.result;
    const roots = trust.roots.map(({ pem }) => WebCertificate.parse(pem)).filter((root) => root !== null);
    if (roots.length === 0 || roots.length < trust.roots.length)
      return rejection(failed('Roots', 'There are none, or one of them cannot be read.'));
    const bytes = fromBase64(record.credential);
    if (bytes === null) return rejection(failed('Credential', 'It is not base64.'));
    const result = await explainCredential({
      bytes,
      nodeId: this.#nodeId,
      cluster: this.#cluster,
      clusterTag,
      roots,
      nowMs,
      publishedMs,
    });
    this.#credential = { key, result };
    return result;
  }
}

export async function webClusterTagOf(cluster: string): Promise<Uint8Array> {
  return (await webSha256(new TextEncoder().encode(clusterTagInput(cluster)))).slice(0, 8);
}

async function verifyBundle(
  bytes: Uint8Array | null,
  nodeId: string,
  key: Uint8Array,
  clusterTag: Uint8Array,
): Promise<Result<Bundle>> {
  const reject = (reason: string) => ({ ok: false, reason }) as const;
  const decoded = bytes === null ? null : decodeBundle(bytes);
  if (bytes === null || decoded?.ok !== true) return reject('A record is malformed.');
  const bundle = decoded.value;
  const tag = peekBundle(bytes)?.clusterTag;
  if (tag === undefined || !equalBytes(tag, clusterTag)) return reject('A record belongs to another cluster.');
  if (bundle.origin !== nodeId) return reject('A record belongs to another node.');
  if (!(await isNodeSignature(key, signingInputOfBundle(bytes), signatureOfBundle(bytes))))
    return reject(`This node did not sign record ${bundleNumberOf(bundle)}.`);
  return decoded;
}

export function payloadOf(bundle: Bundle | undefined, kind: number): Uint8Array {
  return bundle?.records.find((record) => record.kind === kind)?.payload ?? new Uint8Array(0);
}

/** Null for text that is not base64. */
export function fromBase64(text: string): Uint8Array | null {
  try {
    return Uint8Array.fromBase64(text);
  } catch {
    return null;
  }
}
