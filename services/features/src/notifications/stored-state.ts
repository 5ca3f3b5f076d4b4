/**
 * The file `notifications.json`, which lets a restarted node avoid repeating alerts and still send their "resolved"
 * messages.
 */
import type { QueuedItem } from './delivery-queue.js';
import type { KnownProblem } from './notification-plan.js';
import type { CountsByKey } from './told-counts.js';

export interface StoredState {
  readonly counts: CountsByKey;
  readonly announced: readonly KnownProblem[];
  /** The notifications that are still queued, by the name of their destination. */
  readonly queues: Readonly<Record<string, readonly StoredItem[]>>;
}

export interface StoredItem extends QueuedItem {
  /**
   * True if the notification has not been delivered to any destination yet. In that case another node may still send
   * it.
   */
  readonly isUndelivered?: boolean;
}

export const stateFile = { name: 'notifications.json', maxBytes: 32 * 2 ** 20, content: 'state of notifications' };
export const emptyState: StoredState = { counts: {}, announced: [], queues: {} };
/** Maximum number of problems in each list of the saved notification state, so that the file stays small. */
export const maxStoredProblems = 2_000;

/**
 * Parses the saved notification state. Unknown fields are allowed, so that a later release can add some.
 * @throws Error if the file is damaged
 */
export function parseState(text: string): StoredState {
  const state = JSON.parse(text) as StoredState;
  const announcements = Object.values(state.queues).flatMap((items) => items.map(({ announcement }) => announcement));
  const hasFindings = [...state.announced, ...announcements].every(
    ({ finding: { node, id, cause, name, text: words, subject } }) =>
      [node, id, cause, name, words].every((field) => typeof field === 'string') && Array.isArray(subject.nodes),
  );
  const counts = [state, ...announcements].flatMap((holder) => Object.values(holder.counts));
  if (!hasFindings || !counts.every(Number.isSafeInteger)) throw new Error('The file has an unknown format.');
  return state;
}
