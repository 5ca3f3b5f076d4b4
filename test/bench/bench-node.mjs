// @ts-check
/** A whole node but for its disk, its API and its sensors: the core, the driver, a real transport, real signatures and certificates. */
import { createPrivateKey, generateKeyPairSync, sign, X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createEngine } from '@starling/gossip';
import { openAuthority } from '../../services/cli/src/authority/authority.ts';
import { freePorts } from '../../services/cli/src/cluster/free-ports.ts';
import { clusterTagOf, makeCredential, verifyCredential } from '../../services/network/src/certificates/credential.ts';
import { TrustedRoots } from '@starling/runtime/certificates';
import { createRandom, systemClock, systemScheduler } from '../../services/network/src/clock.ts';
import { Driver } from '../../services/network/src/driver/driver.ts';
import { createSignatureVerifier } from '../../services/network/src/identity/verify-signature.ts';
import { openQuicTransport } from '../../services/network/src/transport/quic-transport.ts';

export const cluster = 'bench';
const maxSeeds = 3;

/**
 * Creates keys, leaves and roots for this number of nodes, as plain data that can be sent to another process.
 *
 * @param {number} count
 */
export async function issueIdentities(count) {
  const folder = mkdtempSync(join(tmpdir(), 'starling-bench-'));
  try {
    const authority = await openAuthority(folder, cluster);
    const rootsPem = readFileSync(join(folder, 'ca.crt'), 'utf8');
    const identities = [];
    for (let i = 0; i < count; i++) {
      const { privateKey, publicKey } = generateKeyPairSync('ed25519');
      const nodeId = Buffer.from(String(publicKey.export({ format: 'jwk' }).x), 'base64url').toString('hex');
      const { directory } = await authority.issueLeaf({
        name: `node-${i}`,
        uri: `spiffe://${cluster}/node/${nodeId}`,
        days: 1,
      });
      identities.push({
        name: `node-${i}`,
        nodeId,
        keyPem: privateKey.export({ type: 'pkcs8', format: 'pem' }),
        tls: {
          chainPem: readFileSync(join(directory, 'tls.crt'), 'utf8'),
          keyPem: readFileSync(join(directory, 'tls.key'), 'utf8'),
          rootsPem,
        },
      });
    }
    return identities;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * `seeds`: addresses of other nodes; `intervalMs`: between samples; `report`: records to publish with each sample; `onMerged`:
 * called for every bundle of another node.
 *
 * @param {{
 *   identity: Awaited<ReturnType<typeof issueIdentities>>[number], seeds: () => readonly string[], intervalMs: number,
 *   report: () => readonly { kind: number, payload: Uint8Array }[], onMerged: (event: object) => void,
 * }} options
 */
export async function openBenchNode({ identity, seeds, intervalMs, report, onMerged }) {
  const { tls, nodeId, name } = identity;
  const clusterTag = clusterTagOf(cluster);
  const key = createPrivateKey(identity.keyPem);
  const roots = new TrustedRoots([new X509Certificate(tls.rootsPem)]);
  const random = createRandom();
  const [port = 0] = await freePorts(1);
  const engine = createEngine({
    clusterTag,
    self: nodeId,
    incarnation: 1,
    credential: makeCredential({ clusterTag, nodeId, chainPem: tls.chainPem, keyPem: tls.keyPem }),
    descriptor: { name, version: 'bench', labels: {}, metrics: [], slowMetrics: [] },
    advertise: `127.0.0.1:${port}`,
    sampleIntervalMs: intervalMs,
    connections: { type: 'logarithmic' },
    random,
  });
  /** @type {{ transport?: import('../../services/network/src/transport/transport.ts').Transport }} */
  const opened = {};
  const known = new Set();
  const driver = new Driver({
    engine,
    openTransport: async (listener) =>
      (opened.transport = await openQuicTransport({
        host: '127.0.0.1',
        port,
        cluster,
        certificates: () => tls,
        trustedUntilMs: () => Number.POSITIVE_INFINITY,
        listener,
      })),
    sign: (message) => sign(null, message, key),
    verifySignature: createSignatureVerifier(),
    verifyCredential: (credential, wallMs) =>
      verifyCredential(credential, { roots, cluster, clusterTag, acceptsShared: false, wallMs }),
    discover: async (onFound) => onFound(seeds().slice(0, maxSeeds)),
    sample: () => [
      { type: 'records-submitted', records: report() },
      { type: 'sampled', values: [] },
    ],
    persistIncarnation: async () => {},
    clock: systemClock,
    scheduler: systemScheduler,
    random,
    onEvent: (event) => {
      if (event.type !== 'bundle-merged' || event.via === null) return;
      known.add(event.origin);
      onMerged(event);
    },
    onFatalError: (error) => {
      throw error;
    },
  });
  await driver.start();
  return {
    address: opened.transport?.address,
    /** Ids of the nodes from which a record arrived. */
    known,
    /** Payload sent since the start. */
    wireBytes: () => opened.transport?.counters()['bytes_sent'] ?? 0,
    stop: () => driver.stop(),
  };
}
