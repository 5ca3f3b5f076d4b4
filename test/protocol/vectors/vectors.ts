/** The builders of the vector files. */
import { credentialVectors } from './credential-vectors.ts';
import type { Plain } from './keys.ts';
import { messageVectors, refusedMessageVectors } from './message-vectors.ts';
import { payloadVectors } from './payload-vectors.ts';
import { recordVectors } from './record-vectors.ts';
import { seriesVectors } from './series-vectors.ts';
import { signatureVectors } from './signature-vectors.ts';

export const builders: Readonly<Record<string, () => Plain | Promise<Plain>>> = {
  'messages.json': messageVectors,
  'refused-messages.json': refusedMessageVectors,
  'records.json': recordVectors,
  'payloads.json': payloadVectors,
  'series.json': seriesVectors,
  'credentials.json': credentialVectors,
  'signatures.json': signatureVectors,
};

export async function contentOf(name: string): Promise<string> {
  const built = await builders[name]?.();
  return `${JSON.stringify(built, null, 1)}\n`;
}
