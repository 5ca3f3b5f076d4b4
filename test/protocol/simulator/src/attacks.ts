/**
 * Malicious nodes run an honest engine and change, drop or add messages. Each has its own key and a valid credential, and
 * no other secret.
 */
import {
  type BundleRecord,
  type Channel,
  decodeBundle,
  encodeBundleReferences,
  encodeNodeIds,
  kinds,
  limits,
} from '@starling/gossip';
import { sampleRecord, signedBundle } from './bundles.ts';
import {
  buildAnnounce,
  buildDigest,
  buildGraft,
  isDigest,
  isPush,
  buildJoin,
  relayedBundlesOf,
  buildPush,
} from './message-builders.ts';
import type { SimulatedLink, SimulatedNode } from './simulated-node.ts';
import { toyCredential, type ToyKey, toySign } from './toy-crypto.ts';
import type { World } from './world.ts';

export interface OutgoingMessage {
  readonly channel: Channel;
  readonly bytes: Uint8Array;
}

export interface Attack {
  readonly name: AttackName;
  /** How often the output differed from that of the engine. */
  readonly tamperedCount: number;
  /** The messages to send in place of the engine's message. */
  tamper(world: World, node: SimulatedNode, link: SimulatedLink, original: OutgoingMessage): readonly OutgoingMessage[];
}

export const attackNames = [
  'forge',
  'alter',
  'replay',
  'future',
  'oversize',
  'flood',
  'equivocate',
  'invent',
  'lie',
  'poison',
  'swallow',
  'accuse',
] as const;
export type AttackName = (typeof attackNames)[number];

type Tamper = Attack['tamper'];
/** One push in so many is used for the attack; the others keep the node connected. */
const pushesPerAttack = 8;
/** How far a forged sequence is above that of the victim. */
const sequencesAhead = 1_000;

export function createAttack(name: AttackName): Attack {
  const tamper = makers[name]();
  let tamperedCount = 0;
  return {
    name,
    get tamperedCount() {
      return tamperedCount;
    },
    tamper(world, node, link, original) {
      const messages = tamper(world, node, link, original);
      if (messages.length !== 1 || messages[0] !== original) tamperedCount += 1;
      return messages;
    },
  };
}

const makers: Readonly<Record<AttackName, () => Tamper>> = {
  forge: () => onPushes((world, node, original) => [original, asStream(forged(world, node, original, 'victim'))]),
  alter: () => onPushes((_world, _node, original) => [altered(original)]),
  replay,
  future: () =>
    onPushes((world, node, original) => [
      original,
      asStream(signedBundlePush(world, node, node.key, { sequence: 2 ** 30, aheadMs: 365 * 86_400_000 })),
    ]),
  oversize: () =>
    onPushes((_world, _node, original) => [
      original,
      asStream(new Uint8Array(limits.maxMessageBytes + 1).fill(3)),
      asStream(buildPush([{ hops: 1, ageMs: 0, bytes: new Uint8Array(limits.maxBundleBytes + 1).fill(1) }])),
    ]),
  flood: () =>
    onPushes((world, node, original) => [
      ...Array.from({ length: 50 }, () => original),
      asStream(buildAnnounce(unknownIds(world, 100), 1, 1)),
      asStream(buildGraft(knownIds(world, 200))),
      asStream(buildGraft(knownIds(world, 200))),
      asStream(forged(world, node, original, 'itself')),
    ]),
  equivocate: () =>
    onPushes((world, node, original, link) => [
      original,
      asStream(
        signedBundlePush(world, node, node.key, {
          sequence: 2 ** 20 + Math.floor(world.nowMs / 1_000),
          aheadMs: link.ids[0] % 7,
        }),
      ),
    ]),
  invent: () => onPushes((world, node, original) => [original, asStream(invented(world, node))]),
  lie: () => (world, _node, _link, original) =>
    isDigest(original.bytes)
      ? [asStream(buildDigest([...knownIds(world, 50), ...unknownIds(world, 50)], 2 ** 40))]
      : [original],
  poison: () =>
    onPushes((world, _node, original) => [
      original,
      ...Array.from({ length: 10 }, () =>
        asStream(
          buildJoin(`192.0.2.${Math.floor(world.random() * 255)}:${1_000 + Math.floor(world.random() * 9_000)}`),
        ),
      ),
    ]),
  accuse: () => onPushes((world, node, original) => [original, asStream(accusation(world, node))]),
  swallow: () => (_world, _node, _link, original) => (isPush(original.bytes) ? [] : [original]),
};

function onPushes(
  act: (world: World, node: SimulatedNode, message: OutgoingMessage, link: SimulatedLink) => readonly OutgoingMessage[],
): Tamper {
  let count = 0;
  return (world, node, link, original) => {
    if (!isPush(original.bytes)) return [original];
    count += 1;
    return count % pushesPerAttack === 0 ? act(world, node, original, link) : [original];
  };
}

function asStream(bytes: Uint8Array): OutgoingMessage {
  return { channel: 'stream', bytes };
}

/** Sends messages again, much later. */
function replay(): Tamper {
  const kept: OutgoingMessage[] = [];
  return (world, _node, _link, original) => {
    if (!isPush(original.bytes)) return [original];
    if (kept.length < 2_000) kept.push(original);
    const old = kept[Math.floor(world.random() * kept.length)] as OutgoingMessage;
    return [original, old];
  };
}

/** Flips one bit of the last bundle. */
function altered(original: OutgoingMessage): OutgoingMessage {
  const bundles = relayedBundlesOf(original.bytes);
  const last = bundles[bundles.length - 1];
  if (last === undefined) return original;
  const bytes = last.bytes.slice();
  const at = bytes.length - 70;
  bytes[at] = (bytes[at] as number) ^ 1;
  return { channel: original.channel, bytes: buildPush([...bundles.slice(0, -1), { ...last, bytes }]) };
}

/** A newer bundle of the victim, or of the node itself, with an invalid signature. */
function forged(world: World, node: SimulatedNode, original: OutgoingMessage, whose: 'victim' | 'itself'): Uint8Array {
  const known = relayedBundlesOf(original.bytes)[0];
  const decoding = known === undefined ? null : decodeBundle(known.bytes);
  if (decoding === null || !decoding.ok) return original.bytes;
  const { origin, incarnation, sequence, records } = decoding.value;
  const bytes = signedBundle(
    { id: whose === 'itself' ? node.key.id : origin, publicKey: node.key.publicKey },
    { incarnation, sequence: sequence + sequencesAhead, timeMs: node.wallMs(world.nowMs), records },
    (message) => {
      if (whose === 'itself') return new Uint8Array(64).fill(7);
      return origin === node.key.id ? world.sign(node, message) : toySign(node.key.publicKey, message);
    },
  );
  return buildPush([{ hops: 1, ageMs: 0, bytes }]);
}

/** A bundle with a valid signature of its origin. */
function signedBundlePush(
  world: World,
  node: SimulatedNode,
  key: ToyKey,
  {
    sequence,
    aheadMs,
    credential,
    more = [],
  }: { sequence: number; aheadMs: number; credential?: Uint8Array; more?: readonly BundleRecord[] },
): Uint8Array {
  const bytes = signedBundle(
    key,
    {
      incarnation: node.disk.incarnation,
      sequence,
      timeMs: Math.round(node.wallMs(world.nowMs) + aheadMs),
      records: [
        ...(credential === undefined ? [] : [{ kind: kinds.credential, payload: credential }]),
        sampleRecord(1),
        ...more,
      ],
    },
    (message) => (key === node.key ? world.sign(node, message) : toySign(key.publicKey, message)),
  );
  return buildPush([{ hops: 1, ageMs: 0, bytes }]);
}

/** Claims to have lost other nodes, and to show them to people: as many as a record can name. */
function accusation(world: World, node: SimulatedNode): Uint8Array {
  // All accusers name the same nodes for a while, since one alone is not believed.
  const first = limits.maxNodeIds * Math.floor(world.nowMs / 10_000);
  const ids = Array.from(
    { length: Math.min(limits.maxNodeIds, world.nodes.length) },
    (_, i) => (world.nodes[(first + i) % world.nodes.length] as SimulatedNode).key.id,
  );
  const lost = [...new Set(ids)].map((nodeId) => {
    const newest = node.engine?.bundlesOf(nodeId)[0]?.bundle;
    return { nodeId, incarnation: newest?.incarnation ?? 1, sequence: newest?.sequence ?? 1 };
  });
  return signedBundlePush(world, node, node.key, {
    sequence: 2 ** 20 + Math.floor(world.nowMs),
    aheadMs: 0,
    more: [
      { kind: kinds.lostPeers, payload: encodeBundleReferences(lost) },
      { kind: kinds.watched, payload: encodeNodeIds([...new Set(ids)]) },
    ],
  });
}

/** The bundle of a node that does not exist, with a credential that the authority did not sign. */
function invented(world: World, node: SimulatedNode): Uint8Array {
  const key = world.newKey();
  const credential = toyCredential(key);
  credential[credential.length - 60] = (credential[credential.length - 60] as number) ^ 1;
  credential[credential.length - 64] = (credential[credential.length - 64] as number) ^ 1;
  return signedBundlePush(world, node, key, { sequence: 1, aheadMs: 0, credential });
}

function knownIds(world: World, count: number): Uint8Array[] {
  const start = Math.floor(world.random() * world.nodes.length);
  return [
    ...new Set(
      Array.from(
        { length: Math.min(count, world.nodes.length) },
        (_, i) => (world.nodes[(start + i) % world.nodes.length] as SimulatedNode).key.publicKey,
      ),
    ),
  ];
}

function unknownIds(world: World, count: number): Uint8Array[] {
  return Array.from({ length: count }, () => Uint8Array.from({ length: 8 }, () => Math.floor(world.random() * 256)));
}
