/** Keeps the IP addresses of the receivers, so that a notification about a DNS outage can be delivered. */
import { isIP } from 'node:net';
import { AddressMemory, addressMemoryLimits, isUnknownHostError } from '@starling/runtime';
import type { FeatureContext, StoredFileOptions } from '../feature.js';

const addressesFile: StoredFileOptions = {
  name: 'receiver-addresses.json',
  maxBytes: addressMemoryLimits.fileBytes,
  content: 'addresses of the receivers',
};
const refreshMs = 900_000;
/** A host without a known address is looked up sooner, because DNS may have been starting together with this node. */
const retryMs = 60_000;

export function openReceiverAddresses({ storage }: Pick<FeatureContext, 'storage'>): AddressMemory {
  return new AddressMemory({ file: storage(addressesFile) });
}

/**
 * Resolves the hosts periodically, because messages are rare and the first message may be about a DNS outage. Returns a
 * function that stops the lookups.
 */
export function keepAddressesFresh(memory: AddressMemory, hosts: readonly string[]): () => void {
  const names = [...new Set(hosts)].filter((host) => host !== '' && !host.startsWith('[') && isIP(host) === 0);
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;
  const refresh = async (): Promise<void> => {
    const results = await Promise.allSettled(names.map((name) => memory.resolve(name)));
    const isDnsDown = results.some((result) => result.status === 'rejected' && !isUnknownHostError(result.reason));
    if (!isStopped) timer = setTimeout(() => void refresh(), isDnsDown ? retryMs : refreshMs).unref();
  };
  if (names.length > 0) void refresh();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}
