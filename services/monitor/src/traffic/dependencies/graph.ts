/** Contributes the learned edges to the graph of what needs what. */
import { groupBy } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import {
  type GraphSource,
  type Need,
  parseSubject,
  type Subject,
  type SubjectId,
  subjectId,
} from '../../core/causes/subject.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { nodeById } from '../../platform/node-by-id.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import { servedPortsKind, tagOf } from '../../records/served-ports.ts';
import { serviceReportsKind } from '../common/service-reports.ts';
import { sshPort } from './flows.ts';
import { hasPortlessService, isContainerOwner, isPortlessService, localNeedsOf } from './local-needs.ts';
import { isDataStorePort, isSameUse, isWatcher, isWorking, type Member, Pools, unitsOf, unnamedUnit } from './pools.ts';
import { dependenciesKind, isFailing, type Use } from '../../records/used-ports.ts';
import { type FailingTarget, failingTargets } from './targets.ts';
import { clientTraitsKind, namesClients } from './traits.ts';

/** The ports of NFS and SMB servers. */
const fileServerPorts: readonly number[] = [2_049, 445];

const webPorts: readonly string[] = ['80', '443'];

/** After a failover, nearly every client has moved, so a few clients are enough to show the new server. */
const maxComparedClients = 8;

type Observation = Pick<Need, 'state' | 'failingSinceMs'>;

export const dependencyGraph: GraphSource = (view) => {
  const pools = new Pools(view);
  let targets: readonly FailingTarget[] | undefined;
  let faultNeeds: ReadonlyMap<SubjectId, readonly Need[]> | undefined;
  // Drop the disproved refusals of a single client, which are only a note. The refusals of several clients alert.
  const failing = (): readonly FailingTarget[] =>
    (targets ??= failingTargets(view).filter(
      ({ failing: uses, served }) => uses.length > 1 || !uses.every((use) => isDisproved(use, served)),
    ));
  let usesByClient: ReadonlyMap<NodeId, readonly (Use & Pick<FailingTarget, 'about'>)[]> | undefined;
  let clients: ReadonlyMap<SubjectId, readonly SubjectId[]> | undefined;
  const clientsOf = (id: SubjectId): readonly SubjectId[] => (clients ??= clientsBySubject(view, pools)).get(id) ?? [];

  /** While a use fails, its client also needs the path to the server, which has a finding of its own. */
  const needsOfUse = (client: NodeId, member: Member, traits: Partial<Need>): Need[] => {
    const { server, use } = member;
    const subject = subjectId(server === null ? 'endpoint' : 'port', server ?? client, String(use.port));
    const need: Need = {
      subject,
      origin: 'learned',
      ...observationOf(view, client, member),
      // Only assume the need for a closed port, since its client may have moved to a server that is no edge yet.
      ...(member.served?.state === 'closed' && { isAssumed: true }),
      ...(wasClosedBeforeAbsence(view, member) && { isGuess: true }),
      ...traits,
    };
    if (server === null || !isFailing(use)) return [need];
    usesByClient ??= groupBy(
      failing().flatMap(({ failing: uses, about }) => uses.map((failed) => ({ ...failed, about }))),
      (failed) => failed.client,
    );
    const path = usesByClient.get(client)?.find((failed) => isSameUse(failed, use));
    return path === undefined ? [need] : [need, { ...need, subject: path.about }];
  };

  const needsOfUnit = (node: NodeId, unit: string): Need[] =>
    pools.of(node, unit).flatMap((members) => {
      const names = members.map(({ use }) => `port ${use.port} of ${use.server}`).sort();
      // A balancer keeps its connections to a data store open, so short connections to a store are from another program.
      const mayBeOfBalancer =
        pools.namelessBalancerPorts(node).length > 0 && !members.some(({ use }) => isDataStorePort(use.port));
      const shared = {
        ...(members.length > 1 && { pool: names[0] ?? '' }),
        ...(unit === unnamedUnit && namesClients(view, node) && !mayBeOfBalancer && { isGuess: true }),
      };
      return members.flatMap((member) =>
        needsOfUse(node, member, {
          ...shared,
          ...waitOf(view, node, unit, member),
          ...(member.isDown && standsIn(node, unit, member) && { state: 'idle' }),
        }),
      );
    });

  /**
   * Returns true if a unit is a replica of a data store on another machine, or serves that store's clients. Such a unit
   * works without the store, unlike a proxy.
   */
  const standsIn = (node: NodeId, unit: string, { use, server }: Member): boolean => {
    if (unit === unnamedUnit || server === null || server === node || !isDataStorePort(use.port)) return false;
    if (pools.isReplica(node, unit, use)) return true;
    const isOfUnit = (other: Member): boolean => other.server === node && other.served?.owner === serviceNameOf(unit);
    const isServer = (other: Member): boolean => other.server === server && other.use.port === use.port;
    return clientsOf(subjectId('port', server, String(use.port)))
      .slice(0, maxComparedClients)
      .map(parseSubject)
      .some((client) => pools.of(client.node, client.name).some((pool) => pool.some(isServer) && pool.some(isOfUnit)));
  };

  /** A unit that waits for a server, or whose error lines name a server, is its client even if the edge has no name yet. */
  const needsFromReport = (node: NodeId, unit: string): Need[] => {
    const { namedPorts = [], waits = [] } =
      view.record(serviceReportsKind, node)?.find((report) => report.unit === unit) ?? {};
    const ports = [...namedPorts, ...waits.map(({ port }) => port)];
    if (unit === unnamedUnit || ports.length === 0) return [];
    const uses = usesOf(view, node).filter(({ port }) => ports.includes(port));
    const isKnown = ({ port }: Use): boolean =>
      uses.some((use) => use.port === port && pools.clientsOf(node, use).includes(unit));
    const isOnlyServer = ({ port }: Use): boolean => uses.filter((use) => use.port === port).length === 1;
    return uses
      .filter((use) => !isKnown(use) && isOnlyServer(use))
      .flatMap((use) => pools.memberOf(use) ?? [])
      .flatMap((member) => needsOfUse(node, member, waitOf(view, node, unit, member)));
  };

  /** The connections of an application such as PHP are too short to be named, so it is assumed to be the unnamed client. */
  const withUnnamedUses = (node: NodeId, unit: string, needs: Need[]): Need[] => {
    if (!isPortlessService(view, node, unit)) return needs;
    return [...needs, ...assumedNeedsOf(node).filter(({ subject }) => !needs.some((need) => need.subject === subject))];
  };

  /** Returns the edges of a machine's unnamed client to members, for the service that is assumed to be that client. */
  const assumedNeedsOf = (node: NodeId): Need[] =>
    needsOfUnit(node, unnamedUnit)
      .filter(({ subject }) => parseSubject(subject).type === 'port')
      .map(({ isGuess: _, ...need }) => ({ ...need, isAssumed: true }));

  /** A web server that passes its requests to no application runs the application itself, as Apache with mod_php does. */
  const runsApplication = (node: NodeId, port: string, owner: string): boolean => {
    const mayBeOwn = (unit: string): boolean => unit === unnamedUnit || serviceNameOf(unit) === owner;
    const leadsToApplication = (use: Use): boolean =>
      use.server !== null && !isDataStorePort(use.port) && pools.clientsOf(node, use).some(mayBeOwn);
    const isWebServer = webPorts.includes(port) && owner !== '';
    return isWebServer && !hasPortlessService(view, node) && !usesOf(view, node).some(leadsToApplication);
  };

  /** The kernel does not tell which mount uses a connection, so the server of a mount is a guess if there are several. */
  const needsOfMount = (node: NodeId): Need[] => {
    const uses = usesOf(view, node).filter(({ port }) => fileServerPorts.includes(port));
    const members = uses.flatMap((use) => pools.memberOf(use) ?? []);
    return members.flatMap((member) => needsOfUse(node, member, { isGuess: uses.length > 1 }));
  };

  /** An unnamed program may be the service behind a port of its machine, unless such programs use that port. */
  const needsOfPort = (node: NodeId, name: string): Need[] => {
    const unnamed = usesOf(view, node).filter((use) => pools.clientsOf(node, use).includes(unnamedUnit));
    const isUsed = unnamed.some(({ server, port }) => server === tagOf(node) && String(port) === name);
    const owner = view.record(servedPortsKind, node)?.ports.find(({ port }) => String(port) === name)?.owner ?? '';
    if (unnamed.length === 0 || isUsed || name === String(sshPort) || isContainerOwner(owner)) return [];
    const need = { subject: subjectId('unit', node, unnamedUnit), origin: 'learned' } as const;
    if (!namesClients(view, node)) return [need];
    const assumed = runsApplication(node, name, owner) ? assumedNeedsOf(node) : [];
    if (pools.namelessBalancerPorts(node).includes(name)) return [need, ...assumed];
    // A data store is the end of a chain, and the kernel names the lasting connections of its replication.
    if (isDataStorePort(Number(name)) || isWatcher(owner)) return [];
    const unserved = unnamed.filter((use) => isFailing(use) && pools.substitutesFor(node, use).length === 0);
    const observation =
      unserved.length > 0 &&
      failureOf(
        view,
        unserved.map((use) => ({ ...use, client: node })),
      );
    return [{ ...need, ...observation, isGuess: true }, ...assumed];
  };

  const usualNeedsOf = ({ type, node, name }: Subject): Need[] => {
    if (type === 'unit')
      return withUnnamedUses(node, name, [...needsOfUnit(node, name), ...needsFromReport(node, name)]);
    if (type === 'disk' && isUnusableNetworkMount(view, node, name)) return needsOfMount(node);
    return type === 'port' ? [...needsOfPort(node, name), ...localNeedsOf(view, node, name)] : [];
  };

  return {
    clientsOf: ({ id }) => clientsOf(id),
    needsOf: (subject) => {
      faultNeeds ??= needsOfFaults(view, failing());
      return [...usualNeedsOf(subject), ...(faultNeeds.get(subject.id) ?? [])];
    },
    subjects: () =>
      view.nodes.flatMap(({ id }) => {
        const ports = usesOf(view, id).length === 0 ? [] : (view.record(servedPortsKind, id)?.ports ?? []);
        const units = usesOf(view, id).flatMap(unitsOf);
        return [
          ...units.map((unit) => subjectId('unit', id, unit)),
          ...ports.map(({ port }) => subjectId('port', id, String(port))),
        ];
      }),
  };
};

/** Returns the units that depend on each port, and the used ports of each machine. */
function clientsBySubject(view: FinderView, pools: Pools): Map<SubjectId, SubjectId[]> {
  const clients = new Map<SubjectId, SubjectId[]>();
  const add = (needed: SubjectId, client: SubjectId): void => {
    if (clients.get(needed)?.push(client) === undefined) clients.set(needed, [client]);
  };
  for (const { id } of view.nodes.filter(({ state }) => state === 'alive'))
    for (const use of usesOf(view, id)) {
      const server = use.server === null ? undefined : pools.nodeOf(use.server);
      const units = pools.clientsOf(id, use).filter((unit) => !isWatcher(unit) && !pools.isReplica(id, unit, use));
      if (server === undefined || units.length === 0) continue;
      const port = subjectId('port', server.id, String(use.port));
      if (!clients.has(port)) add(subjectId('machine', server.id), port);
      for (const unit of units) add(port, subjectId('unit', id, unit));
    }
  return clients;
}

function usesOf(view: FinderView, node: NodeId): readonly Use[] {
  return view.record(dependenciesKind, node)?.uses ?? [];
}

/** Any mount of a node whose traits are unknown may be a network mount. */
function isUnusableNetworkMount({ nodes, record }: FinderView, node: NodeId, mountpoint: string): boolean {
  if (mountpoint === '' || record(clientTraitsKind, node)?.networkMounts.includes(mountpoint) === false) return false;
  const { conditions = [] } = nodeById(nodes, node) ?? {};
  return conditions.some(({ id }) => id === `mount-unusable:mount:${mountpoint}`);
}

/** A machine that dies takes nothing from the former clients of a port that was already closed, as after a failover. */
function wasClosedBeforeAbsence({ nodes }: FinderView, { server, served, use }: Member): boolean {
  if (server === null || served?.state !== 'closed' || isFailing(use)) return false;
  const state = nodeById(nodes, server)?.state;
  return state === 'suspect' || state === 'failed';
}

/** Returns true if a client seems to be refused by an open port that has accepted the probe of the client's node. */
function isDisproved({ isRefused, isPartial }: Use, served: Member['served']): boolean {
  return isRefused && isPartial && served?.state === 'open';
}

/** Refused attempts can be invisible, so the edge to a server that is down has no state until attempts are seen to fail. */
function observationOf(view: FinderView, client: NodeId, member: Member): Observation {
  const { use, isDown } = member;
  if (isDisproved(use, member.served)) return {};
  if (isFailing(use)) return failureOf(view, [{ ...use, client }]);
  if (isWorking(member)) return { state: 'working' };
  return use.state === 'idle' && !isDown ? { state: 'idle' } : {};
}

/**
 * Returns the state of an edge on which the examination has found an unusual wait. The client reports only the port, so
 * if it has several servers with that port, the server must confirm the wait.
 */
function waitOf(view: FinderView, client: NodeId, unit: string, { use, server }: Member): Observation {
  const wait = (view.record(serviceReportsKind, client) ?? [])
    .flatMap((report) => (unit === unnamedUnit || report.unit === unit ? report.waits : []))
    .find(({ port }) => port === use.port);
  if (wait === undefined || isFailing(use)) return {};
  const isOnlyServer = usesOf(view, client).every((other) => other.port !== use.port || other.server === use.server);
  const isConfirmed =
    server !== null &&
    view.record(serviceReportsKind, server)?.some(({ holds }) => holds.some(({ port }) => port === use.port)) === true;
  return isOnlyServer || isConfirmed ? { state: 'waiting', failingSinceMs: view.localTime(client, wait.sinceMs) } : {};
}

function failureOf(view: FinderView, uses: FailingTarget['failing']): Observation {
  const failingSinceMs = uses.reduce(
    (first, use) => Math.min(first, view.localTime(use.client, use.sinceMs)),
    Infinity,
  );
  return { state: 'failing', failingSinceMs };
}

/** Returns the edges that tie each failing path to its victims and to its possible causes. */
function needsOfFaults(view: FinderView, targets: readonly FailingTarget[]): Map<SubjectId, Need[]> {
  const needs = new Map<SubjectId, Need[]>();
  const add = (from: SubjectId, need: Need): void => {
    const known = needs.get(from) ?? [];
    needs.set(from, known);
    if (known.at(-1)?.subject !== need.subject) known.push({ origin: 'learned', ...need });
  };
  for (const { server, port, failing, place, about } of targets) {
    const name = String(port);
    const path = { subject: about, ...failureOf(view, failing) };
    // An open port needs the path from its clients, so that the path also explains a failed check of that port.
    if (server !== null && place === 'port') add(about, { subject: subjectId('port', server, name) });
    // The word of a single client is a guess, so that neither a liar nor a silence on that client mutes the server's faults.
    else if (server !== null) add(subjectId('port', server, name), { ...path, isGuess: failing.length === 1 });
    // Refused attempts suggest a closed port, also before the server has published the state of that port.
    if (server !== null && place !== 'port' && failing.every(({ isRefused }) => isRefused))
      add(about, { subject: subjectId('port', server, name), isTarget: true });
    for (const { client } of failing)
      if (server === null) {
        add(subjectId('endpoint', client, name), path);
        add(about, { subject: subjectId('route', client), pool: 'routes' });
      }
      // A firewall that blocks every port also cuts the gossip, so the findings of the mesh about these machines join in.
      else if (place !== 'port') for (const link of meshSubjectsOf(client, server)) add(link, path);
  }
  return needs;
}

function meshSubjectsOf(client: NodeId, server: NodeId): SubjectId[] {
  return [
    subjectId('path', '', [client, server].sort().join(' ')),
    subjectId('path', client),
    subjectId('path', server),
  ];
}
