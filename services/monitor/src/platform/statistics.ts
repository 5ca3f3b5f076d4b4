/** Returns a quantile of the values, such as the median for 0.5, or null if there are no values. */
export function quantileOf(values: readonly number[], share: number): number | null {
  return [...values].sort((a, b) => a - b)[Math.floor(share * (values.length - 1))] ?? null;
}

/**
 * Returns the median. For an even count it is the lower middle value, so that one wrong report cannot raise the result.
 */
export function medianOf(values: readonly number[]): number | null {
  return quantileOf(values, 0.5);
}
