/** Splits the text of a log into records. A record is a line with its continuation lines, such as a stack trace. */
import { stripVTControlCharacters } from 'node:util';
import { fingerprintOf } from './log-fingerprint.ts';
import { type Header, headerOf, type Level, noHeader } from './log-levels.ts';

export interface LogRecord {
  readonly header: Header;
  /** The level of the first line. A record without a level is an error if it has an exception. */
  level: Level;
  /** The first line, and the continuation lines other than the frames of a trace. */
  readonly lines: string[];
  /** The exceptions of the record with their messages, in the order of the lines. */
  readonly exceptions: string[];
  /** The fingerprint of the first line, if the splitter has needed it. */
  readonly fingerprint?: number | undefined;
}

/** Lines without a header continue an error only this often, so that one error cannot swallow a whole log. */
const maxLines = 64;
const maxLineLength = 16_384;
const maxPlainFingerprints = 5_000;

/** A syslog daemon puts this envelope before each line of a program, also inside a trace. */
const envelope =
  /^(?:(?:<\d{1,3}>)?(?:[A-Z][a-z]{2} [ \d]\d [\d:.]{8,15}|\d{4}-\d\d-\d\dT[\d:.+Z-]{8,24}) (?:[a-z][\w.-]* )?[\w./@()-]+(?:\[\d+\]|(?<=kernel)): |[A-Z][a-z]{2} [ \d]\d [\d:]{8} [a-z][\w.-]* [\w./@-]+: |[a-z][\w./@-]*\[\d+\]: |<\d{1,3}>1 (?:\S+ ){5}(?:-|\[[^\]]*\]) )/;
const everyEnvelope = new RegExp(envelope, 'gm');
/** PHP-FPM wraps the output of its workers into a warning or a notice, whatever the level of that output is. */
const workerOutput =
  /^(?:\[[^\]]*\] )?(?:WARNING: \[pool [^\]]*\] child \d+ said into std\w+: "(.*)"|NOTICE: PHP message: (.*))$/;
const leadingTime = /^.{0,32}?\d\d:\d\d:\d\d|^\[?\d{10}/;
const frame = /^\s*(?:at |File "|from \S+:\d|#\d+ |\.\.\. \d+ |\^|~)/;
const exceptionLead =
  /^[\s|+⨯]*(?:\[[\w-]{8,40}\] +)?(?:(Caused by:|\[cause\]:|cause:|--->|Next) |Exception in thread "[^"]*" |Unhandled [Ee]xception[.:] |Uncaught |\*\* \()?/;
const exception =
  /^(?:(?:[A-Za-z_][\w$]*(?:\.|::|\\))*(?:[A-Z][\w$]*)?(?:Error|Exception)|(?:[a-z]\w*\.)+(?:exceptions?|errors?|exc)\.[A-Z]\w+|(?:[A-Z]\w*::)+[A-Z]\w+|[A-Z]{3}-\d{5})(?:: |:?$|\)| \(| \[\w+\]:)/;
/** Ruby puts the class of an uncaught exception last. */
const rubyException = /^\S+:\d+:in [`'][^']*': (.*) \(([A-Z][\w:]*)\)$/;
export const nginxRequest = /\] \d+#\d+: \*\d/;
const chainedTrace = /^(?:During handling of the above|The above exception was)/;

/** Returns the exception that a line states, without words such as "Caused by", or the empty text. */
export function exceptionIn(line: string): string {
  if (!/Error|Exception|::|\.e[rx]|^Caused by: |:in |^[A-Z]{3}-\d/.test(line)) return '';
  const [lead = '', link] = exceptionLead.exec(line) ?? [];
  const rest = line.slice(lead.length);
  if (exception.test(rest) || link === 'Caused by:') return lead.endsWith('(') ? rest.replace(')', ':') : rest;
  const [, message, name] = rubyException.exec(rest) ?? [];
  return name === undefined ? '' : `${name}: ${message}`;
}

/** Takes a text in pieces of any size, and calls `onRecord` for each record that is not routine. */
export class RecordSplitter {
  readonly #onRecord: (record: LogRecord) => void;
  /** Null while the lines belong to a routine record, or to a record whose beginning was not read. */
  #record: LogRecord | null = null;
  #unfinishedLine = '';
  #hasEnvelopes = false;
  /** Python names the exception after the frames of a trace. */
  #awaitsException = false;
  /** True after a routine line with a time. Plain lines after it are the rest of its message, such as the body of a mail. */
  #isInRoutine = false;
  /** The fingerprints of lines without a level and an exception. The search for both takes most of the time of such a line. */
  readonly #plainFingerprints = new Set<number>();

  constructor(onRecord: (record: LogRecord) => void) {
    this.#onRecord = onRecord;
  }

  write(piece: string): void {
    const firstEnd = piece.indexOf('\n') + 1;
    const lastEnd = piece.lastIndexOf('\n') + 1;
    // The first line is joined by itself, because joining the whole piece would copy it.
    if (firstEnd > 0) this.#addLines(this.#unfinishedLine + piece.slice(0, firstEnd));
    this.#addLines(piece.slice(firstEnd, lastEnd));
    this.#unfinishedLine = ((lastEnd === 0 ? this.#unfinishedLine : '') + piece.slice(lastEnd)).slice(0, maxLineLength);
  }

  /** Drops a last line without its line end, because half a value may have lost the shape by which it is recognized. */
  end(): void {
    if (this.#record !== null) this.#onRecord(this.#record);
    this.#record = null;
    this.#awaitsException = false;
  }

  #addLines(lines: string): void {
    let text = lines.includes('\u001b') ? stripVTControlCharacters(lines) : lines;
    this.#hasEnvelopes ||= envelope.test(text);
    if (this.#hasEnvelopes) text = text.replace(everyEnvelope, '');
    for (let start = 0, next; (next = text.indexOf('\n', start)) >= 0; start = next + 1)
      this.#addLine(text.slice(start, Math.min(next, start + maxLineLength)).trimEnd());
  }

  #addLine(line: string): void {
    if (line === '') return;
    const record = this.#record;
    if (isIndented(line)) return record === null || frame.test(line) ? undefined : this.#continue(record, line);
    // A log with levels does not pay for the fingerprints of its routine lines.
    const fingerprint = record?.header === noHeader ? fingerprintOf(line) : undefined;
    const isKnownPlain = fingerprint !== undefined && this.#plainFingerprints.has(fingerprint);
    const header = isKnownPlain ? noHeader : headerOf(line);
    const wrapped = workerOutputIn(line, header);
    if (wrapped !== null) return this.#addLine(wrapped);
    if (record !== null && isInsideRequest(record) && !leadingTime.test(line)) return this.#continue(record, line, '');
    if (header.level === 'routine' && !this.#awaitsException) {
      this.#isInRoutine = header.format === 'text' && leadingTime.test(line);
      return this.end();
    }
    if (record !== null && this.#isAwaitedException(line)) {
      this.#awaitsException = false;
      return this.#continue(record, line, line);
    }
    const stated = isKnownPlain ? '' : this.#findException(line, header, fingerprint);
    this.#placeLine(line, header, stated, fingerprint);
  }

  #isAwaitedException(line: string): boolean {
    return this.#awaitsException && !opensPythonTrace(line) && /^[A-Za-z_][\w.]*(?::|$)/.test(line);
  }

  /** Returns the exception that a line states, or the empty text. Remembers a line that has neither a level nor an exception. */
  #findException(line: string, header: Header, fingerprint: number | undefined): string {
    const stated = header.format === 'text' ? exceptionIn(line) : '';
    const isPlain = fingerprint !== undefined && header === noHeader && stated === '';
    if (isPlain && this.#plainFingerprints.size < maxPlainFingerprints) this.#plainFingerprints.add(fingerprint);
    return stated;
  }

  /** Drops a line as the rest of a routine message, adds the line to the open record, or begins a record with the line. */
  #placeLine(line: string, header: Header, stated: string, fingerprint: number | undefined): void {
    const record = this.#record;
    const isTrace = opensPythonTrace(line);
    const opensTrace = isTrace || stated !== '';
    const hasHeader = header.format !== 'text' || leadingTime.test(line);
    this.#isInRoutine &&= header.level === 'none' && !hasHeader && !opensTrace;
    if (this.#isInRoutine) return;
    if (record !== null && !(hasHeader && stated === '') && continues(record, line, header, opensTrace))
      this.#continue(record, line, stated);
    else {
      this.end();
      const level = header.level === 'none' && opensTrace ? 'error' : header.level;
      if (level !== 'routine')
        this.#record = {
          header,
          level,
          lines: [line],
          exceptions: stated === '' ? [] : [stated],
          fingerprint: stated === '' ? fingerprint : undefined,
        };
    }
    this.#awaitsException ||= isTrace;
  }

  #continue(record: LogRecord, line: string, stated = this.#awaitsException ? '' : exceptionIn(line)): void {
    if (record.lines.length < maxLines) record.lines.push(line);
    if (stated === '') return;
    // A long chain keeps only its first exception and its latest exception.
    record.exceptions[Math.min(1, record.exceptions.length)] = stated;
    if (record.level === 'none') record.level = 'error';
  }
}

function isIndented(line: string): boolean {
  // Some loggers align their levels to the right.
  return line.charCodeAt(0) <= 32 && !/^ {1,2}(?:[A-Z]{4,5} |⨯ |\d{4}-\d\d-\d\d)/.test(line);
}

function opensPythonTrace(line: string): boolean {
  return line.startsWith('Traceback (most recent call last)');
}

/** Returns the output of a PHP-FPM worker that a line wraps, or null if the line wraps none. */
function workerOutputIn(line: string, { label }: Header): string | null {
  const wrapped = label === 'NOTICE:' || label === 'WARNING:' ? workerOutput.exec(line) : null;
  return wrapped === null ? null : (wrapped[1] ?? wrapped[2] ?? '');
}

/** nginx writes the decoded path of a request, with any line ends in it, before the field `client`. */
function isInsideRequest({ lines }: LogRecord): boolean {
  const [first = ''] = lines;
  const isOpen = lines.length < maxLines && first.includes('"') && nginxRequest.test(first.slice(0, 80));
  return isOpen && !/, client: .*"$/.test(lines.at(-1) ?? '');
}

/** Decides whether a line that has neither an indentation nor a time belongs to the record before it. */
function continues(record: LogRecord, line: string, header: Header, opensTrace: boolean): boolean {
  if (record.header.format === 'json') return false;
  if (/^(?:Caused by:|Next )/.test(line) || chainedTrace.test(line)) return true;
  if (opensTrace) return record.exceptions.length === 0 || chainedTrace.test(record.lines.at(-1) ?? '');
  if (header.level !== 'none' || record.lines.length >= maxLines) return false;
  const previous = record.lines.at(-1) ?? '';
  if (record.exceptions.length > 0 || previous.endsWith(':')) return true;
  // A plain sentence after an error is the next record, unless a quoted value is still open.
  return record.level !== 'none' && (!/^[A-Za-z]/.test(line) || record.lines.join().split('"').length % 2 === 0);
}
