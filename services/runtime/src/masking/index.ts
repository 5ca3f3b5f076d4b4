/**
 * Masks the private parts of labels, paths and addresses before they enter a record, which every member can read. This door
 * also runs in the browser, so `withTag` is in the main door.
 */
export { hasMaskedAddress, withoutAddresses } from './addresses.ts';
export { gap } from './gap.ts';
export { labelWithoutSecrets, quoteLabel } from './labels.ts';
export { quoteFilePath, quoteSitePath } from './paths.ts';
