/** Unpacks the body of an HTTP response, and searches it for a text as a browser would show that text. */
import { pipeline, type Readable, type Transform } from 'node:stream';
import * as zlib from 'node:zlib';

/** A browser looks for `<meta charset>` in this many bytes. */
const sniffedBytes = 1_024;
const maxCodings = 3;

/** Returns the body without the content codings that `contentEncoding` lists. */
export async function unpackBody(body: Readable, contentEncoding: string): Promise<Readable> {
  const codings = contentEncoding
    .toLowerCase()
    .split(/[\s,]+/)
    .reverse();
  let unpacked = body;
  for (const coding of codings.slice(0, maxCodings)) {
    const decoder = await decoderOf(coding, unpacked);
    // The reader of the last stream gets the errors of all streams.
    if (decoder !== null) unpacked = pipeline(unpacked, decoder, () => undefined);
  }
  return unpacked;
}

/** Returns null for `identity`, and for mistakes such as `UTF-8`, which browsers ignore. */
async function decoderOf(coding: string, packed: Readable): Promise<Transform | null> {
  // Browsers accept a gzip stream whose checksum at the end is missing.
  const lenient = { finishFlush: zlib.constants.Z_SYNC_FLUSH };
  if (coding === 'gzip' || coding === 'x-gzip') return zlib.createGunzip(lenient);
  if (coding === 'br') return zlib.createBrotliDecompress();
  if (coding === 'deflate')
    return (await hasZlibHeader(packed)) ? zlib.createInflate(lenient) : zlib.createInflateRaw(lenient);
  return coding === 'zstd' ? zlib.createZstdDecompress() : null;
}

/** Some servers send `deflate` without the header of RFC 1950, whose first byte names the method 8. */
async function hasZlibHeader(packed: Readable): Promise<boolean> {
  for await (const chunk of packed.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    packed.unshift(chunk);
    return (chunk[0] ?? 0) % 16 === 8;
  }
  return true;
}

/** Searches a body chunk by chunk, in UTF-8 and in the character set that the response states. */
export class TextSearch {
  isFound = false;
  readonly #text: string;
  readonly #contentType: string;
  #head = Buffer.alloc(0);
  #window = Buffer.alloc(0);

  constructor(text: string, contentType: string) {
    this.#text = text;
    this.#contentType = contentType;
  }

  add(chunk: Buffer): void {
    if (this.isFound) return;
    if (this.#head.length < sniffedBytes) this.#head = Buffer.concat([this.#head, chunk]).subarray(0, sniffedBytes);
    // Keep the end of the previous chunks, since the text may span two chunks. UTF-16 needs an even offset.
    const droppedBytes = Math.max(0, this.#window.length - sniffedBytes - 8 * this.#text.length);
    this.#window = Buffer.concat([this.#window.subarray(droppedBytes - (droppedBytes % 2)), chunk]);
    this.isFound = this.#window.includes(this.#text) || this.#isInDecodedWindow();
  }

  #isInDecodedWindow(): boolean {
    const charset = this.#charset();
    const isAscii = Buffer.byteLength(this.#text) === this.#text.length;
    if (isAscii && !charset.startsWith('utf-16')) return false;
    // Without `stream`, some releases of Node.js decode windows-1252 as ISO 8859-1.
    const decode = (name: string): string => new TextDecoder(name).decode(this.#window, { stream: true }).normalize();
    return [...new Set(['utf-8', charset])].some((name) => decode(name).includes(this.#text));
  }

  /** Follows the order of the HTML standard: the byte order mark, the header, the page, and then windows-1252. */
  #charset(): string {
    const head = this.#head.toString('latin1');
    if (/^(?:\xff\xfe|\xfe\xff)/.test(head)) return head.startsWith('\xff') ? 'utf-16le' : 'utf-16be';
    const [, label] =
      /charset\s*=\s*["']?([\w:.-]+)/i.exec(this.#contentType) ??
      /<(?:meta|\?xml)\b[^<>]*?(?:charset|encoding)\s*=\s*["']?([\w:.-]+)/i.exec(head) ??
      [];
    try {
      return new TextDecoder(label ?? 'windows-1252').encoding;
    } catch {
      return 'windows-1252';
    }
  }
}
