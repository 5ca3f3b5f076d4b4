/** Decides what the sockets of one scan say about an edge. */
import type { NodeId } from '@starling/gossip/format';
import type { Flow } from './flows.ts';

export interface Sighting {
  readonly node: NodeId | null;
  /** The sockets of other programs than Starling. */
  readonly flow: Flow;
  /** True if the server reports short connections from this machine. */
  readonly isSeenByServer: boolean;
}

/** The fields of an edge that a sighting is compared with. The ledger of edges.ts describes them. */
interface EdgePorts {
  readonly clientPorts: ReadonlySet<number>;
  readonly renewedPorts: readonly number[];
}

type Evidence = 'used' | 'connecting' | 'stuck' | 'nothing';

/** During failed attempts, only a connection that was opened or closed within this time proves that the path works. */
export const freshMs = 20_000;
const freshTraceMs = 5_000;

export function isInUse({ flow, isSeenByServer }: Sighting): boolean {
  return flow.clientPorts.size > 0 || flow.traces > 0 || isSeenByServer;
}

export function renewedPortsOf({ clientPorts, renewedPorts }: EdgePorts, sightings: readonly Sighting[]): number[] {
  const open = sightings.some(({ flow }) => flow.stuck > 0)
    ? sightings.flatMap(({ flow }) => [...flow.clientPorts])
    : [];
  return open.filter((port) => !clientPorts.has(port) || renewedPorts.includes(port));
}

/** An open connection that sends nothing proves little. */
export function evidenceOf(edge: EdgePorts, sightings: readonly Sighting[], elapsedMs: number): Evidence {
  const flows = sightings.map(({ flow }) => flow);
  const open = flows.reduce((sum, { clientPorts }) => sum + clientPorts.size, 0);
  const isUsed = sightings.some(isInUse);
  // A client that gives up within a second never sends its first packet again, so old traces must not hide its attempts.
  const isConnecting = flows.some(
    ({ isRetrying, connecting, traces }) => isRetrying || (connecting > 0 && (!isUsed || (open === 0 && traces > 0))),
  );
  const isStuck = flows.reduce((sum, { stuck }) => sum + stuck, 0) > open && edge.renewedPorts.length === 0;
  if (!isConnecting && !isStuck) return isUsed ? 'used' : 'nothing';
  const hasSucceeded = flows.some(
    ({ clientPorts, traces, newestTraceAgeMs }) =>
      (traces > 0 && newestTraceAgeMs <= freshTraceMs) ||
      (elapsedMs <= freshMs && [...clientPorts].some((port) => !edge.clientPorts.has(port))),
  );
  return hasSucceeded ? 'used' : isConnecting ? 'connecting' : 'stuck';
}
