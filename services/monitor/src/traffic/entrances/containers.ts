/** Reads entrances from the published ports of containers, and from the labels that Traefik and Caddy route by. */
import { type Declaration, entranceLabel } from '../../records/entrances/declaration.ts';
import type { UnwatchedReason, UnwatchedSite } from '../../records/entrances/record.ts';
import type { ListedContainer } from '../../machine/engine-api.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import { choiceOf, entranceNameOf, requestHostOf, requestPathOf, shortestPaths } from './names.ts';
import type { WebPort } from './published-ports.ts';
import { admitOnly, type PathAccess, unknownRefusal } from './servers/access.ts';
import { alternativesOf } from './traefik-rule.ts';

/** Where a site of a web server listens. */
export interface SiteSockets {
  /** Specific addresses, `0.0.0.0`, `::`, or an empty text for all addresses of both families. */
  readonly addresses: readonly string[];
  /** The addresses that other sites have for themselves at that port, so that no request there reaches this site. */
  readonly claimed: readonly string[];
}

/** An entrance of this machine, before vantage.ts has chosen its addresses. */
export interface LocalDeclaration extends Omit<Declaration, 'addresses'>, Partial<Pick<Declaration, 'addresses'>> {
  readonly access?: readonly PathAccess[];
  readonly sockets?: SiteSockets;
  /** The other names of the site. Only the front page has this field. */
  readonly furtherNames?: readonly string[];
}

export interface LocalSites {
  readonly declarations: readonly LocalDeclaration[];
  readonly unwatched: readonly UnwatchedSite[];
}

export interface WebContainer extends Pick<ListedContainer, 'unit' | 'routingLabels' | 'startsOnDemand'> {
  readonly webPorts: readonly WebPort[];
}

interface LabelledSite {
  /** Empty if the router sends all host names to the container. */
  readonly host: string;
  /** Null if the label is not understood. */
  readonly path: string | null;
  readonly scheme?: 'http' | 'https' | undefined;
  /** Tells the backends of one container apart. */
  readonly service: string;
  readonly middlewares?: readonly string[];
}

export function portDeclaration(site: string, port: number, hasTls: boolean, path = '/'): LocalDeclaration {
  return {
    name: entranceNameOf(`${site}:${port}`, path),
    declaredBy: `port ${port}`,
    backend: '',
    controller: '',
    defect: '',
    ports: hasTls ? { https: port } : { http: port },
    hostName: null,
    path,
  };
}

/** Returns the clients that each allow-list of Traefik admits. A router may use the middleware of any container. */
export function allowListsOf(containers: readonly Pick<WebContainer, 'routingLabels'>[]): Map<string, string[]> {
  const labels = containers.flatMap(({ routingLabels }) => Object.entries(routingLabels));
  return new Map(
    labels.flatMap(([key, value]) => {
      const name = /^traefik\.http\.middlewares\.([^.]+)\./.exec(key)?.[1];
      return name === undefined ? [] : [[name, value.split(',').map((client) => client.trim())]];
    }),
  );
}

/** @param routerPorts the ports of the machine at which a router that reads the labels listens */
export function containerSites(
  container: WebContainer,
  routerPorts: Declaration['ports'],
  allowLists: ReadonlyMap<string, readonly string[]> = new Map(),
): LocalSites {
  const { unit, webPorts, routingLabels, startsOnDemand } = container;
  const service = serviceNameOf(unit).replace('/', '-');
  const choice = choiceOf(routingLabels[entranceLabel]);
  const isChosen = choice.path !== undefined;
  const obstacle = choice.reason ?? (startsOnDemand ? 'sleeping' : undefined);
  const unwatched: UnwatchedSite[] = [];
  const skip = (name: string, reason: UnwatchedReason): [] => {
    unwatched.push({ name, declaredBy: unit, reason });
    return [];
  };
  const published = webPorts.flatMap(({ port, hasTls, address }): LocalDeclaration | [] => {
    const declaration = portDeclaration(service, port, hasTls, choice.path);
    if (obstacle !== undefined) return skip(declaration.name, obstacle);
    // Another program or container may have the same port at another address of the machine.
    return { ...declaration, declaredBy: unit, isChosen, ...(address !== null && { addresses: [address] }) };
  });
  const sites = [...traefikSites(routingLabels), ...caddySites(routingLabels)];
  const keyOf = (site: LabelledSite): string => `${site.host} ${choice.path === undefined ? site.service : ''}`;
  const understood = sites.flatMap((site) => (site.path === null ? [] : { ...site, path: choice.path ?? site.path }));
  const requested = new Set(understood.map(keyOf));
  for (const site of sites) if (!requested.has(keyOf(site))) skip(site.host || service, obstacle ?? 'conditions');
  const routed = shortestPaths(understood, keyOf).flatMap((site): LocalDeclaration | [] => {
    const { host, path, scheme, middlewares = [] } = site;
    const name = entranceNameOf(host || service, path);
    const hostName = requestHostOf(host);
    const ports = scheme === undefined ? routerPorts : { [scheme]: routerPorts[scheme] };
    if (obstacle !== undefined) return skip(name, obstacle);
    if (host !== '' && hostName === null) return skip(name, 'bad-name');
    if ((ports.http ?? ports.https) === undefined) return skip(name, 'no-router');
    const clients = middlewares.map((middleware) => allowLists.get(middleware)).find(Boolean);
    // The engine may hide the address of a client from the router, so no address is certain to be admitted.
    const access = clients && { access: [{ path: '/', rules: [unknownRefusal, ...admitOnly(clients)] }] };
    const origin = { declaredBy: unit, backend: unit, controller: '', defect: '' };
    return { name, ...origin, ports, hostName, path, isChosen, ...access };
  });
  return { declarations: [...published, ...routed], unwatched };
}

/** The keys of the labels are in lower case, because Traefik ignores their case. */
function traefikSites(labels: WebContainer['routingLabels']): LabelledSite[] {
  if (labels['traefik.enable']?.toLowerCase() === 'false') return [];
  return Object.entries(labels).flatMap(([key, rule]) => {
    const router = /^(traefik\.http\.routers\.[^.]+)\.rule$/.exec(key)?.[1];
    if (router === undefined) return [];
    const hasTls = Object.entries(labels).some(
      ([other, value]) => other.startsWith(`${router}.tls`) && value.toLowerCase() !== 'false',
    );
    // Without a label for TLS, the router's entry point may still have TLS, and the plain port then redirects.
    const isSecure = hasTls || /^(?:websecure|https)$/.test(labels[`${router}.entrypoints`] ?? '');
    const common = {
      scheme: isSecure ? 'https' : undefined,
      service: labels[`${router}.service`] ?? '',
      middlewares:
        labels[`${router}.middlewares`]
          ?.toLowerCase()
          .replaceAll(/@docker|\s/g, '')
          .split(',') ?? [],
    } as const;
    return (alternativesOf(rule) ?? [{ host: '', path: null }]).map((alternative) => ({ ...alternative, ...common }));
  });
}

/** Reads the site addresses of caddy-docker-proxy. Caddy serves a name with TLS unless it begins with `http://`. */
function caddySites(labels: WebContainer['routingLabels']): LabelledSite[] {
  return Object.entries(labels).flatMap(([key, value]) =>
    (/^caddy(?:_\d+)?$/.test(key) ? value.split(/[\s,]+/) : []).flatMap((address): LabelledSite | [] => {
      // A label can also hold the global options or a snippet, which are no site.
      if (address === '' || address.startsWith('(')) return [];
      const [, scheme, host = '', port, path = '/'] =
        /^(?:(https?):\/\/)?([^:/]*)(?::(\d+))?(\/.*)?$/.exec(address) ?? [];
      return {
        host: host.toLowerCase(),
        path: host !== '' && ['80', '443'].includes(port ?? '80') ? requestPathOf(path) : null,
        scheme: scheme === 'http' || port === '80' ? 'http' : 'https',
        service: key,
      };
    }),
  );
}
