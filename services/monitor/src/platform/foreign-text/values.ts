/**
 * Removes the values of a foreign text that are known by their place: statements, quoted input, objects, lists and the
 * paths of requests. Values may contain spaces and plain words, so they must go before the words are judged one by one.
 */
import { gap } from '@starling/runtime/masking';
import { httpStatusTexts } from '../probes/status-texts.ts';
import { mayQuote } from './words.ts';

/** The nouns after which a program names a part of its own code, schema or configuration. */
const namingNouns = `column|relation|table|constraint|index|schema|database|sequence|type|extension|directive|variable
  |option|parameter|setting|property|properties|placeholder|attribute|field|module|package|class|method|function|constant
  |symbol|bean|template|plugin|library|driver|argument|flag|section|zone|upstream|queue|topic|collection|command|named
  |(?:unknown|invalid) entry|(?:array|for|unknown|undefined|config|configuration) key|\\(reading|\\(setting|import name
  |with result|bean with name|host name|KeyError:|NameError: name|ClassNotFoundException:|NoClassDefFoundError:|ReferenceError:`;
const namingNoun = new RegExp(`(?:^|[^a-z])(?:${namingNouns.replace(/\n */g, '')})(?:\\(s\\))?:? $`, 'i');
/** Python and JavaScript put the name first: `'NoneType' object has no attribute`. */
const namingSequel = /^ (?:object |is not defined|is not a function|directive |of relation )/;
/** Input that is quoted at these places is not escaped, and may contain quotation marks itself. */
const inputIntroduction = /(?:: |\bnear )$/;

const statementStart =
  /\b(?:SELECT |(?:select (?!\(|failed)(?=.{1,300} from ))|(?:insert|replace) into |(?:INSERT|REPLACE) INTO |UPDATE \S+ SET |update \S+ set |DELETE FROM |delete from [`"]|(?:ALTER|CREATE) (?:USER|ROLE) |(?:SQL|[Ss]tatement|STATEMENT|[Qq]uery was|[Pp]arameters|[Pp]arams|[Aa]rguments|[Aa]rgs|[Bb]indings|[Pp]ayload|[Bb]ody was|Cookie|Authorization): |(?<=Command failed: \S{1,40} )\S)/;
/** Frameworks decode the path of a request, so that the path may contain spaces, up to the end of the line or the method. */
const decodedPath = new RegExp(
  `((?:${httpStatusTexts.join('|')}|does not exist)(?: \\([^()]{0,80}\\))?: )/.*| /.* (?=\\[[A-Z]{3,7}\\]$)`,
);
const closers: Readonly<Record<string, string>> = { '{': '}', '[': ']', '(': ')', '<': '>' };
const quotationMarks: Readonly<Record<string, string>> = {
  '"': '"',
  "'": "'",
  '`': "`'",
  '“': '”',
  '‘': '’',
  '„': '“”',
  '«': '»',
  '»': '«',
};

/** Returns true if the word after this text names a column, a setting or the like. */
export function introducesName(before: string): boolean {
  return namingNoun.test(before.slice(-32));
}

/** Names that were quoted come back in single quotation marks. No other quotation mark remains. */
export function withoutValues(line: string): string {
  const text = line.replace(decodedPath, (_, status: string | undefined) => `${status ?? ' '}PATH `);
  const statementAt = text.search(statementStart);
  let kept = '';
  for (let at = 0; at < text.length;) {
    if (statementAt >= 0 && at >= statementAt && at - statementAt < 2)
      return `${kept}${gap}${afterStatement(text, at)}`;
    const character = text.charAt(at);
    const isQuotation = character in quotationMarks && (character === '"' || !isApostrophe(text, at));
    if (isQuotation) {
      const end = endOfQuotation(text, at, inputIntroduction.test(kept.slice(-8)) && !introducesName(kept));
      if (/\p{L}{2}$/u.test(kept.slice(-2))) kept += ' ';
      kept += describeQuotation(text.slice(at + 1, end), kept, text.slice(end + 1, end + 24));
      at = end + 1;
    } else if (character in closers && holdsValues(text, at)) {
      kept += gap;
      at = endOfBracket(text, at) + 1;
    } else {
      kept += character;
      at++;
    }
    // A statement inside a dropped value is dropped with that value, but another statement may follow.
    if (statementAt >= 0 && at > statementAt + 1) return kept + withoutValues(text.slice(at));
  }
  return kept;
}

/** Some libraries put the error after the statement. Only a statement with balanced quotation marks has a sure end. */
function afterStatement(text: string, start: number): string {
  const end = text.charAt(start - 1) === '[' ? endOfBracket(text, start - 1) : text.lastIndexOf(' - ');
  const statement = text.slice(start, end);
  const isBalanced = ["'", '"'].every((mark) => statement.split(mark).length % 2 === 1);
  return end > start && isBalanced && !/^\w+: /.test(statement) ? withoutValues(text.slice(end)) : '';
}

/** Python writes the prefix `b` or `u` before some quotations. */
function isApostrophe(text: string, at: number): boolean {
  const before = text.slice(Math.max(0, at - 2), at);
  return /[\p{L}\d]$/u.test(before) && !/(?:^|\W)[bu]$/.test(before);
}

/** Returns the index of the closing quotation mark, or the length of the text if there is none. */
function endOfQuotation(text: string, start: number, takesLastMark: boolean): number {
  const marks = quotationMarks[text.charAt(start)] ?? '';
  let end = text.length;
  // Python quotes a list of quoted arguments.
  const first = text.startsWith("'['", start) ? text.lastIndexOf("]'") + 1 || text.length : start + 1;
  for (let at = first; at < text.length; at++) {
    if (text.charAt(at) === '\\' && text.charAt(start - 1) !== '\\') at++;
    else if (marks.includes(text.charAt(at)) && !/[\p{L}\d]/u.test(text.charAt(at + 1))) {
      end = at;
      if (!takesLastMark) break;
    }
  }
  return end;
}

function describeQuotation(content: string, before: string, after: string): string {
  // A port shows which server a client could not reach.
  const port = /^(?:[a-z]+:\/\/(?:[^/\s]*@)?)[\w.[\]:-]*?(:\d{2,5})(?:\/|$)/.exec(content)?.[1];
  if (port !== undefined) return `URL${port}`;
  const name = content.replace(/\\$|=.*|\(\)$/, '');
  const isSetting = /^[a-z]+(?:_[a-z]+)+$/i.test(name) && mayQuote(name, 'value') && !inputIntroduction.test(before);
  const isVariable = /^[A-Z]{2,12}(?:_[A-Z]{2,12}){1,4}$/.test(name) && /\b(?:variable|env)\b/i.test(before);
  const isName = isVariable || isSetting || introducesName(before.replace(/\\$/, '')) || namingSequel.test(after);
  return isName && mayQuote(name, 'name') && !/^\d/.test(name) ? `'${name}'` : gap;
}

/** Objects and tags always hold values. A list does, and so does the row that a database has rejected. */
function holdsValues(text: string, at: number): boolean {
  const before = text.slice(Math.max(0, at - 12), at);
  switch (text.charAt(at)) {
    case '{':
      return true;
    case '<':
      return /[^\s=\d]/.test(text.charAt(at + 1));
    case '[':
      return /=$/.test(before) || /^[^\]]*[,"'=]/.test(text.slice(at + 1, at + 80));
    default:
      return /(?:=|contains |values ?)$/i.test(before);
  }
}

/** Returns the index of the matching bracket. An element such as `<pin>1</pin>` ends with its closing tag. */
function endOfBracket(text: string, start: number): number {
  const opener = text.charAt(start);
  const closer = closers[opener] ?? '';
  const closingTagAt = opener === '<' ? text.lastIndexOf('</') : -1;
  if (closingTagAt > start) return `${text}>`.indexOf('>', closingTagAt);
  let depth = 0;
  for (let at = start; at < text.length; at++) {
    const character = text.charAt(at);
    if (character === '"' || (character === "'" && !isApostrophe(text, at))) at = endOfQuotation(text, at, false);
    else if (character === opener) depth++;
    else if (character === closer && text.charAt(at - 1) !== '=' && --depth === 0) return at;
  }
  return text.length;
}
