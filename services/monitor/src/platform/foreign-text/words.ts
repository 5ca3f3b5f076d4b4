/** Decides whether one word of a foreign text may be quoted, by the word's shape and by the place in which it stands. */
import { isCommonWord } from './vocabulary.ts';

/**
 * - `sentence`: the program has written the word. Plain words, identifiers, codes and short numbers pass.
 * - `name`: the word follows a noun such as "column" or "directive". Any identifier passes.
 * - `doubtful`: the word may belong to a value before it. Common words, codes and short numbers pass.
 * - `value`: the word follows a noun such as "user" or "password". Only common words pass.
 */
export type Place = 'sentence' | 'name' | 'doubtful' | 'value';

const maxWordLength = 100;
const exceptionName =
  /^(?:[A-Za-z_][\w$]*(?:\.|::|\\))*(?:[A-Z][A-Za-z\d$]*)?(?:Error|Exception)$|^(?:[a-z]\w*\.)+(?:exceptions?|errors?|exc)\.[A-Z][A-Za-z]+$/;
const shortNumber = /^-?\d{1,5}$|^\d\.\d\.\d{1,2}$/;
const quantity = /^\d{1,12}(?:\.\d{1,9})?(?:[nµum]?s|[mhd%]|[kKMGT]i?[bB]?|[mg]b|m\d\d?s)$/;
/** Examples are `ECONNREFUSED`, `ORA-00942`, `HY000`, `28P01` and `x509`. */
const errorCode = /^(?:E[A-Z]{3,13}|[A-Z]{1,3}-?\d{3,6}|\d\d[A-Z]\d\d|x509)$/;
/** No chat makes a link of a name with one of these endings. */
const unlinkedEnding =
  /\.(?:internal|local|localdomain|svc|lan|conf|cnf|cfg|ini|json|ya?ml|toml|xml|env|php|js|rb|go|html|sock|pid|pem|crt|so\.\d+|service)$/;

/** A setting such as `server.port` looks like a host name, so it passes only with an ending that no domain has. */
const settingEnding =
  /\.(?:port|url|uri|path|dir|enabled|timeout|size|type|mode|driver|password|username|secret|key|token)$/;

export function isExceptionName(word: string): boolean {
  return word.length <= maxWordLength && exceptionName.test(word);
}

export function mayQuote(word: string, place: Place): boolean {
  if (word.length > maxWordLength) return false;
  if (/^[A-Za-z]+(?:['’][a-z]{1,2})?$/.test(word) && isCommonWord(word) && /^.[^A-Z]*$|^[^a-z]*$/.test(word))
    return true;
  if (isExceptionName(word)) return true;
  if (shortNumber.test(word) || errorCode.test(word)) return place !== 'value';
  if (quantity.test(word)) return true;
  if (/^(?=.{8})[a-z]*[^aeiouy\W\d_A-Z]{5}[a-z]*$/.test(word)) return false;
  if (/^(?:\p{Ll}{1,20}|[A-Z][a-z]{1,19}|[A-Z]{2,11})$/u.test(word)) return place === 'sentence' || place === 'name';
  return mayQuoteIdentifier(word, place);
}

/** An identifier consists of words, as `max_connections` and `NullPointer` do. A random token does not. */
// oxlint-disable-next-line complexity
function mayQuoteIdentifier(word: string, place: Place): boolean {
  if (!/^(?:--|[$_]{1,2})?[A-Za-z][\w$]*(?:(?:[.\\#-]|::|->)[A-Za-z\d_$]+)*$/.test(word)) return false;
  const parts = word.match(/[A-Z]{2,}(?![a-z])|[A-Z]?[a-z]+|[A-Z]/g) ?? [];
  const numbers = word.match(/\d+/g) ?? [];
  const common = parts.filter((part) => part.length > 1 && isCommonWord(part));
  const isCommon = common.length === parts.length;
  const looksLikeLink = /\.(?:[A-Za-z][a-z]+|[A-Z]{2,})$/.test(word) && !/^[A-Z][A-Za-z.]+\.[A-Z][a-z]{7,}$/.test(word);
  if (numbers.length > 2 || numbers.some(({ length }) => length > 3) || parts.some(({ length }) => length > 20))
    return false;
  if (looksLikeLink && !unlinkedEnding.test(word))
    return place === 'name' && numbers.length === 0 && settingEnding.test(word);
  if (place === 'value') return isCommon && numbers.length === 0;
  if (isCommon) return true;
  // The case of a random token changes every two or three letters.
  const fragments = parts.filter((part) => !common.includes(part) && (part.length < 3 || !/[aeiouy]/i.test(part)));
  const isMixed = /[a-z]/.test(word) && /[A-Z]/.test(word);
  if (fragments.length > (isMixed ? 1 : 3) || /\d[A-Za-z]{2}/.test(word)) return false;
  if (place === 'name') return true;
  if (place === 'doubtful') return 2 * common.length > parts.length;
  // Short names such as `db-1`, `ssh2` and `MySQL` have no common word.
  if (parts.length === 1) return word.length <= 6 || /^[a-z]+-\d$/.test(word);
  return common.some(({ length }) => length > 2) || /^[A-Z][a-z]+[A-Z]{2,3}$/.test(word) || unlinkedEnding.test(word);
}
