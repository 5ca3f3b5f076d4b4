/** Masks the private parts of labels, paths and addresses before they enter a record, which every member can read. */
export { hasMaskedAddress, withoutAddresses } from './addresses.ts';
export { gap } from './gap.ts';
export { labelWithoutSecrets, quoteLabel } from './labels.ts';
export { quoteFilePath, quoteSitePath } from './paths.ts';
export { withTag } from './tag.ts';
