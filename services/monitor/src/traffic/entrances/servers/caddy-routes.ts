/** Follows the matchers of a site of Caddy to its backends and access rules (https://caddyserver.com/docs/caddyfile/matchers). */
import { type AccessRule, admitOnly, type PathAccess, refuse, unknownRefusal } from './access.ts';
import { backendOf, type Directive, flatten, type ServerRoute, type ServerSite } from './configuration.ts';

type Handling = Required<Pick<ServerSite, 'routes' | 'access'>>;
/** The kind of a test and its values, such as `path /api/*` or `not remote_ip 10.0.0.0/8`. */
type Condition = readonly string[];

/** What the matchers around a directive demand. */
interface Place extends Omit<ServerRoute, 'backend'> {
  /** The host names, joined by spaces. Empty for all names of the site. */
  readonly hosts: string;
  /** The clients that get as far as the directive. */
  readonly rules: readonly AccessRule[];
}

const groups: readonly string[] = ['handle', 'handle_path', 'route'];
const proxies: readonly string[] = ['reverse_proxy', 'php_fastcgi'];
const privateRanges = ['192.168.0.0/16', '172.16.0.0/12', '10.0.0.0/8', '127.0.0.1/8', 'fd00::/8', '::1'];

/**
 * Returns how a site block handles all its names, and how it handles the names of each host matcher. A block with a wildcard
 * certificate tells its sites apart by such matchers, as in `@wiki host wiki.example.org`.
 */
export function handlingOf(block: readonly Directive[]): {
  common: Handling;
  hosts: (Handling & { names: string[] })[];
} {
  const matchers = new Map(
    flatten(block).flatMap((one) => (one.name.startsWith('@') ? [[one.name, conditionsOf(one)]] : [])),
  );
  const routes: (ServerRoute & Pick<Place, 'hosts'>)[] = [];
  const access: (PathAccess & Pick<Place, 'hosts'>)[] = [];
  const walk = (directives: readonly Directive[], outer: Place): void => {
    for (const directive of directives) {
      const { name, args, block: inner = [] } = directive;
      const [given = ''] = args;
      const conditions = given.startsWith('/') ? [['path', given]] : (matchers.get(given) ?? []);
      const place = narrowed(outer, conditions);
      if (isRefusal(directive)) access.push(...refusalsOf(place, conditions));
      else if (groups.includes(name)) walk(inner, place);
      if (!proxies.includes(name)) continue;
      const { hosts, rules, ...route } = place;
      const target = args[/^[@/*]/.test(given) ? 1 : 0] ?? inner.find((option) => option.name === 'to')?.args[0] ?? '';
      routes.push({ ...route, hosts, backend: backendOf(target) });
      // Another handler may serve the front page to the other clients.
      if (rules.length > 0)
        access.push({ hosts, path: route.path, rules: route.path === '/' ? [unknownRefusal] : rules });
    }
  };
  walk(block, { path: '/', hosts: '', rules: [] });
  const handlingFor = (wanted: string): Handling => ({
    routes: routes.flatMap(({ hosts, ...route }) => (hosts === wanted ? route : [])),
    access: access
      .flatMap(({ hosts, ...entry }) => (hosts === wanted || hosts === '' ? entry : []))
      .sort((a, b) => a.path.length - b.path.length),
  });
  const named = new Set([...matchers.values()].map(hostsOf).filter((hosts) => hosts !== ''));
  return {
    common: handlingFor(''),
    hosts: [...named].map((hosts) => ({ ...handlingFor(hosts), names: hosts.split(' ') })),
  };
}

/** A named matcher has one condition on its line, or a block of conditions. `not` may stand before either form. */
function conditionsOf({ args, block }: Pick<Directive, 'args' | 'block'>): Condition[] {
  if (block === undefined) return [args];
  return block.flatMap((line) => conditionsOf({ ...line, args: [...args, line.name, ...line.args] }));
}

function valuesOf(conditions: readonly Condition[], wanted: string): string[] {
  return conditions.flatMap(([kind, ...values]) => (kind === wanted ? values : []));
}

function hostsOf(conditions: readonly Condition[]): string {
  return valuesOf(conditions, 'host').join(' ').toLowerCase();
}

/** Returns the addresses that a condition tests, or undefined if the condition is about something else. */
function clientsOf(condition: Condition): string[] | undefined {
  const [kind, ...values] = condition[0] === 'not' ? condition.slice(1) : condition;
  if (kind !== 'remote_ip' && kind !== 'client_ip') return undefined;
  return values.flatMap((value) => (value === 'private_ranges' ? privateRanges : value === 'forwarded' ? [] : value));
}

function narrowed(outer: Place, conditions: readonly Condition[]): Place {
  const paths = valuesOf(conditions, 'path');
  const prefix = paths.find((path) => path === '/' || /^\/.*\*$/.test(path));
  const ofClients = conditions.find(clientsOf);
  const clients = (ofClients && clientsOf(ofClients)) ?? [];
  const isPlain = conditions.every((one) => one[0] === 'path' || one[0] === 'host' || one === ofClients);
  const declared = prefix ?? paths.find((path) => path.startsWith('/'));
  // A path without a star is a single endpoint, such as a webhook, and not the beginning of an application.
  const ofPath =
    paths.length === 0 || prefix !== undefined ? undefined : declared === undefined ? 'pattern' : 'endpoint';
  const obstacle = outer.obstacle ?? (isPlain ? ofPath : 'conditions');
  return {
    path: outer.path === '/' ? (declared?.replace(/\*$/, '') ?? '/') : outer.path,
    ...(obstacle !== undefined && { obstacle }),
    hosts: hostsOf(conditions) || outer.hosts,
    rules: ofClients === undefined ? outer.rules : ofClients[0] === 'not' ? refuse(clients) : admitOnly(clients),
  };
}

function isRefusal({ name, args, block = [] }: Directive): boolean {
  if (groups.includes(name))
    return block.length > 0 && block.every((one) => isRefusal(one) && !/^[@/]/.test(one.args[0] ?? ''));
  return name === 'abort' || name === 'error' || (name === 'respond' && args.some((word) => /^4\d\d$/.test(word)));
}

/** Returns the access rules of a directive that turns away the requests that it matches. */
function refusalsOf(place: Place, conditions: readonly Condition[]): (PathAccess & Pick<Place, 'hosts'>)[] {
  const ofClients = conditions.find(clientsOf);
  if (ofClients === undefined) return [];
  const clients = clientsOf(ofClients) ?? [];
  const certain = ofClients[0] === 'not' ? admitOnly(clients) : refuse(clients);
  const rules = place.obstacle === 'conditions' || place.obstacle === 'pattern' ? [unknownRefusal] : certain;
  const paths = valuesOf(conditions, 'path').flatMap((path) => (path.startsWith('/') ? path.replace(/\*$/, '') : []));
  return (paths.length > 1 ? paths : [place.path]).map((path) => ({ hosts: place.hosts, path, rules }));
}
