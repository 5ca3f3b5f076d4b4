/**
 * Finds out whether a server refuses connections. The kernel counts the refusals of a whole machine, so while several
 * servers are in trouble, the counters cannot show which of them refuse, and the node asks the servers themselves.
 */
import type { Probes } from '../../platform/probes/probes.ts';

/** The fields of an edge that matter for refusals. The ledger of edges.ts describes them. */
interface EdgeHistory {
  readonly streak: number;
  readonly lastUsedMs: number;
  readonly units: readonly string[];
  readonly failedOpensInUse: readonly number[];
  readonly acceptedProbesMs: readonly number[];
}

export interface RefusalCounts {
  /** The number of this machine's connections that were refused in the last minute, also by this machine itself. */
  readonly failedOpens?: number;
  /** Returns true if a service of this machine has ended around a time, and has not returned. */
  readonly hasLostServiceAt?: (atMs: number) => boolean;
}

const maxProbesPerScan = 16;
const timeoutMs = 1_000;
/** Limits the probes that a server accepts, because a database may block a host after many empty connections. */
const acceptedProbes = { count: 5, pauseMs: 60_000 } as const;
/** Fewer additional refusals in a minute can be chance. */
const minRise = 4;

/**
 * Returns true if an edge was in steady use, and its machine is now refused more often than during that use. A service
 * that has ended meanwhile may have caused the earlier refusals, so any refusals then count for a named client.
 */
export function haveRefusalsRisen(
  { streak, failedOpensInUse, units, lastUsedMs }: EdgeHistory,
  scan: RefusalCounts,
): boolean {
  const { failedOpens = 0, hasLostServiceAt } = scan;
  const isOutdated = units.length > 0 && hasLostServiceAt?.(lastUsedMs) === true;
  return streak >= 3 && failedOpens >= minRise + (isOutdated ? 0 : 1.25 * Math.min(...failedOpensInUse));
}

/** Returns true if a server may get a probe. A server can die after an accepted probe, so it gets a few more. */
export function isProbeDue({ acceptedProbesMs }: EdgeHistory, nowMs: number): boolean {
  const lastMs = acceptedProbesMs.at(-1) ?? Number.NEGATIVE_INFINITY;
  return acceptedProbesMs.length < acceptedProbes.count && nowMs - lastMs >= acceptedProbes.pauseMs;
}

/**
 * Opens one connection to the server of each edge, and closes it without sending data. Returns whether the server has
 * refused the connection, for each server that has either refused or accepted it.
 */
export async function probeServers<Edge extends { readonly address: string; readonly port: number }>(
  probes: Probes | null,
  edges: readonly Edge[],
): Promise<Map<Edge, boolean>> {
  const refusals = new Map<Edge, boolean>();
  const probing = edges.slice(0, maxProbesPerScan).map(async (edge): Promise<void> => {
    const target = { protocol: 'tcp', host: edge.address, port: edge.port, path: '' } as const;
    const result = await probes?.probe({ target, timeoutMs });
    if (result?.outcome === 'refused' || result?.outcome === 'passed') refusals.set(edge, result.outcome === 'refused');
  });
  await Promise.all(probing);
  return refusals;
}
