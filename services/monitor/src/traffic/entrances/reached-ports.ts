/** The record in which a node says whether it still reaches the ports of its peers' sites (PROTOCOL 4.22). It has no address. */
import { codecOf, field, isEmptyList, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';
import { type NodeTag, tagField } from '../../records/served-ports.ts';

/** A port that the origin has reached at least once. */
export interface ReachedPort {
  readonly server: NodeTag;
  readonly port: number;
  /** Since when the port has accepted no connection from the origin, by the origin's clock. 0 while the port accepts them. */
  readonly blockedSinceMs: number;
  /** True if the server no longer reports, and the last connection attempt has failed. Absent in early stored bundles. */
  readonly isLost?: boolean;
}

export const maxReachedPorts = 24;

/**
 * @clause 4.22
 * A node outside a cluster opens TCP connections to at most three ports that a connected peer lists for its own
 * machine, at the address of that connection. `server` is the peer's tag (4.24). `blockedSinceMs` is 0, or the start of
 * 80 s of failed attempts during which the connection lasted and the peer listed a working entrance at the port. A port
 * is blocked if most of the origins that list it give a time. An origin that is not alive counts only with a time.
 * While a former peer is not alive, the origin keeps trying and listing that peer's reached ports, with a pause that
 * grows with each failure. `isLost` marks the ports whose last such attempt has failed.
 */
export const reachedPortsKind: RecordKind<readonly ReachedPort[]> = {
  name: 'reached-ports',
  number: kindNumbers['reached-ports'],
  priority: 'essential',
  isEmpty: isEmptyList,
  summary: "The ports of its peers' sites that the node has reached, and since when a port has been blocked.",
  examples: [
    [],
    [
      { server: '5f1c0a9e3b7d', port: 443, blockedSinceMs: 1_800_000_000_000 },
      { server: '0b7e41c9d2a6', port: 80, blockedSinceMs: 0 },
    ],
    [{ server: '0b7e41c9d2a6', port: 80, blockedSinceMs: 0, isLost: true }],
  ],
  ...codecOf(
    field.extendedList<ReachedPort, 'isLost'>(
      field.object({ server: tagField, port: field.integer(65_535), blockedSinceMs: field.time }),
      maxReachedPorts,
      { isLost: [field.boolean, false] },
    ),
  ),
};
