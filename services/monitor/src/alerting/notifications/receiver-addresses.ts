/** Caches the IP addresses of the notification services, so that an alert about a DNS outage can still be delivered. */
import { isIP } from 'node:net';
import {
  AddressMemory,
  addressMemoryLimits,
  isUnknownHostError,
  type Scheduler,
  type StoredFileOptions,
} from '@starling/runtime';
import type { Needs } from '../../core/feature/needs.ts';

const addressesFile: StoredFileOptions = {
  name: 'receiver-addresses.json',
  maxBytes: addressMemoryLimits.fileBytes,
  content: 'addresses of the receivers',
};
const refreshMs = 900_000;
/** How soon a failed lookup is retried. At boot, DNS may start later than this node. */
const retryMs = 60_000;

export function openReceiverAddresses({ storage }: Needs<'storage'>): AddressMemory {
  return new AddressMemory({ file: storage(addressesFile) });
}

/** Resolves the receivers' host names periodically, so that their addresses are cached before DNS fails. */
export function keepAddressesFresh(memory: AddressMemory, hosts: readonly string[], scheduler: Scheduler): void {
  const names = [...new Set(hosts)].filter((host) => host !== '' && !host.startsWith('[') && isIP(host) === 0);
  const refresh = async (): Promise<void> => {
    const results = await Promise.allSettled(names.map((name) => memory.resolve(name)));
    const isDnsDown = results.some((result) => result.status === 'rejected' && !isUnknownHostError(result.reason));
    scheduler.after(isDnsDown ? retryMs : refreshMs, refresh);
  };
  if (names.length > 0) scheduler.after(0, refresh);
}
