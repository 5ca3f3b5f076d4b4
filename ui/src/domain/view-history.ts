/**
 * Past views of the network, for looking back on the timeline: the last ones that the page has received, and a few that it
 * requested for earlier moments. Consecutive views share the nodes that did not change.
 */
import type { NetworkView } from './network-view.ts';

/** Limits the memory: the sum of the node counts of all views. */
export const maxKeptNodes = 30_000;
export const maxViews = 300;
const minIntervalMs = 1_000;
/** Without a view for longer than this, the state of the nodes is unknown until the next one. */
export const maxGapMs = 30_000;
export const maxAgeMs = 24 * 60 * 60_000;
/** Nodes answer for a day and a minute; the request may take half of it. */
export const maxRequestedAgeMs = maxAgeMs + 30_000;
/** Moments that were requested; the newest answers are kept. */
export const maxRequested = 5;

/** Page clock, milliseconds. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

interface KeptView {
  readonly view: NetworkView;
  /** End of the period that this view covers. */
  readonly untilMs: number;
}

export class ViewHistory {
  #kept: KeptView[] = [];
  #requested: readonly NetworkView[] = [];
  /** Up to then, the nodes know nothing. */
  #unknownUntilMs = 0;

  append(view: NetworkView): void {
    const nowMs = view.readAtMs;
    const last = this.#kept.at(-1);
    if (last !== undefined && nowMs - last.untilMs <= maxGapMs) {
      this.#kept = [...this.#kept.slice(0, -1), { ...last, untilMs: nowMs }];
      if (nowMs - last.view.readAtMs < minIntervalMs) return;
    }
    const max = Math.max(2, Math.min(maxViews, Math.floor(maxKeptNodes / Math.max(1, view.nodes.size))));
    this.#kept = [...this.#kept, { view, untilMs: nowMs }].slice(-max);
  }

  /** Adds what the nodes know of a moment. */
  addRequested(view: NetworkView): void {
    if (view.nodes.size === 0) this.#unknownUntilMs = Math.max(this.#unknownUntilMs, view.readAtMs);
    else this.#requested = [...this.#requested, view].slice(-maxRequested);
  }

  /** The view that was current at this time (page clock); null if the page does not have it. */
  at(timeMs: number): NetworkView | null {
    const kept = this.#kept.findLast(({ view }) => view.readAtMs <= timeMs);
    const untilMs = (kept?.untilMs ?? 0) + (kept === this.#kept.at(-1) ? maxGapMs : 0);
    if (kept !== undefined && timeMs <= untilMs) return kept.view;
    return this.#requested.find(({ readAtMs }) => readAtMs === timeMs) ?? null;
  }

  /** When the state of the nodes is known, to the page or to the nodes themselves, as far as the page can tell. */
  known(): Period {
    const toMs = this.#kept.at(-1)?.untilMs ?? 0;
    return { fromMs: Math.max(toMs - maxRequestedAgeMs, this.#unknownUntilMs + 1), toMs };
  }

  /** Where the views of the page begin, and where the data of the nodes does. */
  starts(): number[] {
    return [...this.#kept.slice(0, 1).map(({ view }) => view.readAtMs), this.known().fromMs];
  }

  /** Whether the page does not have the view at this time, but the nodes may know it. */
  canRequest(timeMs: number): boolean {
    const { fromMs, toMs } = this.known();
    return timeMs >= fromMs && timeMs <= toMs && this.at(timeMs) === null;
  }

  clear(): void {
    this.#kept = [];
    this.#requested = [];
    this.#unknownUntilMs = 0;
  }
}
