/** Tells apart addresses that have the same type and host, such as two Slack channels, without revealing them. */
import { createHash } from 'node:crypto';
import type { Reading } from '@starling/telemetry/feature';
import type { NamedAddress } from '../../core/feature/receiver-transport.ts';
import { receiptLimits } from '../common/receipts-record.ts';

/** An address is a secret, and every member reads the checksum. So the checksum has only 8 bits, which confirm no guess. */
function hashOf({ href }: URL): number {
  return createHash('sha256').update(href).digest().readUInt8(0);
}

/** Returns an address without its login, because each sender may have its own login for one channel. */
export function channelOf(url: URL): URL {
  const channel = new URL(url);
  channel.username = '';
  channel.password = '';
  return channel;
}

export function checksumOf(url: URL): number {
  return hashOf(channelOf(url));
}

/**
 * Returns a different checksum for each of one sender's addresses on one server, whatever their order. Addresses with equal
 * checksums all give that checksum up, because another sender may use it for any one of them.
 */
export function distinctChecksumsOf(urls: readonly URL[]): number[] {
  const plain = urls.map(checksumOf);
  const checksums = [...plain];
  const taken = new Set(plain);
  const count = receiptLimits.maxChecksum + 1;
  for (const [i, url] of [...urls.entries()].sort(([, a], [, b]) => (a.href < b.href ? -1 : 1))) {
    let checksum = checksumOf(url);
    if (plain.indexOf(checksum) === plain.lastIndexOf(checksum)) continue;
    while (taken.has(checksum) && taken.size < count) checksum = (checksum + 1) % count;
    taken.add(checksum);
    checksums[i] = checksum;
  }
  return checksums;
}

/**
 * Lets the web UI point out senders whose receivers have the same name, but different addresses. The value covers the
 * login, because the web UI compares it with the values of senders of release 0.10.0.
 */
export function checksumReadingOf({ name, url }: NamedAddress): Reading {
  return {
    metric: {
      name: 'starling.notifications.checksum',
      attributes: { sink: name },
      unit: '',
      type: 'gauge',
      exponent: 0,
    },
    value: hashOf(url()),
  };
}
