/** Decides which sites a counter of a router stands for, and under which name people hear of its requests. */
import { groupBy, hostName, listOf } from '@starling/contract';
import { declarerOf } from '@starling/monitor/api';
import type { FinderView } from '../../core/findings/finder.ts';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import { withoutAddresses } from '../../platform/foreign-text.ts';
import type { ListedContainer } from '../../machine/engine-api.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import { type AgreedEntrance, agreedEntrances } from '../../records/entrances/agreed.ts';
import { counterTagOf } from '../../records/entrances/counter-tags.ts';
import { isHostName } from '../../records/entrances/declaration.ts';
import {
  type Entrance,
  type EntranceList,
  entrancesKind,
  hostScope,
  isFailing,
  maxEntranceNameBytes,
} from '../../records/entrances/record.ts';
import { hostingNodeOf } from '../checks/findings.ts';
import { innerNameOf } from '../entrances/inner-probes.ts';
import { siteOfEntrance } from '../entrances/names.ts';
import { findClosedSites, findUnprovenSites } from './closed-sites.ts';
import type { CounterLabel } from './counts.ts';
import type { Router } from './router.ts';

export interface Attribution {
  readonly name: string;
  readonly sites: readonly string[];
  /** True for the counter of a router's own failures, whose requests the counters of the sites have too. */
  readonly isOfRouter?: boolean;
}

export interface Surroundings {
  readonly view: FinderView;
  /** The scope of this node's cluster, or an empty text on a host. */
  readonly scope: string;
  readonly checks: readonly ServiceCheck[];
  /** The names of the checks that are down. */
  readonly failingChecks: readonly string[];
  readonly containers: readonly ListedContainer[];
  /** False if the owner watches only some namespaces, so that the name of an unknown backend must not be published. */
  readonly watchesAllNamespaces: boolean;
}

/** The sites that this node knows at one moment. */
export class KnownSites {
  readonly #surroundings: Surroundings;
  readonly #entrances: readonly Entrance[];
  readonly #byBackend: ReadonlyMap<string, readonly Entrance[]>;
  readonly #byCounterTag: ReadonlyMap<number, readonly { readonly name: string }[]>;
  readonly #names: ReadonlySet<string>;
  readonly #failing: ReadonlySet<string>;
  readonly #closed: ReadonlySet<string>;
  readonly #unproven: ReadonlySet<string>;
  /** The sites that the owner has left out, and in a cluster their namespaces with a hyphen at the end. */
  readonly #leftOut: readonly string[];
  readonly #checkByInnerProbe = new Map<string, string>();
  readonly #checksByRouter = new Map<Router, readonly ServiceCheck[]>();

  constructor(surroundings: Surroundings) {
    const { view, scope, checks } = surroundings;
    this.#surroundings = surroundings;
    for (const check of checks) {
      const inner = innerNameOf(check);
      if (inner !== undefined) this.#checkByInnerProbe.set(inner, check.name);
    }
    const ofCluster =
      scope === hostScope ? [] : agreedEntrances(view).shown.filter((entrance) => entrance.scope === scope);
    const listOf = (id: string): EntranceList | [] => {
      const list = view.record(entrancesKind, id);
      return list?.scope === scope ? list : [];
    };
    const lists = (scope === hostScope ? [view.asOf.node] : view.nodes.map(({ id }) => id)).flatMap(listOf);
    // The last list of an absent prober says nothing about the present.
    const presentLists =
      scope === hostScope ? lists : view.nodes.flatMap(({ id, state }) => (state === 'alive' ? listOf(id) : []));
    this.#closed = findClosedSites(presentLists);
    this.#unproven = findUnprovenSites(presentLists);
    this.#entrances =
      scope === hostScope ? (lists[0]?.entrances ?? []) : ofCluster.map(({ name, facts }) => ({ ...facts, name }));
    this.#byBackend = groupBy(this.#entrances, ({ backend }) => backend);
    this.#byCounterTag = groupBy(ofCluster.flatMap(agreedTagsOf), ({ tag }) => tag);
    this.#names = new Set([...this.#entrances, ...checks].map(({ name }) => name));
    const failing = lists.flatMap(({ entrances }) => entrances.filter(isFailing).map(({ name }) => name));
    this.#failing = new Set([...failing, ...surroundings.failingChecks]);
    this.#leftOut = lists
      .flatMap(({ notes }) => notes?.unwatched ?? [])
      .filter(({ reason }) => reason === 'switched-off' || reason === 'left-out')
      .map(({ name, declaredBy }) => (scope === hostScope ? name : `${declarerOf({ declaredBy }).namespace}-`));
  }

  has(site: string): boolean {
    return this.#names.has(site);
  }

  isFailing(site: string): boolean {
    return this.#failing.has(site);
  }

  /** Whether the owner has closed the site on purpose (closed-sites.ts). */
  isClosed(site: string): boolean {
    return this.#closed.has(site);
  }

  /** Whether the site's probe has never worked. That also holds from half an hour after the removal of the backend. */
  isUnproven(site: string): boolean {
    return this.#unproven.has(site);
  }

  /** The entrances that fail or are closed. */
  get failingOrClosed(): string[] {
    return [...this.#entrances.flatMap(({ name }) => (this.isFailing(name) ? name : [])), ...this.#closed];
  }

  /** The sites that fail, are closed, or have never worked. */
  get unserved(): ReadonlySet<string> {
    return new Set([...this.#failing, ...this.#closed, ...this.#unproven]);
  }

  get leavesSitesOut(): boolean {
    return this.#leftOut.length > 0 || !this.#surroundings.watchesAllNamespaces;
  }

  /** Whether the probe of a site of this counter gets answers, and so must show in the counter. */
  isProbed(router: Router, label: CounterLabel): boolean {
    const sites = this.#attribute(router, label)?.sites ?? [];
    return this.#entrances.some(({ name, usual }) => usual !== 'none' && sites.includes(name) && !this.isFailing(name));
  }

  /** Returns the sites whose probes get a page through a router. A router may give other answers, such as a redirect, by itself. */
  pagesAt(router: Router): string[] {
    const entrances = router.isPod
      ? this.#entrances.filter(({ controller }) => controller !== '')
      : this.#entrancesOf(router);
    return entrances.flatMap(({ name, usual }) =>
      usual === 'page' && !this.isFailing(name) ? this.#publicNameOf(name) : [],
    );
  }

  /**
   * Returns null for a counter that must be left out.
   * @param namesakes the other routers of the machine that have a counter with the same label
   */
  attribute(router: Router, label: CounterLabel, namesakes: readonly Router[] = []): Attribution | null {
    const attribution = this.#attribute(router, label, namesakes);
    if (attribution === null || this.#checkByInnerProbe.size === 0) return attribution;
    return { ...attribution, sites: [...new Set(attribution.sites.map((site) => this.#publicNameOf(site)))] };
  }

  /** The check of a public name stands for its inner probe in all messages, so the requests belong to that check too. */
  #publicNameOf(site: string): string {
    return this.#checkByInnerProbe.get(site) ?? site;
  }

  #attribute(
    router: Router,
    { hosts, backend, isOfRouter }: CounterLabel,
    namesakes: readonly Router[] = [],
  ): Attribution | null {
    // The name is part of a finding's id, which nodes of all releases compare, so its wording is fixed.
    if (isOfRouter === true) return { name: `the router ${router.name}`, sites: [], isOfRouter };
    if (backend !== undefined)
      return router.isPod ? this.#ofService(backend) : this.#ofBackend(router, backend, namesakes);
    if (router.countedName !== undefined)
      return { name: router.countedName, sites: this.has(router.countedName) ? [router.countedName] : [] };
    if (hosts !== undefined) return this.#ofHosts(router, hosts);
    const sites = [...this.#entrancesOf(router), ...this.#checksAt(router)].map(({ name }) => name);
    return sites.length > 0 ? attributionOf(sites) : { name: router.name, sites };
  }

  #entrancesOf({ name, unit, ports }: Router): Entrance[] {
    return this.#entrances.filter(({ declaredBy, port }) => [name, unit].includes(declaredBy) || ports.includes(port));
  }

  /** Returns the checks that have replaced the entrances of a router's ports. */
  #checksAt(router: Router): readonly ServiceCheck[] {
    const { checks, view } = this.#surroundings;
    const isAtRouter = (check: ServiceCheck): boolean =>
      check.target.protocol.startsWith('http') &&
      router.ports.includes(check.target.port) &&
      hostingNodeOf(check, view)?.id === view.asOf.node;
    const found = this.#checksByRouter.get(router) ?? checks.filter(isAtRouter);
    this.#checksByRouter.set(router, found);
    return found;
  }

  /** A check of the policy replaces the entrance with the same target. */
  #ofHosts(router: Router, hosts: readonly string[]): Attribution | null {
    const wanted = new Set(hosts);
    const isNameless = (entrance: Entrance): boolean => isBare(entrance) || isPublishedPort(entrance, router);
    const entrances = this.#entrancesOf(router).filter((one) => wanted.has(isNameless(one) ? '' : hostOf(one.name)));
    if (entrances.length > 0) return attributionOf(entrances.map(({ name }) => name));
    const declared = hosts.filter((host) => isHostName(host.replace(/^\*\./, '')) && withoutAddresses(host) === host);
    if (declared.length === 0 || declared.some((host) => this.#leftOut.includes(host))) return null;
    const checks = this.#surroundings.checks.filter(
      ({ target, headers }) =>
        target.protocol.startsWith('http') && wanted.has(hostName(headers?.['host']) ?? target.host),
    );
    return { name: nameOfHosts(declared), sites: checks.map(({ name }) => name) };
  }

  /** Without labels of containers, nothing says which host names lead to a backend. The backend then keeps its own name. */
  #ofBackend(router: Router, label: string, namesakes: readonly Router[]): Attribution | null {
    const container = label.endsWith('@docker')
      ? this.#surroundings.containers.find((one) => counterNamesOf(one).includes(dashed(label.toLowerCase())))
      : undefined;
    if (container !== undefined) {
      const sites = this.#byBackend.get(container.unit) ?? [];
      if (sites.length > 0) return attributionOf(sites.map(({ name }) => name));
      if (/^(?:off|false)$/i.test(container.routingLabels['starling.entrance'] ?? '')) return null;
    }
    const atPorts = this.#entrancesOf(router).filter(
      (entrance) => isBare(entrance) || isPublishedPort(entrance, router),
    );
    const sites = [...atPorts, ...this.#checksAt(router)];
    const prefix = this.#backendPrefixOf(router, namesakes);
    const service = withoutProvider(label);
    const backend = prefix === '' || label.endsWith('@docker') ? service : `${prefix}/${service}`;
    return { name: withoutAddresses(backend), sites: sites.map(({ name }) => name) };
  }

  /**
   * Counters of one name make one finding, and two routers may both have a backend `web`. Outside Compose, only such a clash
   * adds the container's name, because mutes and series use the plain name. The tasks of Swarm are replicas of one router.
   */
  #backendPrefixOf(router: Router, namesakes: readonly Router[]): string {
    const containerOf = ({ unit }: Router): ListedContainer | undefined =>
      this.#surroundings.containers.find((container) => container.unit === unit);
    const container = containerOf(router);
    if (container === undefined) return '';
    if (container.project !== '' || container.isTransient) return container.project;
    return namesakes.some((other) => (containerOf(other)?.project ?? '') === '') ? router.name : '';
  }

  /** A label is the name of a Service, or a name that the reader of a route has computed. */
  #ofService(label: string): Attribution | null {
    // No route states the entry point in a name of Traefik, or whether Envoy Gateway counts each backend of a rule.
    const statedName = label.replace(/^httproute-.*?-(?=svc-)|\/backend\/\d+$/, '');
    const sites = this.#byBackend.get(label) ?? this.#byCounterTag.get(counterTagOf(statedName));
    if (sites !== undefined) return attributionOf(sites.map((site) => site.name));
    const name = /^httproute\/([^/]+\/[^/]+)\/rule\//.exec(label)?.[1] ?? withoutProvider(label);
    // Envoy also counts the requests to its own helpers, whose names have neither a namespace nor a port.
    const isOfService = /@kubernetes|\/|_\d+$/.test(label);
    const isLeftOut = this.#leftOut.some((namespace) => dashed(name).startsWith(namespace));
    const isShown = isOfService && !isLeftOut && this.#surroundings.watchesAllNamespaces;
    return isShown ? { name: withoutAddresses(name), sites: [] } : null;
  }
}

/** Most of the probers that name counters must agree, so that one lying member cannot move a counter to another site. */
function agreedTagsOf({ name, probers }: AgreedEntrance): { name: string; tag: number }[] {
  const lists = [...probers.values()].flatMap(({ counterTags }) => (counterTags === undefined ? [] : [counterTags]));
  const isAgreed = (tag: number): boolean => 2 * lists.filter((tags) => tags.includes(tag)).length > lists.length;
  return [...new Set(lists.flat())].filter(isAgreed).map((tag) => ({ name, tag }));
}

const containerCounterNames = new WeakMap<ListedContainer, readonly string[]>();

/** Traefik names the services of a container by the container's labels, or else after the container. */
function counterNamesOf(container: ListedContainer): readonly string[] {
  const known = containerCounterNames.get(container);
  if (known !== undefined) return known;
  const labelled = Object.entries(container.routingLabels).flatMap(([key, value]) => {
    if (/^traefik\.http\.routers\.[^.]+\.service$/i.test(key)) return withoutProvider(value);
    return /^traefik\.http\.(?:routers|services)\.([^.]+)\./i.exec(key)?.[1] ?? [];
  });
  const ownName = serviceNameOf(container.unit).split('/').reverse().join('-');
  const names = [...labelled, ownName].map((name) => dashed(`${name.toLowerCase()}@docker`));
  containerCounterNames.set(container, names);
  return names;
}

function withoutProvider(name: string): string {
  return name.replace(/@.*/, '');
}

function attributionOf(names: readonly string[]): Attribution {
  const sites = [...names].sort();
  const hosts = [...new Set(sites.map((site) => site.replace(/[/@].*/, '')))];
  return { name: sites.length === 1 ? sites.join() : nameOfHosts(hosts), sites };
}

/** The name fits into the record, where a cut would leave half a host name. */
function nameOfHosts(hosts: readonly string[]): string {
  const list = listOf(hosts);
  return list.length <= maxEntranceNameBytes ? list : `${hosts[0]?.slice(0, 80)} and ${hosts.length - 1} more`;
}

/** Returns true for the entrance of a port at which no host name is known. */
function isBare(entrance: Entrance): boolean {
  return declarerOf(entrance).kind === 'port';
}

/** Returns true for the entrance at a published port of the router's own container. */
function isPublishedPort({ declaredBy, name, port }: Entrance, { unit }: Router): boolean {
  return declaredBy === unit && siteOfEntrance(name).endsWith(`:${port}`);
}

function hostOf(site: string): string {
  return site.replace(/[/:@].*/, '');
}

function dashed(name: string): string {
  return name.replaceAll(/[^a-zA-Z0-9]+/g, '-');
}
