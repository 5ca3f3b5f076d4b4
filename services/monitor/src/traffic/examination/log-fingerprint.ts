/**
 * Hashes the words of a line, without the words that contain a digit or follow a slash. Finding the message of a record costs
 * a hundred times as much, so the parsing is done once for all records with the same hash.
 */

/** A loop over bytes is several times as fast as a loop over the characters of a part of a long string. */
const bytes = Buffer.alloc(2_000);

/** @param seed the fingerprint of the earlier lines of the record */
export function fingerprintOf(line: string, seed = 0): number {
  const length = bytes.write(line);
  let hash = seed;
  let isAfterSlash = false;
  for (let at = 0; at < length; at++) {
    let word = 0;
    let hasDigit = false;
    let code = 0;
    for (; at < length; at++) {
      code = bytes[at] ?? 0;
      if (code >= 65) word = ((word << 5) - word + code) | 0;
      else if (code >= 48 && code <= 57) hasDigit = true;
      else break;
    }
    if (word !== 0 && !hasDigit && !isAfterSlash) hash = Math.imul(hash ^ word, 16_777_619);
    isAfterSlash = code === 47;
  }
  // V8 keeps integers of 31 bits without allocating.
  return hash >> 1;
}
