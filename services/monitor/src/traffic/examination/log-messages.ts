/**
 * Finds the part of a record that says why: the last exception of a trace, the message and the error of a structured record,
 * or the text after the header of a line. All other fields are left out, and each part passes the allow-list.
 */
import { maxQuotationBytes, quoteForeignText, shortenQuotation } from '../../platform/foreign-text.ts';
import { systemErrorTexts } from '../../platform/foreign-text/vocabulary.ts';
import { exceptionIn, type LogRecord, nginxRequest, RecordSplitter } from './log-records.ts';

export interface Message {
  /** The words by which records of one kind are counted together. */
  readonly pattern: string;
  readonly quotation: string;
  /** True if a record without a level has an error field, or names an error of the operating system. */
  readonly namesError: boolean;
  /**
   * Present if a web server only passes on what its application has written: the port or the Unix socket of that application,
   * or the empty text if the record names neither.
   */
  readonly upstream?: string | undefined;
  /** The first IPv4 address with a port in the message, such as `172.23.0.3:9000`. The address never leaves the node. */
  readonly endpoint?: string | undefined;
}

type Fields = Readonly<Record<string, unknown>>;

interface Parts {
  readonly message: string;
  /** The errors behind the message. The error that says most comes first. */
  readonly errors: readonly string[];
  readonly upstream?: string | undefined;
}

const maxPatternWords = 16;
/** A message leaves this much room for its error, and a further error is added only if it gets this much room. */
const minErrorBytes = 80;
const maxDepth = 4;
/** The search for the end of a header takes quadratic time. */
const maxHeaderLength = 300;

const messageKeys = /^(?:msg|@?message|@mt?|(?:short_|rendered)message|messagetemplate|event|m|text|log|body|desc)$/i;
const errorKeys =
  /^(?:err|error|errmsg|err(?:or)?[._]?(?:message|msg|str)|exception(?:\.message)?|@x|exc_info|thrown|throwable|cause|reason|(?:error\.)?stack(?:_?trace)?)$/i;
const classKeys = /^(?:type|name|class|kind|codename|exception_class)$/i;
/** Some libraries put the fields of the caller into an object of their own. */
const containerKeys = /^(?:attr|attributes|context|fields|record|extra|properties|data)$/i;
const quotedOrBareField = /(?:^|[\s,{])"?([\w.@-]+)(?:=|" ?: ?|(?<=message): (?="))(?:"((?:[^"\\]|\\.)*)"?|([^\s,]*))/g;

/** Times, process ids, threads, source lines and the names of loggers stand between the level and the message. */
const headerTokens = [
  /[\s:|\]>!-]+/,
  /\/\w+\]|\S+ +: |\w+\{[^{}]*\}/,
  /\[(?!Errno )[^[\]]*(?:\[[^\]]*\][^[\]]*)?\]/,
  /\((?![a-z]+ [a-z]+ )[^()]*\)/,
  /<[\d.]+>|\{[^{}]*\}/,
  /(?:(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec),? +)+\d+,?/,
  /(?:\d[\d:.,/#TZ+-]*|\*\d+|UTC|[AP]M|CES?T|GMT)(?=\s|$)/,
  /[\w$./-]+:(?:\w+:)?\d+:?(?=\s)/,
  /(?:\/[\w./-]+|in \w+|root):/,
  /(?![\w$.:\\]*(?:\b[A-Z]\w*(?:Error|Exception)|\bException|\.e[rx]\w+\.\w+)\b)[\w$]+(?:(?:\.|::)[\w$]+)+(?=:|\[|\s+[:[-]|\t|$| [A-Z])/,
];
const headerToken = new RegExp(headerTokens.map(({ source }) => `(?:${source})`).join('|'), 'y');
const systemError = new RegExp(
  `\\b(?:${systemErrorTexts.filter((text) => /^[a-z/ -]+ [a-z]+$/.test(text)).join('|')})\\b`,
  'i',
);

export function messageOf(record: LogRecord): Message {
  const { message, errors, upstream } =
    record.header.format === 'text' ? partsOfText(record) : partsOfFields(fieldsOf(record));
  const [head = '', ...quotedErrors] = [message, ...errors].map((part) => quoteForeignText(unwrapped(part)));
  const [error = '', ...others] = quotedErrors.filter((part) => part !== '');
  const isTrace = record.exceptions.length > 0 && error !== '';
  const main = isTrace ? error : joinMessageAndError(head, error);
  const quotation = (isTrace ? [...others, head] : others).reduce(withFurtherPart, shortenQuotation(main));
  const words = main.replace(/ADDRESS|HOST|URL|PATH/g, '').match(/(?<![\p{L}\d_])[\p{L}_]+(?![\p{L}\d_])/gu) ?? [];
  return {
    pattern: words.slice(0, maxPatternWords).join(' '),
    quotation,
    namesError: error !== '' || systemError.test(main),
    upstream,
    endpoint: /\b\d{1,3}(?:\.\d{1,3}){3}:\d{1,5}\b/.exec([message, ...errors].join(' '))?.[0],
  };
}

function joinMessageAndError(message: string, error: string): string {
  if (message === '' || error.includes(message)) return error;
  if (message.includes(error)) return message;
  const room = Math.max(minErrorBytes, maxQuotationBytes - Buffer.byteLength(error) - 2);
  return `${shortenQuotation(message.replace(/\.$/, ''), room)}: ${error}`;
}

/** Appends a part that says something new, if the quotation has room for it. */
export function withFurtherPart(quotation: string, part: string): string {
  const room = maxQuotationBytes - Buffer.byteLength(quotation) - 3;
  const isRepeated = quotation.includes(part.slice(part.indexOf(': ') + 1).trim()) || !part.includes(' ');
  if (isRepeated || room < Math.min(minErrorBytes / 2, Buffer.byteLength(part))) return quotation;
  return `${quotation} | ${shortenQuotation(part, room)}`;
}

function partsOfText({ header, lines, exceptions }: LogRecord): Parts {
  const [first = '', second = ''] = lines;
  const errors = [...exceptions].reverse();
  // Before a trace, a line without a level is other output, or a line of source code.
  if (exceptionIn(first) !== '' || (header.level === 'none' && errors.length > 0)) return { message: '', errors };
  // A level such as "Parse error:" is the end of a phrase.
  const phrase = withoutHeader(first.slice(0, header.messageAt));
  const label = /^[A-Za-z]+(?:[:,]? [A-Za-z]+)* [Ee]rror$/.test(phrase) ? `${phrase}:` : header.label;
  let text = withoutHeader(first.slice(header.messageAt));
  // .NET and Rust put the message into the second line.
  if (text === '' || /panicked at \S+:$/.test(text)) text = exceptionIn(second) === '' ? second.trim() : '';
  // A web server passes on what PHP has written.
  const php =
    /^(?:FastCGI sent in stderr: "|AH01071: Got error ')(?:.*PHP message: (?=PHP (?:Fatal|Parse))|PHP message: )/;
  if (php.test(text)) {
    const message = text.replace(php, '').replace(/(?:" while .*|'?,? referer: .*|'|\\n.*)$/, '');
    return { message, errors, upstream: upstreamIn(lines) };
  }
  text = nginxRequest.test(first.slice(0, 80)) ? withoutRequest(text) : text.replace(/,? referer: .*/, '');
  const fieldsAt = text.search(/\s(?:[\w.-]+=|\{ ?"|\{ code: )/);
  const fields = fieldsAt < 0 ? {} : pairsIn(text.slice(fieldsAt).replace(/='([^'"]*)'/g, '="$1"'));
  const trailing = [...errorsIn(fields, 0), ...(text.includes('{ code: ') ? textsAt(fields, messageKeys) : [])];
  const words = trailing.length > 0 ? text.slice(0, fieldsAt) : text;
  // klog puts its message into quotation marks.
  const message = header.label === '' && header.level !== 'none' ? words.replace(/^"([^"]*)"/, '$1') : words;
  return { message: message === '' ? '' : `${label} ${message}`, errors: [...errors, ...trailing] };
}

/**
 * nginx does not escape what a visitor has sent. So after the first quotation mark, only an error of the system is kept, and
 * the server's port only from its fixed place.
 */
function withoutRequest(text: string): string {
  const [, message = '', quoted] = /^(.*?)(?:(")|, client: |$)/.exec(text) ?? [];
  const reason = systemError.exec(
    /" (?:failed|is forbidden|is not found) \(\d+: ([^()]+)\)/.exec(text)?.[1] ?? '',
  )?.[0];
  if (quoted !== undefined) return `${message}***${reason === undefined ? '' : `: ${reason}`}`;
  const fields = /^, client: \S+, server: \S*, request: "\S+ \S+ \S+", upstream: ("[a-z]+:\/\/[^/"]+:\d+)[/"]/;
  const upstream = message.endsWith('upstream') ? fields.exec(text.slice(message.length))?.[1] : undefined;
  return upstream === undefined ? message : `${message} ${upstream}"`;
}

/** A visitor can write a second such field into a header of the request, so the field counts only if it stands alone. */
function upstreamIn(lines: readonly string[]): string | undefined {
  const [field, forged] = lines.join('\n').matchAll(/", upstream: "fastcgi:\/\/(?:unix:(\/[^":]+):|[^"/]+:(\d+))"/g);
  return forged === undefined ? (field?.[1] ?? field?.[2] ?? '') : undefined;
}

function withoutHeader(text: string): string {
  let start = 0;
  const head = text.slice(0, maxHeaderLength);
  for (headerToken.lastIndex = 0; headerToken.test(head);) start = headerToken.lastIndex;
  // A number right before a word belongs to the message, as in "3 of 5 workers are busy".
  const number = /(?:^|[:\]] +)(\d{1,3} )$/.exec(text.slice(0, start))?.[1] ?? '';
  return (/^[a-z]/.test(text.charAt(start)) ? number : '') + text.slice(start);
}

/** Removes the quotation marks and brackets around an error that a library has wrapped into another error. */
function unwrapped(text: string): string {
  return text
    .slice(0, 2_000)
    .replace(/\((\d{1,5}), (["'])(.*)\2\)/, '$1 $3')
    .replace(
      /^(.{0,60}?)\(?\w*(?:\(host=[^)]*\))?:? ?Max retries exceeded with url: \S+ \(Caused by /,
      '$1 (Caused by ',
    )
    .replace(/\(Caused by (\w+)\((?:<[^>]*>, )?(?:\w+\(\d+, )?['"](?:<[^>]*>: )?(.*?)['"]\)+$/, '$1: $2')
    .replace(/\bdesc = "(.*)"/, '$1')
    .replace(/\[type=(\w+), reason=(.*)\]$/, '$1: $2')
    .replace(/(Uncaught PHP Exception \S+) "(.*)" at /, '$1 $2 at ')
    .replace(/(\b(?:info|reason|err|error|cause):? )"([^"]* [^"]*)"/i, '$1$2')
    .replace(/\b(?:code|desc) = /g, '')
    .replace(/^\[object\] \(([\w\\]+)\(code: \w+\)/, '$1')
    .replace(/^([A-Z][\w:]+) \((.*)\):?$/, '$1: $2')
    .replace(/^(\w+: )?\w+\((?:host=\S+, )(port=\d+)\)/, '$1$2');
}

function fieldsOf({ header, lines: [line = ''] }: LogRecord): Fields {
  try {
    if (header.format === 'json') return JSON.parse(line) as Fields;
  } catch {
    // A line that has been cut off still has its first fields.
  }
  return pairsIn(line);
}

function pairsIn(text: string): Fields {
  const pairs = Array.from(text.matchAll(quotedOrBareField), ([, key = '', quoted, bare = '']) => {
    const value = quoted?.replace(/\\(.)/g, (_, escaped: string) => ({ n: '\n', t: '\t' })[escaped] ?? escaped);
    return [key, value ?? (/^(?:null|nil|<nil>|None|false|true|\d+|[{[].*)$/.test(bare) ? '' : bare)] as const;
  });
  // The first field of a name wins, so that a value cannot replace the message.
  return Object.fromEntries(pairs.reverse().sort(([a], [b]) => Number(/stack/i.test(a)) - Number(/stack/i.test(b))));
}

function partsOfFields(fields: Fields): Parts {
  const scopes = [fields, ...valuesAt(fields, containerKeys).filter(isObject)];
  const preferred = scopes.flatMap((scope) => textsAt(scope, /^(?:msg|message|@mt)$/i));
  const [message = ''] = [...preferred, ...textsAt(fields, messageKeys)];
  const traced = exceptionsOf(message);
  const errors = [...traced, ...scopes.flatMap((scope) => errorsIn(scope, 0))];
  return { message: message.trim().split('\n', 1)[0] ?? '', errors };
}

function errorsIn(fields: Fields, depth: number): string[] {
  return Object.entries(fields).flatMap(([key, value]): string[] => {
    if (!(errorKeys.test(key) || (key === 'message' && isObject(value))) || depth > maxDepth) return [];
    if (typeof value === 'string') {
      const traced = exceptionsOf(value);
      // A stack of Go has no message.
      return traced.length > 0 || /stack/i.test(key) ? traced : value.trim().split('\n', 1).filter(Boolean);
    }
    if (!isObject(value)) return [];
    const name = textsAt(value, classKeys)[0];
    const own = textsAt(value, /^(?:message|msg|value)$/i)[0]?.split('\n', 1)[0];
    const stated = own === undefined ? [] : [name === undefined ? own : `${name}: ${own}`];
    return [...stated, ...errorsIn(value, depth + 1)];
  });
}

/** Returns the exceptions of a trace inside a field, the last exception first. */
function exceptionsOf(trace: string): string[] {
  const exceptions: string[] = [];
  const splitter = new RecordSplitter((record) => exceptions.push(...record.exceptions));
  splitter.write(`${trace}\n`);
  splitter.end();
  return exceptions.reverse().slice(0, 2);
}

function valuesAt(fields: Fields, keys: RegExp): unknown[] {
  return Object.entries(fields).flatMap(([key, value]) => (keys.test(key) ? [value] : []));
}

function textsAt(fields: Fields, keys: RegExp): string[] {
  return valuesAt(fields, keys).filter((value): value is string => typeof value === 'string' && value !== '');
}

function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
