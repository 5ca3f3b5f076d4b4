/**
 * The one gate through which foreign text enters a record, which every member and every chat can read. Foreign text is a
 * log line, an error page, the path of a file or a site or a label of an application (`@starling/runtime/masking`).
 *
 * `quoteForeignText` works by an allow-list, in two steps. First, values are dropped by their place (values.ts). Then each
 * remaining word must be a plain word, an identifier, a code or a short number (words.ts). Where a value is likely, as
 * after "user", it must be a common word of error messages (vocabulary.ts):
 *
 *     Access denied for user 'greta'@'10.0.0.7' on /orders/7, token x81Kq: column "vat_id" does not exist
 *     Access denied for user *** on PATH, token ***: column 'vat_id' does not exist
 *
 * A private word in the middle of a plain sentence cannot be told from the sentence, and passes (threat-model.md). So without
 * `STARLING_LOGS`, no log is read, and `keepCommonWords` reduces an error page to the words of the vocabulary.
 */
import { stripVTControlCharacters } from 'node:util';
import { gap, withoutAddresses } from '@starling/runtime/masking';
import { introducesName, withoutValues } from './foreign-text/values.ts';
import { isCommonWord } from './foreign-text/vocabulary.ts';
import { isExceptionName, mayQuote, type Place } from './foreign-text/words.ts';

export { quoteFilePath, quoteSitePath } from '@starling/runtime/masking';
export { withoutAddresses };

export const maxQuotationBytes = 200;
const maxInputLength = 1_000;

/** After these nouns, a program names a person or states a secret. */
const valueNoun =
  /(?:pass(?:word|wd|phrase|code)?|pwd?|secret|token|key|credential|bearer|basic|auth|session|cookie|signature|hash|salt|nonce|dsn|otp|pin|cv[vc]2?|card|iban|ssn|user|user@host|username|login|account|role|customer|patient|member|employee|owner|holder|recipient|sender|tenant|name|e?mail|mailbox|phone|mobile|born|birth|street|zip|order|invoice|booking|coupon|voucher|subject|amount|balance|salary|value|input|id|code|number)s?$/i;
const valuePreposition = /^(?:for|by|as|-[a-zA-Z]|--.+)$/;
/** These phrases end with a noun or a preposition of the two lists above, but introduce no value. */
const harmlessPhrase =
  /(?:(?:status|exit|error|response|return|http|with|result|reply|sql) code|(?:line|port|error) number|wait(?:ing|ed)? for|caused by|valid|\bpid|mapping|spring|bypass)$/i;
const deliveryPhrase =
  /\b(?:send|sent|deliver|e?mail|message|sms|notif|invoice|receipt|belong|assign)\w* (?:\w+ ){0,2}(?:to|from)$/i;
/** A value may follow its noun after some words, as in "the password that was given". */
const valueReach = 3;
const numericField = /(?:port|status|code|errno|error|timeout|limit|max\w*|total|active|idle|waiting|size|signal)$/i;
const verbalField = /^(?:status|state|reason|result|type|code)$/i;
/** Error pages need these words, but the vocabulary lacks them, since they would pass in the place of a value too. */
const errorPageWord = /^(?:to|able|unable|oops|whoops|administrator|briefly|technical|us|[45]\d\d)$/i;
const unit = /^(?:bytes?|[kmgt]i?b|ms|(?:milli)?seconds?|secs?|minutes?|rows|connections|files)\b/i;
const systemPath = /^(?:unix:)?\/(?:etc|usr|var|run|opt|lib|dev|proc|sys|tmp|srv|mnt)\//;

/** Returns one line that is safe to publish and to put into quotation marks, or the empty text if no word remains. */
export function quoteForeignText(text: string): string {
  // A word that the limit has cut in two could lose the shape by which it is dropped.
  const start = text.length > maxInputLength ? text.slice(0, text.lastIndexOf(' ', maxInputLength) + 1) : text;
  const line = stripVTControlCharacters(start)
    .replace(/[\s\p{C}]+/gu, ' ')
    .replace(/-----BEGIN .*/, gap);
  const quotation = quoteWords(withoutValues(withoutAddresses(line.trim())))
    .replace(/\*{3}(?:[ ,:;.]*\*{3})+/g, gap)
    .replace(/ {2,}/g, ' ')
    .replace(/[ ,;:]+$/, '')
    .trim();
  return /\p{L}{2}/u.test(quotation.replace(/ADDRESS|PATH|HOST|URL/g, '')) ? shortenQuotation(quotation) : '';
}

/** Masks every word of a quotation that is neither a common word of error messages nor an HTTP error status. */
export function keepCommonWords(quotation: string): string {
  const isCommon = (word: string): boolean =>
    errorPageWord.test(word) || word.split('-').every((part) => /^[A-Za-z'’]+$/.test(part) && isCommonWord(part));
  const masked = quotation
    .replace(/[^ ()[\]]*[^ ()[\],;:.!?]/g, (word) => (isCommon(word) ? word : gap))
    .replace(/\*{3}(?:[ ,:;.]*\*{3})+/g, gap);
  return /[a-z]{2}/i.test(masked) ? masked : '';
}

/** Cuts a quotation between two words. */
export function shortenQuotation(quotation: string, maxBytes: number = maxQuotationBytes): string {
  if (Buffer.byteLength(quotation) <= maxBytes) return quotation;
  const start = Buffer.from(quotation).toString('utf8', 0, maxBytes - 3);
  return `${start.slice(0, start.lastIndexOf(' '))} ...`;
}

// oxlint-disable-next-line complexity
function quoteWords(text: string): string {
  // Words have the even indexes, and the punctuation and spaces between the words have the odd indexes.
  const pieces = text.split(/((?:[ ()[\]]|[,;](?![^ ()[\]])|[:.!?]{1,3}(?=[ ()[\]]|$))+)/);
  let kept = '';
  let valueWordsLeft = 0;
  let followsRequestPath = false;
  for (let index = 0; index < pieces.length; index += 2) {
    const word = pieces[index] ?? '';
    const separator = pieces[index + 1] ?? '';
    const place: Place = valueWordsLeft > 0 ? 'value' : placeOf(pieces, index, kept, followsRequestPath);
    const isSize = /^\d{1,12}(?:\.\d{1,3})?$/.test(word) && separator === ' ' && unit.test(pieces[index + 2] ?? '');
    const isNamed: boolean = place === 'value' && introducesName(kept) && /_/.test(word);
    const quoted: string = word === '' || isSize ? word : quoteWord(word, isNamed ? 'name' : place);
    kept += quoted;
    followsRequestPath ||= quoted === 'PATH' && !systemPath.test(word);
    if (introducesValue(word, kept)) valueWordsLeft = valueReach;
    // A value may consist of several words, so the word after a dropped word is a value too.
    else if (quoted.endsWith(gap) && word !== gap) valueWordsLeft = Number(separator === ' ');
    else if (word === gap || /[.,;:()]/.test(separator.replace(/^: $/, valueWordsLeft === valueReach ? '' : ':')))
      valueWordsLeft = 0;
    else valueWordsLeft = Math.max(0, valueWordsLeft - 1);
    // In Markdown, `[text](target)` is a link.
    kept += separator.replaceAll('](', '] (');
  }
  return kept;
}

function introducesValue(word: string, textUpToWord: string): boolean {
  const phrase = textUpToWord.slice(-48);
  if (harmlessPhrase.test(phrase) || isExceptionName(word)) return false;
  return word === '=' || valueNoun.test(word) || valuePreposition.test(word) || deliveryPhrase.test(phrase);
}

function placeOf(pieces: readonly string[], index: number, before: string, followsRequestPath: boolean): Place {
  const word = pieces[index] ?? '';
  // Two unknown capitalized words are a person's name, and groups of digits are the number of a card or a telephone.
  const isInGroup = (isPart: (part: string) => boolean, between: RegExp): boolean =>
    isPart(word) &&
    [-4, -2, 2, 4].some((step) => {
      const [first, last] = step < 0 ? [index + step, index] : [index, index + step];
      return isPart(pieces[index + step] ?? '') && between.test(pieces.slice(first + 1, last).join(''));
    });
  if (isInGroup(isProperName, /^,? (?:(?:[A-Z]\.?|v[ao]n|de|da|di|la|al|bin) )?$/)) return 'value';
  if (isInGroup((part) => /^\+?\d[\d-]+$/.test(part), /^\)? \(?$/)) return 'value';
  if (followsRequestPath) return 'doubtful';
  if (introducesName(before)) return 'name';
  const isLastAfterColon = before.endsWith(': ') && pieces.slice(index + 2).join('') === '';
  const isArgument = /\[[^\]]*$|\w\([^)]*$/.test(before.slice(-80));
  return isLastAfterColon || isArgument ? 'doubtful' : 'sentence';
}

function isProperName(word: string): boolean {
  return /^\p{Lu}[\p{L}'’-]+$/u.test(word) && !/^\p{Lu}\p{Ll}{2,}\p{Lu}/u.test(word) && !isCommonWord(word);
}

// oxlint-disable-next-line complexity
function quoteWord(word: string, place: Place): string {
  if (/^(?:\*{3}|[-=>|]|->|=>|'[^' ]+'|PATH|(?:ADDRESS|URL)(?::\d{1,5})?)$/.test(word) && !word.includes('@'))
    return word.startsWith("'") && !mayQuote(word.slice(1, -1), 'name') ? gap : word;
  // Ruby and Elixir write a symbol with a colon before it.
  if (mayQuote(word.replace(/^:(?=[a-z])/, ''), word.startsWith(':') ? 'value' : place)) return word;
  if (/^[a-z][\w+:.-]{1,30}:\/\//i.test(word)) return `URL${/(:\d{2,5})(?:[/?][^@]*)?$/.exec(word)?.[1] ?? ''}`;
  const [, key = '', value = ''] = /^([\w.-]+)=(.*)$/.exec(word) ?? [];
  if (key !== '' && mayQuote(key, 'doubtful')) {
    const isKept =
      numericField.test(key) && /^\d/.test(value) && !valueNoun.test(key.replace(/^(?:status|exit|error)_?code$/i, ''));
    return `${key}=${(isKept || verbalField.test(key)) && mayQuote(value, isKept ? 'sentence' : 'value') ? value : gap}`;
  }
  const [, host, port = ''] = /^(?:\/|[\w.-]+\/(?=ADDRESS)|ADDRESS:\d+->)?([\w.-]*)(:\d{2,5})$/.exec(word) ?? [];
  if (host !== undefined && place !== 'value' && !/^\d+$/.test(host))
    return `${host === '' || mayQuote(host, place) ? host : 'HOST'}${port}`;
  // Java writes the name of a missing class with slashes.
  if (place === 'name' && /^[a-z][\w/]+\/[A-Z]\w+$/.test(word) && mayQuote(word.replaceAll('/', '.'), place))
    return word;
  if (word.length < 16 && word.split('/').every((part) => /^[io]$/i.test(part) || isCommonWord(part))) return word;
  return /^(?:unix:|\.{1,2}|~)?\/./.test(word) ? 'PATH' : gap;
}
