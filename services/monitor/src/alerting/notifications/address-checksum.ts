/** Lets the web UI point out senders whose receivers have the same name, but different addresses. */
import { createHash } from 'node:crypto';
import type { Reading } from '@starling/telemetry/feature/feature';
import type { Sink } from './addresses.js';

/** An address is a secret, and every member reads the checksum. So the checksum has only 8 bits, which confirm no guess. */
export function checksumReadingOf({ name, url }: Pick<Sink, 'name' | 'url'>): Reading {
  return {
    metric: {
      name: 'starling.notifications.checksum',
      attributes: { sink: name },
      unit: '',
      type: 'gauge',
      exponent: 0,
    },
    value: createHash('sha256').update(url().href).digest().readUInt8(0),
  };
}
