/**
 * The file `notifications.json`, which lets a restarted node avoid repeating alerts and still send their "resolved"
 * messages.
 */
import { type Finding, raisesAlert } from '@starling/monitor/api';
import { isHarm } from '../../core/findings/finding-kinds.ts';
import { type StateDeclaration, stored } from '@starling/telemetry/records';
import type { Receipt } from '../common/receipts-record.ts';
import { serverOf, type SinkIdentity } from './addresses.ts';
import type { QueuedItem } from './delivery-queue.ts';
import { type CountsByKey, keyOf } from './told-counts.ts';
import type { KnownProblem } from './known-problem.ts';

export interface StoredState {
  readonly counts: CountsByKey;
  readonly announced: readonly KnownProblem[];
  /** The notifications that are still queued, by the name of their destination. */
  readonly queues: Readonly<Record<string, readonly StoredItem[]>>;
  /** What each receiver has taken. Absent in the files of releases up to 0.6.0. */
  readonly receipts?: readonly Receipt[];
  /** When each destination last took a message from this node, by the name of the destination. */
  readonly takenAtMs?: Readonly<Record<string, number>>;
  /** The checksum of each destination's address, by the name of the destination. Absent in the files up to 0.9.0. */
  readonly checksums?: Readonly<Record<string, number>>;
  /** The original of each checksum that a conflict with another sender has raised, by the name of the destination. */
  readonly configuredChecksums?: Readonly<Record<string, number>>;
}

export interface StoredItem extends QueuedItem {
  /** False if this node has delivered the notification to another destination. */
  readonly isUndelivered?: boolean;
}

const finding = stored.object({
  node: stored.text,
  id: stored.text,
  cause: stored.text,
  name: stored.text,
  text: stored.text,
  subject: stored.object({ nodes: stored.list(stored.text) }),
});
const end = stored.orNull(stored.object({ outcome: stored.text, atMs: stored.number }));
const counts = stored.map(stored.integer);
const receipt = stored.object({
  key: { type: 'string', pattern: '^[0-9a-f]{16}$' },
  serial: stored.integer,
  occurrence: stored.integer,
  status: { type: 'string', enum: ['begun', 'ended'] },
  note: stored.text,
  isUpdate: stored.boolean,
  isTaken: stored.boolean,
  heardAtMs: stored.time,
  isOpen: stored.boolean,
});

export const notificationState: StateDeclaration<StoredState> = {
  name: 'notifications.json',
  maxBytes: 32 * 2 ** 20,
  content: 'state of notifications',
  reservedBytes: 131_072,
  schema: stored.object(
    {
      counts,
      announced: stored.list(stored.object({ finding }, { incidentId: stored.text, end })),
      queues: stored.map(stored.list(stored.object({ announcement: stored.object({ finding, counts }) }))),
    },
    {
      receipts: stored.list(receipt),
      takenAtMs: stored.map(stored.time),
      checksums: stored.map(stored.integer),
      configuredChecksums: stored.map(stored.integer),
    },
  ),
};
export const emptyState: StoredState = { counts: {}, announced: [], queues: {} };
/** Maximum number of problems in each list of the saved notification state, so that the file stays small. */
export const maxStoredProblems = 2_000;

/**
 * Returns the name that each destination has in the file. The names of the channels on one server follow their order, so
 * the checksum decides first. An unknown address counts as a correction of the address that had its name, unless that
 * address is still in use. The result is then undefined.
 */
export function storedNamesOf(sinks: readonly SinkIdentity[], { checksums = {} }: StoredState): (string | undefined)[] {
  const known = sinks.map((sink) =>
    Object.keys(checksums).find((name) => serverOf({ name }) === serverOf(sink) && checksums[name] === sink.checksum),
  );
  return sinks.map(({ name }, i) => known[i] ?? (known.includes(name) ? undefined : name));
}

/**
 * Replaces a damaged file. People may know every incident that was open, so each of them gets its end. The result has no
 * queues, so every receiver also gets the incidents that are still open, as a new receiver does.
 */
export function recoverState(open: readonly Finding[]): StoredState {
  const causeKeys = new Set(open.filter(raisesAlert).map(({ causeKey }) => causeKey));
  // A failed check does not alert for a while after its own node has started, although people may know of it.
  const known = open.filter((finding) => raisesAlert(finding) || isHarm(finding) || causeKeys.has(finding.key));
  const toldKeys = known.flatMap((finding) => [
    keyOf(finding),
    ...(finding.causeKey === undefined ? [] : [keyOf(finding, 'affected')]),
    ...(finding.severity === 'critical' ? [keyOf(finding, 'critical')] : []),
  ]);
  return {
    counts: Object.fromEntries(toldKeys.map((key) => [key, 1])),
    announced: known.map((finding) => ({ finding, causeKey: finding.causeKey })),
    queues: {},
  };
}
