/** A list of entrances names the counters of each entrance by short hashes, because the names would fill the record. */

export const maxCounterTags = 32;
export const maxCounterTag = 2 ** 32 - 1;

/**
 * Returns the FNV-1a hash of the name under which a router counts requests (PROTOCOL 4.22). Routers replace the punctuation
 * in the names of objects, so each run of punctuation counts as one hyphen.
 */
export function counterTagOf(name: string): number {
  const text = name.replaceAll(/[^a-zA-Z0-9]+/g, '-');
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  return hash >>> 0;
}
