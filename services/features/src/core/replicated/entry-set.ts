export {
  compareEntries,
  type EntryRejection,
  type EntryRules,
  EntrySet,
  isDatedAhead,
  isExpired,
} from '@starling/network/replicated';
