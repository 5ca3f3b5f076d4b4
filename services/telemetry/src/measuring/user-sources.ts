/** Reads one text file or exporter with metrics of users. Neither may block, fill the memory, or reach other machines unasked. */
import { get, type IncomingMessage, type RequestOptions } from 'node:http';
import { get as getSecurely } from 'node:https';
import { setImmediate } from 'node:timers/promises';
import { urlToHttpOptions } from 'node:url';
import { TextDecoder } from 'node:util';
import type { Host, OpenFile } from '../machine/host.ts';
import { encodingOf } from '@starling/runtime';
import { type ParsedLine, PrometheusParser, type PrometheusSeries } from './prometheus-text.ts';
import { describeOmitted, isWithin, type SeriesBudget, WholeMetrics } from './whole-metrics.ts';

/** What a file or a page of an exporter contains. */
export interface MetricsText {
  readonly series: readonly PrometheusSeries[];
  /** Why a part of it cannot be read: the first such place. */
  readonly error: string | undefined;
  readonly modifiedAtMs?: number;
  /** What the series take of a budget. */
  readonly size: SeriesBudget;
  /** The names of the metrics for which the budget has no room. */
  readonly omitted: readonly string[];
  /**
   * The names of the metrics of which `series` may have only a part, because of an invalid line or an early end. Rules evaluate
   * each such series alone. A sum would be wrong, so Prometheus gets none of these series, and charts mark the metric.
   */
  readonly cut: ReadonlySet<string>;
  /** The unit of the series' timestamps. */
  readonly timestampUnitMs: number;
}

export interface TextLimits extends SeriesBudget {
  readonly bytes: number;
  /** A text with more invalid lines is not in this format. */
  readonly errors: number;
  /** Without this flag, buckets, quantiles and creation times are skipped. */
  readonly keepsDetails?: boolean;
}

const textLimits = { bytes: 128 * 2 ** 20, errors: 1_000, keepsDetails: true } as const;
/** The event loop runs after each so many lines. */
const linesPerTurn = 256;
/** The reading ends when so many metrics are left out, which bounds the memory for their names. */
const maxOmittedMetrics = 1_000;
const maxRedirects = 3;
const blockBytes = 512;
/** A file up to this size is parsed only when its bytes have changed. */
const maxComparedBytes = 65_536;

/** The returned function reads the file, and throws if nothing can be read. */
export function metricsFileReader(
  host: Host,
  path: string,
): (budget: SeriesBudget, cancelled: AbortSignal) => Promise<MetricsText> {
  let hadFinalLineFeed = false;
  let parsed: { readonly bytes: Buffer; readonly text: MetricsText } | null = null;
  return async (budget, cancelled) => {
    const file = await host.openFile(path);
    try {
      const status = await file.stat();
      if (!status.isFile()) throw new Error('it is not a regular file');
      const bytes = await readSmallFile(file, status.size);
      if (bytes !== null && parsed?.bytes.equals(bytes) === true && isWithin(parsed.text.size, budget))
        return { ...parsed.text, modifiedAtMs: status.mtimeMs };
      const reader = new TextReader(() => true, { ...textLimits, ...budget });
      // A script that replaces the content empties the file first, and a full disk leaves it empty.
      if (status.size === 0) reader.fail('it is empty; if there is nothing to report, write a comment');
      // Some programs never end their last line. A buffer or a full disk cuts a file at the end of a block.
      const isComplete = !hadFinalLineFeed && status.size % blockBytes !== 0;
      await reader.read(
        asUtf8(bytes === null ? file.createReadStream({ autoClose: false, signal: cancelled }) : [bytes]),
        isComplete,
      );
      const text = reader.result();
      parsed = bytes === null || text.omitted.length > 0 ? null : { bytes, text };
      hadFinalLineFeed ||= reader.hasFinalLineFeed;
      return { ...text, modifiedAtMs: status.mtimeMs };
    } finally {
      await file.close();
    }
  };
}

/** Converts a file that begins with the byte order mark of UTF-16, and passes any other file on. */
async function* asUtf8(parts: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let decoder: TextDecoder | undefined;
  for await (const part of parts) {
    decoder ??= new TextDecoder(encodingOf(part), { fatal: true });
    yield decoder.encoding === 'utf-8' ? part : Buffer.from(decoder.decode(part, { stream: true }));
  }
}

/** Returns null if the file is large, or if its size has changed meanwhile. */
async function readSmallFile(file: OpenFile, size: number): Promise<Buffer | null> {
  if (size > maxComparedBytes) return null;
  const buffer = Buffer.alloc(size + 1);
  const result = await file.read?.(buffer, 0, buffer.length, 0);
  return result?.bytesRead === size ? buffer.subarray(0, size) : null;
}

/** @throws if nothing can be read */
export async function readExporter(
  url: string,
  isSelected: (name: string) => boolean,
  budget: SeriesBudget,
  cancelled: AbortSignal,
): Promise<MetricsText> {
  const response = await request(new URL(url), cancelled, maxRedirects);
  const { statusCode = 0, headers } = response;
  const type = headers['content-type'] ?? '';
  const isOk = statusCode >= 200 && statusCode < 300;
  const reader = new TextReader(isSelected, { ...textLimits, ...budget });
  try {
    if (isOk) await reader.read(response, true);
    else reader.fail(`the response has status ${statusCode}`);
  } catch (error) {
    // Node.js says only "aborted" if the connection ends before the response does.
    throw response.errored === error ? new Error('other side closed') : error;
  } finally {
    response.destroy();
  }
  const page = reader.result();
  // Some exporters send their metrics with the wrong type, so the type only explains a failure.
  if (isOk && page.error !== undefined && page.series.length === 0 && /html|json|protobuf/.test(type))
    throw new Error(`the response is ${type.split(';')[0]}, not metrics: check the path of the URL`);
  return page;
}

async function request(url: URL, cancelled: AbortSignal, redirects: number): Promise<IncomingMessage> {
  const headers = { accept: 'text/plain;version=0.0.4', 'accept-encoding': 'identity', 'user-agent': 'Starling' };
  const response = await openPage({ ...urlToHttpOptions(url), headers, signal: cancelled });
  const { statusCode = 0 } = response;
  const { location } = response.headers;
  if (statusCode < 300 || statusCode >= 400 || location === undefined || redirects === 0) return response;
  response.destroy();
  const target = URL.canParse(location, url.href) ? new URL(location, url) : null;
  if (target?.origin !== url.origin) throw new Error('it redirects to another address');
  return request(target, cancelled, redirects - 1);
}

/**
 * Requests a page of metrics on a connection of its own. The caller must read the response to its end, or destroy it.
 * `fetch` is not used, because it refuses the ports that browsers block, such as 10080 of TiDB.
 */
export function openPage(options: RequestOptions): Promise<IncomingMessage> {
  const send = options.protocol === 'https:' ? getSecurely : get;
  return new Promise((resolve, reject) => send({ ...options, agent: false }, resolve).on('error', reject));
}

/** Keeps only the selected series of a text. */
export class TextReader {
  hasFinalLineFeed = false;
  readonly #parser: PrometheusParser;
  readonly #limits: TextLimits;
  readonly #metrics: WholeMetrics;
  #bytes = 0;
  #errors = 0;
  #error: string | undefined;
  #isFull = false;

  constructor(isSelected: (name: string) => boolean, limits: TextLimits) {
    this.#metrics = new WholeMetrics(limits);
    this.#parser = new PrometheusParser((name) => isSelected(name) && !this.#metrics.omitted.has(name));
    this.#limits = limits;
  }

  /** What a limit of size has left out, in words. */
  get reachedLimit(): string | undefined {
    const { bytes } = this.#limits;
    const ofBytes = this.#bytes > bytes ? `only the first ${bytes / 2 ** 20} MiB are read` : undefined;
    return describeOmitted(this.#metrics.omitted) ?? ofBytes;
  }

  /** True once a limit has ended the reading. */
  get isFull(): boolean {
    return this.#isFull;
  }

  /** `isComplete`: the last line is valid without a line feed. */
  async read(parts: AsyncIterable<Uint8Array> | Iterable<Uint8Array>, isComplete: boolean): Promise<void> {
    let lines = 0;
    for await (const part of parts) {
      for (const result of this.#parse(part)) {
        this.#add(result);
        if (this.#isFull) return;
        if (++lines % linesPerTurn === 0) await setImmediate();
      }
      if (this.#isFull) return;
    }
    this.end(isComplete);
  }

  /** Takes one small part of the text without a pause. Returns false once a limit has ended the reading. */
  write(part: Uint8Array): boolean {
    for (const result of this.#isFull ? [] : this.#parse(part)) {
      this.#add(result);
      if (this.#isFull) break;
    }
    return !this.#isFull;
  }

  end(isComplete: boolean): void {
    this.#add(this.#parser.end(isComplete));
  }

  fail(reason: string): void {
    this.#error ??= reason;
  }

  result(): MetricsText {
    const others = this.#errors > 1 ? ` (${this.#errors} lines are invalid)` : '';
    const { series } = this.#metrics;
    if (this.#isFull) this.#parser.breakOff();
    return {
      series,
      error: this.reachedLimit ?? (this.#error && this.#error + others),
      size: this.#metrics.size,
      omitted: [...this.#metrics.omitted],
      cut: this.#parser.cutFamilies.intersection(new Set(series.map(({ family }) => family.name))),
      timestampUnitMs: this.#parser.isOpenMetrics ? 1_000 : 1,
    };
  }

  #parse(part: Uint8Array): Iterable<ParsedLine> {
    this.#bytes += part.length;
    if (this.#bytes > this.#limits.bytes) {
      this.#isFull = true;
      return [];
    }
    this.hasFinalLineFeed = part.at(-1) === 0x0a;
    return this.#parser.write(part);
  }

  #add(result: ParsedLine): void {
    if (result === null) return;
    if ('reason' in result) {
      this.fail(`line ${result.line}: ${result.reason}`);
      this.#isFull = ++this.#errors === this.#limits.errors;
      return;
    }
    if (result.detail !== undefined && this.#limits.keepsDetails !== true) return;
    this.#metrics.add(result);
    this.#isFull = this.#metrics.omitted.size >= maxOmittedMetrics;
  }
}

/**
 * Calls `onChanged` when a file in the directory changes. Where the system cannot tell, as on
 * some network file systems, or before the directory exists, nothing is called: the files are read regularly anyway.
 */
export function watchTextFiles(host: Host, directory: string, onChanged: () => void): void {
  // `watch` would block the node if the directory is on a mount that hangs.
  void host
    .listAsync(directory)
    .then(() => host.watch(directory, onChanged))
    .catch(() => undefined);
}

/** Removes the query of a URL for the log, since the query may contain a secret. */
export function withoutQuery(url: string): string {
  return url.replace(/\?.*/, '');
}
