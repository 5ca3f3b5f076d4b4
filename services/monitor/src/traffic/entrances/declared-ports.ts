/**
 * Remembers the ports that containers declare. Docker publishes no port of a container whose networks are all internal or
 * disconnected, and then lists no port either. Compose's hash of a service covers the service's ports, so a container with
 * an unchanged hash still declares its former ports. Outside Compose, only the same container is known to do so.
 */
import type { ListedContainer } from '../../machine/engine-api.ts';
import type { ContainerPorts } from '../../records/entrances/declaration.ts';
import { maxAskedPorts } from './published-ports.ts';

/** The ports outlast their container for this time, as between `docker compose down` and `docker compose up`. */
const rememberedMs = 7 * 86_400_000;
const maxContainers = 200;

export class DeclaredPorts {
  readonly #byUnit = new Map<string, { readonly ports: ContainerPorts; readonly seenAtMs: number }>();

  get all(): ContainerPorts[] {
    return [...this.#byUnit.values()].map(({ ports }) => ports);
  }

  restore(saved: readonly ContainerPorts[], nowMs: number): void {
    for (const ports of saved) this.#byUnit.set(ports.unit, { ports, seenAtMs: nowMs });
  }

  /** Returns the running containers with their declared ports. A port that has moved to another container is left out. */
  update(running: readonly ListedContainer[], nowMs: number): ListedContainer[] {
    const published = new Set(running.flatMap(({ tcpPorts }) => tcpPorts.map(({ port }) => port)));
    const containers = running.map((container) => {
      const known = this.#byUnit.get(container.unit)?.ports;
      if (known === undefined || container.tcpPorts.length > 0 || known.settingsId !== settingsIdOf(container))
        return container;
      return { ...container, tcpPorts: known.tcpPorts.filter(({ port }) => !published.has(port)) };
    });
    for (const container of containers) this.#remember(container, nowMs);
    for (const [unit, { seenAtMs }] of this.#byUnit) if (nowMs - seenAtMs > rememberedMs) this.#byUnit.delete(unit);
    return containers;
  }

  #remember(container: ListedContainer, nowMs: number): void {
    const { unit, tcpPorts } = container;
    this.#byUnit.delete(unit);
    if (tcpPorts.length === 0 || tcpPorts.length > maxAskedPorts) return;
    // The map is ordered by the time of the last sighting, so the container that has been gone longest makes room.
    const [oldest] = this.#byUnit.values();
    if (this.#byUnit.size >= maxContainers && oldest !== undefined) {
      if (oldest.seenAtMs === nowMs) return;
      this.#byUnit.delete(oldest.ports.unit);
    }
    this.#byUnit.set(unit, { ports: { unit, settingsId: settingsIdOf(container), tcpPorts }, seenAtMs: nowMs });
  }
}

function settingsIdOf({ settingsHash, id }: ListedContainer): string {
  return settingsHash ?? id;
}
