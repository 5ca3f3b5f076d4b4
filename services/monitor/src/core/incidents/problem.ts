/** A problem is the life of one finding, from its first evidence to its end. Only the tracker changes a problem. */
import type { NodeStatus } from '@starling/contract';
import type { Finding, IncidentInfo } from '@starling/monitor/api';
import type { FinderView } from '../../records/finder-view.ts';
import type { WithdrawalReason } from '../rules/withdrawals.ts';
import type { Start } from './stopwatch.ts';

export const problemLimits = {
  /** A victim gets this long to recover after its cause, since a check must probe again and a machine must boot. */
  recoveryMs: 120_000,
  /** After a node restarts, its problems are unknown for this time plus the rule's window, since they may fire again. */
  restartMs: 15_000,
  /** A rule with a longer window reports a past event, and will not fire again after a restart. */
  maxRuleWindowMs: 600_000,
  /** Maximum number of one node's problems that are inhibited or unknown. Further problems end as `unknown`. */
  maxHiddenPerNode: 100,
  maxHiddenOfNetwork: 5_000,
  /** How long and how many resolved critical problems are kept for a sender that has stalled. */
  endedMs: 600_000,
  maxEnded: 1_000,
} as const;

/** The decision that has taken a machine off the roster. `replaced`: another node of the same name runs. */
export type Removal = 'forgotten' | 'left' | 'revoked' | 'replaced';

export interface ProblemEnd {
  readonly outcome: Exclude<IncidentInfo['outcome'], 'open' | 'replaced'>;
  /** Why the finding ended without a good value, if the outcome is `withdrawn` or `unknown`. */
  readonly withdrawal?: WithdrawalReason;
  /** Why the machine is no longer expected, if the outcome is `removed` and this node knows the decision. */
  readonly removal?: Removal;
  /** The Unix time of the end. */
  readonly atMs: number;
}

/** What has become of a finding that is no longer listed. */
export type Verdict =
  | { readonly state: 'inhibited'; readonly byKey: string | undefined }
  | { readonly state: 'unknown' }
  /** `goodSinceMs` is the Unix time of the first good observation, if the finding has outlasted that observation. */
  | ({ readonly state: 'ended'; readonly goodSinceMs?: number } & Omit<ProblemEnd, 'atMs'>);

/** What is enough to continue a problem after a restart. */
export interface SavedProblem {
  /** The finding as it was last seen, with the silence that covers it now. */
  readonly finding: Finding;
  /** The finding at its worst moment. */
  readonly worst?: Finding | undefined;
  /** The incarnation (the counter of starts) that the finding's node had when the finding was last seen. */
  readonly incarnation?: number | undefined;
  readonly incidentId?: string | undefined;
  /** A problem that has ended is saved until people have been told of the end. */
  readonly end?: ProblemEnd | null;
}

export interface Problem extends SavedProblem {
  /**
   * - `firing`: the finding is listed.
   * - `inhibited`: another finding says the same or more, as `crash-loop` does for `missing`.
   * - `unknown`: nobody can tell whether the problem lasts, for example because its machine is missing.
   * - `ended`: this state is final. If the finding returns, it begins another problem.
   */
  readonly state: 'firing' | 'inhibited' | 'unknown' | 'ended';
  readonly worst: Finding;
  /** The Unix time of the first evidence. */
  readonly startMs: number;
  /** The first evidence on the monotonic clock. */
  readonly start: Start;
  /** How long the problem has lasted; null until its end, and if this node cannot know. */
  readonly durationMs: number | null;
  readonly end: ProblemEnd | null;
  /** False if this process has never seen the finding fire. Such a problem may have ended long ago. */
  readonly wasSeen: boolean;
  /** The problem whose victim this problem is. A victim keeps its cause for a while after the cause has ended. */
  readonly cause: Problem | null;
  /** True if another problem is or was a victim of this problem. */
  readonly hasVictims: boolean;
  /** True if the problem was a victim, and has not recovered together with its cause. */
  readonly hasOutlastedCause: boolean;
  /** The id of the incident for as long as this problem is its cause. `rootOf(problem)` has the id of any problem. */
  readonly incidentId: string;
}

type Writable<Value> = { -readonly [Field in keyof Value]: Value[Field] };

/** A problem as the tracker sees it. The times in the added fields are on the monotonic clock. */
export interface Tracked extends Writable<Problem> {
  cause: Tracked | null;
  /** The cause that this problem has outlasted. */
  formerRoot?: Tracked;
  readonly addedAtMs: number;
  /** When this node first saw the problem, or the oldest problem whose incident this problem has taken over. */
  openedAtMs: number;
  /** When the problem last had a reason to be a victim of `cause`. */
  linkedAtMs: number;
  /** Since when the finding has had its present text, and for how long it had the text of `worst`. */
  textSinceMs: number;
  worstForMs: number;
  /** Since when the finding has been gone although its node could report it; otherwise null. */
  goodSinceMs: number | null;
  /** When the last outage among the victims was resolved. */
  harmEndedAtMs?: number;
  /** True if another incident has taken this problem over while nobody could see this problem. */
  wasAbsorbedUnseen?: boolean;
}

/** What features can ask of the tracker. */
export interface Problems {
  /** Returns the problems that have not ended. A caller that keeps a problem sees its later changes, including its end. */
  open(): Iterable<Problem>;
  /** Returns the critical problems that were resolved in the last minutes, for a caller that may have missed them. */
  ended(): Iterable<Problem>;
  /** Returns the findings that the incident log of the previous run had as open, or as just ended. */
  interrupted(): readonly Finding[];
  /** Continues a problem of the previous run. Unless it has ended, its state is unknown until this node has caught up. */
  resume(saved: SavedProblem, cause?: Problem): Problem;
}

/** Returns the deepest cause of a problem, which is the problem itself unless it is a victim. */
export function rootOf<Item extends { readonly cause: Item | null }>(problem: Item): Item {
  let root = problem;
  while (root.cause !== null) root = root.cause;
  return root;
}

/** The functions that decide how the findings of one kind end. */
export interface KindEnd {
  /**
   * Says what has become of a finding that has vanished, or returns undefined to accept the default. The function must be
   * pure.
   */
  readonly endOf?: (vanished: Finding, view: FinderView) => Verdict | undefined;
  /**
   * Returns the machines without whose good report a vanished finding is not over. The finding then joins the incident of
   * such a machine that is absent, even if something else inhibits the finding. The rules of `endOf` apply to this function.
   */
  readonly awaitedNodesOf?: (vanished: Finding, view: FinderView) => readonly NodeStatus[];
}

/** Maps the name of a kind of finding to the functions that decide its end. */
export type KindEnds = Readonly<Record<string, KindEnd>>;
