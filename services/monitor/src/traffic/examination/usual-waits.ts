/** The baseline of waits: the samples of each edge in the last two hours, without the waits of faults (platform/learning.ts). */
import type { Connection } from './sockets.ts';

/** One unit's end of the connections to one port. */
export type EdgeEnd = Pick<Connection, 'unit' | 'side' | 'port'>;

export interface Load {
  /** The number of connections on which the client has sent last. */
  readonly waiting: number;
  /** The number of connections that have waited for a second or longer. */
  readonly slow: number;
  readonly longestMs: number;
}

export interface UsualEdge {
  readonly end: EdgeEnd;
  readonly load: Load;
}

/** What one sample says about one edge. */
export interface Reading {
  readonly end: EdgeEnd;
  /** Null if the load was part of a fault, and the usual load of the edge was not known. */
  load: Load | null;
  /** True if the measured load was part of a fault, and has been replaced. */
  isReplaced?: true;
}

interface Sample {
  readonly atMs: number;
  /** The readings by the key of their edge. An edge without a reading had no waiting connection. */
  readonly readings: ReadonlyMap<string, Reading>;
}

export const minSamples = 2;
const maxSamples = 120;
/** A fault is older than its symptom, so the latest samples do not count as usual yet. */
const probationMs = 180_000;
/** A new baseline cannot wait for the probation. Its first samples count, unless a symptom follows within `leadMs`. */
const firstSamples = { count: 4, leadMs: 90_000 } as const;
const noLoad: Load = { waiting: 0, slow: 0, longestMs: 0 };

export function edgeKeyOf({ side, port, unit }: EdgeEnd): string {
  return `${side} ${port} ${unit}`;
}

export class UsualWaits {
  #samples: Sample[] = [];

  /** @param saved the summary of an earlier run, which takes the place of the first samples */
  constructor(saved?: readonly UsualEdge[]) {
    if (saved === undefined) return;
    const readings = new Map(saved.map(({ end, load }) => [edgeKeyOf(end), { end, load }]));
    for (let i = 0; i < firstSamples.count; i++) this.add(readings, Number.NEGATIVE_INFINITY);
  }

  get sampleCount(): number {
    return this.#samples.length;
  }

  /** True if the usual load of an edge is unknown, because its samples are from a fault. */
  get isIncomplete(): boolean {
    const keys = this.#samples.flatMap(({ readings }) =>
      [...readings].flatMap(([key, { load }]) => (load === null ? key : [])),
    );
    return [...new Set(keys)].some((key) => this.#loadsOf(key).length < minSamples);
  }

  add(readings: ReadonlyMap<string, Reading>, nowMs: number): void {
    this.#samples = [...this.#samples, { atMs: nowMs, readings }].slice(-maxSamples);
  }

  /** Returns the median number of waiting connections and the peaks of the other values, or null if they are unknown. */
  loadOf(key: string, nowMs: number): Load | null {
    const settled = this.#loadsOf(key).filter(({ atMs }, i) => i < firstSamples.count || nowMs - atMs >= probationMs);
    if (settled.length < minSamples) return null;
    const sorted = (name: keyof Load): number[] => settled.map(({ load }) => load[name]).sort((a, b) => a - b);
    return {
      waiting: sorted('waiting')[settled.length >> 1] ?? 0,
      slow: sorted('slow').at(-1) ?? 0,
      longestMs: sorted('longestMs').at(-1) ?? 0,
    };
  }

  /** Returns the usual load of each edge at which a client has waited, or null while the baseline is not complete. */
  summarize(nowMs: number): UsualEdge[] | null {
    // A symptom may still show that the first samples were taken during a fault.
    const completedAtMs = this.#samples[minSamples - 1]?.atMs ?? nowMs;
    if (nowMs - completedAtMs < firstSamples.leadMs || this.isIncomplete) return null;
    const readings = new Map(this.#samples.flatMap((sample) => [...sample.readings]));
    return [...readings].flatMap(([key, { end }]) => {
      const load = this.loadOf(key, nowMs);
      return load === null || load.waiting + load.longestMs === 0 ? [] : { end, load };
    });
  }

  /** Returns the keys of the edges at which a unit has had waiting clients. */
  serverKeysOf(unit: string): Set<string> {
    const entries = this.#samples.flatMap(({ readings }) => [...readings]);
    return new Set(entries.flatMap(([key, { end }]) => (end.side === 'server' && end.unit === unit ? key : [])));
  }

  /** Returns true if the usual waits of a unit were known at a Unix time. The empty name may stand for any unit. */
  wasKnownAt(unit: string, timeMs: number): boolean {
    const isUnknown = ({ end, load }: Reading): boolean => load === null && (unit === '' || end.unit === unit);
    // An outage may outlast all samples from before its start.
    const earlier = this.#samples.filter(({ atMs }) => atMs <= timeMs || this.#samples.length === maxSamples);
    return earlier.filter(({ readings }) => ![...readings.values()].some(isUnknown)).length >= minSamples;
  }

  /**
   * Replaces the slow loads below a symptom with the usual loads of their edges, so that the baseline stands still for as long
   * as an incident lasts.
   * @param symptomAtMsOf returns the Unix time at which the symptom above a unit began, or null
   */
  forgetFaults(symptomAtMsOf: (unit: string) => number | null, nowMs: number): void {
    const faults: (readonly [string, Reading])[] = [];
    for (const [index, { atMs, readings }] of this.#samples.entries()) {
      const leadMs = index < firstSamples.count ? firstSamples.leadMs : probationMs;
      for (const [key, reading] of readings) {
        const isSlow = reading.isReplaced !== true && (reading.load?.slow ?? 0) > 0;
        if (isSlow && atMs >= (symptomAtMsOf(reading.end.unit) ?? Infinity) - leadMs) faults.push([key, reading]);
      }
    }
    for (const [, reading] of faults) Object.assign(reading, { load: null, isReplaced: true });
    const usualLoads = new Map([...new Map(faults).keys()].map((key) => [key, this.loadOf(key, nowMs)]));
    for (const [key, reading] of faults) reading.load = usualLoads.get(key) ?? null;
  }

  #loadsOf(key: string): { readonly atMs: number; readonly load: Load }[] {
    return this.#samples.flatMap(({ atMs, readings }) => {
      const { load = noLoad } = readings.get(key) ?? {};
      return load === null ? [] : { atMs, load };
    });
  }
}
