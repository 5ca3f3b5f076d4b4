/** Reads messages for statistics and builds messages for attacks; the core's codec also encodes what no honest node sends. */
import { compareBytes } from '@starling/gossip';
import { decodeMessage, encodeMessage, type Message, type RelayedBundle, type Push } from '@starling/gossip/format';

const nothing = new Uint8Array(0);
const everything = { from: new Uint8Array(8), to: new Uint8Array(8).fill(255) } as const;
const exchange = { asker: nothing, incarnation: 0, number: 0, payload: nothing, signature: nothing } as const;

/** The shortest message of each type. */
const shortest: { readonly [T in Message['type']]: Extract<Message, { type: T }> } = {
  hello: {
    type: 'hello',
    clusterTag: nothing,
    nodeId: nothing,
    incarnation: 0,
    nonce: nothing,
    peers: 0,
    credential: nothing,
  },
  proof: { type: 'proof', signature: nothing },
  push: { type: 'push', path: 'eager', bundles: [] },
  ihave: { type: 'ihave', iHaves: [] },
  graft: { type: 'graft', wanted: [] },
  prune: { type: 'prune', prefixes: [] },
  digest: { type: 'digest', ...everything, entries: [] },
  'digest-reply': { type: 'digest-reply', prefixes: [], continueAt: null },
  join: { type: 'join', steps: 0, address: '' },
  branch: { type: 'branch', role: 'spare', address: '', lanId: nothing },
  live: { type: 'live', reader: nothing, bundle: { hops: 0, ageMs: 0, bytes: nothing } },
  question: { type: 'question', ...exchange, asked: [] },
  answer: { type: 'answer', ...exchange, origin: nothing },
  runs: { type: 'runs', runs: [] },
  'receipt-request': { type: 'receipt-request', prefix: new Uint8Array(8), incarnation: 0, sequences: [] },
  receipt: { type: 'receipt', prefix: new Uint8Array(8), incarnation: 0, sequences: [] },
};
const pushes: Readonly<Record<Push['path'], string>> = {
  eager: 'push eager',
  graft: 'push grafted',
  'anti-entropy': 'push anti-entropy',
};

// Messages are classified by their first bytes, because decoding every message would dominate the run time.
const codeOf = (type: Message['type']) => encodeMessage(shortest[type])[0] as number;
const codeOfPath = (path: Push['path']) => encodeMessage({ ...shortest.push, path })[1] as number;
const names = new Map(Object.values(shortest).map(({ type }) => [codeOf(type), type]));
const pushNames = new Map(Object.entries(pushes).map(([path, name]) => [codeOfPath(path as Push['path']), name]));
const codes = {
  push: codeOf('push'),
  digest: codeOf('digest'),
  join: codeOf('join'),
  repair: codeOfPath('anti-entropy'),
} as const;

/** The type of a message; for a push also the reason. */
export function messageLabel(message: Uint8Array): string {
  return isPush(message) ? (pushNames.get(message[1] as number) ?? 'push ?') : (names.get(message[0] as number) ?? '?');
}

export function isPush(message: Uint8Array): boolean {
  return message[0] === codes.push;
}

/** Whether the message is a push of anti-entropy. */
export function isRepair(message: Uint8Array): boolean {
  return isPush(message) && message[1] === codes.repair;
}

export function isDigest(message: Uint8Array): boolean {
  return message[0] === codes.digest;
}

/** Empty for other messages. */
export function relayedBundlesOf(push: Uint8Array): readonly RelayedBundle[] {
  const message = decodeMessage(push);
  return message?.type === 'push' ? message.bundles : [];
}

export function buildPush(bundles: readonly RelayedBundle[]): Uint8Array {
  return encodeMessage({ type: 'push', path: 'eager', bundles });
}

export function buildAnnounce(ids: readonly Uint8Array[], incarnation: number, sequence: number): Uint8Array {
  return encodeMessage({
    type: 'ihave',
    iHaves: ids.map((id) => ({ prefix: prefixOf(id), incarnation, sequence, hops: 1 })),
  });
}

export function buildGraft(ids: readonly Uint8Array[]): Uint8Array {
  return encodeMessage({
    type: 'graft',
    wanted: ids.map((id) => ({ prefix: prefixOf(id), incarnation: 0, sequence: 0 })),
  });
}

/** A digest that claims records which nobody has published. */
export function buildDigest(ids: readonly Uint8Array[], sequence: number): Uint8Array {
  const prefixes = ids.map(prefixOf).sort(compareBytes);
  return encodeMessage({
    type: 'digest',
    ...everything,
    entries: prefixes.map((prefix) => ({ prefix, incarnation: 9, sequence, fingerprint: 12_345 })),
  });
}

/** Null for other messages. */
export function addressOfJoin(message: Uint8Array): string | null {
  const join = message[0] === codes.join ? decodeMessage(message) : null;
  return join?.type === 'join' ? join.address : null;
}

export function buildJoin(address: string, steps = 5, diallerId?: Uint8Array): Uint8Array {
  return encodeMessage({ type: 'join', steps, address, ...(diallerId && { dialler: prefixOf(diallerId) }) });
}

export function buildBranch(address: string, lanId: Uint8Array = nothing): Uint8Array {
  return encodeMessage({ type: 'branch', role: 'dependent', address, lanId });
}

function prefixOf(id: Uint8Array): Uint8Array {
  return id.subarray(0, 8);
}
