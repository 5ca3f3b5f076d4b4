import { createHmac } from 'node:crypto';
import { labelTagLength } from '../basics/label-tag.ts';

/** Adds a keyed hash of the written label to its masked text, so that different labels keep different series. */
export function withTag(masked: string, written: string, secret: Uint8Array): string {
  return `${masked} (${createHmac('sha256', secret).update(written).digest('hex').slice(0, labelTagLength)})`;
}
