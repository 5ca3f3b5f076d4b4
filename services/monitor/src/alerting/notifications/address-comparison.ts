/**
 * Lets two senders find out whether their addresses are equal, and reveals nothing else (PROTOCOL 4.10).
 *
 * This is a private equality test by Diffie-Hellman. Each sender hashes its address to a point of P-256, and multiplies
 * that point by a new secret. Each then multiplies the other's point by its own secret too. Both products are equal only
 * if the addresses are equal. Without one of the secrets, nobody can test a guessed address against these messages.
 *
 * @clause 4.10 Comparison of addresses
 * The types of questions (7.12) from 128 on belong to plug-ins. With type 128, two senders learn whether their
 * addresses are equal, and nothing else:
 *
 *     question  = u8 type (128) | text name of a destination of the asked sender (at most 128 bytes) | 32 bytes a * H(A)
 *     answer    = u8 status (as in 7.12) | for 0: 32 bytes b * H(B) | 32 bytes b * a * H(A)
 *
 * Each value is the x coordinate of a point of P-256. `A` and `B` are the two addresses without their logins, and `a`
 * and `b` are new secrets of the two senders. `H(A)` is the first SHA-256 over the text "starling address N A", for N
 * from 0, that is the x coordinate of a point. The addresses are equal if `a * b * H(B)` is the last value. A sender
 * answers only a member whose receipts have a destination on the same server, and only about an unnamed destination.
 * Each member gets 32 answers at once, and then one per minute.
 */
import { createECDH, createHash, type ECDH } from 'node:crypto';
import { codecOf, field } from '@starling/telemetry/records';
import { receiptLimits } from '../common/receipts-record.ts';
import { channelOf } from './address-checksum.ts';

/** `unable`: the other sender runs release 0.10.0, which does not understand the question. */
export type Verdict = 'equal' | 'different' | 'unable';

export interface ComparisonQuestion {
  /** The published name of the destination of the asked sender. */
  readonly name: string;
  /** The x coordinate of the asker's point, in hexadecimal. */
  readonly point: string;
}

export interface Comparison {
  readonly question: Uint8Array;
  /** Returns undefined for a refusal or a malformed answer. */
  readonly verdictOf: (answer: Uint8Array) => Verdict | undefined;
}

const questionType = 128;
const statuses = { answered: 0, notUnderstood: 3 } as const;
const pointBytes = 32;
const questionCodec = codecOf(
  field.object<ComparisonQuestion>({ name: field.text(receiptLimits.maxSinkNameBytes), point: field.hex(pointBytes) }),
);

/** Begins to compare an own address with the address that another sender has published under the name. */
export function startComparison(own: URL, name: string): Comparison {
  const secret = newSecret();
  const point = blindAddress(own, secret).toString('hex');
  return {
    question: Uint8Array.of(questionType, ...questionCodec.encode({ name, point })),
    verdictOf: (answer) => {
      if (answer[0] === statuses.notUnderstood) return 'unable';
      if (answer[0] !== statuses.answered || answer.length < 1 + 2 * pointBytes) return undefined;
      const product = multiply(answer.subarray(1, 1 + pointBytes), secret);
      if (product === null) return undefined;
      return product.equals(answer.subarray(1 + pointBytes, 1 + 2 * pointBytes)) ? 'equal' : 'different';
    },
  };
}

/** Returns null for a question of another type. */
export function decodeComparisonQuestion(payload: Uint8Array): ComparisonQuestion | null {
  return payload[0] === questionType ? questionCodec.decode(payload.subarray(1)) : null;
}

/** Returns null if the question has no point of the curve. */
export function answerComparison({ point }: ComparisonQuestion, own: URL): Uint8Array | null {
  const secret = newSecret();
  const product = multiply(Buffer.from(point, 'hex'), secret);
  return product && Uint8Array.of(statuses.answered, ...blindAddress(own, secret), ...product);
}

function newSecret(): ECDH {
  const secret = createECDH('prime256v1');
  secret.generateKeys();
  return secret;
}

/** Every second hash is the x coordinate of a point, so the loop ends after a few attempts. */
function blindAddress(address: URL, secret: ECDH): Buffer {
  for (let attempt = 0; ; attempt++) {
    const hash = createHash('sha256').update(`starling address ${attempt} ${channelOf(address).href}`);
    const product = multiply(hash.digest(), secret);
    if (product !== null) return product;
  }
}

/** Returns null if no point has the x coordinate. Both points with one x coordinate give the same result. */
function multiply(x: Uint8Array, secret: ECDH): Buffer | null {
  try {
    return secret.computeSecret(Uint8Array.of(2, ...x));
  } catch {
    return null;
  }
}
