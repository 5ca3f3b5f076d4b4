/**
 * Decides which servers of a client are alternatives to each other: the servers of a balancer, a fallback list, or the two
 * colours of a deployment. A wrong pool would call an outage harmless, so two servers that name different programs are
 * never one pool, unless the client was seen to move from the first server to the second.
 */
import type { NodeId } from '@starling/gossip/format';
import { decodeOwner } from '@starling/monitor/api';
import type { FinderView } from '../../core/findings/finder.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import { type NodeTag, type ServedPort, servedPortsKind, tagOf } from '../../records/served-ports.ts';
import { dependenciesKind, isFailing, type Use } from '../../records/used-ports.ts';
import { clientTraitsKind, type PortMove } from './traits.ts';

/** The unit without a name stands for the programs of a machine whose units the kernel has not named. */
export const unnamedUnit = '';

const balancer = /haproxy|nginx|envoy|traefik|caddy|varnish|apache|httpd|balancer|proxy|(?<![a-z])lb(?![a-z])/;
/** Two servers with one of these names need not have the same data or code, as two databases of one application show. */
const commonSoftware =
  /^(?:postgres|mysql|maria|redis|valkey|mongo|memcache|rabbit|beam|nginx|apache|httpd|node|python|java|gunicorn|uwsgi|php|docker|$)/;
const colour = /(?<![a-z])(?:blue|green|canary|stable)(?![a-z])/g;
/** The words by which the replicas of one service differ. */
const replicaWord = /\b(?:[a-z]|primary|secondary|master|main|replica|standby|backup|old|new|probably|in|container)\b/g;

/** The usual ports of MySQL, PostgreSQL, RabbitMQ, Redis, PgBouncer, memcached and MongoDB. */
const dataStorePorts: readonly number[] = [3_306, 5_432, 5_672, 6_379, 6_432, 11_211, 27_017];

/** A use, with what its server says about itself. */
export interface Member {
  readonly use: Use;
  /** Null for servers outside the network. */
  readonly server: NodeId | null;
  readonly served: ServedPort | undefined;
  /** True if the server's port is closed, or its machine is absent. */
  readonly isDown: boolean;
}

export class Pools {
  readonly #view: FinderView;
  /** A tag that two nodes share names neither node. */
  #nodesByTag: Map<NodeTag, FinderView['nodes'][number] | undefined> | undefined;
  readonly #byUnit = new Map<string, readonly Member[][]>();

  constructor(view: FinderView) {
    this.#view = view;
  }

  /** Returns undefined if the server of the use is no known node. */
  memberOf(use: Use): Member | undefined {
    if (use.server === null) return { use, server: null, served: undefined, isDown: false };
    const node = this.nodeOf(use.server);
    if (node === undefined) return undefined;
    const served = this.#view.record(servedPortsKind, node.id)?.ports.find(({ port }) => port === use.port);
    const isDown = served?.state === 'closed' || node.state === 'failed' || node.state === 'left';
    return { use, server: node.id, served, isDown };
  }

  nodeOf(tag: NodeTag): FinderView['nodes'][number] | undefined {
    if (this.#nodesByTag === undefined) {
      this.#nodesByTag = new Map();
      for (const node of this.#view.nodes)
        this.#nodesByTag.set(tagOf(node.id), this.#nodesByTag.has(tagOf(node.id)) ? undefined : node);
    }
    return this.#nodesByTag.get(tag);
  }

  /**
   * Returns the ports of a balancer that no edge names. A balancer exists to connect, so the unnamed connections of its
   * machine are its own: they were too short for the kernel to name their client.
   */
  namelessBalancerPorts(node: NodeId): string[] {
    if (this.#usesOf(node).some(({ units }) => units.some(isBalancer))) return [];
    const ports = this.#view.record(servedPortsKind, node)?.ports ?? [];
    return ports.filter(({ owner }) => isBalancer(owner)).map(({ port }) => String(port));
  }

  /** Returns true if a unit is a replica of the server that it uses: the same program, which serves the same port. */
  isReplica(client: NodeId, unit: string, use: Use): boolean {
    const ownerOf = (ports?: readonly ServedPort[]): string =>
      programOf(ports?.find(({ port }) => port === use.port)?.owner ?? '');
    const program = programOf(this.memberOf(use)?.served?.owner ?? '');
    const isAlike = program !== '' && program === ownerOf(this.#view.record(servedPortsKind, client)?.ports);
    return isAlike && use.server !== tagOf(client) && programOf(serviceNameOf(unit)).startsWith(program);
  }

  /**
   * Returns the units that a use belongs to. The kernel names a client only while its connection is open, so a balancer
   * that is named for some of its servers also gets the unnamed uses of their alternatives.
   */
  clientsOf(node: NodeId, use: Use): readonly string[] {
    const member = use.units.length === 0 ? this.memberOf(use) : undefined;
    if (member === undefined) return unitsOf(use);
    const balancers = this.#usesOf(node).flatMap((other) => {
      const units = other.units.filter(isBalancer);
      const server = units.length === 0 ? undefined : this.memberOf(other);
      return server !== undefined && areAlternatives(member, server, true, this.#movesOf(node)) ? units : [];
    });
    return balancers.length === 0 ? unitsOf(use) : [...new Set(balancers)];
  }

  /** Returns the servers of one unit, in pools. A server without an alternative is a pool of its own. */
  of(client: NodeId, unit: string): readonly Member[][] {
    const known = this.#byUnit.get(`${client}/${unit}`);
    if (known !== undefined) return known;
    const moves = this.#movesOf(client);
    const balances = isBalancer(unit) || (unit === unnamedUnit && this.namelessBalancerPorts(client).length > 0);
    const uses = this.#usesOf(client).filter((use) => this.clientsOf(client, use).includes(unit));
    let pools: Member[][] = [];
    for (const member of uses.flatMap((use) => this.memberOf(use) ?? [])) {
      const joined = pools.filter((pool) => pool.some((other) => areAlternatives(member, other, balances, moves)));
      pools = [...pools.filter((pool) => !joined.includes(pool)), [...joined.flat(), member]];
    }
    this.#byUnit.set(`${client}/${unit}`, pools);
    return pools;
  }

  /** Returns the servers that work in place of a failing use. The list is empty if any unit of the use has no such server. */
  substitutesFor(client: NodeId, use: Use): NodeId[] {
    const substitutes = this.clientsOf(client, use)
      .filter((unit) => !isWatcher(unit))
      .map((unit) => {
        const pool =
          this.of(client, unit).find((members) => members.some((member) => isSameUse(member.use, use))) ?? [];
        return pool.flatMap((member) => (isWorking(member) ? (member.server ?? []) : []));
      });
    return substitutes.every((servers) => servers.length > 0) ? [...new Set(substitutes.flat())] : [];
  }

  #usesOf(node: NodeId): readonly Use[] {
    return this.#view.record(dependenciesKind, node)?.uses ?? [];
  }

  #movesOf(node: NodeId): readonly PortMove[] {
    return this.#view.record(clientTraitsKind, node)?.moves ?? [];
  }
}

/** Returns true for a program that only watches its servers, so that its failures harm nobody. */
export function isWatcher(unit: string): boolean {
  return /exporter|prometheus|telegraf|collectd|netdata|zabbix|datadog|vmagent/.test(unit);
}

/** Returns true for the usual port of a data store, and for the ports of its further instances. */
export function isDataStorePort(port: number): boolean {
  return dataStorePorts.some((usual) => port >= usual && port < usual + 10);
}

function isBalancer(program: string): boolean {
  return balancer.test(program);
}

export function unitsOf({ units }: Use): readonly string[] {
  return units.length === 0 ? [unnamedUnit] : units;
}

export function isSameUse(a: Use, b: Use): boolean {
  return a.server === b.server && a.port === b.port && isFailing(a) === isFailing(b);
}

/** A client needs minutes to call an edge idle, so the edge works only while its server reports no fault either. */
export function isWorking({ use, served, isDown }: Member): boolean {
  return use.state === 'working' && !isDown && ['open', 'loopback', undefined].includes(served?.state);
}

/** Returns true for two ports that one service may have had one after the other, such as 8201 and 8202, or 8080 and 9080. */
export function areNearPorts(a: number, b: number): boolean {
  return [0, 100, 1_000, 10_000].includes(Math.abs(a - b)) || Math.abs(a - b) <= 10;
}

function areAlternatives(a: Member, b: Member, balances: boolean, moves: readonly PortMove[]): boolean {
  if (a.server === null || b.server === null) return false;
  const ownerOfA = a.served?.owner.toLowerCase() ?? '';
  const ownerOfB = b.served?.owner.toLowerCase() ?? '';
  const programOfA = programOf(ownerOfA);
  const programOfB = programOf(ownerOfB);
  const isNamedAlike = programOfA.startsWith(programOfB) || programOfB.startsWith(programOfA);
  if (a.use.port === b.use.port) {
    const hasMoved = moves.some(({ from, to }) => from === to && to === a.use.port);
    return (
      isNamedAlike && (balances || hasMoved || ![programOfA, programOfB].some((name) => commonSoftware.test(name)))
    );
  }
  const ports = [a.use.port, b.use.port];
  // A move names only its two ports, which unrelated servers on other machines may have too.
  const isMove = ({ from, to }: PortMove): boolean => from !== to && ports.includes(from) && ports.includes(to);
  if ((a.server === b.server || isNamedAlike) && moves.some(isMove)) return true;
  if (ownerOfA === ownerOfB || programOfA === '' || programOfA !== programOfB) return false;
  // Numbered instances can also hold different data, as a cache and a queue do. Only a balancer uses them as alternatives.
  return ownerOfA.replace(colour, '') === ownerOfB.replace(colour, '') || balances;
}

/** Returns the name of a port's owner without what tells its replicas apart. The name is empty if only the user is known. */
function programOf(owner: string): string {
  return decodeOwner(owner)
    .rest.replace(/[^a-z]+/g, ' ')
    .replace(colour, '')
    .replace(replicaWord, '')
    .replaceAll(' ', '');
}
