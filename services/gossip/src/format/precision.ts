/** Chooses the precision of a series whose digits are not known in advance, such as a series of a user (PROTOCOL 4.7). */
import { fromMultiple, toMultiple } from './sample.ts';

/** Every release rejects a descriptor with a larger or smaller exponent. */
const maxExponent = 9;
/** Charts and messages show three significant digits. */
const shownDigits = 3;

/**
 * Returns an exponent with which a sample has all digits of the value, as far as nine decimals and 15 significant digits
 * allow. The previous exponent stays while it fits, because a new exponent needs a new descriptor.
 */
export function chooseExponent(value: number, previous: number = 0): number {
  if (!Number.isFinite(value)) return previous;
  let exponent = previous;
  while (exponent > -maxExponent && sampledValueOf(value, exponent) !== value) exponent -= 1;
  while (exponent < maxExponent && sampledValueOf(value, exponent) === undefined) exponent += 1;
  return exponent;
}

/** Returns false if a sample would lack the value or visibly change it, as for NaN, an infinity, 1e30 or 4.2e-10. */
export function fitsSample(value: number, exponent: number): boolean {
  const sampled = sampledValueOf(value, exponent);
  if (sampled === undefined) return false;
  return sampled === value || Math.abs(value) >= 10 ** (exponent + shownDigits - 1);
}

function sampledValueOf(value: number, exponent: number): number | undefined {
  const multiple = toMultiple(value, { exponent });
  return multiple === undefined ? undefined : fromMultiple(multiple, { exponent });
}
