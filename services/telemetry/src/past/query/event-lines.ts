/**
 * Adds up numbers of events by line, part and step. A quantile or a share cannot be merged, but the events behind it can. A
 * machine does so for its own series, and the asker for the machines' lines.
 */
import { type EventLine, stepsAfter } from './event-payloads.ts';

interface Totals extends EventLine {
  series: number;
  readonly parts: Map<string, Float64Array>;
}

export class EventTotals {
  readonly #totals = new Map<string, Totals>();

  /** The lines that have events, the busiest line first. */
  get lines(): EventLine[] {
    return [...this.#totals.values()]
      .map((line) => ({ line, events: eventsOf(line) }))
      .filter(({ events }) => events > 0)
      .sort((a, b) => b.events - a.events || (a.line.name < b.line.name ? -1 : 1))
      .map(({ line }) => line);
  }

  /** @param doublings joins 2 ** `doublings` steps of the given line into one step */
  add({ name, series, parts }: EventLine, doublings: number = 0): void {
    const totals = this.#totals.getOrInsertComputed(name, () => ({ name, series: 0, parts: new Map() }));
    totals.series += series;
    for (const [part, counts] of parts) {
      if (counts.every((count) => count === 0)) continue;
      const sums = totals.parts.getOrInsertComputed(part, () => new Float64Array(stepsAfter(doublings, counts.length)));
      for (let step = 0; step < counts.length; step++)
        sums[step >> doublings] = (sums[step >> doublings] as number) + (counts[step] as number);
    }
  }
}

function eventsOf({ parts }: EventLine): number {
  return parts.values().reduce((sum, counts) => counts.reduce((a, b) => a + b, sum), 0);
}

/** Returns the lines with equal names as one line, the busiest line first. */
export function addUpEvents(lines: readonly EventLine[], doublings: number = 0): EventLine[] {
  const totals = new EventTotals();
  for (const line of lines) totals.add(line, doublings);
  return totals.lines;
}

/** Returns one line for all the given lines, or null if they have no events. */
export function restOfEvents(lines: readonly EventLine[], doublings: number = 0): EventLine | null {
  const nameless = lines.map((line) => ({ ...line, name: '' }));
  return addUpEvents(nameless, doublings)[0] ?? null;
}
