import { type Absence, type Labelled, type NodeStatus, timeOf, type TimelineEvent } from '@starling/contract';
import { ClockSteps } from '../machine/clock-steps.ts';
import { describeRestart, type Restart } from '../records/restarts.ts';
import type { EngineEvent, MemberState, NodeId, Now, RejectionReason } from '@starling/gossip';

export const timelineLimits = {
  /**
   * Maximum number of timeline events. Beyond that, the oldest are dropped, starting with the events about connections.
   */
  maxEvents: 500,
  /**
   * Minimum time between two timeline events about rejections for the same reason, so that a flood cannot push out
   * other events.
   */
  rejectionIntervalMs: 10_000,
  /** Maximum length of a disconnect reason in the timeline. The remote side chooses that text. */
  maxReasonCharacters: 120,
} as const;

/**
 * The categories by which rejection events are rate-limited. The set is fixed, so that a peer cannot evade the limit.
 */
type RejectionKind = RejectionReason | 'connection' | 'certificate';

/** The recent events of the network as sentences for people. */
export class EventTimeline {
  #events: TimelineEvent[] = [];
  #clockSteps: ClockSteps | undefined;
  readonly #rejections = new Map<RejectionKind, { reportedAtMs: number; suppressed: number }>();
  readonly #nameOf: (id: NodeId) => string | null;
  readonly #onEvent: (event: TimelineEvent) => void;

  /**
   * `nameOf` looks up a node's name, and returns null for an unknown node. `onEvent` is called for each new timeline
   * event.
   */
  constructor(nameOf: (id: NodeId) => string | null, onEvent: (event: TimelineEvent) => void) {
    this.#nameOf = nameOf;
    this.#onEvent = onEvent;
  }

  /** The timeline's events, oldest first. */
  get events(): TimelineEvent[] {
    return [...this.#events];
  }

  add(type: TimelineEvent['type'], node: NodeId | null, text: string, now: Now): void {
    this.followClock(now);
    const name = node === null ? null : this.#nameOf(node);
    this.addEvent({ type, node, name, time: new Date(now.wallMs).toISOString(), text });
  }

  /** If this machine's clock has jumped, shifts the timestamps of all events, so that they keep their age. */
  followClock(now: Now): void {
    const stepMs = (this.#clockSteps ??= new ClockSteps(now)).take(now);
    if (stepMs === 0) return;
    const moved = (time: string): string => new Date(Date.parse(time) + stepMs).toISOString();
    this.#events = this.#events.map((event) => ({ ...event, time: moved(event.time) }));
  }

  addEvent(event: TimelineEvent): void {
    this.#events.push(event);
    if (this.#events.length > timelineLimits.maxEvents) {
      // Drop the oldest connection event first. Connections come and go all the time, and must not push out a failure.
      const dropped = this.#events.findIndex(({ type }) => type === 'peer-up' || type === 'peer-down');
      this.#events.splice(Math.max(0, dropped), 1);
    }
    this.#onEvent(event);
  }

  /**
   * Adds a timeline event for a node's new state, such as missing or back. `restart` is given if the node returned by
   * restarting.
   */
  addStateChange(
    event: Extract<EngineEvent, { type: 'member-changed' }>,
    status: Pick<NodeStatus, 'absence' | 'labels' | 'missingSince' | 'stopReason'>,
    now: Now,
    restart?: Restart,
  ): void {
    const { absence, missingSince, stopReason } = status;
    const name = this.displayName(event.origin);
    const [type, sentence] =
      missingSince === undefined
        ? stateSentence(name, event.state, event.previous)
        : ([
            'failed',
            `${name} has been missing since ${timeOf(missingSince, new Date(now.wallMs).toISOString())}`,
          ] as const);
    const reason = restart === undefined ? stopReasonTexts[stopReason ?? ''] : describeRestart(restart, status);
    const text = reason === undefined ? `${sentence}.` : `${sentence}: ${reason}.`;
    this.add(type, event.origin, absence === undefined ? text : `${text} ${describeAbsence(absence)}`, now);
  }

  /** Adds the event for a node that restarted before its absence was noticed. */
  addRestart(node: Labelled & { readonly id: NodeId }, restart: Restart, now: Now): void {
    this.add('joined', node.id, `${this.displayName(node.id)} started again: ${describeRestart(restart, node)}.`, now);
  }

  /**
   * Adds a timeline event when Kubernetes gives a new reason, such as an eviction, for a node that is already absent.
   */
  addAbsence(node: NodeId, absence: Absence, now: Now): void {
    this.add('absence', node, `${this.displayName(node)} is absent. ${describeAbsence(absence)}`, now);
  }

  /**
   * Adds a timeline event about a rejected record or connection. Such events are rate-limited, and the next event says
   * how many were suppressed. `text` has no final period.
   */
  addRejection(kind: RejectionKind, node: NodeId | null, text: string, now: Now): void {
    const last = this.#rejections.get(kind);
    if (last !== undefined && now.monotonicMs - last.reportedAtMs < timelineLimits.rejectionIntervalMs) {
      last.suppressed += 1;
      return;
    }
    this.#rejections.set(kind, { reportedAtMs: now.monotonicMs, suppressed: 0 });
    const suffix = last === undefined || last.suppressed === 0 ? '' : ` (${last.suppressed} similar events suppressed)`;
    this.add(kind === 'certificate' ? 'certificate' : 'refused', node, `${text}${suffix}.`, now);
  }

  /** The name of a node, or the start of its id if it is unknown. */
  displayName(id: NodeId): string {
    return this.#nameOf(id) ?? id.slice(0, 8);
  }
}

const stopReasonTexts: Readonly<Partial<Record<string, string>>> = {
  retired: 'it is retired',
  'certificate-expired': 'its certificate expired',
  'certificate-untrusted': 'its certificate is no longer trusted',
};

/** Returns the event type and the sentence, without a final period, for a node's change of state. */
function stateSentence(
  name: string,
  state: MemberState,
  previous: MemberState | null,
): [TimelineEvent['type'], string] {
  switch (state) {
    case 'alive':
      if (previous === null) return ['joined', `${name} joined`];
      if (previous === 'left') return ['joined', `${name} started again`];
      return ['recovered', `${name} is sending records again`];
    case 'suspect':
      return ['suspect', `${name} is silent: its records stopped arriving`];
    case 'failed':
      return ['failed', `${name} is missing: no records for too long`];
    case 'left':
      return ['left', `${name} shut down`];
  }
}

function describeAbsence({ reason }: Absence): string {
  return `Reason from Kubernetes: ${reason.replaceAll('-', ' ')}.`;
}

/** Makes a disconnect reason from the remote side safe to show: printable ASCII of limited length. */
export function printableReason(reason: string): string {
  return reason.slice(0, timelineLimits.maxReasonCharacters).replace(/[^\x20-\x7e]/g, '?');
}
