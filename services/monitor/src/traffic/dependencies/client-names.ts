/** Names the clients of an edge by their systemd units, and recognizes clients that are no services. */
import type { Machine } from '../../machine/machine.ts';
import { publicUnitName, purposeOf } from '../../machine/unit-names.ts';
import { type Edge, isEarned } from './edges.ts';
import { dependencyLimits } from '../../records/used-ports.ts';
import { readOwnedSockets } from './ss.ts';

/** A short connection is rarely open when `ss` runs, so a new edge is looked up in several scans. */
const lookUpsOfNewEdge = 4;
/** Beyond that, an edge without a name is looked up in this many scans that find one of its connections open. */
const lookUpsOfOpenEdge = 16;
const maxEdgesPerLookUp = 32;
const loginSession = /^\/user\.slice\/[^/]+\/session-[^/]+\.scope/;
/** A desktop starts its applications and terminals outside the login session, as scopes or as `app-*.service`. */
const desktopApplication = /\/user@\d+\.service\/app\.slice\/(?:[^/]+\.slice\/)*(?:[^/]+\.scope|app-[^/]+\.service)/;
const service = /^\/system\.slice\/(?:[^/]+\.slice\/)*([^/]+\.service)/;
const jobRunner = /^(?:crond?|cronie|anacron|atd)\.service$/;

export class ClientNames {
  readonly #machine: Machine;
  readonly #lookUpsLeft = new WeakMap<Edge, number>();
  /** The edges of which a look-up has found a connection. */
  readonly #found = new WeakSet<Edge>();

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  /** Makes the next `update` look the edges up again, since other programs may use them by now. */
  renew(edges: readonly Edge[]): void {
    for (const edge of edges) if ((this.#lookUpsLeft.get(edge) ?? 1) <= 0) this.#lookUpsLeft.set(edge, 1);
  }

  /** Returns true if all units of an edge are known to have ended. Without systemd, no unit is known to run or to have ended. */
  hasEnded({ units }: Edge): boolean {
    const running = new Set([...this.#machine.systemd.invocations().keys()].map(publicUnitName));
    return running.size > 0 && units.length > 0 && units.every((unit) => unit !== '' && !running.has(unit));
  }

  /** @param edges the edges that the latest scan saw in use, or waiting for an answer */
  async update(edges: readonly Edge[], ownInodes: ReadonlySet<string>): Promise<void> {
    const machine = this.#machine;
    const leftOf = (edge: Edge): number => this.#lookUpsLeft.get(edge) ?? lookUpsOfNewEdge;
    const isPromising = (edge: Edge): boolean =>
      (edge.clientPorts.size > 0 || edge.failure !== null) &&
      !this.#found.has(edge) &&
      leftOf(edge) > -lookUpsOfOpenEdge;
    const due = edges
      .filter((edge) => edge.scansInUse >= 2 && (leftOf(edge) > 0 || isPromising(edge)))
      .slice(0, maxEdgesPerLookUp);
    if (due.length === 0) return;
    const sockets = (await readOwnedSockets(machine, due)).filter(({ inode }) => !ownInodes.has(inode));
    const unitOf = (group: string): string => service.exec(group)?.[1] ?? '';
    const units = await machine.systemd.show(sockets.flatMap(({ controlGroup }) => unitOf(controlGroup) || []));
    // If Starling itself runs in a login session, the services of the machine may run there too.
    const ownGroup = /^0::(.+)$/m.exec(machine.read('/proc/self/cgroup'))?.[1];
    const isIncidental = (group: string): boolean =>
      ((loginSession.test(group) || desktopApplication.test(group)) && group !== ownGroup) ||
      jobRunner.test(unitOf(group)) ||
      ['command', 'housekeeping'].includes(purposeOf(unitOf(group)) ?? '') ||
      units?.get(unitOf(group))?.TriggeredBy?.includes('.timer') === true;
    for (const edge of due) {
      const own = sockets.filter(({ address, port }) => address === edge.address && port === edge.port);
      this.#lookUpsLeft.set(edge, own.length > 0 && units !== null ? 0 : leftOf(edge) - 1);
      if (own.length > 0) this.#found.add(edge);
      const lasting = own.flatMap(({ controlGroup }) => (isIncidental(controlGroup) ? [] : unitOf(controlGroup)));
      if (own.length > 0 && !isEarned(edge)) edge.isIncidental = lasting.length === 0;
      const names = [...new Set(lasting.map(publicUnitName))].sort().slice(0, dependencyLimits.unitsPerUse);
      if (names.some((name) => name !== '')) edge.units = names;
    }
  }
}
