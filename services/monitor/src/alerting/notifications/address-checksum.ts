/** Tells apart addresses that have the same type and host, such as two Slack channels, without revealing them. */
import { createHash } from 'node:crypto';
import type { Reading } from '@starling/telemetry/feature/feature';
import type { NamedAddress } from '../../core/feature/receiver-transport.js';
import { receiptLimits } from '../common/receipts-record.js';

/**
 * An address is a secret, and every member reads the checksum. So the checksum has only 8 bits, which confirm no guess.
 * @param taken checksums that the result must avoid
 */
export function checksumOf({ href }: URL, taken: readonly number[] = []): number {
  let checksum = createHash('sha256').update(href).digest().readUInt8(0);
  for (let tries = taken.length; tries > 0 && taken.includes(checksum); tries--)
    checksum = (checksum + 1) % (receiptLimits.maxChecksum + 1);
  return checksum;
}

/** Lets the web UI point out senders whose receivers have the same name, but different addresses. */
export function checksumReadingOf({ name, url }: NamedAddress): Reading {
  return {
    metric: {
      name: 'starling.notifications.checksum',
      attributes: { sink: name },
      unit: '',
      type: 'gauge',
      exponent: 0,
    },
    value: checksumOf(url()),
  };
}
