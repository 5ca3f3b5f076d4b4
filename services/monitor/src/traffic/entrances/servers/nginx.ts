/** Reads the sites of nginx (https://nginx.org/en/docs/http/ngx_http_core_module.html). */
import { posix } from 'node:path';
import { type AccessRule, type PathAccess, unknownRefusal } from './access.ts';
import {
  argsOf,
  backendOf,
  type ConfigurationFiles,
  type Directive,
  type Listen,
  maxNesting,
  routeOfPattern,
  type ServerConfiguration,
  type ServerRoute,
  type ServerSite,
  splitAddress,
  unquote,
} from './configuration.ts';

/** Matches a comment, a quoted text, a delimiter or a word. A word may contain a variable such as `${host}`. */
const tokenPattern = /#.*|"(?:[^"\\]|\\[^])*"|'(?:[^'\\]|\\[^])*'|[{};]|(?:\$\{\w+\}|\\.|[^\s{};])+/g;
const passes: readonly string[] = ['proxy_pass', 'fastcgi_pass', 'uwsgi_pass', 'scgi_pass'];
const loginDirectives: readonly string[] = ['satisfy', 'auth_basic', 'auth_request'];
/** Matches the variables that depend on who the client is. */
const clientVariable = /remote_addr|geoip|ssl_client/;
/** A variable that is set to itself twice would otherwise double with each line. */
const maxValueLength = 512;

/** What a block inherits from the blocks around it. */
interface Scope {
  readonly variables: ReadonlyMap<string, string>;
  readonly rules: readonly AccessRule[];
  /** True if a condition that Starling cannot evaluate turns some clients away. */
  readonly isConditional: boolean;
  /** The last values of `satisfy`, `auth_basic` and `auth_request`. */
  readonly login: Readonly<Record<string, string>>;
  /** The variables that `geo` and `map` derive from the client. */
  readonly ofClients: ReadonlySet<string>;
}

interface Location extends Scope {
  readonly modifier: string;
  readonly path: string;
  readonly block: readonly Directive[];
}

export function readNginx(mainFile: string, files: ConfigurationFiles): ServerConfiguration {
  // The blocks `stream` and `mail` have servers too, which do not speak HTTP.
  const http = blocksOf(parseNginx(mainFile, files), 'http').flat();
  const scope = scopeOf(http, {
    variables: new Map(),
    rules: [],
    isConditional: false,
    login: {},
    ofClients: clientVariablesOf(http),
  });
  const upstreams = http.flatMap(({ name, args: [group = ''], block = [] }) =>
    name === 'upstream' ? [[group, argsOf(block, 'server').map(([address = '']) => address)] as const] : [],
  );
  const sites = blocksOf(http, 'server').map((server) => siteOf(server, scopeOf(server, scope)));
  return { sites: withSharedTls(sites), upstreams: new Map(upstreams) };
}

/** Returns the directives of a configuration, with the included files in place. */
export function parseNginx(mainFile: string, files: ConfigurationFiles): Directive[] {
  const folder = posix.dirname(mainFile);
  const readFile = (path: string, depth: number): Directive[] => {
    const tokens = (files.read(path).match(tokenPattern) ?? []).filter((token) => !token.startsWith('#'));
    // Each file must close the blocks that it opens.
    const openBlocks = tokens.reduce((count, token) => count + Number(token === '{') - Number(token === '}'), 0);
    if (openBlocks !== 0) files.noteError();
    return readBlock(tokens.reverse(), depth);
  };
  /** @param tokens the remaining tokens, with the next token last */
  const readBlock = (tokens: string[], depth: number): Directive[] => {
    const directives: Directive[] = [];
    let words: string[] = [];
    files.isIncomplete ||= depth > maxNesting;
    for (let token; depth <= maxNesting && (token = tokens.pop()) !== undefined && token !== '}';) {
      if (token !== ';' && token !== '{') {
        words.push(unquote(token));
        continue;
      }
      const [name = '', ...args] = words;
      words = [];
      if (token === '{') directives.push({ name, args, block: readBlock(tokens, depth + 1) });
      else if (name !== 'include') directives.push({ name, args });
      else
        for (const path of files.expand(args[0] ?? '', folder))
          for (const included of readFile(path, depth + 1)) directives.push(included);
    }
    return directives;
  };
  return readFile(mainFile, 0);
}

/** The option `ssl` belongs to the socket, so one server that states the option gives TLS to all servers of that socket. */
function withSharedTls(sites: readonly ServerSite[]): ServerSite[] {
  const socketOf = ({ address, port }: Listen): string => `${address} ${port}`;
  const secure = new Set(sites.flatMap(({ listens }) => listens.filter(({ hasTls }) => hasTls).map(socketOf)));
  return sites.map((site) => ({
    ...site,
    listens: site.listens.map((listen) => ({ ...listen, hasTls: secure.has(socketOf(listen)) })),
  }));
}

export function blocksOf(directives: readonly Directive[], wanted: string): (readonly Directive[])[] {
  return directives.flatMap(({ name, block }) => (name === wanted && block !== undefined ? [block] : []));
}

function clientVariablesOf(http: readonly Directive[]): Set<string> {
  const names = new Set<string>();
  for (const { name, args } of http)
    if (name === 'geo' || (name === 'map' && isOfClient(args[0] ?? '', names))) names.add(args.at(-1) ?? '');
  return names;
}

function isOfClient(text: string, ofClients: ReadonlySet<string>): boolean {
  return (text.match(/\$\w+/g) ?? []).some((variable) => clientVariable.test(variable) || ofClients.has(variable));
}

/** A block inherits the rules `allow` and `deny` only if it has none of its own. */
function scopeOf(block: readonly Directive[], outer: Scope): Scope {
  const variables = new Map(outer.variables);
  for (const [name = '', value = ''] of argsOf(block, 'set')) variables.set(name.slice(1), resolved(value, variables));
  const rules = block.flatMap(({ name, args: [client = ''] }) =>
    name === 'allow' || name === 'deny' ? { isAllowed: name === 'allow', client } : [],
  );
  const refusesSome = ({ name, args, block: inner = [] }: Directive): boolean =>
    name === 'if'
      ? isOfClient(args.join(' '), outer.ofClients) && argsOf(inner, 'return').length > 0
      : name === 'ssl_verify_client' && args[0] === 'on';
  const isConditional = outer.isConditional || block.some(refusesSome);
  const login = { ...outer.login };
  for (const { name, args } of block) if (loginDirectives.includes(name)) login[name] = args[0] ?? '';
  return { variables, rules: rules.length > 0 ? rules : outer.rules, isConditional, login, ofClients: outer.ofClients };
}

/** With `satisfy any`, a login admits the clients that the addresses refuse. */
function rulesOf({ rules, isConditional, login: { satisfy, ...logins } }: Scope): readonly AccessRule[] {
  const admitsUsers = satisfy === 'any' && Object.values(logins).some((value) => value !== 'off');
  const all = admitsUsers ? [{ isAllowed: true, client: 'users' }, ...rules] : rules;
  return isConditional ? [unknownRefusal, ...all] : all;
}

function resolved(text: string, variables: Scope['variables']): string {
  return text
    .replaceAll(/\$\{?(\w+)\}?/g, (reference, name: string) => variables.get(name) ?? reference)
    .slice(0, maxValueLength);
}

function locationsOf(directives: readonly Directive[], outer: Scope): Location[] {
  return directives.flatMap(({ name, args, block = [] }) => {
    if (name !== 'location') return [];
    const [modifier = '', path = ''] = /^(=|\^~|~\*?|@)?(.*)$/s.exec(args.join(''))?.slice(1) ?? [];
    const scope = scopeOf(block, outer);
    return [{ ...scope, modifier, path, block }, ...locationsOf(block, scope)];
  });
}

function siteOf(server: readonly Directive[], scope: Scope): ServerSite {
  const hasTls = argsOf(server, 'ssl').some(([value]) => value === 'on');
  const listens = argsOf(server, 'listen');
  const locations = locationsOf(server, scope);
  const front = locations.filter(({ modifier, path }) => ['/', '=/'].includes(modifier + path));
  const redirect = front.flatMap(({ block }) => argsOf(block, 'return'))[0]?.[1];
  return {
    names: argsOf(server, 'server_name').flat().flatMap(namesOf),
    listens: (listens.length === 0 ? [['80']] : listens).flatMap((args) => listenOf(args, hasTls)),
    routes: locations.flatMap(routesOf),
    access: accessOf([{ ...scope, modifier: '', path: '/', block: [] }, ...locations]),
    frontRedirect: redirect?.replace(/^[^/]*\/\/[^/]*/, ''),
    hasFixedAnswer: argsOf(server, 'return').length > 0 || argsOf(server, 'ssl_reject_handshake').length > 0,
  };
}

/** An exact location comes before an expression, which comes before the longest prefix. */
function accessOf(locations: readonly Location[]): PathAccess[] {
  const entries = locations.flatMap(({ modifier, path: declared, ...scope }) => {
    const isPattern = modifier.startsWith('~');
    const { path, obstacle } = isPattern ? routeOfPattern(declared, '') : { path: declared, obstacle: undefined };
    if (modifier === '@' || (isPattern && (path === '/' || obstacle === 'pattern'))) return [];
    const isExact = modifier === '=' || obstacle === 'endpoint';
    const rank = isExact ? 2 : Number(isPattern);
    return { rank, entry: { path, isExact, rules: rulesOf(scope) } };
  });
  return entries.sort((a, b) => a.rank - b.rank || a.entry.path.length - b.entry.path.length).map(({ entry }) => entry);
}

/** `_` and `localhost` are the conventional names of the default site. `.example.org` also stands for `example.org`. */
function namesOf(name: string): string[] {
  if (['', '_', 'localhost'].includes(name)) return [];
  return name.startsWith('.') ? [name.slice(1).toLowerCase(), `*${name.toLowerCase()}`] : [name.toLowerCase()];
}

function listenOf([address = '', ...options]: readonly string[], hasTls: boolean): Listen | [] {
  if (address.startsWith('unix:') || options.includes('quic')) return [];
  const { host, port = 80 } = splitAddress(address);
  // Without an address, nginx listens only for IPv4.
  const own = host === '' || host === '*' ? '0.0.0.0' : host;
  return { port, address: options.includes('ipv6only=off') ? '' : own, hasTls: hasTls || options.includes('ssl') };
}

/** The front page may lead into a location with a name, or into a script, so the backend of such a location counts for `/`. */
function routesOf({ modifier, path, block, variables }: Location): ServerRoute[] {
  if (block.some(({ name }) => name === 'internal')) return [];
  return block.flatMap(({ name, args: [target = ''] }): ServerRoute | [] => {
    if (!passes.includes(name)) return [];
    const backend = backendOf(resolved(target, variables));
    // An exact location is a single endpoint, such as a webhook, and not the beginning of an application.
    if (modifier === '=' && path !== '/') return { path, backend, obstacle: 'endpoint' };
    if (modifier.startsWith('~')) return name === 'proxy_pass' ? routeOfPattern(path, backend) : { path: '/', backend };
    return { path: modifier === '@' ? '/' : path, backend };
  });
}
