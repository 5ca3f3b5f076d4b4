/** Turns the routes of a cluster into entrances, and says why a declared site gets none. */
import { groupBy } from '@starling/contract';
import { declarerOf } from '@starling/monitor/api';
import { counterTagOf, maxCounterTags } from '../../records/entrances/counter-tags.ts';
import { type Declaration, type DeclaredSites, wakesBackend } from '../../records/entrances/declaration.ts';
import { maxClusterEntrances, type UnwatchedReason, type UnwatchedSite } from '../../records/entrances/record.ts';
import type { RoutedService, RouteRule, RouteSnapshot } from '../../platform/kubernetes/routes.ts';
import { Backends } from './backends.ts';
import { claimsOf } from './claims.ts';
import { addressOf, Controllers, namespaceOf, parentKeyOf, selectsPods } from './controllers.ts';
import { choiceOf, entranceNameOf, isChallenge, requestHostOf, shortestPaths, withFrontPages } from './names.ts';
import { type Claim, pathOf, RouteTable } from './route-table.ts';
import { skippedRouters, unreadKindGaps } from './skipped-routers.ts';

/** One namespace must not use up the entrances of the cluster. */
const maxEntrancesOfNamespace = 2_500;

/** A claim with the path that nodes would request for it. */
interface Candidate extends Claim {
  readonly path: string;
  readonly isChosen: boolean;
}

/** A candidate that stands for all rules which lead from its host to its backend. */
interface ChosenCandidate extends Candidate {
  readonly rules: readonly RouteRule[];
}

/**
 * @param backends the state of the backends that persists from one snapshot of the cluster to the next
 * @param blocked the Services of the controllers that this machine cannot reach (controller-paths.ts)
 */
export function sitesIn(
  snapshot: RouteSnapshot,
  isSelected: (namespace: string) => boolean,
  backends = new Backends(),
  blocked: readonly string[] = [],
): DeclaredSites {
  backends.update(snapshot);
  const controllers = new Controllers(snapshot);
  const { claims, cutRoutes } = claimsOf(snapshot.routes, controllers);
  const table = new RouteTable(claims.filter(({ route }) => route.isAccepted !== false));
  const watched = claims.filter(({ namespace, rule }) => isSelected(namespace) && !isChallenge(rule.path));
  const { candidates, unwatched } = choosePaths(watched, table, backends);
  const byName = new Map<string, Declaration>();
  const counts = new Map<string, number>();
  const requested: (readonly [Claim, Declaration])[] = [];
  for (const candidate of candidates) {
    const { namespace } = candidate;
    const count = counts.get(namespace) ?? 0;
    const isFull = byName.size >= maxClusterEntrances || count >= maxEntrancesOfNamespace;
    const isBlocked = blocked.includes(candidate.controller?.service.name ?? '');
    const declaration = isFull ? 'limit' : declarationOf(candidate, table, backends, isBlocked);
    if (typeof declaration === 'string') {
      if (candidate.label === undefined || isFull)
        unwatched.push(unwatchedSiteOf(candidate, candidate.path, declaration));
      continue;
    }
    const name = freeNameOf(candidate, declaration, byName.get(declaration.name));
    if (byName.has(name)) continue;
    counts.set(namespace, count + 1);
    byName.set(name, { ...declaration, name, counterTags: counterTagsOf(candidate, backends) });
    if (declaration.isIdle === true)
      unwatched.push({ name, declaredBy: declaration.declaredBy, reason: 'scaled-to-zero' });
    else if (!isBlocked) requested.push([candidate, { ...declaration, name }]);
  }
  for (const { kind, name } of cutRoutes)
    if (isSelected(namespaceOf(name)))
      unwatched.push({ name: 'further rules', declaredBy: `${kind} ${name}`, reason: 'limit' });
  const services = [...claims.flatMap(({ controller }) => controller?.service ?? []), ...controllers.installed()];
  return {
    declarations: withFrontPages([...byName.values()]),
    unwatched: [...unreadKindGaps(snapshot), ...unwatched, ...skippedRouters(requested)],
    controllers: backends.controllerNames(services),
  };
}

/** During a migration, two controllers serve one host and path. The younger object gets the longer name. */
function freeNameOf({ namespace, controller }: Claim, { name }: Declaration, rival: Declaration | undefined): string {
  if (rival === undefined) return name;
  const isOfRival = declarerOf(rival).namespace === namespace;
  const label = isOfRival ? (controller?.service.name.replace(/.*\//, '') ?? 'direct') : namespace;
  return entranceNameOf(`${name}@${label}`, '/');
}

/**
 * Keeps the entrances of an HTTPRoute that a Gateway has accepted before, and accepts no longer. Such an entrance gets no
 * request. Its owner may have deleted the Gateway on purpose, so its defect is a warning.
 */
export function withRejectedRoutes(
  sites: DeclaredSites,
  earlier: DeclaredSites | null,
  { routes }: Pick<RouteSnapshot, 'routes'>,
): DeclaredSites {
  // A route without rules has left its Gateway by itself.
  const byObject = new Map(
    routes.filter(({ rules }) => rules.length > 0).map((one) => [`${one.kind} ${one.name}`, one]),
  );
  const isRejected = ({ declaredBy, parent }: Declaration): boolean => {
    const { isAccepted, rejectingParents = [] } = byObject.get(declaredBy) ?? {};
    return isAccepted === false || rejectingParents.some((rejecting) => parentKeyOf(rejecting) === parent);
  };
  const before = earlier?.declarations ?? [];
  const rejected = before.filter(isRejected);
  // The entrance at a second Gateway must not move up to the name of the rejected entrance at the first Gateway.
  const affected = new Set(rejected.map(({ declaredBy }) => declaredBy));
  const keptNames = new Map(
    before.filter(({ declaredBy }) => affected.has(declaredBy)).map((one) => [wayOf(one), one.name]),
  );
  const declarations = sites.declarations.map((one) =>
    affected.has(one.declaredBy) ? { ...one, name: keptNames.get(wayOf(one)) ?? one.name } : one,
  );
  const names = new Set(declarations.map(({ name }) => name));
  const lost = rejected
    .filter(({ name }) => !names.has(name))
    .map((declaration) => ({
      ...declaration,
      controller: '',
      addresses: [],
      defect: 'is no longer accepted by a Gateway',
      isBackendRemoved: true,
    }));
  return { ...sites, declarations: [...declarations, ...lost] };
}

/** Identifies an entrance of an HTTPRoute without its name. */
function wayOf({ declaredBy, parent, ports, hostName, path }: Declaration): string {
  return [declaredBy, parent, ports.http, ports.https, hostName, path].join(' ');
}

/** Gives each backend of a host one path: the path that its owner has chosen, or else the shortest path. */
function choosePaths(
  claims: readonly Claim[],
  table: RouteTable,
  backends: Backends,
): { readonly candidates: readonly ChosenCandidate[]; readonly unwatched: UnwatchedSite[] } {
  const usable: Candidate[] = [];
  const skipped: (readonly [Claim, UnwatchedReason])[] = [];
  for (const claim of claims) {
    const result = candidateOf(claim, table, backends);
    if (typeof result === 'string') skipped.push([claim, result]);
    else usable.push(result);
  }
  const keyOf = (claim: Claim): string =>
    [
      siteOf(claim),
      claim.namespace,
      claim.controller?.service.name,
      claim.controller?.listener,
      claim.isFurther,
      claim.rule.service,
      backends.portOf(claim.rule)?.port ?? claim.rule.port,
    ].join(' ');
  const chosenKeys = new Set(usable.filter(({ isChosen }) => isChosen).map(keyOf));
  const candidates = shortestPaths(
    usable.filter((candidate) => candidate.isChosen || !chosenKeys.has(keyOf(candidate))),
    (candidate) => `${keyOf(candidate)} ${candidate.isChosen ? candidate.path : ''}`,
  );
  // A rule leaves no gap if another path leads to its backend.
  const requested = new Set(candidates.map(keyOf));
  const gaps = skipped.filter(
    ([{ rule, isFurther, label }, reason]) =>
      label === undefined && (reason !== 'shadowed' || (rule.match !== 'default' && !isFurther)),
  );
  const unwatched = [...groupBy(gaps, ([claim]) => keyOf(claim))].flatMap(([key, [[claim, reason]]]) =>
    requested.has(key) ? [] : unwatchedSiteOf(claim, claim.rule.path, reason),
  );
  const claimsByKey = groupBy(claims, keyOf);
  const rulesOf = (candidate: Candidate): RouteRule[] =>
    claimsByKey.get(keyOf(candidate))?.map(({ rule }) => rule) ?? [];
  return { candidates: candidates.map((candidate) => ({ ...candidate, rules: rulesOf(candidate) })), unwatched };
}

/** Contour names its counter after the number of the Service's port, which a rule may not state. */
function counterTagsOf({ rule, rules }: ChosenCandidate, backends: Backends): number[] {
  const ofContour = `${rule.service}_${backends.portOf(rule)?.port ?? rule.port}`;
  const names = new Set([ofContour, ...rules.flatMap(({ counterNames = [] }) => counterNames)]);
  return [...names].slice(0, maxCounterTags).map(counterTagOf);
}

function candidateOf(claim: Claim, table: RouteTable, backends: Backends): Candidate | UnwatchedReason {
  const { route, rule } = claim;
  const obstacle = obstacleOf(claim, backends);
  if (obstacle !== undefined) return obstacle;
  const chosenPath = choiceOf(route.choice).path;
  const path = chosenPath ?? pathOf(rule);
  if (path === null) return rule.match === 'conditional' ? 'conditions' : 'pattern';
  const serving = table.servingClaim(claim, path);
  if (chosenPath === undefined)
    return serving === claim ? { ...claim, path, isChosen: route.choice !== undefined } : 'shadowed';
  if (serving === claim) return { ...claim, path, isChosen: true };
  if (serving?.route === route) return 'other-choice';
  // Nobody has evaluated a pattern, so its owner's word counts unless another rule has the path.
  const mayMatchPattern = rule.match === 'pattern' && pathOf(rule) === null && table.mayMatch(claim, path);
  const isShadowed = serving !== undefined && (pathOf(serving.rule)?.length ?? 0) > 1;
  return mayMatchPattern && !isShadowed ? { ...claim, path, isChosen: true } : 'bad-choice';
}

/** Returns why a rule must get no request, whatever the path. */
function obstacleOf({ route, rule, host }: Claim, backends: Backends): UnwatchedReason | undefined {
  const service = backends.service(rule.service);
  const { reason } = choiceOf(route.choice);
  if (reason !== undefined) return reason;
  if (route.isAccepted === false) return 'not-accepted';
  if (wakesBackend(route.middlewares ?? '') || wakesBackend(rule.service)) return 'sleeping';
  // The controller would pass the request on to an address outside the cluster.
  if (rule.service === '' || (service !== undefined && !selectsPods(service))) return 'outside';
  return host !== '' && requestHostOf(host) === null ? 'bad-name' : undefined;
}

function declarationOf(
  candidate: Candidate,
  table: RouteTable,
  backends: Backends,
  isBlocked: boolean,
): Declaration | UnwatchedReason {
  const { route, rule, namespace, host, path, controller, isChosen } = candidate;
  const backend = backends.service(rule.service);
  const port = backends.portOf(rule);
  const hostName = host === '' ? null : requestHostOf(host);
  const common = {
    name: nameOf(candidate, path),
    declaredBy: `${route.kind} ${route.name}`,
    backend: rule.service,
    workloads: backends.wantedWorkloads(rule.service),
    defect: defectOf(rule, backend, port !== undefined),
    isChosen,
    isIdle: backends.isScaledToZero(rule.service),
    isBackendRemoved: backends.isRemoved(rule.service),
    hostName,
    path,
  };
  // A tenant must not make nodes request another team's site, so a path that other namespaces claim too skips the controller.
  if (controller !== null && !isBlocked && !table.isShared(namespace, hostName ?? '', path))
    return {
      ...common,
      controller: controller.service.name,
      addresses: [addressOf(controller.service)],
      ports: controller.ports,
      parent: controller.parent,
      mayFollow: (target): boolean => {
        const serving = table.servingClaim(candidate, target) ?? candidate;
        return !table.isShared(namespace, hostName ?? '', target) && obstacleOf(serving, backends) === undefined;
      },
    };
  if (controller !== null && candidate.isFurther) return 'shadowed';
  // Only a controller knows whether a route may use the Service of another namespace.
  if (namespaceOf(rule.service) !== namespace) return 'foreign-service';
  const hasTls = port?.port === 443 || port?.name.startsWith('https') === true;
  const addresses = backend === undefined || port === undefined ? [] : [addressOf(backend)];
  const ports = hasTls ? { https: port?.port } : { http: port?.port };
  return {
    ...common,
    controller: '',
    addresses,
    ports,
    isBypass: true,
    ...(controller !== null && { skipsController: true }),
  };
}

/** A rule without a host name is named after its object, such as `front.shop`. */
function siteOf({ host, route }: Claim): string {
  return host || route.name.split('/').reverse().join('.');
}

function nameOf(claim: Claim, path: string): string {
  const name = entranceNameOf(siteOf(claim), path);
  return claim.label === undefined ? name : entranceNameOf(`${name}@${claim.label}`, '/');
}

function unwatchedSiteOf(claim: Claim, path: string, reason: UnwatchedReason): UnwatchedSite {
  return { name: nameOf(claim, path), declaredBy: `${claim.route.kind} ${claim.route.name}`, reason };
}

function defectOf({ service, port }: RouteRule, backend: RoutedService | undefined, hasPort: boolean): string {
  if (backend === undefined) return `leads to the Service ${service}, which does not exist`;
  return hasPort ? '' : `leads to port ${port}, which the Service ${service} does not have`;
}
