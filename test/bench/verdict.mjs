/** Compares a figure with its goal, and with the same figure of the last release. A lower figure is always better. */

/**
 * @typedef {object} Figure
 * @property {string} name
 * @property {number} value
 * @property {string} unit
 * @property {number} atMost The goal.
 * @property {string} [from] What the figure was computed from.
 * @property {number} [baseline] The value of the last release in the same run.
 * @property {boolean} [isRequired] Whether a missed goal fails the run, whatever the last release did.
 * @property {boolean} [isUnlisted] Whether only the file of `--json` has the figure.
 * @property {boolean} [isSideBySide] Whether the last release ran at the same time.
 */

/** Figures of CPU time vary by about a third between two runs of the same program. */
const noiseShare = 1 / 3;
/** Programs that run at the same time share the changes in the machine's speed. */
const sideBySideShare = 0.1;
/** A figure near zero varies by many times its value, so a difference below this share of the goal does not count. */
const negligibleShareOfGoal = 0.1;

/**
 * @param {Figure} figure
 * @returns {boolean}
 */
export function isRegression({ value, baseline, atMost, isSideBySide, isRequired }) {
  if (isRequired) return !(value <= atMost);
  if (baseline === undefined) return false;
  if (isSideBySide) return !(value <= (1 + sideBySideShare) * baseline);
  const negligible = Number.isFinite(atMost) ? negligibleShareOfGoal * atMost : 0;
  return Number.isNaN(value) || value - baseline > Math.max(noiseShare * Math.abs(baseline), negligible);
}

/**
 * @param {Figure} figure
 * @returns {string}
 */
export function describeFigure(figure) {
  const { name, value, unit, atMost, from, baseline } = figure;
  const meetsGoal = value <= atMost;
  const mark = meetsGoal ? 'ok   ' : 'OVER ';
  const remarks = [
    ...(Number.isFinite(atMost) ? [`at most ${round(atMost)}`] : []),
    ...(meetsGoal ? [] : [`missed by ${round(value - atMost)}`]),
    ...(baseline === undefined ? [] : [`last release ${round(baseline)}`]),
    ...(baseline && figure.isSideBySide ? [`ratio ${round(value / baseline)}`] : []),
  ];
  const brackets = remarks.length === 0 ? '' : ` (${remarks.join(', ')})`;
  const line = `${isRegression(figure) ? 'WORSE' : mark} ${name}: ${round(value)} ${unit}${brackets}`;
  return from === undefined ? line : `${line}: ${from}`;
}

/** @param {number} value */
function round(value) {
  return Number(value.toPrecision(3));
}
