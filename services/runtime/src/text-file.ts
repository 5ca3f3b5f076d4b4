/** Reads text files: UTF-8, or UTF-16 with its byte order mark. Every line of a result ends with a line feed. */
import { isUtf8 } from 'node:buffer';
import { closeSync, openSync, readSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { TextDecoder } from 'node:util';
import { formatSize } from './units.ts';

/** Size limit of a file that a user names, unless its reader states another. A system's bundle of root certificates fits. */
const defaultMaxBytes = 2 ** 20;
const chunkBytes = 16_384;

export function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}

/**
 * Decodes a text that a user wrote. `source` names the text in the error.
 * @throws an error with the code EILSEQ, if the text has another encoding
 */
export function decodeText(bytes: Uint8Array, source: string): string {
  try {
    const text = new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
    // UTF-16 without its mark is valid UTF-8, but no text has a zero byte.
    if (!text.includes('\0')) return withPlainLines(text);
  } catch {
    // The error of the decoder names neither the file nor the next step.
  }
  const message = `${source} has another encoding than UTF-8, such as Latin-1. Save it as UTF-8.`;
  throw Object.assign(new Error(message), { code: 'EILSEQ', syscall: 'read', path: source });
}

/** Decodes a text of the kernel or of another program, such as a PEM file with a preamble. Invalid bytes become U+FFFD. */
export function decodeForeignText(bytes: Uint8Array): string {
  return withPlainLines(new TextDecoder(encodingOf(bytes)).decode(bytes));
}

/** Files that were joined with `cat` have a byte order mark at the start of a later line. */
function withPlainLines(text: string): string {
  return text.replaceAll(/\r\n?/g, '\n').replaceAll(/^\uFEFF/gm, '');
}

/**
 * Reads a whole file. The limit counts the bytes that are read, since a pipe or a device does not state its size.
 * @throws an error of the file system, with the code EFBIG if the file is larger than `maxBytes`
 */
export function readFileBytes(path: string, maxBytes: number = defaultMaxBytes): Buffer {
  const descriptor = openSync(path, 'r');
  try {
    const chunks: Uint8Array[] = [];
    for (let size = 0; size <= maxBytes;) {
      const chunk = Buffer.allocUnsafe(chunkBytes);
      const bytesRead = readSync(descriptor, chunk);
      if (bytesRead === 0) return Buffer.concat(chunks);
      chunks.push(chunk.subarray(0, bytesRead));
      size += bytesRead;
    }
    throw tooLargeError(path, maxBytes);
  } finally {
    closeSync(descriptor);
  }
}

/** Reads a file that a user wrote. @throws as `readFileBytes` and `decodeText` do */
export function readTextFile(path: string, maxBytes?: number): string {
  return decodeText(readFileBytes(path, maxBytes), path);
}

/** Reads a file that the kernel or another program wrote. @throws as `readFileBytes` does */
export function readForeignFile(path: string, maxBytes?: number): string {
  return decodeForeignText(readFileBytes(path, maxBytes));
}

/** Reads like `readForeignFile`, but returns an empty text for a file that is absent or cannot be read. */
export function readOptionalTextFile(path: string, maxBytes?: number): string {
  try {
    return readForeignFile(path, maxBytes);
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
      if (bytesRead === 0) return decodeText(Buffer.concat(chunks), path);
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
