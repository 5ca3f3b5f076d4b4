/** The record with the facts that the graph needs to read the learned edges of a machine (PROTOCOL 4.24). */
import type { NodeId } from '@starling/gossip/format';
import { kindNumbers } from '../../manifest.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { codecOf, field, firstItemsOf, type RecordKind } from '@starling/telemetry/records';
import { portField } from '../../records/served-ports.ts';
import { dependenciesKind } from '../../records/used-ports.ts';

/** A client has moved from one port of a server to another port, as in a blue/green deployment. */
export interface PortMove {
  readonly from: number;
  readonly to: number;
}

export interface ClientTraits {
  /**
   * True if the machine runs its programs as units or containers, and publishes their names. On any other machine, an edge
   * without a name has a known client: the machine itself.
   */
  readonly namesClients: boolean;
  /** The mount points of the machine's NFS and SMB mounts. */
  readonly networkMounts: readonly string[];
  readonly moves: readonly PortMove[];
  /** Nodes publish an empty list. Stored bundles of release 0.7.0 have entries. */
  readonly dedicatedDisks: readonly DedicatedDisk[];
}

/** A disk that only some of the machine's containers mount. */
export interface DedicatedDisk {
  readonly mountpoint: string;
  readonly units: readonly string[];
}

const maxDiskUsers = 8;

/**
 * @clause 4.24
 * @see ClientTraits, PortMove, DedicatedDisk
 */
export const clientTraitsKind: RecordKind<ClientTraits> = {
  name: 'client-traits',
  number: kindNumbers['client-traits'],
  priority: 'normal',
  shrinks: firstItemsOf<ClientTraits>('some mounts and moved ports', 'networkMounts', 'moves', 'dedicatedDisks'),
  summary: 'Whether the machine names its clients, its network mounts, and the ports that have replaced each other.',
  examples: [
    { namesClients: false, networkMounts: [], moves: [], dedicatedDisks: [] },
    {
      namesClients: true,
      networkMounts: ['/srv/nfs'],
      moves: [{ from: 8_201, to: 8_202 }],
      dedicatedDisks: [{ mountpoint: '/data', units: ['container shop/db'] }],
    },
  ],
  ...codecOf(
    field.object<ClientTraits>({
      namesClients: field.boolean,
      networkMounts: field.list(field.text(128), 16),
      moves: field.list(field.object({ from: portField, to: portField }), 32),
      dedicatedDisks: field.appended(
        field.list(
          field.object<DedicatedDisk>({ mountpoint: field.text(128), units: field.list(field.text(48), maxDiskUsers) }),
          8,
        ),
        [],
      ),
    }),
  ),
  // Release 0.10.0 accepts no larger record.
  maxBytes: 2_275,
};

/** A node whose traits are unknown, as in an early stored bundle, names its clients if any of its edges has a name. */
export function namesClients(view: FinderView, node: NodeId): boolean {
  return (
    view.record(clientTraitsKind, node)?.namesClients ??
    (view.record(dependenciesKind, node)?.uses ?? []).some(({ units }) => units.length > 0)
  );
}
