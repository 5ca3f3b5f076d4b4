/**
 * How often random tests repeat themselves. They try a quarter of their cases, and all cases
 * with the option `--thorough`. The seeds are fixed, so the short run tries the first cases of the thorough run.
 * Some tests of real nodes also start a larger network in the thorough run.
 */
export const isThorough = process.env['STARLING_TEST_THOROUGH'] === '1';

/** Returns the number of cases for this run, given the number for a thorough run. */
export function repetitions(thoroughCount: number): number {
  return isThorough ? thoroughCount : Math.ceil(thoroughCount / 4);
}

/** Whether this run has every case, as in `.ci/run --all`. The gate leaves out the slow cases that mostly repeat others. */
export const runsEverything = process.env['STARLING_TEST_ALL'] === '1';
