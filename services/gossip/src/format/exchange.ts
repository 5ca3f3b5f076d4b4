/** What the signature of a question or an answer covers (PROTOCOL 7.8). */
import { encodeMessage } from './codec.ts';
import type { Answer, Question } from './message.ts';
import { signingInput } from './signature.ts';
import { Writer } from './writer.ts';

/** Returns the domain, the cluster tag, and the message up to its signature. The message's type is its first byte. */
export function signingInputOfExchange(clusterTag: Uint8Array, message: Question | Answer): Uint8Array {
  const unsigned = encodeMessage({ ...message, signature: new Uint8Array(0) });
  return signingInput('starling/question/1', new Writer().bytes(clusterTag).bytes(unsigned).finish());
}
