/**
 * Encodes a value in 20 bits, as a decimal number with four significant digits (PROTOCOL 7.12). Counts below 10,000 stay
 * exact, and similar values get similar codes. The stored files and the answers both use this code.
 *
 * @clause 7.12 The code of a value
 * Code 0 is a missing value, and code 1 is zero. A value of m times 10^(e - 3), with m from 1,000 to 9,999 and e from
 * -27 to 30, has the code 2 + 2 (9,000 (e + 27) + m - 1,000), plus 1 if the value is negative.
 */

export const missingCode = 0;
const zeroCode = 1;
const minExponent = -27;
const decades = 58;
const codesPerDecade = 9_000;
export const maxCode = 1 + 2 * decades * codesPerDecade;

/** Parsing gives the nearest double of each power, which `10 ** n` does not guarantee. */
const powers = Array.from({ length: 40 }, (_, exponent) => Number(`1e${exponent}`));

function timesPowerOfTen(value: number, exponent: number): number {
  return exponent < 0 ? value / (powers[-exponent] as number) : value * (powers[exponent] as number);
}

/** NaN stands for a missing value. A magnitude below 1e-27 becomes zero, and a magnitude from 1e31 on is capped. */
export function encodeValue(value: number): number {
  if (Number.isNaN(value)) return missingCode;
  const magnitude = Math.min(Math.abs(value), 9.999e30);
  if (magnitude < 1e-27) return zeroCode;
  const exponent = Math.max(minExponent, Math.floor(Math.log10(magnitude)));
  // Digits that round up to 10,000 give the first code of the next decade.
  const digits = Math.round(timesPowerOfTen(magnitude, 3 - exponent));
  return 2 + 2 * ((exponent - minExponent) * codesPerDecade + digits - 1_000) + Number(value < 0);
}

export function decodeValue(code: number): number {
  if (code === zeroCode) return 0;
  if (code === missingCode || code > maxCode) return Number.NaN;
  const position = (code - 2) >> 1;
  const exponent = Math.floor(position / codesPerDecade) + minExponent;
  const magnitude = timesPowerOfTen((position % codesPerDecade) + 1_000, exponent - 3);
  return code % 2 === 0 ? magnitude : -magnitude;
}
