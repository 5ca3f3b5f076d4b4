/**
 * Validates the address of a new client before any state is kept for it: its first Initial packet is answered by Retry, and
 * only a client that returns the token is accepted (RFC 9000 section 8.1; spec/PROTOCOL.md 2.5). Both are rate limited.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { formatHostPort, type HostPort } from '@starling/runtime';
import type { LongHeaderPacket } from './packet.ts';
import type { Quiche } from './quiche.ts';
import { SourceRateLimiter } from './source-rate-limiter.ts';
import { transportLimits } from './transport-limits.ts';

export type AddressValidationResult =
  | { readonly type: 'drop'; readonly reason: string }
  | { readonly type: 'retry'; readonly bytes: Buffer }
  /** With the destination id of the client's first packet, which the library confirms in the handshake. */
  | { readonly type: 'accept'; readonly originalDestinationId: Buffer };

const supportedVersion = 1;

export class AddressValidator {
  readonly #quiche: Quiche;
  readonly #tokens = new RetryTokens();
  readonly #retries: SourceRateLimiter;
  readonly #accepts: SourceRateLimiter;

  constructor(quiche: Quiche) {
    const nowMs = performance.now();
    this.#quiche = quiche;
    this.#retries = new SourceRateLimiter(transportLimits.retriesPerSource, transportLimits.retries, nowMs);
    this.#accepts = new SourceRateLimiter(transportLimits.acceptsPerSource, transportLimits.accepts, nowMs);
  }

  /** `datagramBytes` is the length of the whole UDP datagram. */
  validate(packet: LongHeaderPacket, datagramBytes: number, from: HostPort): AddressValidationResult {
    if (datagramBytes < transportLimits.minInitialBytes) return drop('short_initial');
    if (packet.version !== supportedVersion) return drop('version');
    if (packet.destination.length < transportLimits.minDestinationIdBytes) return drop('short_destination');
    const originalDestinationId = this.#tokens.verify(packet.token, from, packet.destination);
    if (originalDestinationId === null) return this.#retry(packet, from);
    return this.#accepts.take(from.host, performance.now())
      ? { type: 'accept', originalDestinationId }
      : drop('accept_rate');
  }

  #retry(packet: LongHeaderPacket, from: HostPort): AddressValidationResult {
    if (!this.#retries.take(from.host, performance.now())) return drop('retry_rate');
    const newDestinationId = randomBytes(transportLimits.connectionIdBytes);
    const token = this.#tokens.issue(from, packet.destination, newDestinationId);
    const out = Buffer.allocUnsafe(transportLimits.payloadBytes);
    try {
      const length = this.#quiche.retry(
        packet.source,
        packet.destination,
        newDestinationId,
        token,
        packet.version,
        out,
      );
      return { type: 'retry', bytes: out.subarray(0, length) };
    } catch {
      return drop('unexpected');
    }
  }
}

function drop(reason: string): AddressValidationResult {
  return { type: 'drop', reason };
}

const macBytes = 16;
const timeBytes = 6;

/**
 * Tokens of Retry packets (RFC 9000 section 8.1.2): MAC, expiry, and the destination id of the client's first packet. They
 * carry everything that accepting the client needs, so that this end stores nothing in between.
 */
class RetryTokens {
  readonly #secret = randomBytes(32);

  /** The client must return the token from the same address, in a packet to `newDestinationId`. */
  issue(from: HostPort, originalDestinationId: Buffer, newDestinationId: Buffer): Buffer {
    const expiry = Buffer.alloc(timeBytes);
    expiry.writeUIntBE(Math.floor(performance.now()) + transportLimits.tokenMs, 0, timeBytes);
    const body = Buffer.concat([expiry, originalDestinationId]);
    return Buffer.concat([this.#mac(from, newDestinationId, body), body]);
  }

  /** Returns the original destination id. Null when the token is missing, expired, or not issued for this address and id. */
  verify(token: Buffer, from: HostPort, destinationId: Buffer): Buffer | null {
    if (token.length < macBytes + timeBytes + transportLimits.minDestinationIdBytes) return null;
    const body = token.subarray(macBytes);
    if (!timingSafeEqual(this.#mac(from, destinationId, body), token.subarray(0, macBytes))) return null;
    return body.readUIntBE(0, timeBytes) < performance.now() ? null : body.subarray(timeBytes);
  }

  #mac(from: HostPort, destinationId: Buffer, body: Buffer): Buffer {
    const mac = createHmac('sha256', this.#secret)
      .update(`${formatHostPort(from)}\0`)
      .update(Buffer.from([destinationId.length]))
      .update(destinationId)
      .update(body);
    return mac.digest().subarray(0, macBytes);
  }
}
