/** Everything that the engine asks of the driver (`EngineRequest`) or reports to it (`EngineEvent`). Metrics, log and API are driven by the events. */
import type { Bundle } from './format/bundle.ts';
import type { NodeId } from './format/bytes.ts';
import type { BundleReference } from './format/node-lists.ts';
import type { CredentialFacts } from './format/credential.ts';
import type { Address, MessageType } from './format/message.ts';
import type { RejectionReason } from './format/rejection-reason.ts';
import type { Channel, ConnectionId, QuestionId, RequestId } from './input.ts';
import type { ReportedLimit } from './limits.ts';

export type EngineRequest =
  /** Answered by `connection-opened` or `dial-failed`. */
  | { readonly type: 'dial'; readonly address: Address }
  /** `reason` is sent to the peer: at most 200 ASCII characters. */
  | { readonly type: 'close'; readonly connection: ConnectionId; readonly code: number; readonly reason: string }
  /** Answered by `messages-sent`. */
  | { readonly type: 'send'; readonly connection: ConnectionId; readonly channel: Channel; readonly bytes: Uint8Array }
  /** Sign exactly these bytes with the node key (Ed25519). */
  | { readonly type: 'sign'; readonly request: RequestId; readonly message: Uint8Array }
  /** Verify an Ed25519 signature. */
  | {
      readonly type: 'verify-signature';
      readonly request: RequestId;
      readonly publicKey: Uint8Array;
      readonly message: Uint8Array;
      readonly signature: Uint8Array;
    }
  /** Verify a credential against the trusted roots. */
  | {
      readonly type: 'verify-credential';
      readonly request: RequestId;
      readonly credential: Uint8Array;
      /** When it must be valid: now, or when the last records of a failed node were published. */
      readonly wallMs: number;
    }
  /** Measure this node now rather than at the next interval; with `withinMs`, at a random moment of this time. */
  | { readonly type: 'measure'; readonly withinMs?: number }
  /** Ask discovery for addresses. */
  | { readonly type: 'discover' }
  /** Write the new incarnation to disk before the next `sign`. */
  | { readonly type: 'persist-incarnation'; readonly incarnation: number }
  /** All peers have the farewell, or its deadline has passed: the process may end. */
  | { readonly type: 'leave-completed' };

/** As judged by this node (PROTOCOL 8.3). */
export type MemberState = 'alive' | 'suspect' | 'failed' | 'left';

export type EngineEvent =
  /** A bundle was admitted and has new records. */
  | {
      readonly type: 'bundle-merged';
      readonly origin: NodeId;
      readonly bundle: Bundle;
      /** Kinds of this bundle that are newer than the stored ones: all, unless it arrived late. */
      readonly kinds: readonly number[];
      /** Kinds of older bundles that were dropped because the origin reached a limit. */
      readonly dropped: readonly number[];
      /** The peer that delivered it; null for bundles of this node. */
      readonly via: NodeId | null;
      readonly hops: number;
      /** On arrival, from the time spent at each hop, so that no clocks need to be synchronized. */
      readonly ageMs: number;
      /** The age that the relays have measured, if it is greater than the accepted `ageMs`. Only for display. */
      readonly uncappedAgeMs?: number;
      /** A `live` sample is shown, but not stored with the other bundles (PROTOCOL 8.17). */
      readonly path: 'own' | 'eager' | 'graft' | 'anti-entropy' | 'restored' | 'live';
    }
  /** A member has sent a record with `isLive` to this reader. The bundle is verified, and valid only during the event. */
  | { readonly type: 'live-record-received'; readonly origin: NodeId; readonly bundle: Bundle }
  /** A bundle was rejected or ignored. `origin` is what it claims; null if it could not be read. */
  | {
      readonly type: 'bundle-rejected';
      readonly origin: NodeId | null;
      readonly via: NodeId | null;
      readonly verdict: 'ignore' | 'reject';
      readonly reason: RejectionReason;
    }
  /** A peer sent a known bundle. Measures the redundancy of the broadcast trees. */
  | { readonly type: 'duplicate-received'; readonly origin: NodeId; readonly via: NodeId }
  /** An origin signed two different bundles with the same incarnation and sequence. */
  | {
      readonly type: 'equivocation-proven';
      readonly origin: NodeId;
      readonly first: Uint8Array;
      readonly second: Uint8Array;
    }
  /** Two node ids have credentials of the same leaf certificate; the second is rejected. */
  | { readonly type: 'leaf-reused'; readonly fingerprint: Uint8Array; readonly first: NodeId; readonly second: NodeId }
  /** An origin has its first credential or another one. */
  | {
      readonly type: 'credential-admitted';
      readonly origin: NodeId;
      readonly credential: Uint8Array;
      readonly facts: CredentialFacts;
    }
  /** `previous` is null when the origin was unknown. */
  | {
      readonly type: 'member-changed';
      readonly origin: NodeId;
      readonly state: MemberState;
      readonly previous: MemberState | null;
      readonly incarnation: number;
    }
  /** Only old bundles of an origin have arrived, and it may be alive. Its first `member-changed` follows (PROTOCOL 8.22). */
  | { readonly type: 'member-unheard'; readonly origin: NodeId }
  /** No credential of an origin is trusted any longer, until the next `credential-admitted`. The origin stays known. */
  | { readonly type: 'member-untrusted'; readonly origin: NodeId }
  /** A peer still stores this bundle of an origin that this node has forgotten. */
  | ({ readonly type: 'forgotten-member-listed' } & BundleReference)
  /** An origin was removed: it has retired, was dismissed or revoked, or exceeds a limit (PROTOCOL 8.3). */
  | { readonly type: 'member-forgotten'; readonly origin: NodeId; readonly isRevoked?: true }
  /** A bundle of our own key arrived that this node did not issue: the key is used twice, or the disk was restored. */
  | {
      readonly type: 'own-identity-conflict';
      readonly incarnation: number;
      readonly sequence: number;
      /** Within `conflictIntervalMs` of the last one, and therefore without effect. */
      readonly repeated: boolean;
    }
  /** `reason` may contain text of the peer. */
  | { readonly type: 'dial-failed'; readonly address: Address; readonly reason: string }
  /** This end has completed the handshake; the peer may not have yet. */
  | {
      readonly type: 'peer-up';
      readonly connection: ConnectionId;
      readonly peer: NodeId;
      readonly direction: 'dialled' | 'accepted';
      readonly address: Address;
    }
  | {
      readonly type: 'peer-down';
      readonly connection: ConnectionId;
      readonly peer: NodeId;
      readonly reason: string;
      /** Set if the peer has stopped answering. */
      readonly isLost?: true;
    }
  /** The link became eager for the first origin, or lazy for the last. */
  | {
      readonly type: 'peer-push-changed';
      readonly connection: ConnectionId;
      readonly peer: NodeId;
      readonly push: 'eager' | 'lazy';
    }
  /** A peer broke the protocol; the connection is closed. */
  | {
      readonly type: 'peer-refused';
      readonly connection: ConnectionId;
      readonly peer: NodeId | null;
      readonly reason: string;
    }
  /** One message was sent or received. */
  | {
      readonly type: 'message-counted';
      readonly direction: 'sent' | 'received';
      /** `unknown`: of a later release, and ignored. */
      readonly kind: MessageType | 'unknown';
      readonly bytes: number;
      /** Bundles in a push. */
      readonly bundles: number;
    }
  /** Another member asks this node. The application answers with the input `answer-submitted`. */
  | { readonly type: 'question-received'; readonly question: QuestionId; readonly payload: Uint8Array }
  /** A member has answered a question of this node, with a valid signature. Each member answers at most once. */
  | { readonly type: 'answer-received'; readonly ticket: number; readonly origin: NodeId; readonly payload: Uint8Array }
  /** No further answer follows. `wasSent` is false if the question has exceeded a limit of this node. */
  | { readonly type: 'question-ended'; readonly ticket: number; readonly wasSent: boolean }
  /** The answer to `turn-wanted`: the program may submit values or events once. */
  | { readonly type: 'turn-granted' }
  /** The next batch of events of an origin, for `decodeEvents`. The bytes must not be changed. */
  | { readonly type: 'events-received'; readonly origin: NodeId; readonly batch: Uint8Array }
  /** Events of an origin are missing at this place, or may be missing because the origin has crashed (PROTOCOL 7.18). */
  | { readonly type: 'events-missed'; readonly origin: NodeId }
  /** A program has sent more than its share for `overBudgetMs`. The event repeats while the program continues. */
  | { readonly type: 'budget-exceeded'; readonly origin: NodeId }
  /** Something was dropped because of a limit. */
  | { readonly type: 'limit-reached'; readonly limit: ReportedLimit }
  /** The peer has answered a digest; counts the bundles in both directions. */
  | { readonly type: 'anti-entropy-ended'; readonly peer: NodeId; readonly received: number; readonly sent: number }
  /** This node began or ended to fetch a large network. Meanwhile its view is incomplete (PROTOCOL 9.8). */
  | {
      readonly type: 'catch-up-changed';
      readonly isActive: boolean;
      /** The node has every member with its values and conditions, and now fetches the other records (PROTOCOL 9.10). */
      readonly hasPresent?: true;
    }
  /** This node keeps falling behind, or recovers. It works `factor` times less often than usual (PROTOCOL 8.19). */
  | { readonly type: 'slowdown-changed'; readonly factor: number }
  /** Among `total` members that are alive, `agreeing` share this node's view, and `views` different views exist. */
  | { readonly type: 'views-compared'; readonly agreeing: number; readonly total: number; readonly views: number };

export type Output = EngineRequest | EngineEvent;
