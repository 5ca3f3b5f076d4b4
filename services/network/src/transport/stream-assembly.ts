/** Assembles messages that arrive in pieces, one message per stream (spec/PROTOCOL.md 2.3). */

interface PartialMessage {
  /** Longer than what has arrived: pieces may be of one byte each, and a copy for each would be quadratic. */
  buffer: Uint8Array;
  length: number;
}

export class StreamAssembly {
  readonly #maxBytes: number;
  readonly #partialMessages = new Map<number, PartialMessage>();

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Copies the piece. Returns the message when this was its last piece, and null when more pieces follow. */
  add(stream: number, piece: Uint8Array, isLast: boolean): Uint8Array | null | 'oversized' {
    const known = this.#partialMessages.get(stream);
    const total = (known?.length ?? 0) + piece.length;
    if (total > this.#maxBytes) return 'oversized';
    if (known === undefined && isLast) return new Uint8Array(piece);
    const message = known ?? { buffer: new Uint8Array(piece.length), length: 0 };
    if (total > message.buffer.length) {
      const larger = new Uint8Array(isLast ? total : Math.min(this.#maxBytes, 2 * total));
      larger.set(message.buffer);
      message.buffer = larger;
    }
    message.buffer.set(piece, message.length);
    message.length = total;
    if (!isLast) {
      this.#partialMessages.set(stream, message);
      return null;
    }
    this.#partialMessages.delete(stream);
    return message.buffer.length === total ? message.buffer : message.buffer.slice(0, total);
  }

  drop(stream: number): void {
    this.#partialMessages.delete(stream);
  }
}
