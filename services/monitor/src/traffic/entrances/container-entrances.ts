/** Follows the containers of the machine, and keeps the entrances of a container for as long as visitors may miss them. */
import { decodeContainer } from '@starling/monitor/api';
import { type ContainerPorts, type Declaration, entranceLabel } from '../../records/entrances/declaration.ts';
import type { Entrance } from '../../records/entrances/record.ts';
import type { ContainerEngine } from '../../machine/container-engine.ts';
import { endingOfContainer } from '../../machine/endings.ts';
import type { ListedContainer } from '../../machine/engine-api.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import type { Probes } from '../../platform/probes/probes.ts';
import { allowListsOf, containerSites, type LocalDeclaration, type LocalSites } from './containers.ts';
import { DeclaredPorts } from './declared-ports.ts';
import { learningMs } from './entrance-past.ts';
import { choiceOf } from './names.ts';
import { isUsualWebPort, PublishedPorts } from './published-ports.ts';

type Engine = Pick<ContainerEngine, 'containers' | 'listed' | 'runOf'>;

export interface ContainerSites extends LocalSites {
  /** The ports of the machine that need no further entrance. The label of a container decides about its ports. */
  readonly explainedPorts: readonly number[];
}

export class ContainerEntrances {
  readonly #engine: Engine;
  readonly #nowMs: () => number;
  readonly #ports: PublishedPorts;
  readonly #declared = new DeclaredPorts();
  /** The running and the still needed containers, by unit. The engine forgets the ports of an ended container. */
  #containers = new Map<string, ListedContainer>();
  readonly #removedAtMs = new Map<string, number>();

  constructor(engine: Engine, probes: Pick<Probes, 'probe'>, nowMs: () => number) {
    this.#engine = engine;
    this.#nowMs = nowMs;
    this.#ports = new PublishedPorts(probes, nowMs);
  }

  get declaredPorts(): readonly ContainerPorts[] {
    return this.#declared.all;
  }

  restore(entrances: readonly Entrance[], declaredPorts: readonly ContainerPorts[]): void {
    this.#declared.restore(declaredPorts, this.#nowMs());
    this.#ports.restore(entrances);
  }

  /** Asks new ports for their protocol. Resolves to true if the sites have changed. */
  askPorts(): Promise<boolean> {
    return this.#ports.ask(this.#engine.containers.filter(mayBeRequested));
  }

  /** @param served the ports 80 and 443, as far as the machine serves them */
  sites(served: readonly number[]): ContainerSites {
    const containers = this.#updateContainers();
    if (this.#engine.listed !== null) this.#ports.keepOnly([...containers, ...this.#declared.all]);
    const routerPorts = routerPortsOf(served, containers);
    const allowLists = allowListsOf(containers);
    const parts = containers.map((container) => ({
      isRemoved: this.#removedAtMs.has(container.unit),
      ...containerSites({ ...container, webPorts: this.#ports.webPortsOf(container) }, routerPorts, allowLists),
    }));
    const present = parts.flatMap(({ declarations, isRemoved }) => (isRemoved ? [] : declarations));
    const presentKeys = new Set(present.map(keyOf));
    // A service that has only got another name leaves nothing behind.
    const leftBehind = parts
      .flatMap(({ declarations, isRemoved }) => (isRemoved ? declarations : []))
      .filter((declaration) => !presentKeys.has(keyOf(declaration)));
    const declarations = [
      ...present.map((declaration) => ({ ...declaration, isBackendRemoved: false })),
      ...leftBehind.map((declaration) => ({ ...declaration, isBackendRemoved: true })),
    ];
    // Visitors ask a router for the names of its sites, so its bare ports are no entrances, unless the owner has chosen a path.
    const hasNames = declarations.some(({ hostName }) => hostName !== null);
    const named = hasNames ? [routerPorts.http ?? [], routerPorts.https ?? []].flat() : [];
    const isOfRouter = ({ backend, path, ports, addresses }: LocalDeclaration): boolean =>
      backend === '' && path === '/' && addresses === undefined && named.includes(ports.http ?? ports.https ?? 0);
    const crowded = containers.filter(
      (container) => this.#ports.hasTooManyPorts(container) && mayBeRequested(container),
    );
    return {
      declarations: declarations.filter((declaration) => !isOfRouter(declaration)),
      unwatched: [
        ...parts.flatMap(({ unwatched, isRemoved }) => (isRemoved ? [] : unwatched)),
        ...crowded.map(({ unit }) => ({
          name: `ports of ${serviceNameOf(unit)}`,
          declaredBy: unit,
          reason: 'limit' as const,
        })),
      ],
      explainedPorts: [...named, ...containers.flatMap(({ tcpPorts }) => tcpPorts.map(({ port }) => port))],
    };
  }

  /**
   * A stopped or removed container withdraws its entrances, unless the rest of its Compose project keeps running. An updater
   * that removes a container and fails to create the new container leaves such a project behind.
   */
  #updateContainers(): ListedContainer[] {
    const engine = this.#engine;
    const projectOf = (unit: string): string => decodeContainer(unit)?.project ?? unit;
    const running = new Set(engine.containers.flatMap(({ unit, isRunning }) => (isRunning ? projectOf(unit) : [])));
    const listed = new Set([...engine.containers, ...(engine.listed ?? [])].map(({ unit }) => unit));
    const needed = [...this.#containers].filter(([unit, { isOfCompose, startsOnDemand }]) => {
      const run = engine.runOf(unit);
      const isMissed = isOfCompose && running.has(projectOf(unit));
      if (run !== undefined && !run.isRemoved)
        return endingOfContainer(run) !== 'on-request' || isMissed || startsOnDemand;
      // The service of a removed container still exists if its new container has not started.
      if (listed.has(unit) || !isMissed) return isMissed;
      if (!this.#removedAtMs.has(unit)) this.#removedAtMs.set(unit, this.#nowMs());
      return this.#nowMs() - (this.#removedAtMs.get(unit) ?? 0) < learningMs;
    });
    this.#containers = new Map([
      ...needed,
      ...this.#declared
        .update(engine.containers, this.#nowMs())
        .map((container) => [container.unit, container] as const),
    ]);
    for (const unit of this.#removedAtMs.keys())
      if (listed.has(unit) || !this.#containers.has(unit)) this.#removedAtMs.delete(unit);
    return [...this.#containers.values()].sort((a, b) => (a.unit < b.unit ? -1 : 1));
  }
}

function mayBeRequested({ routingLabels, startsOnDemand }: ListedContainer): boolean {
  return !startsOnDemand && choiceOf(routingLabels[entranceLabel]).reason === undefined;
}

/** Identifies what visitors ask for. */
function keyOf({ hostName, path, ports }: LocalDeclaration): string {
  return `${hostName ?? ports.http ?? ports.https} ${path}`;
}

/** The router has the machine's ports 80 and 443, or else is the only container that publishes its own port 80 or 443. */
function routerPortsOf(served: readonly number[], containers: readonly ListedContainer[]): Declaration['ports'] {
  const publishers = containers
    .map(({ tcpPorts }) => tcpPorts.filter(({ containerPort }) => isUsualWebPort(containerPort)))
    .filter((ports) => ports.length > 0);
  const usual = publishers.flat().filter(({ port }) => isUsualWebPort(port));
  const ofMachine = [...served.map((port) => ({ port, containerPort: port })), ...usual];
  const ports =
    ofMachine.length === 0 && publishers.length === 1
      ? publishers.flat().filter(({ address }) => address === null)
      : ofMachine;
  const portTo = (wanted: number): number | undefined =>
    ports.find(({ containerPort }) => containerPort === wanted)?.port;
  return { http: portTo(80), https: portTo(443) };
}
