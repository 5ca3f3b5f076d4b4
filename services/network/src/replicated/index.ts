/** Signed entries that outlast their author, such as revocations. The monitor keeps its policy and silences in them too. */
export * from './entries-file.js';
export * from './entry-set.js';
export * from './operator-keys.js';
export * from './repeaters.js';
export * from './replica.js';
export * from './revocations.js';
