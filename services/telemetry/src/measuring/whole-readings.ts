/**
 * The one rule for the beginning of a counter, for text files, exporters, annotated pods and programs. A series that appears in
 * a source that was read whole before counts from zero. The first reading of a source counts nothing, since its totals may have
 * a long past.
 */
export class WholeReadings {
  #atMs: ReadonlyMap<string, number> = new Map();

  /**
   * Returns the time at which a series that the source shows for the first time was still zero. Returns undefined if the
   * series may have a past.
   */
  zeroAtMs(source: string): number | undefined {
    return this.#atMs.get(source);
  }

  /**
   * Ends a round of readings, and forgets the sources that are gone.
   * @param sources the time at which each existing source was read whole in this round, or null if it was not
   */
  endRound(sources: ReadonlyMap<string, number | null>): void {
    const times = [...sources].flatMap(([source, atMs]): [string, number][] => {
      const wholeAtMs = atMs ?? this.#atMs.get(source);
      return wholeAtMs === undefined ? [] : [[source, wholeAtMs]];
    });
    this.#atMs = new Map(times);
  }
}
