/** Turns the configuration of a web server into entrances: one for each site and backend, named after the site. */
import { isIP } from 'node:net';
import { groupBy } from '@starling/contract';
import { canonicalIp } from '@starling/runtime';
import { isLoopback } from '../../../machine/connections.ts';
import type { UnwatchedReason, UnwatchedSite } from '../../../records/entrances/record.ts';
import { type LocalDeclaration, type LocalSites, portDeclaration, type SiteSockets } from '../containers.ts';
import { entranceNameOf, isChallenge, literalPathOf, requestHostOf, shortestPaths } from '../names.ts';
import { isUsualWebPort } from '../published-ports.ts';
import { isLocalOnly, isReserved, rulesFor } from './access.ts';
import { type Alias, type Listen, type ServerSite, splitAddress } from './configuration.ts';
import type { WebServer } from './web-servers.ts';

export interface ServerSurroundings {
  readonly machine: string;
  /** The ports at which the server listens, or should listen. The value is true for a port on the loopback address only. */
  readonly ports: ReadonlyMap<number, boolean>;
  /** The addresses of the machine, without the loopback addresses. */
  readonly ownAddresses: readonly string[];
  /** Returns the paths of the aliases that lead to applications. */
  readonly applicationsOf: (aliases: readonly Alias[]) => readonly string[];
}

export interface ServerSites extends LocalSites {
  /** The ports that need no entrance of their own, because the configuration says what visitors ask for there. */
  readonly explainedPorts: readonly number[];
  /** The ports of this machine to which each site passes its requests, as `shop.example:7080`. */
  readonly passedTo: readonly string[];
}

/** The blocks of one site, of which one often only redirects to the other. */
interface Site {
  readonly name: string;
  readonly hostName: string;
  readonly block: ServerSite;
  readonly listens: Listen[];
  readonly furtherNames: readonly string[];
}

type Skip = (name: string, reason: UnwatchedReason) => void;

export function serverSites(server: WebServer, surroundings: ServerSurroundings): ServerSites {
  const { machine, ports, ownAddresses, applicationsOf } = surroundings;
  const unwatched: UnwatchedSite[] = [];
  const skip: Skip = (name, reason) => void unwatched.push({ name, declaredBy: server.name, reason });
  const isOwn = (address: string): boolean => isLoopback(address) || ownAddresses.includes(address);
  // A request goes only to an address of this machine, whatever the configuration says.
  const isServed = ({ port, address }: Listen): boolean => ports.has(port) && (!isSpecific(address) || isOwn(address));
  const blocks = server.sites.map((block) => ({
    ...block,
    listens: block.listens.map((listen) => withPlainAddress(listen, ports)).filter(isServed),
  }));
  const specific = blocks.flatMap(({ listens }) => listens.filter(({ address }) => isSpecific(address)));
  const claims = groupBy(
    new Map(specific.map((one) => [`${one.address} ${one.port}`, one])).values(),
    ({ port }) => port,
  );
  const socketsOf = (listens: readonly Listen[], wanted: number | undefined): SiteSockets => ({
    addresses: listens.flatMap(({ port, address }) => (port === wanted ? address : [])),
    claimed: claims.get(wanted ?? 0)?.map(({ address }) => address) ?? [],
  });
  const sites = namedSites(blocks, skip);
  const namedPorts = new Set(sites.flatMap(({ listens }) => listens.map(({ port }) => port)));
  const declarations = sites.flatMap((site) =>
    declarationsOf(site, pathsOf(site.name, site.block, ownAddresses, skip), applicationsOf).map((declaration) => ({
      ...declaration,
      declaredBy: server.name,
      sockets: socketsOf(site.listens, declaration.ports.https ?? declaration.ports.http),
    })),
  );
  const defaults = new Map<number, LocalDeclaration[]>();
  for (const block of blocks.filter(({ names }) => names.length === 0))
    for (const { port, hasTls } of block.listens) {
      // A nameless site on the loopback address is a status page, or the backend of another server.
      if (ports.get(port) === true || defaults.has(port)) continue;
      const name = `${machine}:${port}`;
      const isBesideNames = namedPorts.has(port) || (sites.length > 0 && isUsualWebPort(port));
      const isWelcomePage = isBesideNames && block.routes.length === 0;
      if (isWelcomePage && block.hasFixedAnswer !== true) skip(name, 'default-site');
      const paths = isWelcomePage
        ? []
        : [...pathsOf(name, block, ownAddresses, skip), ...applicationsOf(block.aliases ?? [])];
      defaults.set(
        port,
        paths.map((path) => ({
          ...portDeclaration(machine, port, hasTls, path),
          access: block.access ?? [],
          sockets: socketsOf(block.listens, port),
        })),
      );
    }
  if (server.isIncomplete) skip(`further sites of ${server.name}`, 'unreadable');
  return {
    declarations: [...declarations, ...[...defaults.values()].flat()],
    unwatched,
    passedTo: sites.flatMap((site) => ownBackendsOf(site, server, isOwn)),
    // Caddy redirects at port 80 to all its sites without a word in its configuration.
    explainedPorts: [
      ...namedPorts,
      ...defaults.keys(),
      ...(server.name === 'caddy' && namedPorts.has(443) ? [80] : []),
    ],
  };
}

/** Joins the blocks that share a name. The block with TLS comes first, because it usually has the application. */
function namedSites(blocks: readonly ServerSite[], skip: Skip): Site[] {
  const hasTls = ({ listens }: ServerSite): number => Number(listens.some((listen) => listen.hasTls));
  const byName = new Map<string, Site>();
  const gaps = new Map<string, UnwatchedReason>();
  for (const block of [...blocks].sort((a, b) => hasTls(b) - hasTls(a))) {
    const [declared] = block.names;
    if (declared === undefined) continue;
    // A further name that is an address would be published as soon as its request fails.
    const given = block.names.filter((name) => name === declared || isIP(name.replaceAll(/[[\]]/g, '')) === 0);
    // A plain name comes before a wildcard, because visitors really ask for the plain name.
    const names = given
      .filter((name) => requestHostOf(name) !== null)
      .sort((a, b) => Number(a.startsWith('*')) - Number(b.startsWith('*')));
    const usual = block.listens.filter(({ port }) => isUsualWebPort(port));
    const [other] = [...block.listens].sort((a, b) => Number(b.hasTls) - Number(a.hasTls));
    if (other === undefined || names.length === 0) {
      gaps.set(names[0] ?? declared, names.length > 0 ? 'not-listening' : 'bad-name');
      continue;
    }
    for (const name of given) if (!names.includes(name)) gaps.set(name, 'bad-name');
    const listens = usual.length > 0 ? usual : block.listens.filter(({ port }) => port === other.port);
    const keys = names.map((name) => (usual.length > 0 ? name : `${name}:${other.port}`));
    for (const known of new Set(keys.flatMap((key) => byName.get(key) ?? []))) known.listens.push(...listens);
    const index = keys.findIndex((key) => !byName.has(key));
    const hostName = requestHostOf(names[index] ?? '');
    if (hostName === null) continue;
    const [name = '', ...furtherNames] = new Set(keys.filter((key) => !byName.has(key)));
    const site = { name, hostName, block, listens: [...listens], furtherNames };
    for (const key of keys) if (!byName.has(key)) byName.set(key, site);
  }
  for (const [name, reason] of gaps) if (!byName.has(name)) skip(entranceNameOf(name, '/'), reason);
  return [...new Set(byName.values())];
}

function declarationsOf(
  { name, hostName, block, listens, furtherNames }: Site,
  paths: readonly string[],
  applicationsOf: ServerSurroundings['applicationsOf'],
): Omit<LocalDeclaration, 'declaredBy'>[] {
  const common = {
    backend: '',
    controller: '',
    defect: '',
    ports: { http: listens.find(({ hasTls }) => !hasTls)?.port, https: listens.find(({ hasTls }) => hasTls)?.port },
    prefersTls: true,
    hostName,
    otherHostNames: block.names.filter((other) => requestHostOf(other) === other),
    access: block.access ?? [],
  };
  return [...paths, ...applicationsOf(block.aliases ?? [])].map((path) => ({
    ...common,
    name: entranceNameOf(name, path),
    path,
    ...(path === '/' && { furtherNames }),
  }));
}

/**
 * Returns the front page, and the shortest path to each backend that a visit of the front page does not reach. The owner is
 * offered these paths (vantage.ts). A backend without such a path is listed as not watched.
 */
function pathsOf(site: string, block: ServerSite, ownAddresses: readonly string[], skip: Skip): string[] {
  const { frontRedirect, access = [] } = block;
  const routes = block.routes.flatMap(({ path: declared, backend, obstacle }) => {
    const isFront = obstacle === undefined && frontRedirect?.startsWith(declared) === true;
    const literal = isFront ? '/' : literalPathOf(declared);
    const path = literal ?? '/';
    const isLocal = path !== '/' && (isReserved(access, path) || isLocalOnly(rulesFor(access, path), ownAddresses));
    const reason: UnwatchedReason | undefined = isLocal ? 'local-path' : literal === null ? 'pattern' : obstacle;
    return isChallenge(path) ? [] : { path, backend, reason };
  });
  const usable = routes.filter(({ reason }) => reason === undefined);
  const requested = new Set(usable.map(({ backend }) => backend));
  const others = routes.filter(({ backend }) => !requested.has(backend));
  const gaps = new Map<string, UnwatchedReason>();
  for (const { path, reason = 'pattern' } of shortestPaths(others, ({ backend }) => backend)) {
    const isWhole = path !== '/' && reason !== 'pattern' && reason !== 'conditions';
    gaps.set(entranceNameOf(site, path) + (isWhole ? '' : path === '/' ? '/*' : '*'), reason);
  }
  for (const [name, reason] of gaps) skip(name, reason);
  return [...new Set(['/', ...shortestPaths(usable, ({ backend }) => backend).map(({ path }) => path)])];
}

function ownBackendsOf({ name, block }: Site, { upstreams }: WebServer, isOwn: (address: string) => boolean): string[] {
  return block.routes
    .flatMap(({ path, backend, obstacle }) =>
      path === '/' && obstacle === undefined ? (upstreams?.get(backend) ?? backend) : [],
    )
    .map(splitAddress)
    .flatMap(({ host, port }) =>
      port !== undefined && (['', 'localhost'].includes(host) || isOwn(host)) ? `${name}:${port}` : [],
    );
}

/** The node resolves no host name, so a name stands for all addresses. */
function withPlainAddress(listen: Listen, ports: ServerSurroundings['ports']): Listen {
  const { address: declared, port } = listen;
  const address = isIP(declared) === 0 ? '' : canonicalIp(declared);
  const isLocal = declared === 'localhost' || (ports.get(port) === true && !isSpecific(address));
  return { ...listen, address: isLocal ? '127.0.0.1' : address };
}

function isSpecific(address: string): boolean {
  return !['', '0.0.0.0', '::'].includes(address);
}

/**
 * Leaves out the front pages that another site of the same name passes its visitors to, as the nginx of a hosting panel passes
 * `shop.example` to Apache at port 7080. The outer site already shows their faults.
 */
export function withoutInnerSites(servers: readonly ServerSites[]): ServerSites[] {
  const passedTo = new Set(servers.flatMap((server) => server.passedTo));
  return servers.map((server) => {
    const inner = new Set(server.declarations.flatMap(({ name, hostName }) => (passedTo.has(name) ? [hostName] : [])));
    // The inner server often has the site at two ports, with and without TLS.
    const isInner = ({ hostName, path, ports }: LocalDeclaration): boolean =>
      inner.has(hostName) && path === '/' && !isUsualWebPort(ports.https ?? ports.http ?? 0);
    const behind = server.declarations
      .filter(isInner)
      .map(({ name, declaredBy }) => ({ name, declaredBy, reason: 'behind-router' as const }));
    const declarations = server.declarations.filter((declaration) => !isInner(declaration));
    return { ...server, declarations, unwatched: [...server.unwatched, ...behind] };
  });
}
