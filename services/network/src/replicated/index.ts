/** Signed entries that outlast their author, such as revocations. The monitor keeps its policy and silences in them too. */
export * from './entries-file.ts';
export * from './entry-set.ts';
export * from './operator-keys.ts';
export * from './repeaters.ts';
export * from './replica.ts';
export * from './revocations.ts';
