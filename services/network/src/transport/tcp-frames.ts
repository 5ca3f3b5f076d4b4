/** Frames of a connection over TCP (spec/PROTOCOL.md 2.6): u8 type, three bytes length, payload. */
import type { TcpReason } from './transport.ts';
import { limits } from '@starling/gossip';

export const frameTypes = { setup: 0, datagram: 1, stream: 2, ping: 3, pong: 4, close: 5, padding: 6 } as const;

export type FrameType = (typeof frameTypes)[keyof typeof frameTypes];

export interface Frame {
  readonly type: FrameType;
  readonly payload: Uint8Array;
}

const headerBytes = 4;

export function frameBytes({ payload }: Frame): number {
  return headerBytes + payload.length;
}

export function encodeFrames(frames: readonly Frame[]): Buffer {
  const out = Buffer.allocUnsafe(frames.reduce((total, frame) => total + frameBytes(frame), 0));
  let at = 0;
  for (const { type, payload } of frames) {
    out.writeUInt8(type, at);
    out.writeUIntBE(payload.length, at + 1, 3);
    out.set(payload, at + headerBytes);
    at += headerBytes + payload.length;
  }
  return out;
}

/** Cuts a stream of bytes into frames. */
export class FrameReader {
  /** Beginning of a frame whose end has not arrived. */
  #partial: Buffer = Buffer.alloc(0);
  #length = 0;

  /**
   * Calls `deliver` for each complete frame, until it returns false. The payload belongs to the receiver. Returns the rest of
   * the chunk, which must be read again; empty unless `deliver` returned false. Null when a frame is longer than a message
   * may be.
   */
  read(chunk: Buffer, deliver: (type: number, payload: Uint8Array) => boolean): Buffer | null {
    let rest = this.#length === 0 ? chunk : this.#append(chunk);
    while (rest.length >= headerBytes) {
      const end = headerBytes + rest.readUIntBE(1, 3);
      if (end > headerBytes + limits.maxMessageBytes) return null;
      if (rest.length < end) break;
      const frame = rest;
      rest = rest.subarray(end);
      if (!deliver(frame[0] as number, new Uint8Array(frame.subarray(headerBytes, end)))) {
        this.#keep(Buffer.alloc(0));
        return rest;
      }
    }
    this.#keep(rest);
    return Buffer.alloc(0);
  }

  #append(chunk: Buffer): Buffer {
    const length = this.#length + chunk.length;
    if (length > this.#partial.length) {
      // Pieces may be of one byte each, and a copy for each would be quadratic.
      const larger = Buffer.allocUnsafe(2 * length);
      this.#partial.copy(larger, 0, 0, this.#length);
      this.#partial = larger;
    }
    chunk.copy(this.#partial, this.#length);
    return this.#partial.subarray(0, length);
  }

  #keep(rest: Buffer): void {
    if (rest.length === 0) this.#partial = Buffer.alloc(0);
    else if (rest.buffer !== this.#partial.buffer || rest.byteOffset !== this.#partial.byteOffset)
      this.#partial = Buffer.from(rest);
    this.#length = rest.length;
  }
}

/** Why an end cannot use QUIC at all; null when it can. */
export type QuicObstacle = Exclude<TcpReason, 'udp-unanswered'> | null;

/** The first frame in each direction. */
export interface Setup {
  /** Where the sender accepts connections. */
  readonly port: number;
  readonly quicObstacle: QuicObstacle;
}

const obstacles: readonly QuicObstacle[] = [null, 'no-quic', 'setting'];

export function setupFrame({ port, quicObstacle }: Setup): Frame {
  return { type: frameTypes.setup, payload: Uint8Array.of(port >> 8, port & 0xff, obstacles.indexOf(quicObstacle)) };
}

/** Null when it is malformed. Later versions may append something. */
export function decodeSetup([high, low, obstacle]: Uint8Array): Setup | null {
  if (high === undefined || low === undefined || obstacle === undefined) return null;
  return { port: high * 256 + low, quicObstacle: obstacles[obstacle] ?? null };
}

/** `code` is one byte (spec/PROTOCOL.md 7.3); `reason` is truncated. */
export function closeFrame(code: number, reason: string): Frame {
  return { type: frameTypes.close, payload: Uint8Array.of(code, ...Buffer.from(reason.slice(0, 200), 'latin1')) };
}
