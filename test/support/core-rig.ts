/**
 * One core under test, in virtual time: the test plays its peers. The rig answers requests for signatures and checks at
 * once, as the simulator does, and records every other output. For networks of several cores see core-network.ts.
 */
import {
  type BundleRecord,
  type Compression,
  type ConnectionId,
  createEngine,
  type BundleReference,
  encodeBundleReferences,
  type Engine,
  type EngineEvent,
  type Input,
  kinds,
  type Output,
  seededRandom,
  signingInput,
  toHex,
} from '@starling/gossip';
import { decodeMessage, encodeMessage } from '../../services/gossip/src/format/codec.ts';
import type { DigestEntry, Message, RelayedBundle, Push } from '../../services/gossip/src/format/message.ts';
import {
  credentialRecord,
  descriptorRecord as simulatedDescriptorRecord,
  kindRoles,
  roleKinds,
  sampleRecord as simulatedSampleRecord,
  signedBundle,
  type SignedBundleOptions,
} from '../protocol/simulator/src/bundles.ts';
import { maxDatagramBytes } from '../protocol/simulator/src/link-faults.ts';
import { epochMs } from '../protocol/simulator/src/simulated-node.ts';
import {
  clusterTag,
  type ToyKey,
  toyCredential,
  toyCredentialFacts,
  toyKey,
  toySign,
  toyVerify,
} from '../protocol/simulator/src/toy-crypto.ts';

export { clusterTag, credentialRecord, epochMs, maxDatagramBytes, roleKinds, type ToyKey, toyKey };

export const metrics = [{ name: 'm', attributes: {}, unit: '1', type: 'gauge' as const, exponent: 0 }];

export interface RigOptions {
  readonly kindRoles?: typeof kindRoles;
  readonly seed?: number;
  readonly incarnation?: number;
  readonly advertise?: string | null;
  readonly labels?: Readonly<Record<string, string>>;
  readonly maxDatagramBytes?: number;
  readonly understoodKinds?: readonly number[];
  readonly capabilities?: readonly string[];
  readonly isIdleEnabled?: boolean;
  readonly compression?: Compression;
}

type Sent = { readonly connection: ConnectionId; readonly channel: 'datagram' | 'stream'; readonly bytes: Uint8Array };

export class CoreRig {
  readonly key: ToyKey;
  readonly engine: Engine;
  readonly options: RigOptions;
  nowMs = 1_000;
  /** Added to the wall clock of the node, milliseconds. */
  wallOffsetMs = 0;
  readonly sent: Sent[] = [];
  readonly events: EngineEvent[] = [];
  readonly dialled: string[] = [];
  readonly closed: { readonly connection: ConnectionId; readonly code: number; readonly reason: string }[] = [];
  readonly persisted: number[] = [];
  departures = 0;
  /** Answers that wait for `release()`, for tests of what happens while a signature or a check is pending. */
  readonly deferredAnswers: Input[] = [];
  defersAnswers = false;
  /** Reports every message as sent at once. If false, the test feeds `messages-sent`. */
  returnsCredit = true;
  /** The verdict on a credential; null rejects it. */
  credentialFacts = toyCredentialFacts;
  /** Rejects credentials that are not valid at the time for which the core asks. */
  checksValidity = false;
  /** No credential is valid before this virtual time. */
  validFromMs = Number.NEGATIVE_INFINITY;
  #connections = 0;

  constructor(options: RigOptions = {}) {
    this.options = options;
    this.key = toyKey(options.seed ?? 1, 0);
    this.engine = createEngine({
      clusterTag,
      self: this.key.id,
      incarnation: options.incarnation ?? 1,
      credential: toyCredential(this.key),
      descriptor: { name: 'rig', version: '1', labels: options.labels ?? {}, metrics, slowMetrics: [] },
      advertise: options.advertise ?? null,
      sampleIntervalMs: 1_000,
      connections: { type: 'logarithmic' },
      understoodKinds: options.understoodKinds ?? [],
      kindRoles: options.kindRoles ?? kindRoles,
      capabilities: options.capabilities ?? [],
      isIdleEnabled: options.isIdleEnabled ?? false,
      compression: options.compression,
      random: seededRandom(options.seed ?? 1),
    });
    this.feed({ type: 'started' });
  }

  /** Feeds an input to the core, then the answers to its requests until none is left. Returns all outputs, in order. */
  feed(input: Input): Output[] {
    const all: Output[] = [];
    const inputs: Input[] = [input];
    for (let next = inputs.shift(); next !== undefined; next = inputs.shift()) {
      const outputs = this.engine.step(next, {
        monotonicMs: this.nowMs,
        wallMs: epochMs + this.nowMs + this.wallOffsetMs,
      });
      for (const output of outputs) {
        all.push(output);
        const answer = this.#execute(output);
        if (answer === null) continue;
        if (this.defersAnswers && answer.type !== 'messages-sent') this.deferredAnswers.push(answer);
        else inputs.push(answer);
      }
    }
    return all;
  }

  /** Lets time pass and delivers every wake-up when it is due. */
  advance(milliseconds: number): void {
    const untilMs = this.nowMs + milliseconds;
    for (let next = this.engine.nextWakeup(); next !== null && next.atMs <= untilMs; next = this.engine.nextWakeup()) {
      this.nowMs = Math.max(this.nowMs, next.atMs);
      this.feed({ type: 'wake-up' });
    }
    this.nowMs = untilMs;
  }

  /** Lets a silent member fail, and dismisses it, so that the core forgets it. */
  forget({ id }: ToyKey): void {
    this.advance(60_000);
    const { incarnation = 0, sequence = 0 } = this.engine.bundlesOf(id)[0]?.bundle ?? {};
    const payload = encodeBundleReferences([{ nodeId: id, incarnation, sequence }]);
    this.feed({ type: 'records-submitted', records: [{ kind: kinds.dismissals, payload }] });
    this.feed({ type: 'sampled', values: [1] });
    this.advance(2_000);
  }

  /** Delivers the deferred answers. */
  release(): void {
    this.defersAnswers = false;
    for (const input of this.deferredAnswers.splice(0)) this.feed(input);
  }

  /** Opens a connection that TLS has authenticated, without a hello. */
  open(
    key: ToyKey,
    direction: 'dialled' | 'accepted' = 'accepted',
    address = `10.0.0.${this.#connections + 1}:9740`,
  ): ConnectionId {
    this.#connections += 1;
    const connection = this.#connections;
    this.feed({
      type: 'connection-opened',
      connection,
      direction,
      address,
      localFingerprint: this.key.leaf,
      peer: { fingerprint: key.leaf, uri: '' },
      maxDatagramBytes: this.options.maxDatagramBytes ?? maxDatagramBytes,
    });
    return connection;
  }

  /** Connects a peer and completes the handshake. `peers`: the number of peers that its hello states. */
  connect(
    key: ToyKey,
    direction: 'dialled' | 'accepted' = 'accepted',
    options: { readonly peers?: number; readonly incarnation?: number; readonly address?: string } = {},
  ): ConnectionId {
    const connection = this.open(key, direction, options.address);
    this.receive(connection, helloOf(key, options));
    this.receive(connection, { type: 'proof', signature: this.proofOf(connection, key, direction) });
    return connection;
  }

  /** The valid proof of the played peer on this connection. */
  proofOf(connection: ConnectionId, key: ToyKey, direction: 'dialled' | 'accepted', nonce = nonceOf(key)): Uint8Array {
    const hello = this.messagesTo(connection).find((message) => message.type === 'hello');
    if (hello?.type !== 'hello') throw new Error('the core has not sent a hello');
    const ours = [this.key.leaf, hello.nonce, this.key.publicKey];
    const theirs = [key.leaf, nonce, key.publicKey];
    const [dialler, acceptor] = direction === 'dialled' ? [ours, theirs] : [theirs, ours];
    const parts = [0, 1, 2].flatMap((i) => [dialler[i] as Uint8Array, acceptor[i] as Uint8Array]);
    const body = Uint8Array.from([direction === 'dialled' ? 1 : 0, ...parts.flatMap((part) => [...part])]);
    return toySign(key.publicKey, signingInput('starling/proof/1', body));
  }

  receive(connection: ConnectionId, message: Message): Output[] {
    return this.receiveBytes(connection, encodeMessage(message));
  }

  receiveBytes(connection: ConnectionId, bytes: Uint8Array): Output[] {
    return this.feed({ type: 'message-received', connection, channel: 'stream', bytes });
  }

  push(
    connection: ConnectionId,
    bundles: readonly Uint8Array[],
    path: Push['path'] = 'eager',
    how: Partial<RelayedBundle> = {},
  ): Output[] {
    return this.receive(connection, {
      type: 'push',
      path,
      bundles: bundles.map((bytes) => ({ hops: 1, ageMs: 0, ...how, bytes })),
    });
  }

  messagesTo(connection: ConnectionId): Message[] {
    return this.sent.filter((one) => one.connection === connection).map(({ bytes }) => decodeMessage(bytes) as Message);
  }

  /** The bundles pushed to a connection, in order. */
  pushedTo(connection: ConnectionId, path: Push['path'] = 'eager'): Uint8Array[] {
    return this.messagesTo(connection).flatMap((message) =>
      message.type === 'push' && message.path === path ? message.bundles.map(({ bytes }) => bytes) : [],
    );
  }

  /**
   * What the core stores, read over the protocol by a peer that connects, compares digests and disconnects: the current
   * bundles, in hexadecimal, and the digest.
   */
  contents(stranger: ToyKey): { readonly currentBundles: string[]; readonly digest: readonly DigestEntry[] } {
    const connection = this.connect(stranger, 'accepted', { peers: 4 });
    const digest = this.messagesTo(connection).flatMap((message) => (message.type === 'digest' ? message.entries : []));
    this.receive(connection, {
      type: 'digest',
      from: new Uint8Array(8),
      to: new Uint8Array(8).fill(0xff),
      entries: [],
    });
    const currentBundles = this.pushedTo(connection, 'anti-entropy').map(toHex);
    this.feed({ type: 'connection-closed', connection, reason: 'done' });
    this.sent.length = 0;
    return { currentBundles, digest };
  }

  /** Clears the recorded outputs. */
  clear(): void {
    this.sent.length = 0;
    this.events.length = 0;
    this.dialled.length = 0;
    this.closed.length = 0;
  }

  all<T extends EngineEvent['type']>(type: T): Extract<EngineEvent, { type: T }>[] {
    return this.events.filter((event): event is Extract<EngineEvent, { type: T }> => event.type === type);
  }

  rejectionReasons(): string[] {
    return this.all('bundle-rejected').map(({ reason }) => reason);
  }

  #execute(output: Output): Input | null {
    switch (output.type) {
      case 'send':
        this.sent.push(output);
        return this.returnsCredit ? { type: 'messages-sent', connection: output.connection, count: 1 } : null;
      case 'sign':
        return { type: 'signed', request: output.request, signature: toySign(this.key.publicKey, output.message) };
      case 'verify-signature':
        return {
          type: 'signature-verified',
          request: output.request,
          valid: toyVerify(output.publicKey, output.message, output.signature),
        };
      case 'verify-credential': {
        const facts = this.credentialFacts(output.credential);
        if (output.wallMs < epochMs + this.validFromMs)
          return {
            type: 'credential-verified',
            request: output.request,
            result: { ok: false, reason: 'not-yet-valid' },
          };
        return {
          type: 'credential-verified',
          request: output.request,
          result:
            facts === null
              ? { ok: false, reason: 'untrusted-chain', claimed: toyCredentialFacts(output.credential) ?? undefined }
              : this.checksValidity && facts.notAfterMs < output.wallMs
                ? { ok: false, reason: 'expired' }
                : { ok: true, value: facts },
        };
      }
      case 'dial':
        this.dialled.push(output.address);
        return null;
      case 'close':
        this.closed.push(output);
        return null;
      case 'discover':
      case 'measure':
        return null;
      case 'persist-incarnation':
        this.persisted.push(output.incarnation);
        return null;
      case 'leave-completed':
        this.departures += 1;
        return null;
      default:
        this.events.push(output);
        return null;
    }
  }
}

/** A core with one connected peer and no recorded outputs. */
export function rigWithPeer(peer: ToyKey): { readonly rig: CoreRig; readonly connection: ConnectionId } {
  const rig = new CoreRig();
  const connection = rig.connect(peer);
  rig.clear();
  return { rig, connection };
}

export function nonceOf(key: ToyKey): Uint8Array {
  return key.leaf.map((byte) => byte ^ 0xff);
}

export function helloOf(key: ToyKey, fields: { readonly peers?: number; readonly incarnation?: number } = {}): Message {
  return {
    type: 'hello',
    clusterTag,
    nodeId: key.publicKey,
    incarnation: fields.incarnation ?? 1,
    nonce: nonceOf(key),
    peers: fields.peers ?? 3,
    credential: toyCredential(key),
  };
}

export interface BundleOptions extends Omit<SignedBundleOptions, 'timeMs'> {
  /** Virtual time of the origin, milliseconds. */
  readonly atMs?: number;
}

/** A bundle signed by this key. */
export function bundleOf(key: ToyKey, { atMs = 0, ...options }: BundleOptions): Uint8Array {
  return signedBundle(key, { ...options, timeMs: epochMs + atMs });
}

export const descriptorRecord = (name = 'node', labels: Readonly<Record<string, string>> = {}): BundleRecord =>
  simulatedDescriptorRecord(name, metrics, labels);
export const sampleRecord = (value = 0): BundleRecord => simulatedSampleRecord(value);
export const retirementRecord: BundleRecord = { kind: kinds.farewell, payload: Uint8Array.of(1) };
export const farewellRecord: BundleRecord = { kind: kinds.farewell, payload: new Uint8Array(0) };

/** The second bundle of a node, which names peers that it lost. */
export function lossReportOf(key: ToyKey, lost: readonly BundleReference[], sequence = 2): Uint8Array {
  return bundleOf(key, { sequence, records: [{ kind: kinds.lostPeers, payload: encodeBundleReferences(lost) }] });
}

/** The first bundle of an incarnation: credential, descriptor and a sample. */
export function firstBundleOf(key: ToyKey, incarnation = 1, atMs = 0): Uint8Array {
  return bundleOf(key, {
    incarnation,
    sequence: 1,
    atMs,
    records: [credentialRecord(key), descriptorRecord(), sampleRecord()],
  });
}

export function sampleOf(key: ToyKey, sequence: number, atMs = 0, incarnation = 1): Uint8Array {
  return bundleOf(key, { incarnation, sequence, atMs, records: [sampleRecord(sequence)] });
}

/** The origin whose records `createTreeRig` receives, and its prefix in messages. */
export const origin = toyKey(6, 9);
export const prefix = origin.publicKey.subarray(0, 8);

/** A core with three peers that received the first bundle of `origin` from the first of them. */
export function createTreeRig() {
  const rig = new CoreRig();
  const [a, b, c] = [1, 2, 3].map((i) => rig.connect(toyKey(6, i))) as [number, number, number];
  rig.clear();
  rig.push(a, [firstBundleOf(origin)]);
  return { rig, a, b, c };
}

export const messagesOfType = <T extends Message['type']>(rig: CoreRig, connection: number, type: T) =>
  rig.messagesTo(connection).filter((message): message is Extract<Message, { type: T }> => message.type === type);
