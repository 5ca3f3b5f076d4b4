/** The messages between peers (PROTOCOL 7.1). codec.ts encodes and decodes them. */

/** `host:port` with an IP literal, `[v6]:port` for IPv6. */
export type Address = string;

/** The first message in each direction. */
export interface Hello {
  readonly type: 'hello';
  readonly clusterTag: Uint8Array;
  readonly nodeId: Uint8Array;
  readonly incarnation: number;
  /** 32 random bytes. */
  readonly nonce: Uint8Array;
  /** Number of peers of the sender. */
  readonly peers: number;
  readonly credential: Uint8Array;
}

/** The second message in each direction: signed with the node key, over both ends of this connection (PROTOCOL 7.2). */
export interface Proof {
  readonly type: 'proof';
  readonly signature: Uint8Array;
}

export interface RelayedBundle {
  /** Connections that the bundle crossed, including the present connection. */
  readonly hops: number;
  /** Time since it was created (PROTOCOL 7.6). */
  readonly ageMs: number;
  readonly bytes: Uint8Array;
}

export interface Push {
  readonly type: 'push';
  readonly path: 'eager' | 'graft' | 'anti-entropy';
  readonly bundles: readonly RelayedBundle[];
}

export interface BundleId {
  /** First 8 bytes of the id of the origin. */
  readonly prefix: Uint8Array;
  readonly incarnation: number;
  readonly sequence: number;
}

/** The newest bundle that the sender has of an origin. */
export interface IHave extends BundleId {
  readonly hops: number;
}

export interface IHaveMessage {
  readonly type: 'ihave';
  readonly iHaves: readonly IHave[];
}

/**
 * Asks a peer to push the bundles of these origins from now on, and to send the bundles newer than the stated ones (0,
 * 0: all).
 */
export interface Graft {
  readonly type: 'graft';
  readonly wanted: readonly BundleId[];
}

/** Stop pushing the bundles of these origins. */
export interface Prune {
  readonly type: 'prune';
  readonly prefixes: readonly Uint8Array[];
}

export interface DigestEntry extends BundleId {
  /** A fingerprint of the current records except samples and volatile kinds (PROTOCOL 9.2). */
  readonly fingerprint: number;
}

/** The origins of the sender with a prefix from `from` to `to`, both inclusive, in order. */
export interface Digest {
  readonly type: 'digest';
  readonly from: Uint8Array;
  readonly to: Uint8Array;
  readonly entries: readonly DigestEntry[];
  /** Asks only for the present state of each origin (PROTOCOL 9.10). Only for peers with the capability `present-first`. */
  readonly wantsPresent?: true;
}

/** Ends the answer to a digest. */
export interface DigestReply {
  readonly type: 'digest-reply';
  /** Origins of which the sender lacks bundles. */
  readonly prefixes: readonly Uint8Array[];
  /** Where the answer stopped because of a rate limit; null when it is complete. */
  readonly continueAt: Uint8Array | null;
}

/** Asks for a dial of the address: by the member that the join names, or else by the node where its random walk ends. */
export interface Join {
  readonly type: 'join';
  readonly steps: number;
  readonly address: Address;
  /** The first 8 bytes of the id of the member that should dial. */
  readonly dialler?: Uint8Array;
}

/**
 * What a node behind a router tells a peer (PROTOCOL 6.17). A peer outside learns that the node is `dependent` on the
 * connection, that the connection is `spare`, or that the node is `reachable` despite its router. A neighbour learns whether
 * the node is `served` by a way out, or `stranded`.
 */
export type BranchRole = 'dependent' | 'spare' | 'reachable' | 'served' | 'stranded';

export interface BranchMessage {
  readonly type: 'branch';
  readonly role: BranchRole;
  /** The address that the sender advertises. Empty if it has none, and in a message to a neighbour. */
  readonly address: Address;
  /** Equal for the machines behind one router (PROTOCOL 6.19). Empty if unknown, and in a message to a neighbour. */
  readonly lanId: Uint8Array;
}

/** A sample on its way to one reader (PROTOCOL 8.17). */
export interface LiveSample {
  readonly type: 'live';
  /** The first 8 bytes of the reader's id. */
  readonly reader: Uint8Array;
  readonly bundle: RelayedBundle;
}

/** A question of one member to other members (PROTOCOL 7.7). The application defines the payload. */
export interface Question {
  readonly type: 'question';
  /** The id of the node that asks. With `incarnation` and `number`, it identifies the question. */
  readonly asker: Uint8Array;
  readonly incarnation: number;
  readonly number: number;
  /** The first 8 bytes of the id of each member that should answer. An empty list asks all members. */
  readonly asked: readonly Uint8Array[];
  readonly payload: Uint8Array;
  readonly signature: Uint8Array;
}

/** The answer of one member, on its way back to the asker. */
export interface Answer extends Omit<Question, 'type' | 'asked'> {
  readonly type: 'answer';
  /** The id of the node that answers. */
  readonly origin: Uint8Array;
}

/** The newest bundle with a batch or a farewell that the sender has of one incarnation of a program. */
export interface AnnouncedRun extends BundleId {
  /** The time since that bundle was created, or since the incarnation was found to have crashed. */
  readonly ageMs: number;
}

/** Tells a peer how far recent runs of events go (PROTOCOL 7.19). */
export interface Runs {
  readonly type: 'runs';
  readonly runs: readonly AnnouncedRun[];
}

/** A request lists bundles of a program, and the receipt repeats the sequences that the peer has (PROTOCOL 7.21). */
export interface Receipt {
  readonly type: 'receipt-request' | 'receipt';
  /** First 8 bytes of the program's id. */
  readonly prefix: Uint8Array;
  readonly incarnation: number;
  readonly sequences: readonly number[];
}

export type Message =
  | Hello
  | Proof
  | Push
  | IHaveMessage
  | Graft
  | Prune
  | Digest
  | DigestReply
  | Join
  | BranchMessage
  | LiveSample
  | Question
  | Answer
  | Runs
  | (Receipt & { readonly type: 'receipt-request' })
  | (Receipt & { readonly type: 'receipt' });
export type MessageType = Message['type'];
