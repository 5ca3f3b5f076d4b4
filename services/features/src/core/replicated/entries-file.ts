export { entriesFileOf, type KeptEntry } from '@starling/network/replicated';
