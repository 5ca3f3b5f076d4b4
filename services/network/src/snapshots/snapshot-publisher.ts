/**
 * Publishes all series of a program, or of a machine's text files and exporters, as snapshots (PROTOCOL 8.25).
 *
 * A sample has room for few series, and rounds them. A snapshot has thousands, but comes only as often as Prometheus
 * scrapes. Each snapshot says until when the next snapshot comes, so a node knows when its copy may be outdated. A member
 * without such series has no timer here, and publishes nothing.
 */
import {
  currentTopics,
  missingMetricsOf,
  type NodeId,
  type SnapshotMetric,
  snapshotTopics,
  topicChangesKind,
  topicsKind,
} from '@starling/gossip';
import type { Scheduler, Task } from '@starling/runtime';
import type { Clock } from '../clock.ts';
import type { MemberList } from '../members/member-list.ts';
import { fitSnapshot } from './fitting.ts';
import { snapshotIntervalMs, snapshotPace, untilNextSnapshotMs } from './pace.ts';

export interface SnapshotContent {
  readonly metrics: readonly SnapshotMetric[];
  /** The names of the metrics whose readers have failed or have not answered yet. */
  readonly unread: readonly string[];
}

export interface SnapshotSource {
  /** Resolves within a second, to null if the member has no source of series. Must not reject. */
  readonly read: (isLast: boolean) => Promise<SnapshotContent | null>;
  /** Gets the metrics that each snapshot leaves out, and the bytes that the snapshot may have. */
  readonly onOmitted: (metrics: readonly SnapshotMetric[], roomBytes: number) => void;
}

export interface SnapshotPublisherOptions {
  readonly self: NodeId;
  readonly source: SnapshotSource;
  readonly topics: { readonly snapshotRoomBytes: number; setSnapshot(bytes: Uint8Array): void };
  /** Asks for a turn to send the topics. */
  readonly requestTurn: () => void;
  readonly members: Pick<MemberList, 'states' | 'recordOf'>;
  /** Returns null while nobody scrapes. */
  readonly scrapePaceMs: () => number | null;
  /** True if nodes may still serve the last totals of an earlier run, whose counters begin at zero again. */
  readonly followsEarlierRun: boolean;
  readonly clock: Clock;
  readonly scheduler: Pick<Scheduler, 'after'>;
}

export class SnapshotPublisher {
  readonly #options: SnapshotPublisherOptions;
  readonly #startedAtMs: number;
  #next: { readonly atMs: number; readonly task: Task } | null = null;
  #readAtMs = Number.NEGATIVE_INFINITY;
  /** The size of the newest snapshot; 0 before the first snapshot. */
  #bytes = 0;
  #omittedNames: ReadonlySet<string> = new Set();
  #isFinished = false;

  constructor(options: SnapshotPublisherOptions) {
    this.#options = options;
    this.#startedAtMs = options.clock.now().monotonicMs;
  }

  /** Call this method when the sources have changed. The next snapshot then comes as soon as the budget allows. */
  request(): void {
    const atMs = this.#readAtMs + snapshotIntervalMs(0, this.#sizes());
    if (atMs < (this.#next?.atMs ?? Number.POSITIVE_INFINITY)) this.#plan(atMs);
  }

  /** Sets the last snapshot. The caller sends the topics before the farewell. */
  async finish(): Promise<void> {
    const wasPublishing = this.#next !== null;
    this.#isFinished = true;
    this.#next?.task.cancel();
    if (!wasPublishing) return;
    const { wallMs } = this.#options.clock.now();
    this.#publish(await this.#options.source.read(true), wallMs, snapshotPace.lastValidMs);
  }

  #plan(atMs: number): void {
    const { scheduler, clock } = this.#options;
    if (this.#isFinished) return;
    this.#next?.task.cancel();
    const task = scheduler.after(Math.max(0, atMs - clock.now().monotonicMs), () => this.#takeSnapshot());
    this.#next = { atMs, task };
  }

  async #takeSnapshot(): Promise<void> {
    const { self, source, clock, scrapePaceMs, followsEarlierRun } = this.#options;
    const { wallMs, monotonicMs } = clock.now();
    // A restarted program leaves Prometheus the time for one scrape of the previous run's last snapshot.
    const scrapeMs = followsEarlierRun ? scrapePaceMs() : null;
    const firstAtMs = this.#startedAtMs + (scrapeMs === null ? 0 : snapshotIntervalMs(scrapeMs, []));
    if (this.#bytes === 0 && Math.ceil(monotonicMs) + 1 < firstAtMs) return this.#plan(firstAtMs);
    const waitMs = untilNextSnapshotMs(self, wallMs, snapshotIntervalMs(scrapePaceMs(), this.#sizes()));
    this.#readAtMs = monotonicMs;
    this.#plan(monotonicMs + waitMs);
    const content = await source.read(false);
    if (this.#isFinished) return;
    this.#publish(content, wallMs, waitMs + snapshotPace.overlapMs);
    if (content !== null) return;
    this.#next?.task.cancel();
    this.#next = null;
  }

  #publish(content: SnapshotContent | null, wallMs: number, validMs: number): void {
    const { source, topics, requestTurn } = this.#options;
    if (content === null && this.#bytes === 0) return;
    const header = {
      readAtMs: Math.max(0, Math.round(wallMs)),
      validMs: Math.round(validMs),
      isLast: this.#isFinished,
      unread: missingMetricsOf(content?.unread ?? []),
    };
    const roomBytes = topics.snapshotRoomBytes;
    const { bytes, omitted } = fitSnapshot(header, content?.metrics ?? [], roomBytes, this.#omittedNames);
    this.#omittedNames = new Set(omitted.map(({ name }) => name));
    source.onOmitted(omitted, roomBytes);
    if (bytes === null) return;
    this.#bytes = bytes.length;
    topics.setSnapshot(bytes);
    requestTurn();
  }

  /** Returns the bytes of this member's snapshot, and of the snapshot of each other member that is alive. */
  #sizes(): number[] {
    const { self, members } = this.#options;
    const others = members.states().flatMap(({ id, state }) => {
      if (id === self || state !== 'alive') return [];
      const whole = members.recordOf(id, topicsKind)?.payload;
      const parts = currentTopics(whole, members.recordOf(id, topicChangesKind)?.payload) ?? [];
      const bytes = parts.reduce(
        (sum, { topic, value }) => sum + (snapshotTopics.includes(topic) ? value.length : 0),
        0,
      );
      return bytes === 0 ? [] : bytes;
    });
    return [this.#bytes, ...others];
  }
}
