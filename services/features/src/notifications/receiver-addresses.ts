/** Caches the IP addresses of the notification services, so that an alert about a DNS outage can still be delivered. */
import { isIP } from 'node:net';
import { AddressMemory, addressMemoryLimits, isUnknownHostError } from '@starling/runtime';
import type { FeatureContext, StoredFileOptions } from '../feature.js';

const addressesFile: StoredFileOptions = {
  name: 'receiver-addresses.json',
  maxBytes: addressMemoryLimits.fileBytes,
  content: 'addresses of the receivers',
};
const refreshMs = 900_000;
/** How soon a failed lookup is retried. At boot, DNS may start later than this node. */
const retryMs = 60_000;

export function openReceiverAddresses({ storage }: Pick<FeatureContext, 'storage'>): AddressMemory {
  return new AddressMemory({ file: storage(addressesFile) });
}

/**
 * Resolves the notification services' host names periodically, so that their addresses are cached before DNS fails.
 * Returns a function that stops the lookups.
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
