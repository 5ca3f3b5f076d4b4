/**
 * Reads the few fields of an access log's line that the counts need. A format is a list of variables between fixed texts, so
 * the reader jumps from one fixed text to the next, and stops after the last field that it needs.
 */

/** The start of the formats `common` and `combined`, in the notation of nginx. */
export const commonFormat = '$remote_addr $ident $remote_user [$time_local] "$request" $status $rest';

type Field = 'client' | 'host' | 'status' | 'duration';

const variables: ReadonlyMap<string, readonly [field: Field, unitMs?: number]> = new Map([
  ['remote_addr', ['client']],
  ['host', ['host']],
  ['http_host', ['host']],
  ['server_name', ['host']],
  ['status', ['status']],
  ['request_time', ['duration', 1_000]],
  ['request_milliseconds', ['duration', 1]],
  ['request_microseconds', ['duration', 0.001]],
]);

const apacheVariables: ReadonlyMap<string, string> = new Map([
  ['h', '${remote_addr}'],
  ['a', '${remote_addr}'],
  ['v', '${server_name}'],
  ['V', '${host}'],
  ['{host}i', '${host}'],
  ['s', '${status}'],
  ['t', '[${time}]'],
  ['T', '${request_time}'],
  ['{ms}T', '${request_milliseconds}'],
  ['{us}T', '${request_microseconds}'],
  ['D', '${request_microseconds}'],
  ['%', '%'],
]);

/** Translates the argument of Apache's `LogFormat` into the notation of nginx. */
export function fromApacheFormat(format: string): string {
  return format
    .replaceAll(/\\(["\\t])/g, (_, character: string) => (character === 't' ? '\t' : character))
    .replaceAll(
      /%[<>!\d,]*(\{[^}]*\})?[<>]?(\^t[io]|[a-zA-Z%])/g,
      (_, argument: string | undefined, letter: string) =>
        apacheVariables.get((argument?.toLowerCase() ?? '') + letter) ?? '${other}',
    );
}

interface Step {
  readonly field: Field | null;
  /** The fixed text after the variable. It is empty at the end of the line. */
  readonly until: string;
  /** True for a variable such as `$upstream_addr` before a space. After a retry, its value is a list with spaces. */
  readonly isList: boolean;
}

const backslash = 92;
const dot = 46;
const earlierItems = /(?:[^ ,]+(?:, | : ))*/y;

/** The fields hold the values of the line that was read last. */
export class LineReader {
  readonly hasStatus: boolean;
  readonly hasHost: boolean;
  readonly hasDuration: boolean;
  status = 0;
  host = '';
  /** NaN if the line has no duration. */
  durationMs = Number.NaN;
  readonly #prefixLength: number;
  readonly #steps: readonly Step[];
  readonly #unitMs: number;
  readonly #goodAnswer: RegExp;
  /** The numbers of the groups of that pattern; 0 for a field that the format lacks. */
  readonly #hostGroup: number;
  readonly #durationGroup: number;
  /** The fixed text before a duration that ends the line; empty for other formats. */
  readonly #beforeLastDuration: string;
  #line = '';
  #clientStart = 0;
  #clientEnd = 0;

  constructor(format: string) {
    const [prefix = '', ...parts] = format.split(/\$(?:\{(?=\w+\}))?(\w+)(?:(?<=\{\w+)\})?/);
    const steps: Step[] = [];
    let unitMs = 0;
    for (let index = 0; index < parts.length; index += 2) {
      const [field = null, unit] = variables.get(parts[index] ?? '') ?? [];
      const until = parts[index + 1] ?? '';
      // Nothing shows where a variable ends if the next variable follows at once.
      const isJoined = steps.at(-1)?.until === '';
      if (isJoined) steps.pop();
      const isUsed = !isJoined && !steps.some((step) => step.field === field);
      if (isUsed && unit !== undefined) unitMs = unit;
      steps.push({ field: isUsed ? field : null, until, isList: isListVariable(parts[index], until) });
    }
    dropUnusedEnd(steps);
    const has = (wanted: Field): boolean => steps.some(({ field }) => field === wanted);
    this.hasStatus = has('status');
    this.hasHost = has('host');
    this.hasDuration = has('duration');
    this.#prefixLength = prefix.length;
    this.#steps = steps;
    this.#unitMs = unitMs;
    // A duration that ends the line is read backwards, so the pattern need not cross the referrer and the user agent.
    const endsWithDuration = steps.at(-1)?.field === 'duration' && steps.at(-1)?.until === '';
    this.#beforeLastDuration = endsWithDuration ? (steps.at(-2)?.until ?? '') : '';
    const matched = this.#beforeLastDuration === '' ? steps : dropUnusedEnd(steps.slice(0, -1));
    this.#goodAnswer = new RegExp(`.{${prefix.length}}${matched.map(patternOfGoodAnswer).join('')}`, 'y');
    const captured = matched.flatMap(({ field }) => (field === 'host' || field === 'duration' ? field : []));
    this.#hostGroup = captured.indexOf('host') + 1;
    this.#durationGroup = captured.indexOf('duration') + 1;
  }

  /** Empty if the format has no address of the client. */
  get client(): string {
    return this.#line.slice(this.#clientStart, this.#clientEnd);
  }

  /**
   * Reads a plain line with a status 2xx or 304 in half the time of `read`, but without its client and its exact status.
   * Returns false for any other line.
   */
  readGoodAnswer(text: string, start: number, end: number): boolean {
    if (this.#beforeLastDuration !== '' && !this.#readLastDuration(text, end)) return false;
    const pattern = this.#goodAnswer;
    pattern.lastIndex = start;
    this.status = 200;
    if (this.#hostGroup + this.#durationGroup === 0) return pattern.test(text);
    const groups = pattern.exec(text);
    if (groups === null) return false;
    if (this.#hostGroup > 0) this.host = groups[this.#hostGroup] ?? '';
    if (this.#durationGroup > 0) this.durationMs = Number.parseFloat(groups[this.#durationGroup] ?? '') * this.#unitMs;
    return true;
  }

  /** Returns false if the line does not have the format. */
  read(line: string): boolean {
    this.#line = line;
    let start = this.#prefixLength;
    for (const { field, until, isList } of this.#steps) {
      const end = until === '' ? line.length : endOfValue(line, until, isList ? startOfLastItem(line, start) : start);
      if (end < 0) return false;
      if (field === 'status') this.status = statusAt(line, start, end);
      else if (field === 'host') this.host = line.slice(start, end);
      else if (field === 'duration') this.durationMs = Number.parseFloat(line.slice(start, end)) * this.#unitMs;
      else if (field === 'client') {
        this.#clientStart = start;
        this.#clientEnd = end;
      }
      start = end + until.length;
    }
    return this.status >= 0;
  }

  #readLastDuration(text: string, end: number): boolean {
    let start = end;
    while (isPartOfNumber(text.charCodeAt(start - 1))) start--;
    this.durationMs = Number.parseFloat(text.slice(start, end)) * this.#unitMs;
    return start < end && text.startsWith(this.#beforeLastDuration, start - this.#beforeLastDuration.length);
  }
}

function dropUnusedEnd(steps: Step[]): Step[] {
  while (steps.at(-1)?.field === null) steps.pop();
  return steps;
}

function isListVariable(name: string | undefined, until: string): boolean {
  return /^upstream_(?:addr|status|\w+_time|response_length|bytes_\w+)$/.test(name ?? '') && until.startsWith(' ');
}

/** nginx separates the attempts of a request by a comma, and the groups of servers by a colon. */
function startOfLastItem(line: string, start: number): number {
  earlierItems.lastIndex = start;
  earlierItems.test(line);
  return earlierItems.lastIndex;
}

function isPartOfNumber(code: number): boolean {
  return code === dot || (code >= 48 && code <= 57);
}

/** A value that has a backslash, or the first character of the text after it, does not match. */
function patternOfGoodAnswer({ field, until, isList }: Step): string {
  if (isList) return `[^\\n ,]*(?! : )${RegExp.escape(until)}`;
  const value = field === 'status' ? '(?:2\\d\\d|304)' : `[^\\n\\\\${RegExp.escape(until.slice(0, 1))}]*`;
  return (field === 'host' || field === 'duration' ? `(${value})` : value) + RegExp.escape(until);
}

/** A visitor can put any text into a path, but the server escapes its quotation marks. So a visitor cannot forge a status. */
function endOfValue(line: string, until: string, start: number): number {
  let end = line.indexOf(until, start);
  while (end > start && line.charCodeAt(end - 1) === backslash) {
    let count = 1;
    while (line.charCodeAt(end - 1 - count) === backslash) count++;
    if (count % 2 === 0) break;
    end = line.indexOf(until, end + 1);
  }
  return end;
}

/** Returns -1 unless the value has three digits. A carriage return may follow them. */
function statusAt(line: string, start: number, end: number): number {
  let status = 0;
  for (let index = start; index < start + 3; index++) {
    const digit = line.charCodeAt(index) - 48;
    if (!(digit >= 0 && digit <= 9)) return -1;
    status = 10 * status + digit;
  }
  return end === start + 3 || line[start + 3] === '\r' ? status : -1;
}
