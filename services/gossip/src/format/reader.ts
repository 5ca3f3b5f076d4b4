/**
 * Reads the notation of PROTOCOL 1.1. Never throws: a failed read sets `failed` and returns an empty value, so the caller checks
 * once at the end: `failed` for the payload of a record, which may have further fields (PROTOCOL 4.13), otherwise `isComplete`.
 */
import { decodeUtf8 } from './utf8.ts';

const empty = new Uint8Array(0);

/** The texts that were read last. Many machines publish equal names, which then take their memory only once. */
const recentTexts = new Map<string, string>();
const sharedTexts = { maxCount: 1_024, maxLength: 64 } as const;

function shareText(text: string): string {
  if (text.length > sharedTexts.maxLength) return text;
  const known = recentTexts.get(text);
  if (known !== undefined) return known;
  if (recentTexts.size >= sharedTexts.maxCount) recentTexts.clear();
  recentTexts.set(text, text);
  return text;
}

export class Reader {
  readonly #bytes: Uint8Array;
  #offset: number;
  #failed = false;

  constructor(bytes: Uint8Array, offset = 0) {
    this.#bytes = bytes;
    this.#offset = offset;
  }

  get offset(): number {
    return this.#offset;
  }

  get failed(): boolean {
    return this.#failed;
  }

  get remaining(): number {
    return this.#bytes.length - this.#offset;
  }

  /** Whether all bytes were read and nothing failed. */
  get isComplete(): boolean {
    return !this.#failed && this.#offset === this.#bytes.length;
  }

  /** For callers that find an invalid value. */
  fail(): void {
    this.#failed = true;
  }

  u8(): number {
    if (this.#failed || this.#offset >= this.#bytes.length) {
      this.#failed = true;
      return 0;
    }
    return this.#bytes[this.#offset++] as number;
  }

  varint(): number {
    const first = this.#bytes[this.#offset];
    if (first !== undefined && first < 0x80 && !this.#failed) {
      this.#offset += 1;
      return first;
    }
    return this.#longVarint();
  }

  #longVarint(): number {
    let value = 0;
    let scale = 1;
    for (let index = 0; index < 8; index++) {
      const byte = this.u8();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        if ((byte === 0 && index > 0) || value > Number.MAX_SAFE_INTEGER) this.#failed = true;
        return this.#failed ? 0 : value;
      }
      scale *= 0x80;
    }
    this.#failed = true;
    return 0;
  }

  varintUpTo(max: number): number {
    const value = this.varint();
    if (value <= max) return value;
    this.#failed = true;
    return 0;
  }

  svarint(): number {
    const value = this.varint();
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }

  float64(): number {
    const { buffer, byteOffset, length } = this.bytes(8);
    return length === 8 ? new DataView(buffer, byteOffset, length).getFloat64(0) : 0;
  }

  skip(count: number): void {
    if (this.#failed || count > this.#bytes.length - this.#offset) this.#failed = true;
    else this.#offset += count;
  }

  /** Much faster than reading them. */
  skipVarints(count: number): void {
    const bytes = this.#bytes;
    let offset = this.#offset;
    for (let left = count; left > 0 && offset < bytes.length; offset++) if ((bytes[offset] as number) < 0x80) left -= 1;
    this.#offset = offset;
  }

  /** A view, not a copy. */
  bytes(count: number): Uint8Array {
    if (this.#failed || count > this.#bytes.length - this.#offset) {
      this.#failed = true;
      return empty;
    }
    this.#offset += count;
    return this.#bytes.subarray(this.#offset - count, this.#offset);
  }

  blob(maxBytes: number): Uint8Array {
    return this.bytes(this.varintUpTo(maxBytes));
  }

  /** Fails for malformed UTF-8. */
  text(maxBytes: number): string {
    const text = decodeUtf8(this.blob(maxBytes));
    if (text === null) this.#failed = true;
    return shareText(text ?? '');
  }
}
