/**
 * An admitted peer that sends arbitrary protocol messages over QUIC. It is written against spec/PROTOCOL.md and uses only
 * the transport and the codec of the product, not the engine.
 */
import { createPublicKey, generateKeyPairSync, type KeyObject, randomBytes, sign } from 'node:crypto';
import {
  type ConnectionId,
  encodeBundle,
  encodeDescriptor,
  encodeSample,
  kinds,
  signingInputOfUnsignedBundle,
  appendSignature,
  signingInput,
  toHex,
  type BundleRecord,
} from '@starling/gossip';
import { decodeMessage, encodeMessage } from '../../../services/gossip/src/format/codec.ts';
import type { Hello, Message, RelayedBundle, Push } from '../../../services/gossip/src/format/message.ts';
import { clusterTagOf, makeCredential } from '../../../services/network/src/certificates/credential.ts';
import { openQuicTransport } from '../../../services/network/src/transport/quic-transport.ts';
import { openTcpTransport } from '../../../services/network/src/transport/tcp-transport.ts';
import type { Transport } from '../../../services/network/src/transport/transport.ts';
import type { IssuedLeaf } from '../../support/authority.ts';
import { eventually } from '../../support/eventually.ts';
import { hasQuic, type OpenedConnection, RecordingListener } from '../../support/transport-endpoint.ts';
import { cluster } from './node-process.ts';

/** A long-term key and its node id. */
export interface Key {
  readonly id: string;
  readonly key: KeyObject;
}

export function newKey(): Key {
  const { privateKey } = generateKeyPairSync('ed25519');
  const { x = '' } = createPublicKey(privateKey).export({ format: 'jwk' });
  return { id: toHex(Buffer.from(x, 'base64url')), key: privateKey };
}

export function credentialOf(leaf: IssuedLeaf, nodeId: string): Uint8Array {
  return makeCredential({ clusterTag: clusterTagOf(cluster), nodeId, chainPem: leaf.cert, keyPem: leaf.key });
}

export interface MaliciousBundleOptions {
  readonly incarnation?: number;
  readonly sequence: number;
  readonly timeMs?: number;
  /** The claimed origin; by default that of the signing key. */
  readonly origin?: string;
  readonly records: readonly BundleRecord[];
}

/** A bundle signed by this key, whatever its contents. */
export function signBundle(
  { id, key }: Key,
  { incarnation = 1, sequence, timeMs = Date.now(), origin = id, records }: MaliciousBundleOptions,
): Uint8Array {
  const unsigned = encodeBundle({
    clusterTag: clusterTagOf(cluster),
    origin,
    incarnation,
    sequence,
    timeMs,
    lifetimeMs: 600_000,
    records,
  });
  return appendSignature(unsigned, sign(null, signingInputOfUnsignedBundle(unsigned), key));
}

const metrics = [{ name: 'system.cpu.utilization', attributes: {}, unit: '1', type: 'gauge' as const, exponent: -4 }];

/** The first records of a node: credential, descriptor and sample. */
export function firstRecords(name: string, credential: Uint8Array | null, multiple = 1): readonly BundleRecord[] {
  return [
    ...(credential === null ? [] : [{ kind: kinds.credential, payload: credential }]),
    { kind: kinds.descriptor, payload: encodeDescriptor({ name, version: '9', labels: {}, metrics, slowMetrics: [] }) },
    createSampleRecord(multiple),
  ];
}

/** A value that refers to a descriptor of sequence 1. */
export function createSampleRecord(multiple: number): BundleRecord {
  return {
    kind: kinds.sample,
    payload: encodeSample({ descriptorSequence: 1, viewDigest: new Uint8Array(8), multiples: [multiple] }),
  };
}

export class MaliciousPeer {
  readonly key: Key;
  readonly leaf: IssuedLeaf;
  readonly transport: Transport;
  readonly listener: RecordingListener;
  readonly #nonce = randomBytes(32);
  #decoded = 0;
  readonly #messages: { readonly connection: ConnectionId; readonly message: Message }[] = [];

  private constructor(key: Key, leaf: IssuedLeaf, transport: Transport, listener: RecordingListener) {
    this.key = key;
    this.leaf = leaf;
    this.transport = transport;
    this.listener = listener;
  }

  static async open(leaf: IssuedLeaf, root: string, key: Key = newKey()): Promise<MaliciousPeer> {
    const listener = new RecordingListener();
    const certificates = () => ({ chainPem: leaf.cert, keyPem: leaf.key, rootsPem: root });
    const transport = await (hasQuic ? openQuicTransport : openTcpTransport)({
      quicObstacle: null,
      host: '127.0.0.1',
      port: 0,
      cluster,
      certificates,
      trustedUntilMs: () => Number.POSITIVE_INFINITY,
      listener: listener,
    });
    return new MaliciousPeer(key, leaf, transport, listener);
  }

  get id(): string {
    return this.key.id;
  }

  get credential(): Uint8Array {
    return credentialOf(this.leaf, this.id);
  }

  /** All received messages, or those of one connection. */
  messages(over?: OpenedConnection): readonly Message[] {
    for (; this.#decoded < this.listener.messages.length; this.#decoded++) {
      const { connection = 0, bytes = new Uint8Array(0) } = this.listener.messages[this.#decoded] ?? {};
      const message = decodeMessage(bytes);
      if (message !== null) this.#messages.push({ connection, message });
    }
    return this.#messages
      .filter(({ connection }) => over === undefined || connection === over.connection)
      .map(({ message }) => message);
  }

  receivedBundles(): readonly RelayedBundle[] {
    return this.messages().flatMap((message) => (message.type === 'push' ? message.bundles : []));
  }

  /** Opens a connection without the hello. */
  async connect(address: string): Promise<OpenedConnection> {
    const before = this.listener.opened.length;
    this.transport.dial(address);
    return eventually(`TLS with ${address}`, () => {
      if (this.listener.failed.length > 0) throw new Error(this.listener.failed[0]?.reason);
      return this.listener.opened[before];
    });
  }

  /** Sends a hello and a proof, valid unless changed. Sends no proof if the other side closes the connection after the hello. */
  async handshake(
    opened: OpenedConnection,
    changes: Partial<Hello> & { readonly signature?: Uint8Array; readonly signer?: Key } = {},
  ): Promise<void> {
    const own: Hello = {
      type: 'hello',
      clusterTag: clusterTagOf(cluster),
      nodeId: Buffer.from(this.id, 'hex'),
      incarnation: 1,
      nonce: this.#nonce,
      peers: 0,
      credential: this.credential,
    };
    const { signature, signer = this.key, ...changed } = changes;
    const hello = { ...own, ...changed };
    this.send(opened, hello);
    const theirs = await eventually(
      'their hello or the close',
      () => this.messages(opened).find((message) => message.type === 'hello') ?? this.#endOf(opened),
    );
    if (!('nonce' in theirs)) return;
    const parts = [
      opened.localFingerprint,
      opened.peer.fingerprint,
      hello.nonce,
      theirs.nonce,
      hello.nodeId,
      theirs.nodeId,
    ];
    this.send(opened, {
      type: 'proof',
      signature:
        signature ?? sign(null, signingInput('starling/proof/1', Buffer.concat([Buffer.of(0), ...parts])), signer.key),
    });
  }

  /** Connects and waits until the other side treats us as a peer. */
  async join(address: string): Promise<OpenedConnection> {
    const opened = await this.connect(address);
    await this.handshake(opened);
    await eventually('the other side treats us as a peer', () =>
      this.messages(opened).some(({ type }) => type !== 'hello' && type !== 'proof'),
    );
    return opened;
  }

  send(opened: OpenedConnection, message: Message): void {
    this.transport.send(opened.connection, 'stream', encodeMessage(message));
  }

  push(opened: OpenedConnection, ...bundles: readonly Uint8Array[]): void {
    const push: Push = {
      type: 'push',
      path: 'eager',
      bundles: bundles.map((bytes) => ({ hops: 1, ageMs: 0, bytes })),
    };
    this.send(opened, push);
  }

  /** Resolves with the reason when the connection is closed. */
  async waitForClose(opened: OpenedConnection): Promise<string> {
    return (await eventually('the connection is closed', () => this.#endOf(opened))).reason;
  }

  #endOf(opened: OpenedConnection): { readonly reason: string } | undefined {
    return this.listener.closed.find(({ connection }) => connection === opened.connection);
  }

  close(): Promise<void> {
    return this.transport.shutdown();
  }
}
