/**
 * Starts a network for the unit tests of a program. Its members are real, and gossip on loopback. Their keys and
 * certificates exist only in memory, and a new authority keeps each test network apart from all others.
 */
import { generateKeyPairSync, KeyObject, sign } from 'node:crypto';
import { formatSpiffeId } from '@starling/gossip/format';
import type { StoredFile } from '@starling/runtime';
import { parseRoots } from '@starling/runtime/certificates';
import {
  checkNodeCertificates,
  type CertificateSource,
  type SourceOptions,
} from '../certificates/certificate-source.ts';
import { issueRoot, makeKeyPair, makeLeaf, type Root } from '../certificates/issuance.ts';
import { createRandom, systemClock, systemScheduler } from '../clock.ts';
import { type Identity, nodeIdOf } from '../identity/identity.ts';
import { loadCertificateCheck, securedParts } from '../secured-parts.ts';
import type { NetworkSettings } from '../settings.ts';
import { requestIncrementalCollection } from '../transport/native-memory.ts';
import type { Network, TestMember, TestNetworkOptions } from './api.ts';
import { type ErrorListener, isolated, logTo } from './error-listener.ts';
import { startProgram } from './program.ts';
import { tcpFallbackError } from './tcp-fallback.ts';
import { version } from './version.ts';

interface TestNetwork extends Pick<SourceOptions, 'checkQuicCertificates'> {
  readonly root: Root;
  readonly onError: ErrorListener;
}

const cluster = 'test';
/** All members have one IP address, and a member limits the handshakes from each IP address. */
const maxMembers = 10;
const leafDays = 365;
const joinTimeoutMs = 30_000;
/** A member of a test network never starts again, so it need not remember anything. */
const unsavedFile: StoredFile = { read: () => Promise.resolve(null), write: () => Promise.resolve() };

export async function startTestMembers(count: number, options: TestNetworkOptions): Promise<TestMember[]> {
  if (!Number.isInteger(count) || count < 1 || count > maxMembers)
    throw new RangeError(`startTestNetwork needs a number of members from 1 to ${maxMembers}, but got ${count}.`);
  const { onError: listener, ...unknown } = options;
  const [unknownOption] = Object.keys(unknown);
  if (unknownOption !== undefined) throw new TypeError(`"${unknownOption}" is no option of startTestNetwork.`);
  const onError = isolated(listener);
  const network: TestNetwork = {
    root: await issueRoot('Starling test network'),
    checkQuicCertificates: await loadCertificateCheck('auto', (reason) => onError(tcpFallbackError(reason))),
    onError,
  };
  const members: TestMember[] = [];
  try {
    while (members.length < count) members.push(await startMember(network, members));
    // A single member is the whole network, and need not wait for a peer.
    if (count > 1) await waitUntilJoined(members);
    return members;
  } catch (error) {
    await Promise.allSettled(members.map((member) => member.stop()));
    throw error;
  }
}

async function startMember(network: TestNetwork, earlier: readonly Network[]): Promise<TestMember> {
  const { onError } = network;
  const settings: NetworkSettings = {
    cluster,
    name: `member-${earlier.length + 1}`,
    labels: {},
    listen: { host: '127.0.0.1', port: 0 },
    advertise: null,
    followsOwnAddress: false,
    seeds: earlier.map(({ address }) => address),
    transport: 'auto',
    // Every pair of members connects, so that a test can stop any member without parting the others.
    connections: { type: 'ratio', ratio: 1 },
    sampleIntervalMs: 1_000,
    isIdleEnabled: false,
    dataDir: '',
    trustDir: '',
  };
  const identity = createIdentity();
  const certificates = await issueCertificates(network, identity);
  const { retire: _, ...member } = await startProgram(
    {
      settings,
      identity,
      certificates,
      securedParts: (revoked) =>
        securedParts({ settings, identity, reclaimMemory: requestIncrementalCollection }, certificates, revoked),
      storage: () => unsavedFile,
      clock: systemClock,
      scheduler: systemScheduler,
      random: createRandom(),
      log: logTo(onError),
      onFatalError: onError,
    },
    { version, operatorKeys: [], isReplica: false, mayBeAlone: true, onError },
  );
  return member;
}

function createIdentity(): Identity {
  const { privateKey } = generateKeyPairSync('ed25519');
  return {
    nodeId: nodeIdOf(privateKey),
    incarnation: 1,
    keyCreatedAtMs: null,
    sign: (message) => sign(null, message, privateKey),
    persistIncarnation: () => Promise.resolve(),
    release: () => Promise.resolve(),
  };
}

async function issueCertificates(network: TestNetwork, { nodeId }: Identity): Promise<CertificateSource> {
  const { root, checkQuicCertificates } = network;
  const keys = await makeKeyPair();
  const leaf = await makeLeaf(root, keys.publicKey, formatSpiffeId({ form: 'node', cluster, nodeId }), leafDays);
  const name = 'of the test network';
  const certificates = checkNodeCertificates(
    {
      leafPem: leaf.toString('pem'),
      keyPem: KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }).toString(),
      leafName: name,
      keyName: name,
    },
    parseRoots(new Map([[name, root.certificate.toString('pem')]]), name),
    { cluster, nodeId, wallMs: Date.now, checkQuicCertificates },
  );
  return { current: () => certificates, refresh: () => Promise.resolve({ type: 'unchanged' }), startError: () => null };
}

async function waitUntilJoined(members: readonly Network[]): Promise<void> {
  const joined = Promise.all(members.flatMap((member) => [member.joined, waitUntilAlive(member, members.length)]));
  await new Promise((resolve, reject) => {
    const timeout = systemScheduler.after(joinTimeoutMs, () =>
      reject(new Error(`The members of the test network have not met on 127.0.0.1 within ${joinTimeoutMs / 1_000} s.`)),
    );
    joined.finally(() => timeout.cancel()).then(resolve, reject);
  });
}

/** Resolves when the member lists this many members as alive. */
function waitUntilAlive(member: Network, count: number): Promise<void> {
  return new Promise((resolve) => {
    const unsubscribe = member.onMember(() => {
      if (member.members().filter(({ state }) => state === 'alive').length < count) return;
      unsubscribe();
      resolve();
    });
  });
}
