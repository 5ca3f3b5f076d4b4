/** Reads text as editors and shells save it: UTF-8 or UTF-16, with or without a byte order mark, with any line ending. */
import { isUtf8 } from 'node:buffer';
import { closeSync, openSync, readSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { TextDecoder } from 'node:util';
import { formatSize } from './units.js';

/** Size limit of a file that a user names, unless its reader states another. A system's bundle of root certificates fits. */
const defaultMaxBytes = 2 ** 20;
const chunkBytes = 16_384;

/** Decodes a text that arrives in parts. Every line of the result ends with a line feed; invalid bytes become U+FFFD. */
export class TextStreamDecoder {
  #decoder: TextDecoder | null = null;
  /** The first byte, until the second one tells the encoding. */
  #start: Uint8Array = new Uint8Array(0);
  #endsWithCarriageReturn = false;

  decode(part: Uint8Array, isLast: boolean): string {
    const bytes = this.#decoder === null ? Buffer.concat([this.#start, part]) : part;
    if (this.#decoder === null && bytes.length < 2 && !isLast) {
      this.#start = bytes;
      return '';
    }
    this.#decoder ??= new TextDecoder(encodingOf(bytes));
    const decoded = this.#decoder.decode(bytes, { stream: !isLast });
    const text = this.#endsWithCarriageReturn && decoded.startsWith('\n') ? decoded.slice(1) : decoded;
    if (decoded !== '') this.#endsWithCarriageReturn = decoded.endsWith('\r');
    // Files that were joined with `cat` have byte order marks in the middle.
    return text.replaceAll('\uFEFF', '').replaceAll(/\r\n?/g, '\n');
  }
}

/** Without a byte order mark, UTF-16 shows in the zero byte of the first character, which is ASCII in all our formats. */
export function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be';
  return 'utf-8';
}

/** The text of a whole file. Line numbers stay as an editor shows them. */
export function decodeText(bytes: Uint8Array): string {
  return new TextStreamDecoder().decode(bytes, true);
}

/** Bytes that are not UTF-8 have become U+FFFD. A reader reports such a value, because the encoding cannot be guessed. */
export const isGarbled = (text: string): boolean => text.includes('\uFFFD');
export const garbledReason = 'the file has another encoding than UTF-8, such as Latin-1. Save it as UTF-8';

/**
 * Reads a whole file. The limit counts the bytes that are read, since a pipe or a device does not state its size.
 * @throws an error of the file system, with the code EFBIG if the file is larger than `maxBytes`
 */
export function readTextFile(path: string, maxBytes: number = defaultMaxBytes): string {
  const descriptor = openSync(path, 'r');
  try {
    const chunks: Uint8Array[] = [];
    for (let size = 0; size <= maxBytes;) {
      const chunk = Buffer.allocUnsafe(chunkBytes);
      const bytesRead = readSync(descriptor, chunk);
      if (bytesRead === 0) return decodeText(Buffer.concat(chunks));
      chunks.push(chunk.subarray(0, bytesRead));
      size += bytesRead;
    }
    throw tooLargeError(path, maxBytes);
  } finally {
    closeSync(descriptor);
  }
}

/** Returns an empty text for a file that is absent or cannot be read. */
export function readOptionalTextFile(path: string, maxBytes?: number): string {
  try {
    return readTextFile(path, maxBytes);
  } catch {
    return '';
  }
}

/** The asynchronous form of `readTextFile`, for files that are polled. */
export async function loadTextFile(path: string, maxBytes: number = defaultMaxBytes): Promise<string> {
  const file = await open(path, 'r');
  try {
    const chunks: Uint8Array[] = [];
    for (let size = 0; size <= maxBytes;) {
      const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(chunkBytes));
      if (bytesRead === 0) return decodeText(Buffer.concat(chunks));
      chunks.push(buffer.subarray(0, bytesRead));
      size += bytesRead;
    }
    throw tooLargeError(path, maxBytes);
  } finally {
    await file.close();
  }
}

function tooLargeError(path: string, maxBytes: number): NodeJS.ErrnoException {
  const error = new Error(`${path} is larger than the limit of ${formatSize(maxBytes)}. Is it the right file?`);
  return Object.assign(error, { code: 'EFBIG', syscall: 'read', path });
}

/** Returns bytes as a person can read them. If the bytes are not UTF-8, each byte above ASCII is written as in `cass\xe9`. */
export function showBytes(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  return bytes.toString('latin1').replaceAll(/[\x80-\xff]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16)}`);
}
