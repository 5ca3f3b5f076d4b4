/**
 * Reads the level that a line of a log states about itself. Every line of a busy log passes through this file, so the
 * patterns look only at the start of a line, and no line is parsed as JSON.
 */

/** `routine` stands for the levels from debug to notice and for access logs. `none` means that the line states no level. */
export type Level = 'error' | 'warning' | 'none' | 'routine';

export interface Header {
  readonly level: Level;
  readonly format: 'text' | 'json' | 'logfmt';
  /** The level as the line spells it, such as `FATAL:`. Empty if the level is a letter, a sign or a field. */
  readonly label: string;
  /** The offset of the text after the level. */
  readonly messageAt: number;
}

const namesByLevel = {
  error: 'error err erro eror fatal fata ftl panic pani dpanic crit critical alert emerg emergency severe fail',
  warning: 'warning warn wrn',
  // PostgreSQL writes the details of an error as further lines with levels of their own. These lines hold values.
  routine:
    'info inf information informational notice noti note system log debug dbg debu dbug trace trc trce verbose vrb fine finer finest config http silly success deprecated detail hint statement context query location',
} as const;
const levelsByName = new Map<string, Level>(
  Object.entries(namesByLevel).flatMap(([level, names]) => names.split(' ').map((name) => [name, level as Level])),
);
const levelsByLetter: Readonly<Record<string, Level>> = { E: 'error', F: 'error', C: 'error', W: 'warning' };

const maxHeaderLength = 160;
const maxJsonHeaderLength = 2_000;
const levelsBySpelling = new Map(
  [...levelsByName].flatMap(([name, level]) =>
    [name.toUpperCase(), name, name.charAt(0).toUpperCase() + name.slice(1)].map(
      (spelling) => [spelling, level] as const,
    ),
  ),
);
const levelName = new RegExp(`\\b(?:${[...levelsBySpelling.keys()].join('|')})\\b`, 'g');
/** These names are levels only in brackets or before a colon, because a sentence may begin with them. */
const ordinaryWord = /^(?:system|config|http|success|query|location|context|statement|detail|note|fail|log)$/i;
/**
 * PostgreSQL gives the level LOG to faults and to its traffic alike. The traffic begins with a heading, such as "statement:" or
 * "connection received:", and any other such line counts like a line without a level.
 */
const postgresEvent = /^: {2}(?![\dA-Z]{5}: (?:\S+ )?\S+: |(?![\dA-Z]{5}: )(?:\S+ )?\S+: )/;
/** The header of a line has times, numbers and names, but no quotation and no three words in a row. */
const sentence = /"|(?:^| )[A-Za-z][a-z]+ [a-z]+ [a-z]+\b/;

/** Go's klog, Ruby's logger and Telegraf state a letter, Redis states a sign, and systemd's convention is a priority. */
const shortLevel =
  /^(?:([IWEF])(?:\d{4} [\d:.]+ +\d+ [^\]]*\]|, \[[^\]]*\] +[A-Z]+ --)|[\d:TZ.+-]{19,35} ([DIWEF])[! ]|\d+:[MSCX] \d\d \w{3} [\d :.]+ ([#*.-])|<([0-7])>|\[([DIWEC]) \d[^\]]*\])/;
const jsonLevel =
  /"(?:(?:log[._]?|@)?level(?:_?name)?|lvl|severity(?:_?text)?|priority(?=":"\d")|@l|[sl])" ?: ?(?:\{[^{}]{0,80}"name" ?: ?)?"?(\w+)/i;
const logfmtLevel = /(?:^| )(?:level|lvl|severity|at)="?(\w+)/;
const request = /\b(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS|CONNECT) +"?(?:\/|https?:)|HTTP\/\d(?:\.\d)?" \d{3} /;

const commonLogFormat = /^[\da-f.:]{3,45} - .{0,300}\[[^\]]+\] "/;
/** These objects of a JSON record may hold its level. Any other object may hold a visitor's input. */
const innerObject = /(?<!"(?:log|record|level)": ?)(?<=.)\{(?:[^{}"]|"(?:[^"\\]|\\.)*")*\}/g;
export const noHeader: Header = { level: 'none', format: 'text', label: '', messageAt: 0 };
const routine: Header = { level: 'routine', format: 'text', label: '', messageAt: 0 };

/** A visitor chooses the path and the user name in an access log, so a level counts only before the request. */
export function headerOf(line: string): Header {
  if (line.startsWith('{"') || line.startsWith('{ "')) return jsonHeaderOf(line);
  const header = textHeaderOf(line);
  if (header.level === 'routine') return header;
  const requestAt = line.search(request);
  if (requestAt < 0) return header;
  const levelAt = header.format === 'logfmt' ? line.search(logfmtLevel) : header.messageAt;
  return header.level === 'none' || requestAt < levelAt || commonLogFormat.test(line) ? routine : header;
}

function jsonHeaderOf(line: string): Header {
  // Serilog leaves out the level of routine records.
  const levelIn = (text: string): Level =>
    levelOfField(jsonLevel.exec(text)?.[1] ?? (line.startsWith('{"@t"') ? 'info' : ''));
  let level = levelIn(line);
  if (level !== 'routine' && line.lastIndexOf('{', line.search(jsonLevel)) > 0)
    level = levelIn(line.slice(0, maxJsonHeaderLength).replace(innerObject, '0').replace(innerObject, '0'));
  return { level, format: 'json', label: '', messageAt: 0 };
}

function textHeaderOf(line: string): Header {
  const short = shortLevel.exec(line);
  if (short !== null) {
    const mark = short.slice(1).join('');
    const level = mark === '#' ? 'warning' : levelOfField(mark);
    return { level: level === 'none' ? 'routine' : level, format: 'text', label: '', messageAt: short[0].length };
  }
  const start = line.slice(0, maxHeaderLength);
  levelName.lastIndex = 0;
  for (let match; (match = levelName.exec(start)) !== null;) {
    const before = start.slice(0, match.index);
    if (sentence.test(before)) break;
    const [name] = match;
    // Most lines of a busy log end the search here.
    if ((name === 'INFO' || name === 'DEBUG') && before.endsWith(' ') && start[levelName.lastIndex] === ' ')
      return routine;
    if (/(?:^| )(?:level|lvl|severity|at)="?$/.test(before)) break;
    const after = start.slice(levelName.lastIndex, levelName.lastIndex + 2);
    if (!standsAsLevel(name, before, after)) continue;
    const label = after.startsWith(':') || !after.startsWith(' ') ? `${name}:` : name;
    const messageAt = levelName.lastIndex;
    const isEvent = name === 'LOG' && postgresEvent.test(line.slice(messageAt));
    return { level: isEvent ? 'none' : levelOfField(name), format: 'text', label, messageAt };
  }
  const field = line.includes('=') ? logfmtLevel.exec(line)?.[1] : undefined;
  if (field !== undefined && levelOfField(field) !== 'none')
    return { level: levelOfField(field), format: 'logfmt', label: '', messageAt: 0 };
  return noHeader;
}

/** Tells a level from the same word in a name, a path or a sentence. */
function standsAsLevel(name: string, before: string, after: string): boolean {
  const previous = before.charAt(before.length - 1);
  if (after.startsWith(']') && /[[:]$|\[ +$|[ /]$/.test(before)) return true;
  if (/^[=.-]\S|^::/.test(after) || /[=?&-]/.test(previous)) return false;
  if (ordinaryWord.test(name) && !/^(?:: | \|)/.test(after) && name !== 'LOG') return false;
  if (name === name.toUpperCase()) return true;
  if (previous === '.' || previous === '/' || after.startsWith('/')) return false;
  // PHP writes "Parse error:", and other programs begin a sentence with "Error" or put the level after the time.
  if (after.startsWith(':')) return !ordinaryWord.test(name) || before === '';
  return !/[A-Za-z-][A-Za-z] $/.test(before.replace(/\b(?:PHP|UTC|npm) $/, '')) && /^(?:[\s>|]|$)/.test(after);
}

/** Numeric levels come from syslog (0 to 7), from pino and Bunyan (10 to 60), and from Monolog (100 to 600). */
function levelOfField(value: string): Level {
  const spelled = levelsBySpelling.get(value);
  if (spelled !== undefined) return spelled;
  if (!/^\d/.test(value)) {
    if (/^[A-Z]\d?$/.test(value)) return levelsByLetter[value] ?? 'routine';
    return levelsByName.get(value.toLowerCase()) ?? 'none';
  }
  const number = Number(value);
  if (number < 10) return number < 4 ? 'error' : number === 4 ? 'warning' : 'routine';
  const [warning, error] = number < 100 ? [40, 50] : [300, 400];
  return number >= error ? 'error' : number >= warning ? 'warning' : 'routine';
}
