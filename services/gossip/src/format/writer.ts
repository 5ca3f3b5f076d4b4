/** Writes the notation of PROTOCOL 1.1 into a buffer that grows. The caller respects the limits. */
import { encodeUtf8 } from './utf8.ts';

export class Writer {
  #bytes: Uint8Array;
  #length = 0;

  /** Writes into `bytes` until it is full. */
  constructor(bytes: Uint8Array = new Uint8Array(256)) {
    this.#bytes = bytes;
  }

  get length(): number {
    return this.#length;
  }

  u8(value: number): this {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
    return this;
  }

  /** An integer, 0 <= value <= 2^53 - 1. */
  varint(value: number): this {
    if (value < 0x80) return this.u8(value);
    this.#reserve(varintBytes(value));
    let rest = value;
    for (; rest >= 0x80 && rest <= 0x7fffffff; rest >>>= 7) this.#bytes[this.#length++] = (rest & 0x7f) | 0x80;
    while (rest >= 0x80) {
      this.#bytes[this.#length++] = (rest % 0x80) | 0x80;
      rest = Math.floor(rest / 0x80);
    }
    this.#bytes[this.#length++] = rest;
    return this;
  }

  /** An integer, |value| <= 2^52 - 1. */
  svarint(value: number): this {
    return this.varint(value < 0 ? -2 * value - 1 : 2 * value);
  }

  /** IEEE 754, big-endian. */
  float64(value: number): this {
    const bytes = new Uint8Array(8);
    new DataView(bytes.buffer).setFloat64(0, value);
    return this.bytes(bytes);
  }

  bytes(value: Uint8Array): this {
    this.#reserve(value.length);
    // For a short array, a loop is faster than `set`.
    if (value.length <= 8) for (let i = 0; i < value.length; i++) this.#bytes[this.#length + i] = value[i] as number;
    else this.#bytes.set(value, this.#length);
    this.#length += value.length;
    return this;
  }

  blob(value: Uint8Array): this {
    return this.varint(value.length).bytes(value);
  }

  text(value: string): this {
    return this.blob(encodeUtf8(value));
  }

  /** Returns what was written: a copy unless the buffer is exactly full. */
  finish(): Uint8Array {
    return this.#length === this.#bytes.length ? this.#bytes : this.#bytes.slice(0, this.#length);
  }

  #reserve(count: number): void {
    if (this.#length + count <= this.#bytes.length) return;
    const grown = new Uint8Array(Math.max(this.#bytes.length * 2, this.#length + count));
    grown.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = grown;
  }
}

/** The length of `value` as a varint. */
export function varintBytes(value: number): number {
  let bytes = 1;
  for (let rest = value; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes += 1;
  return bytes;
}
