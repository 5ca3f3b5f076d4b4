/** Joins the published edges of all machines by the port that they lead to, and says where a fault of a path lies. */
import type { NodeId } from '@starling/gossip/format';
import { type SubjectId, subjectId } from '../../core/causes/subject.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { togetherMs } from '../../core/findings/began-together.ts';
import { type ServedPort, servedPortsKind } from '../../records/served-ports.ts';
import { patienceMsWith } from '../../records/stalls.ts';
import { isWatcher, Pools, unitsOf } from './pools.ts';
import { dependenciesKind, isFailing, type Use } from '../../records/used-ports.ts';

export interface ClientUse extends Use {
  readonly client: NodeId;
}

/** A port to which the attempts of some clients fail. */
export interface FailingTarget {
  /** Null for servers outside the network. */
  readonly server: NodeId | null;
  readonly port: number;
  /** What the server says about its port, if anything. */
  readonly served: ServedPort | undefined;
  readonly failing: readonly ClientUse[];
  /** The Unix time of the first failed attempt, by this node's clock. */
  readonly sinceMs: number;
  /** The other machines that use the port without trouble. */
  readonly working: readonly NodeId[];
  /** True if further machines have reported no trouble, but perhaps before the fault. */
  readonly hasLateClients: boolean;
  /** The servers that work in place of this server. Empty unless each failing client has such a server. */
  readonly servedBy: readonly NodeId[];
  /**
   * - `port`: the server itself reports that the port is closed or faulty.
   * - `server`: the port is open, but several clients fail and none works.
   * - `client`: one client fails, while other clients work or while the client fails to reach other servers too.
   * - `path`: several clients fail while others work.
   * - `unknown`: the port has only one client, or the records of its other clients may be old.
   */
  readonly place: 'port' | 'server' | 'client' | 'path' | 'unknown';
  /** Faults with the same subject become one incident, as when a firewall closes two ports of one server. */
  readonly about: SubjectId;
}

/** Leaves out the ports of absent machines, which have their own finding or have left on purpose. */
export function failingTargets(view: FinderView): FailingTarget[] {
  const present = view.nodes.filter(({ state }) => state === 'alive' || state === 'suspect');
  const usesOf = (node: NodeId): readonly Use[] => view.record(dependenciesKind, node)?.uses ?? [];
  // A record lists its failing entries first, so a healthy network costs one look at each record.
  if (!present.some(({ id }) => usesOf(id).slice(0, 1).some(isFailing))) return [];
  const byTarget = new Map<string, ClientUse[]>();
  for (const { id } of present)
    for (const use of usesOf(id)) {
      const uses = byTarget.get(`${use.server} ${use.port}`) ?? [];
      byTarget.set(`${use.server} ${use.port}`, uses);
      // Count each machine once, whatever its record claims.
      if (uses.at(-1)?.client !== id) uses.push({ ...use, client: id });
    }
  const pools = new Pools(view);
  const targets = [...byTarget.values()].flatMap((uses) => {
    const first = uses.find(isFailing);
    if (first === undefined) return [];
    const node = first.server === null ? null : pools.nodeOf(first.server);
    if (node === undefined || node?.state === 'failed' || node?.state === 'left') return [];
    const server = node?.id ?? null;
    const ports = server === null ? [] : (view.record(servedPortsKind, server)?.ports ?? []);
    const served = ports.find(({ port }) => port === first.port);
    // A client that waited for a closed port needs time to notice that the port has returned.
    // A node that has restarted no longer lists its closed ports, so lasting refusals of an unlisted port count too.
    const isStillClosed = ({ state, isRefused }: Use): boolean =>
      served === undefined ? state === 'failing' && isRefused : isPortFault({ served });
    // Keep a failure until the server has reported again, since a starved server counts as alive after its death.
    const isUnheardOf = ({ client, sinceMs }: ClientUse): boolean =>
      1_000 * (node?.ageSeconds ?? 0) > view.ageMs(client, sinceMs);
    const failing = uses.filter(
      (use) => isFailing(use) && (!use.awaitsServer || isStillClosed(use) || isUnheardOf(use)),
    );
    const others = uses.flatMap(({ state, client }) => (state === 'working' && client !== server ? client : []));
    // Leave out the clients whose records stalls may have delayed, so that an old record shifts no blame.
    const working = others.filter((client) => patienceMsWith(client, view) === 0);
    const hasLateClients = working.length < others.length;
    const needy = failing.filter((use) => !unitsOf(use).every(isWatcher));
    const substitutes = needy.map((use) => pools.substitutesFor(use.client, use));
    const servedBy = substitutes.every((servers) => servers.length > 0) ? [...new Set(substitutes.flat())] : [];
    const sinceMs = failing.reduce((start, use) => Math.min(start, view.localTime(use.client, use.sinceMs)), Infinity);
    return failing.length === 0
      ? []
      : { server, port: first.port, served, failing, sinceMs, working, hasLateClients, servedBy };
  });
  return placeFaults(targets);
}

type Unplaced = Omit<FailingTarget, 'place' | 'about'>;

function isPortFault({ served }: Pick<FailingTarget, 'served'>): boolean {
  return served !== undefined && served.state !== 'open';
}

/** Gives one name to the paths to all ports of a server that one change of a firewall can have blocked. */
function namesOfBlockedPaths(targets: readonly Unplaced[]): Map<Unplaced, string> {
  const latestChanges = new Map<NodeId | null, { readonly sinceMs: number; readonly name: string }>();
  const names = new Map<Unplaced, string>();
  for (const target of targets.filter(mayBeBlocked).sort((a, b) => a.sinceMs - b.sinceMs || a.port - b.port)) {
    const { server, port, sinceMs } = target;
    const latest = latestChanges.get(server) ?? { sinceMs, name: 'from its clients' };
    const change =
      sinceMs - latest.sinceMs <= togetherMs.failedAttempts ? latest : { sinceMs, name: `to port ${port}` };
    latestChanges.set(server, change);
    names.set(target, change.name);
  }
  return names;
}

/**
 * Returns true unless the port is closed or faulty. A node that has just started lists no closed port, so an unlisted
 * port that refuses its clients counts as closed.
 */
function mayBeBlocked({ served, failing }: Unplaced): boolean {
  return served === undefined ? !failing.every(({ isRefused }) => isRefused) : served.state === 'open';
}

function placeFaults(targets: readonly Unplaced[]): FailingTarget[] {
  const loneClientOf = (target: Unplaced): NodeId | undefined =>
    target.failing.length === 1 && !isPortFault(target) ? target.failing[0]?.client : undefined;
  const lostServers = new Map<NodeId | undefined, Set<NodeId | null>>();
  for (const target of targets)
    lostServers.set(loneClientOf(target), (lostServers.get(loneClientOf(target)) ?? new Set()).add(target.server));
  const pathNames = namesOfBlockedPaths(targets);
  return targets.map((target): FailingTarget => {
    const { server, port, failing, working, hasLateClients } = target;
    const client = loneClientOf(target);
    if (client !== undefined && (lostServers.get(client)?.size ?? 0) > 1)
      return { ...target, place: 'client', about: subjectId('path', client, 'to its servers') };
    // Machines that use the same outside port may use different servers, so their results cannot be compared.
    if (server === null) return { ...target, place: 'unknown', about: subjectId('endpoint', '', String(port)) };
    const about = subjectId('path', server, pathNames.get(target) ?? `to port ${port}`);
    if (isPortFault(target)) return { ...target, place: 'port', about };
    if (working.length === 0)
      return { ...target, place: failing.length > 1 && !hasLateClients ? 'server' : 'unknown', about };
    return { ...target, place: failing.length > 1 ? 'path' : 'client', about };
  });
}
