/** Wire formats (PROTOCOL 4.21): the signed policy, and each node's report of which policy version it runs. */
import { Reader, truncateText, Writer } from '@starling/gossip/format';
import { field, type RecordKind, replicatedKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';

export const policyEntryKey = 'policy';
/** Maximum size of a compressed policy. With its signature and in base64url, the policy must fit in a URL of 8 kB. */
export const maxPackedPolicyBytes = 5_400;

/**
 * @clause 4.21
 * The record carries one replicated entry (4.15) with the key `policy`, which never expires. A node takes the entry
 * only if one of its operator keys (5.14) has signed it. A node keeps applying a stored policy that has lapsed (4.15),
 * except its sections `mutes`, `windows`, `routes` and `missing`. The value begins with at most 5,400 bytes: the byte
 * 1, and the text of the policy, at most 65,536 bytes of UTF-8, compressed with Brotli. The _version_ of a policy is
 * the first 8 hexadecimal digits of the SHA-256 of its text. Its _ancestors_ may follow, the newest first, up to 5,413
 * bytes in all:
 *
 *     ancestors = u8 count (1 to 32) | count x ( varint version of the entry | bytes[4] version of the policy ) [ | additions ]
 *
 * The `additions` take the rest of the value, and only signers read them. They have one bit for each name in `checks`,
 * then in `mutes`, then in `rules`, in the order of the text, from the lowest bit of the first byte on. Absent bits are
 * 0. A bit of 1 marks an item that an edit has added and no applied file has had, which `starling apply` keeps. In an
 * entry with a version below 1,000,000,000, all items are additions.
 *
 * The signer names the policy that it replaces, and then that policy's ancestors. A first policy names one ancestor of
 * zeros. A stored policy has _crossed_ with the entry that replaces it if an ancestor's entry is not newer than the
 * stored entry, and neither the new entry nor an ancestor has the stored text in an entry that is at least as new. The
 * node then keeps the stored policy.
 */
export const policyKind = replicatedKind({
  name: 'policy',
  number: kindNumbers.policy,
  priority: 'essential',
  summary: 'The policy that an operator has signed: rules and checks for all nodes. A few nodes repeat it.',
  maxLifetimeMs: null,
  maxBytes: maxPackedPolicyBytes + 128,
});

export const policySources = ['none', 'signed', 'file'] as const;

export type PolicySource = (typeof policySources)[number];

/** Something that an operator has set, and that has stopped counting on a node. */
export interface Loss {
  readonly type: 'lapsed' | 'crossed' | 'displaced' | 'renamed' | 'reinstalled';
  /** The name of the lapsed or displaced kind of entries, the version of the crossed policy, or the start of the node's id. */
  readonly name: string;
  readonly sinceMs: number;
  /** Names the lapsed setting or the lost rules, or the differences between the crossed policy and the policy in force. */
  readonly text: string;
}

export interface PolicyStatus {
  /** Where the node's current policy comes from: a file, `starling apply` (`signed`), or nowhere. */
  readonly source: PolicySource;
  /** True if the node is configured with a policy file, even if that file is empty. */
  readonly watchesFile: boolean;
  /** False if the node is configured not to run service checks. */
  readonly runsChecks: boolean;
  /** True if the node requests the public names of the sites of clusters. */
  readonly requestsPublicSites?: boolean;
  /** Version of the newest policy that the node has received; empty if there is none. */
  readonly received: string;
  /** Version of the policy in force; empty if there is none. */
  readonly applied: string;
  /** The errors that the node found in the received policy; empty if the node applies all of it. */
  readonly error: string;
  /** A digest of the node's rules for each time zone of the windows in force (`zoneRulesDigestOf`). Absent without a window. */
  readonly zoneRules?: { readonly fromMs: number; readonly digests: readonly number[] };
  /** Absent if the node knows of no loss. */
  readonly losses?: readonly Loss[];
}

const maxVersionBytes = 16;
const maxErrorBytes = 400;
const maxZones = 32;
/** A year after this time is still a valid date. */
const maxZoneRulesStartMs = 8e15;
const maxZoneRulesBytes = 8 + 1 + 5 * maxZones;
const lossesField = field.list(
  field.object<Loss>({
    type: field.oneOf(['lapsed', 'crossed', 'displaced', 'renamed', 'reinstalled'] as const),
    name: field.text(maxVersionBytes),
    sinceMs: field.time,
    text: field.text(200),
  }),
  5,
);
const watchesFileFlag = 1;
const runsChecksFlag = 2;
const publicSitesFlag = 4;

/**
 * @clause 4.21
 * A node publishes this record if it has a policy, a loss, flag 1 or flag 4:
 *
 *     status = u8 source | u8 flags | text received version | text applied version | text error (at most 400 bytes)
 *              [ | varint start time | varint count (0 to 32), count x varint digest [ | varint count (1 to 5), count x loss ] ]
 *     loss   = u8 type | text name (at most 16 bytes) | varint time | text description (at most 200 bytes)
 *
 * A loss of type 0 names a kind whose entries have lapsed at least 120 s ago. A loss of type 1 names the version of a
 * crossed policy whose items differ from those in force, until a policy that lacks none of its items is signed over 60
 * s after the loss. A loss of type 2 names a kind whose full list has displaced entries. The types 3 and 4 say that the
 * node has lost rules or checks, because it was renamed (3) or reinstalled (4). A node publishes a loss for a day, and
 * a lapsed policy for as long as it applies that policy.
 *
 * `source` is 0 (none), 1 (signed) or 2 (file). Flag 1 says that the node watches a file, and flag 2 that it runs
 * checks. Flag 4 says that it requests the public names of clusters' entrances. Per entrance, the first three such
 * nodes by id that are outside its cluster vote under the id of an entrance named `NAME from outside`. Each digest
 * stands for the node's rules of one time zone of the windows in force: the first 4 bytes of the SHA-256 of the zone's
 * offsets, in decimal milliseconds and separated by commas, at the start time and every third day after it, 122 in all.
 */
export const policyStatusKind: RecordKind<PolicyStatus> = {
  name: 'policy-status',
  number: kindNumbers['policy-status'],
  priority: 'essential',
  summary: 'The versions of the policy that the node has received and applied, and what it cannot read.',
  maxBytes: 2 + 2 * (1 + maxVersionBytes) + 2 + maxErrorBytes + maxZoneRulesBytes + lossesField.maxBytes,
  examples: [
    { source: 'signed', watchesFile: false, runsChecks: true, received: '0123abcd', applied: '0123abcd', error: '' },
    { source: 'file', watchesFile: true, runsChecks: false, received: '4567abcd', applied: '', error: 'line 3: no' },
  ],
  encode: ({ source, watchesFile, runsChecks, requestsPublicSites, received, applied, error, zoneRules, losses }) => {
    const writer = new Writer()
      .u8(policySources.indexOf(source))
      .u8(
        (watchesFile ? watchesFileFlag : 0) |
          (runsChecks ? runsChecksFlag : 0) |
          (requestsPublicSites ? publicSitesFlag : 0),
      )
      .text(received)
      .text(applied)
      .text(truncateText(error, maxErrorBytes));
    const { fromMs = 0, digests = [] } = zoneRules ?? {};
    if (zoneRules !== undefined || losses !== undefined)
      for (const number of [fromMs, digests.length, ...digests]) writer.varint(number);
    if (losses !== undefined) lossesField.write(writer, losses);
    return writer.finish();
  },
  decode: (payload) => {
    const reader = new Reader(payload);
    const source = policySources[reader.u8()] ?? 'none';
    const flags = reader.u8();
    const status = {
      source,
      watchesFile: (flags & watchesFileFlag) !== 0,
      runsChecks: (flags & runsChecksFlag) !== 0,
      ...((flags & publicSitesFlag) !== 0 && { requestsPublicSites: true }),
      received: reader.text(maxVersionBytes),
      applied: reader.text(maxVersionBytes),
      error: reader.text(maxErrorBytes),
    };
    if (reader.failed) return null;
    // The record may end here, as in a stored bundle of an early release.
    const fromMs = reader.varintUpTo(maxZoneRulesStartMs);
    const digests = Array.from({ length: reader.varintUpTo(maxZones) }, () => reader.varintUpTo(2 ** 32 - 1));
    if (reader.failed) return status;
    const zones = digests.length > 0 && { zoneRules: { fromMs, digests } };
    const losses = lossesField.read(reader) ?? [];
    return { ...status, ...zones, ...(!reader.failed && losses.length > 0 && { losses }) };
  },
};
