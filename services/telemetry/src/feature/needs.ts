/**
 * The types of what only some features need. A feature names its needs, as in `Needs<'storage' | 'questions'>`, and gets
 * them from its line in its list of features.
 */
import type { HistorySeries } from '@starling/contract';
import type { NodeId, QuestionId, RevokedIds } from '@starling/gossip';
import type { StoredFile, StoredFileOptions } from '@starling/runtime';
import type { Registry } from '@starling/http';
import type { BlindSpots } from '../records/blind-spots.ts';
import type { BlockStorage } from './block-storage.ts';
import type { FeatureContext } from './feature.ts';
import type { SeedList } from '../members/seeds/record.ts';
import type { Heir, StateDeclaration } from './state.ts';

type Available = FeatureContext & NodeServices & ListServices;

/** Selects members of the interfaces below. A part of a feature may also name the members of the context that it uses. */
export type Needs<Name extends keyof Available> = Pick<Available, Name>;

/** What the node gives to a list of features. */
export interface NodeServices {
  /**
   * Returns true if this node publishes its metrics in full detail: because a user is looking at it, or because the
   * network is small (PROTOCOL 8.1).
   */
  readonly isWatched: () => boolean;
  /** Returns true while the records that other members publish with `isLive` reach this node. */
  readonly getsLiveRecords: () => boolean;
  /** Returns the nodes that have not announced the given kind of record or protocol capability. */
  readonly nodesWithout: (kindOrCapability: number | string) => readonly NodeId[];
  /**
   * Marks this node as leaving for good at its next clean shutdown, so that other nodes do not report it as missing
   * afterwards. The call does not stop the node.
   */
  readonly retireSelf: () => void;
  /** Whether a node or key is revoked, so that its signatures and requests must be ignored. The answer can change. */
  readonly isRevoked: (nodeOrKeyId: string) => boolean;
  /** Sets the list of revoked nodes and keys, whose records, connections and API requests are then rejected. */
  readonly setRevoked: (revoked: RevokedIds) => void;
  /** Adds seeds to the seeds of the settings, and retires other seeds. Replaces the effect of an earlier call. */
  readonly setSeeds: (list: SeedList) => void;
  /** Returns the number of hosts behind routers that need their connection to this node. */
  readonly dependentPeers: () => number;
  /** Opens a file that is no single JSON value. Other files use `state` of the context. */
  readonly storage: (file: StoredFileOptions) => StoredFile;
  /** Opens files of a fixed size, which are read and overwritten in parts. */
  readonly blockStorage: BlockStorage;
  /**
   * Speeds up a loop over about 100,000 values, which an idle node would only interpret. Call the returned function
   * when the loop ends.
   */
  readonly beginLongLoop?: (() => () => void) | undefined;
  /** Asks other members, and answers their questions (PROTOCOL 7.7). The hook `onEvent` gets questions and answers. */
  readonly questions: {
    ask(question: { ticket: number; nodes: readonly NodeId[]; payload: Uint8Array; timeoutMs: number }): void;
    answer(question: QuestionId, payload: Uint8Array): void;
  };
  /** The Prometheus metrics of this process. */
  readonly registry: Registry;
  readonly startBlindSpots: BlindSpots['start'];
  /** Reads one metric from the history that a node has published. */
  readonly history: (
    range: { readonly fromMs: number; readonly stepMs: number; readonly steps: number },
    only: { readonly node: NodeId; readonly metric: string },
  ) => Promise<readonly HistorySeries[]>;
}

/** What a list of features provides itself, usually from a feature that has started earlier. */
export interface ListServices {
  /** Reports that a signed setting, such as the seeds, is no longer in force (see `Lapse`). Null ends that finding. */
  readonly noteLapse: (kindName: string, lapse: Lapse | null) => void;
  /** Hands a state on to the nodes that are new or were away, so that the state outlasts every machine. */
  readonly handOver: <Value, Stored>(declaration: StateDeclaration<Value, Stored>, heir: Heir<Value>) => void;
  /** Fetches the states of `handOver` again, as after a start. */
  readonly askPeersAgain: () => void;
}

/** A stored setting whose operator key this node no longer has, or that a full list has displaced. */
export interface Lapse {
  readonly sinceMs: number;
  readonly text: string;
  readonly type?: 'displaced';
}
