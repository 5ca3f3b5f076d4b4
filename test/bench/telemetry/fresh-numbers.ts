/** Counts what a reader has got. A number is fresh if the reader has not had that measurement before. */

export interface Measurement {
  readonly measuredAtMs: number;
  /** The number of the program's series that have a value. */
  readonly series: number;
}

export interface Reading {
  readonly atMs: number;
  /** The newest measurement of each program, by a name of the program. */
  readonly programs: ReadonlyMap<string, Measurement>;
}

export interface Tally {
  readonly freshNumbers: number;
  /** The mean number of series in a reading. */
  readonly series: number;
  /** The mean age of a program's newest measurement at the time of a reading. */
  readonly ageMs: number;
}

/** The first reading does not count. It tells what the reader had before. */
export function tally([first, ...readings]: readonly Reading[]): Tally {
  const newestMs = new Map(first?.programs.entries().map(([name, { measuredAtMs }]) => [name, measuredAtMs]));
  let freshNumbers = 0;
  let totalSeries = 0;
  const agesMs = [];
  for (const { atMs, programs } of readings)
    for (const [name, { measuredAtMs, series }] of programs) {
      totalSeries += series;
      agesMs.push(atMs - measuredAtMs);
      if (measuredAtMs <= (newestMs.get(name) ?? Number.NEGATIVE_INFINITY)) continue;
      newestMs.set(name, measuredAtMs);
      freshNumbers += series;
    }
  const ageMs = agesMs.reduce((sum, one) => sum + one, 0) / agesMs.length;
  return { freshNumbers, series: totalSeries / readings.length, ageMs };
}
