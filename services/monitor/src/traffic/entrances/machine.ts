/**
 * Finds the entrances of this machine: the sites of its web servers, what its containers declare, and its ports 80 and 443
 * where no name is known.
 */
import { isDeepStrictEqual } from 'node:util';
import { groupBy } from '@starling/contract';
import { decodeOwner } from '@starling/monitor/api';
import type { ValidSettingValues } from '@starling/runtime';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import type {
  ContainerPorts,
  Declaration,
  DeclaredSites,
  EntranceSource,
  ExpectedPort,
} from '../../records/entrances/declaration.ts';
import type { Entrance, UnwatchedSite } from '../../records/entrances/record.ts';
import { scanIntervalMs } from '../../machine/machine.ts';
import type { Port } from '../../machine/ports.ts';
import type { consumerSettings } from '@starling/telemetry/machine';
import { publishesNames } from '../../machine/settings.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import { type choiceSettings, withChosenPaths, withoutLeftOut } from './choices.ts';
import { ContainerEntrances } from './container-entrances.ts';
import { type LocalDeclaration, type LocalSites, portDeclaration } from './containers.ts';
import { Aliases } from './servers/aliases.ts';
import { type ServerSites, serverSites, withoutInnerSites } from './servers/server-sites.ts';
import { type WebServer, webServerNames, WebServers } from './servers/web-servers.ts';
import { placeRequests } from './vantage.ts';

type Context = FeatureContext<ValidSettingValues<typeof consumerSettings & typeof choiceSettings>> & Needs<'probes'>;

/** A port at which the machine listens, or at which visitors miss a server. */
interface ServedPort {
  readonly port: number;
  readonly isOpen: boolean;
  /** The inodes of the listening sockets. */
  readonly inodes: readonly string[];
  readonly isLoopbackOnly: boolean;
  /** The name of the unit or program. Undefined if the node knows only the user, as a node in a container may. */
  readonly owner: string | undefined;
}

const webPorts = [80, 443];
const maxMachineEntrances = 500;
const maxMachineVariants = 1_000;

export class MachineEntrances implements EntranceSource {
  readonly scope = '';
  readonly #context: Context;
  readonly #servers: WebServers;
  readonly #aliases: Aliases;
  readonly #containers: ContainerEntrances;
  readonly #findExpectedPort: (port: number) => ExpectedPort | undefined;
  /** The expectations forget a stopped port after an hour, but its visitors keep failing. */
  readonly #stoppedPorts = new Map<number, ExpectedPort>();
  /** The ports of the present entrances, which may outlast their servers. */
  #requestedPorts: ReadonlySet<number> = new Set();
  #sites: DeclaredSites | null = null;

  constructor(context: Context, findExpectedPort: (port: number) => ExpectedPort | undefined) {
    const { machine, probes, clock, scheduler } = context;
    this.#context = context;
    this.#servers = new WebServers(machine);
    this.#aliases = new Aliases(machine);
    this.#containers = new ContainerEntrances(machine.engine, probes, () => clock.now().monotonicMs);
    this.#findExpectedPort = findExpectedPort;
    scheduler.after(0, () => this.#scan());
    scheduler.every(scanIntervalMs, () => this.#scan());
  }

  sites(): DeclaredSites | null {
    return this.#sites;
  }

  get containerPorts(): readonly ContainerPorts[] {
    return this.#containers.declaredPorts;
  }

  restore(entrances: readonly Entrance[], containerPorts: readonly ContainerPorts[] = []): void {
    this.#containers.restore(entrances, containerPorts);
    this.#requestedPorts = new Set(entrances.map(({ port }) => port));
  }

  stop(): void {
    // The scheduler ends the scans.
  }

  async refresh(): Promise<void> {
    const { machine, self } = this.#context;
    const ports = await machine.inventory().ports();
    if (ports === null) return;
    const served = await this.#servedPorts(ports);
    const usual = served.filter(({ port, isLoopbackOnly }) => webPorts.includes(port) && !isLoopbackOnly);
    const ofContainers = this.#containers.sites(usual.map(({ port }) => port));
    const ofServers = this.#showsNames ? withoutInnerSites(await this.#serverSites(served)) : [];
    const explained = new Set([ofContainers, ...ofServers].flatMap(({ explainedPorts }) => explainedPorts));
    const bare = usual.flatMap(({ port }): LocalDeclaration | [] =>
      // An owner who adds TLS often lets port 80 turn away every request that has no name, as Certbot does.
      explained.has(port)
        ? []
        : { ...portDeclaration(self.name, port, port === 443), mayChangeStatus: port === 80 && usual.length > 1 },
    );
    const parts = [...ofServers, ...(this.#showsNames ? [ofContainers] : [])];
    const sites = this.#requested({
      declarations: [...bare, ...parts.flatMap(({ declarations }) => declarations)],
      unwatched: parts.flatMap(({ unwatched }) => unwatched),
    });
    const { declarations } = sites;
    this.#requestedPorts = new Set(
      declarations.flatMap(({ ports: { http, https } }) => [http ?? [], https ?? []].flat()),
    );
    if (!isDeepStrictEqual(sites, this.#sites)) this.#sites = sites;
  }

  /** Applies the owner's choices, the addresses of the machine and the limits to what is declared. */
  #requested(declared: LocalSites): DeclaredSites {
    const choices = this.#context.settings.entrancePaths ?? {};
    const chosen = withChosenPaths({ ...declared, declarations: firstOfEachName(declared.declarations) }, choices);
    const placed = placeRequests(firstOfEachName(chosen.declarations), this.#ownAddresses());
    const wanted = withoutLeftOut({ ...placed, unwatched: [...chosen.unwatched, ...placed.unwatched] }, choices);
    const all = [...wanted.declarations];
    // New sites must not push a watched site beyond the limit.
    if (all.length > maxMachineEntrances) {
      const known = new Set(this.#sites?.declarations.map(({ name }) => name));
      all.sort((a, b) => Number(known.has(b.name)) - Number(known.has(a.name)));
    }
    const beyondLimit = all
      .slice(maxMachineEntrances)
      .map(({ name, declaredBy }): UnwatchedSite => ({ name, declaredBy, reason: 'limit' }));
    let room = maxMachineVariants;
    const declarations = all.slice(0, maxMachineEntrances).map((declaration): Declaration => {
      const { variants, declaredBy } = declaration;
      if (variants === undefined) return declaration;
      const kept = variants.slice(0, room);
      room -= kept.length;
      for (const { name, isWithdrawn } of variants.slice(kept.length))
        if (isWithdrawn !== true) beyondLimit.push({ name, declaredBy, reason: 'limit' });
      return { ...declaration, variants: kept };
    });
    return { declarations, unwatched: [...wanted.unwatched, ...beyondLimit] };
  }

  get #showsNames(): boolean {
    return publishesNames(this.#context.settings.consumers, this.#context.machine);
  }

  async #scan(): Promise<void> {
    await this.refresh();
    if (this.#showsNames && (await this.#containers.askPorts())) await this.refresh();
  }

  /** A port of a login session is not where visitors arrive. */
  async #servedPorts(ports: readonly Port[]): Promise<ServedPort[]> {
    const served = ports.flatMap(({ name, port, inodes, isLoopbackOnly, owner }): ServedPort | [] => {
      if (name !== String(port) || owner === null || owner.origin === 'session') return [];
      const { unit, owner: program } = owner.traits;
      const isUnknown = unit === undefined && decodeOwner(program).user !== undefined;
      const ownerName = webServerNames.includes(program) || unit === undefined ? program : serviceNameOf(unit);
      return { port, isOpen: true, inodes, isLoopbackOnly, owner: isUnknown ? undefined : ownerName };
    });
    for (const port of new Set([...webPorts, ...this.#requestedPorts])) {
      if (served.some((other) => other.port === port && (!other.isLoopbackOnly || !webPorts.includes(port)))) continue;
      const { unit } = this.#findExpectedPort(port) ?? this.#stoppedPorts.get(port) ?? {};
      if (await this.#isMissed(port))
        served.push({
          port,
          isOpen: false,
          inodes: [],
          isLoopbackOnly: false,
          owner: unit ? serviceNameOf(unit) : undefined,
        });
    }
    return served;
  }

  async #serverSites(served: readonly ServedPort[]): Promise<ServerSites[]> {
    const { self } = this.#context;
    const hasUnknownOwner = served.some(({ owner }) => owner === undefined);
    const servers: { server: WebServer; ports: ReadonlyMap<number, boolean> }[] = [];
    for (const name of webServerNames) {
      const isRunning = hasUnknownOwner && this.#servers.isRunning(name);
      const own = served.filter(
        ({ owner, isOpen }) => owner === name || (owner === undefined && (isRunning || !isOpen)),
      );
      const sockets = own.flatMap(({ inodes }) => inodes);
      const server = own.length === 0 ? undefined : await this.#servers.read(name, sockets);
      if (server !== undefined)
        servers.push({ server, ports: new Map(own.map(({ port, isLoopbackOnly }) => [port, isLoopbackOnly])) });
    }
    await this.#aliases.update(
      servers.flatMap(({ server }) => [server, ...server.sites].flatMap(({ aliases = [] }) => aliases)),
    );
    const ownAddresses = servers.length === 0 ? [] : this.#ownAddresses();
    return servers.map(({ server, ports }) => {
      const sites = serverSites(server, {
        machine: self.name,
        ports,
        ownAddresses,
        applicationsOf: (aliases) => this.#aliases.pathsOf(aliases),
      });
      // An alias outside the virtual hosts applies to every name, so the request needs none.
      const port = webPorts.filter((candidate) => ports.get(candidate) === false).at(-1);
      const paths = port === undefined ? [] : this.#aliases.pathsOf(server.aliases ?? []);
      const access = server.sites.at(-1)?.access ?? [];
      const applications = paths.map((path) => ({
        ...portDeclaration(self.name, port ?? 0, port === 443, path),
        access,
      }));
      return { ...sites, declarations: [...sites.declarations, ...applications] };
    });
  }

  /** Returns true if a port should be open. A stop alone does not retire a web server, whose visitors keep coming. */
  async #isMissed(port: number): Promise<boolean> {
    const { isStopped, unit = '' } = this.#findExpectedPort(port) ?? this.#stoppedPorts.get(port) ?? {};
    this.#stoppedPorts.delete(port);
    if (isStopped !== true) return isStopped === false;
    if (!unit.endsWith('.service')) return false;
    this.#stoppedPorts.set(port, { isStopped, unit });
    const units = await this.#context.machine.systemd.show([unit]);
    if (units === null) return this.#requestedPorts.has(port);
    const { UnitFileState, ActiveState } = units.get(unit) ?? {};
    // A unit that runs without the port has got another configuration, or is the engine of a stopped container.
    const isMissed = UnitFileState === 'enabled' && ActiveState !== 'active';
    if (!isMissed) this.#stoppedPorts.delete(port);
    return isMissed;
  }

  #ownAddresses(): string[] {
    const all = Object.values(this.#context.machine.interfaces() ?? {}).flatMap((list) => list ?? []);
    const own = all.filter(({ internal, address }) => !internal && !/^(?:fe80:|169\.254\.)/i.test(address));
    return own.map(({ address }) => address);
  }
}

function firstOfEachName(declarations: readonly LocalDeclaration[]): LocalDeclaration[] {
  return [...groupBy(declarations, ({ name }) => name).values()].map(([first]) => first);
}
