/**
 * Raises a finding when somebody switches many alerts off, or switches an alert off for good. Any member can add a silence,
 * and a user of the web UI may be able to add a mute, so neither act should go unnoticed.
 */
import { createHash } from 'node:crypto';
import { groupBy, listOf, type NodeStatus, printable, timeOf } from '@starling/contract';
import { happened, inState, type Mute, type Silence } from '@starling/monitor/api';
import type { FindingDraft } from '../../core/findings/finder.ts';
import { isOwnerSelected, ownerSelectorOf } from '../../core/policy/owner-selector.ts';
import { describeSelector } from '../../core/policy/selector.ts';
import { announcementCause, muteAnnouncementCause, selectsNode } from './findings.ts';
import { quietIf } from '../../core/findings/quiet.ts';

/** An announcement can cause a notification only for this long. Afterwards the finding is only displayed. */
const alertingMs = 120_000;
const muteShownMs = 3_600_000;
/** A node that has just caught up may still receive the policy, whose mutes the other nodes have announced long ago. */
const policyArrivalMs = 30_000;
const subject = { type: 'network' as const, nodes: [], name: 'the network' };

interface SeenSilence {
  /**
   * When this node first saw the silence, on the monotonic clock. The start time in the silence is not used, because
   * its signer could backdate it.
   */
  readonly seenAtMs: number;
  /**
   * True if the silences of its rule covered all running machines when the silence arrived. A silence for one machine does
   * not become a silence for all machines because the other machines go away, or because this node has lost sight of them.
   */
  readonly hasCompletedCover: boolean;
}

export class SilenceAnnouncements {
  #seen: ReadonlyMap<string, SeenSilence>;

  /**
   * @param stored the silences that existed before this node restarted. They cause no new notification.
   * @param announcedIds the ids of the findings that were open when this node stopped
   */
  constructor(stored: readonly Silence[], announcedIds: ReadonlySet<string> = new Set()) {
    this.#seen = new Map(
      stored.map((silence) => [
        keyOf(silence),
        { seenAtMs: Number.NEGATIVE_INFINITY, hasCompletedCover: announcedIds.has(findingIdOf(silence)) },
      ]),
    );
  }

  findings(
    silences: readonly Silence[],
    nodes: readonly NodeStatus[],
    monotonicMs: number,
    now: string,
  ): FindingDraft[] {
    const seenAtMsOf = (silence: Silence): number => this.#seen.get(keyOf(silence))?.seenAtMs ?? monotonicMs;
    // A silence for one check is as narrow as a silence for one node.
    const oldestFirst = silences
      .filter(({ rule }) => !rule?.startsWith('check:'))
      .sort((a, b) => seenAtMsOf(a) - seenAtMsOf(b) || keyOf(a).localeCompare(keyOf(b)));
    const narrow = oldestFirst.filter((silence) => silence.node !== null || silence.label !== null);
    const covers = coveringGroups(narrow, nodes);
    const covering = new Set(covers.flat());
    this.#seen = new Map(
      silences.map((silence) => [
        keyOf(silence),
        this.#seen.get(keyOf(silence)) ?? { seenAtMs: monotonicMs, hasCompletedCover: covering.has(silence) },
      ]),
    );
    const announced = new Set([
      ...oldestFirst.filter((silence) => !narrow.includes(silence) || coversAllNamespaces(silence)),
      ...covers.flatMap(
        (group) => group.findLast((silence) => this.#seen.get(keyOf(silence))?.hasCompletedCover) ?? [],
      ),
    ]);
    return [...announced].map((silence) => {
      const { rule, by, requestedBy = by, person, reason, since, until } = silence;
      const place = coversAllNamespaces(silence) ? 'in all namespaces' : 'on all machines';
      const who = person === undefined ? requestedBy : `${person.name} at ${requestedBy}`;
      const terms = `until ${timeOf(until, now)}${reason === '' ? '' : ` (${reason})`}`;
      return {
        subject,
        id: findingIdOf(silence),
        cause: announcementCause,
        severity: 'warning',
        since,
        text: `${who} has silenced ${rule ?? 'everything'} ${place} ${terms}`,
        statement: {
          subject: rule ? `the rule ${rule}` : 'everything',
          ...inState(`silenced ${place}`),
          detail: `${who} has silenced it ${terms}`,
          end: 'is no longer silenced',
          timing: 'outlook',
        },
        ...quietIf({ 'already-announced': monotonicMs - seenAtMsOf(silence) >= alertingMs }),
      };
    });
  }
}

function findingIdOf({ id }: Silence): string {
  return `${announcementCause}:${id}`;
}

/** Identifies a silence by its start time and its id, because a node could sign a new silence under an old id. */
function keyOf({ id, since }: Silence): string {
  return `${since} ${id}`;
}

/** No namespace has capitals in its name, so only a pattern for any name selects this namespace. */
function coversAllNamespaces({ label }: Silence): boolean {
  const selector = ownerSelectorOf(label);
  return selector !== null && isOwnerSelected(selector, { namespace: 'ANY' });
}

/** Returns the silences of each rule whose silences together select all running machines. */
function coveringGroups(oldestFirst: readonly Silence[], nodes: readonly NodeStatus[]): Silence[][] {
  const isCovered = (group: readonly Silence[]): boolean =>
    nodes.every(
      (node) => node.state === 'left' || node.state === 'failed' || group.some((silence) => selectsNode(silence, node)),
    );
  return [...groupBy(oldestFirst, ({ rule }) => rule).values()].filter(isCovered);
}

interface SeenMute {
  readonly mute: Mute;
  /** On the monotonic clock. */
  readonly seenAtMs: number;
  readonly since: string;
}

export class MuteAnnouncements {
  #seen: ReadonlyMap<string, SeenMute> = new Map();
  #caughtUpAtMs: number | null = null;

  /** `stored` lists the mutes that were in force when this node started. They cause no notification. */
  constructor(stored: readonly Mute[]) {
    this.#seen = new Map(stored.map((mute) => [hashOf(mute), { mute, seenAtMs: Number.NEGATIVE_INFINITY, since: '' }]));
  }

  /** Call this method regularly, so that a mute is dated by its arrival. */
  observe(
    mutes: readonly Mute[],
    network: { isCatchingUp: boolean; isAlone: boolean },
    monotonicMs: number,
    now: string,
  ): void {
    // A node that finds no peer ends its catch-up phase, and receives the policy only when it reaches its first peer.
    if (network.isAlone) this.#caughtUpAtMs = null;
    else if (!network.isCatchingUp) this.#caughtUpAtMs ??= monotonicMs;
    const isNews = network.isAlone || monotonicMs - (this.#caughtUpAtMs ?? monotonicMs) >= policyArrivalMs;
    const seenAtMs = isNews ? monotonicMs : Number.NEGATIVE_INFINITY;
    // A mute that is removed at once has still hidden something.
    const seen = new Map([...this.#seen].filter(([, known]) => monotonicMs - known.seenAtMs < alertingMs));
    for (const mute of mutes) {
      const hash = hashOf(mute);
      seen.set(hash, this.#seen.get(hash) ?? { mute, seenAtMs, since: now });
    }
    this.#seen = seen;
  }

  findings(monotonicMs: number): FindingDraft[] {
    const recent = [...this.#seen].filter(([, { seenAtMs }]) => monotonicMs - seenAtMs < muteShownMs);
    return recent.map(([hash, { mute, seenAtMs, since }]) => {
      const { name, rule, machine, on = {}, severity, reason } = mute;
      const place =
        [machine ?? '', describeSelector(on)].filter((part) => part !== '').join(' with ') || 'all machines';
      const scope = `the ${severity === 'warning' ? 'warnings' : 'messages'} about ${listOf([...rule])} on ${place} for good${reason === undefined ? '' : ` (${reason})`}`;
      return {
        subject,
        id: `${muteAnnouncementCause}:${hash}`,
        cause: muteAnnouncementCause,
        severity: 'warning',
        since,
        text: printable(`the new mute ${name} stops ${scope}`),
        statement: {
          subject: `the mute ${name}`,
          ...happened('was added'),
          detail: `it stops ${scope}`,
          end: 'is no longer new',
        },
        ...quietIf({ 'already-announced': monotonicMs - seenAtMs >= alertingMs }),
      };
    });
  }
}

/** Identifies a mute by what it covers, so that a widened mute is new, and a mute with a new reason is not. */
function hashOf({ name, rule, machine, on, severity }: Mute): string {
  return createHash('sha256')
    .update(JSON.stringify([name, rule, machine, on, severity]))
    .digest('hex')
    .slice(0, 8);
}
