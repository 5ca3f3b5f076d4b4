/** The wire format of the address of the web UI that an operator has signed (PROTOCOL 6.13). */
import { codecOf, field, firstItems, replicatedKind, type ReplicatedKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';

export interface PageAddress {
  /** The address for the links in messages, as in `STARLING_NOTIFY_PAGE_URL`. */
  readonly url: string;
  /** Earlier addresses, which a node no longer uses even if its settings name them. */
  readonly retired: readonly string[];
}

export const pageAddressLimits = { retired: 16, textBytes: 200 } as const;
export const pageEntryKey = 'page';

/**
 * A node whose records are full does not repeat the address, and another node then does.
 *
 * @clause 6.13
 * The record carries one replicated entry with the key `page`, under the rules of 6.12. Each text is an `http` or
 * `https` URL of at most 200 bytes:
 *
 *     value = text address | varint count (at most 16), count x text retired address
 *
 * A node links its messages to this address, unless its settings name an address that is not retired.
 */
export const pageKind: ReplicatedKind = replicatedKind({
  name: 'page',
  number: kindNumbers.page,
  priority: 'normal',
  shrinks: firstItems('the address of the web UI'),
  summary: 'The address of the web UI that an operator has signed. A few nodes repeat it.',
  maxLifetimeMs: null,
  maxBytes: 4_000,
});

const addressText = field.text(pageAddressLimits.textBytes);

export const pageAddressCodec = codecOf<PageAddress>(
  field.object({ url: addressText, retired: field.list(addressText, pageAddressLimits.retired) }),
);
