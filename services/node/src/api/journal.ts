import type { TimelineEvent } from '@starling/contract';
import type { NodeId } from '@starling/gossip';
import type { ChangeListener, NodeChange } from '@starling/telemetry/view';
import { apiLimits } from './api-limits.ts';

interface Frame {
  readonly sequence: number;
  readonly forgotten: NodeId[];
  readonly events: TimelineEvent[];
  /** Keys of the findings that began, changed or ended. */
  readonly findings: string[];
  peersChanged: boolean;
  rejectionsChanged: boolean;
  /** Also true after changes that the other properties do not record. */
  hasChanges: boolean;
}

/** The changes of several consecutive frames; `sequence` belongs to the last frame. */
export interface Changes extends Readonly<Omit<Frame, 'hasChanges'>> {
  readonly nodes: readonly NodeId[];
  /** The nodes among `nodes` of which more than the newest record changed. */
  readonly states: readonly NodeId[];
  /** The nodes among `states` whose version, labels or metrics changed. */
  readonly descriptions: readonly NodeId[];
}

/**
 * Records changes of the network in numbered frames. For a node it stores only the number of the last frame that changed
 * it. So a client that lags by any number of frames gets the latest state of each node in one message, and a slow client
 * needs no buffer.
 */
export class Journal implements ChangeListener {
  readonly #onFirstChange: () => void;
  /** The last frame with each kind of change. */
  readonly #nodes = new Map<NodeId, Record<NodeChange, number>>();
  readonly #frames: Frame[] = [];
  #entries = 0;
  #openFrame: Frame = emptyFrame(1);

  /** `onFirstChange` is called for the first change of each frame. */
  constructor(onFirstChange: () => void) {
    this.#onFirstChange = onFirstChange;
  }

  /** The number of the last closed frame; 0 if there is none. */
  get sequence(): number {
    return this.#openFrame.sequence - 1;
  }

  get hasChanges(): boolean {
    return this.#openFrame.hasChanges;
  }

  /** Closes the open frame, unless it is empty. */
  closeFrame(): void {
    if (!this.#openFrame.hasChanges) return;
    this.#frames.push(this.#openFrame);
    this.#entries += entriesOf(this.#openFrame);
    this.#openFrame = emptyFrame(this.#openFrame.sequence + 1);
    while (this.#frames.length > apiLimits.maxFrames || this.#entries > apiLimits.maxFrameEntries)
      this.#entries -= entriesOf(this.#frames.shift() as Frame);
  }

  /** The changes after frame `sequence`. Null if some of these frames are evicted or do not exist: send a snapshot. */
  since(sequence: number): Changes | null {
    if (sequence > this.sequence || (this.#frames[0]?.sequence ?? this.#openFrame.sequence) > sequence + 1) return null;
    const frames = this.#frames.filter((frame) => frame.sequence > sequence);
    const changed: [NodeId, Record<NodeChange, number>][] = [];
    this.#nodes.forEach((last, id) => {
      if (last.record > sequence && last.record <= this.sequence) changed.push([id, last]);
    });
    const withChange = (change: NodeChange) => changed.flatMap(([id, last]) => (last[change] > sequence ? [id] : []));
    return {
      sequence: this.sequence,
      nodes: withChange('record'),
      states: withChange('state'),
      descriptions: withChange('description'),
      forgotten: [...new Set(frames.flatMap((frame) => frame.forgotten))],
      events: frames.flatMap((frame) => frame.events),
      findings: [...new Set(frames.flatMap((frame) => frame.findings))],
      peersChanged: frames.some((frame) => frame.peersChanged),
      rejectionsChanged: frames.some((frame) => frame.rejectionsChanged),
    };
  }

  onNodeChanged(id: NodeId, change: NodeChange): void {
    const { sequence } = this.#frameForChange();
    const { state, description } = this.#nodes.get(id) ?? { state: sequence, description: sequence };
    this.#nodes.set(id, {
      record: sequence,
      state: change === 'record' ? state : sequence,
      description: change === 'description' ? sequence : description,
    });
  }

  onNodeForgotten(id: NodeId): void {
    this.#frameForChange().forgotten.push(id);
    this.#nodes.delete(id);
  }

  onFindingsChanged(keys: readonly string[]): void {
    for (const key of keys) this.#frameForChange().findings.push(key);
  }

  onPeersChanged(): void {
    this.#frameForChange().peersChanged = true;
  }

  onTimelineEvent(event: TimelineEvent): void {
    const { events } = this.#frameForChange();
    events.push(event);
    if (events.length > apiLimits.maxFrameEvents) events.shift();
  }

  onStatisticsChanged(change: { readonly refused: boolean }): void {
    const frame = this.#frameForChange();
    if (change.refused) frame.rejectionsChanged = true;
  }

  #frameForChange(): Frame {
    if (!this.#openFrame.hasChanges) {
      this.#openFrame.hasChanges = true;
      this.#onFirstChange();
    }
    return this.#openFrame;
  }
}

function emptyFrame(sequence: number): Frame {
  return {
    sequence,
    forgotten: [],
    events: [],
    findings: [],
    peersChanged: false,
    rejectionsChanged: false,
    hasChanges: false,
  };
}

function entriesOf(frame: Frame): number {
  return frame.forgotten.length + frame.events.length + frame.findings.length;
}
