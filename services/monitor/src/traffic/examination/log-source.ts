/** What the judge of logs needs from the journal, the files, the containers and the pods of a service. */
import { StringDecoder } from 'node:string_decoder';
import { type OpenFile, reasonOf, type Unknown, unknown } from '@starling/telemetry/machine';
import type { Excerpt } from './log-patterns.ts';

/** The excerpt of each source, or the reason why there is none. The name of a source is the path of a file,
 * `POD/CONTAINER`, or a word without a slash. */
export type Excerpts = Map<string, Excerpt | Unknown>;

export interface Log {
  /** Notes how long the log is now. The control group is undefined if the service has ended. */
  mark(group: string | undefined, nowMs: number): Promise<void>;
  /** Returns at most the last `maxBytes` of a span of time. */
  read(fromMs: number, untilMs: number, maxBytes: number): Promise<Excerpts>;
  /** Makes the next mark look for new sources, such as a file with a later date in its name. */
  searchAgain?(): void;
  /** Why a source was closed at the latest mark, with the remedy. */
  readonly obstacle?: string | undefined;
  /** True if the log has files, and none of them was closed at the latest mark. */
  readonly hasOpenFiles?: boolean;
}

const pieceBytes = 512 * 1_024;
const readTimeoutMs = 30_000;

/** Yields the bytes from `start` up to `end` as text. A line that begins before `start` is left out. */
export async function* textBetween(file: OpenFile, start: number, end: number): AsyncGenerator<string> {
  if (start >= end) return;
  // A streaming TextDecoder takes several times as long, and makes strings of two bytes for each character.
  const decoder = new StringDecoder('utf8');
  const signal = AbortSignal.timeout(readTimeoutMs);
  const range = { start: Math.max(0, start - 1), end: end - 1 };
  // The rest of a line may lack the word by which the allow-list recognizes a value.
  let isInsideLine = start > 0;
  for await (const bytes of file.createReadStream({ autoClose: false, signal, highWaterMark: pieceBytes, ...range })) {
    const text = decoder.write(bytes);
    const lineEnd: number = isInsideLine ? text.indexOf('\n') : -1;
    if (isInsideLine && lineEnd < 0) continue;
    isInsideLine = false;
    yield text.slice(lineEnd + 1);
  }
}

/** @param remedy what to do if the node lacks the right to read */
export function describeClosedFile(name: string, error: unknown, remedy: string): Unknown {
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'ELOOP') return { ...unknown(`${name} is a link; log into a regular file`), isAbsent: true };
  if (code === 'EACCES') return { ...unknown(`${name} is closed; ${remedy}`), isAbsent: true };
  return unknown(`${name}: ${reasonOf(error)}`);
}
