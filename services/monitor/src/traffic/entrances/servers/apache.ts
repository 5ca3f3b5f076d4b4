/** Reads the sites of Apache (https://httpd.apache.org/docs/2.4/configuring.html). */
import { posix } from 'node:path';
import { apacheAccess } from './apache-access.ts';
import {
  type Alias,
  argsOf,
  backendOf,
  type ConfigurationFiles,
  type Directive,
  flatten,
  type Listen,
  maxNesting,
  routeOfPattern,
  type ServerConfiguration,
  type ServerRoute,
  type ServerSite,
  splitAddress,
  unquote,
} from './configuration.ts';

const wordPattern = /"(?:[^"\\]|\\.)*"|'[^']*'|\S+/g;
const conditions: readonly string[] = ['ifmodule', 'ifdefine', 'ifversion', 'iffile', 'ifdirective', 'ifsection'];
const backendUrl = /^(?:https?|wss?|balancer|ajp|fcgi|uwsgi|unix):/;

/** What the lines so far have set. */
interface Settings {
  root: string;
  readonly variables: Map<string, string>;
  readonly modules: Set<string>;
}

/**
 * Returns the directives of a configuration, with the included files in place. Their names are in lower case.
 * @param defines the names that the server's command line defines with `-D`; undefined if the command line is unknown
 */
export function parseApache(mainFile: string, files: ConfigurationFiles, defines?: readonly string[]): Directive[] {
  // Red Hat keeps the main file in a folder below the server's root.
  const root = posix.dirname(mainFile).replace(/\/conf$/, '');
  const settings: Settings = { root, variables: new Map(), modules: new Set() };
  const { variables } = settings;
  const readSection = (name: string, args: readonly string[], lines: string[], depth: number): Directive[] => {
    files.isIncomplete ||= name === 'macro';
    if (!conditions.includes(name)) return [{ name, args, block: readBlock(lines, depth + 1) }];
    if (holds(name, args[0] ?? '', settings, defines ?? [])) return readBlock(lines, depth + 1);
    const hasSite = skipSection(lines).some((line) => /^<virtualhost/i.test(line));
    files.isIncomplete ||= hasSite && name !== 'ifmodule' && (name !== 'ifdefine' || defines === undefined);
    return [];
  };
  const readFile = (path: string, depth: number): Directive[] => {
    const lines = files
      .read(path)
      .replaceAll(/\\\r?\n/g, '')
      .split('\n');
    return readBlock(lines.reverse(), depth);
  };
  /** @param lines the remaining lines, with the next line last */
  const readBlock = (lines: string[], depth: number): Directive[] => {
    const directives: Directive[] = [];
    const add = (more: readonly Directive[]): void => more.forEach((directive) => directives.push(directive));
    files.isIncomplete ||= depth > maxNesting;
    for (let line; depth <= maxNesting && (line = lines.pop()?.trim()) !== undefined && !line.startsWith('</');) {
      if (line === '' || line.startsWith('#')) continue;
      const isSection = line.startsWith('<');
      const text = (isSection ? line.slice(1).replace(/>$/, '') : line).replaceAll(
        /\$\{(\w+)\}/g,
        (reference, key: string) => variables.get(key) ?? reference,
      );
      const [first = '', ...args] = (text.match(wordPattern) ?? []).map(unquote);
      const name = first.toLowerCase();
      const [value = ''] = args;
      if (isSection) add(readSection(name, args, lines, depth));
      else if (name === 'include' || name === 'includeoptional')
        for (const path of files.expand(value, settings.root)) add(readFile(path, depth + 1));
      else if (name === 'serverroot') settings.root = posix.resolve(settings.root, value);
      else if (name === 'define') variables.set(value, args[1] ?? '');
      else if (name === 'loadmodule') settings.modules.add(moduleOf(value));
      else directives.push({ name, args });
    }
    return directives;
  };
  return readFile(mainFile, 0);
}

/** A module may be compiled in, so a test for a module counts as true. The ports at which the server listens decide later. */
function holds(
  condition: string,
  argument: string,
  { variables, modules }: Settings,
  defines: readonly string[],
): boolean {
  const isNegated = argument.startsWith('!');
  const value = argument.replace(/^!/, '');
  if (condition === 'ifdefine') return (variables.has(value) || defines.includes(value)) !== isNegated;
  return !isNegated || (condition === 'ifmodule' && !modules.has(moduleOf(value)));
}

/** `ssl_module` and `mod_ssl.c` name one module. */
function moduleOf(name: string): string {
  return name.replace(/^mod_|\.c$|_module$/g, '').replace(/^mpm_/, '');
}

/** Removes and returns the lines up to the end of the present section. */
function skipSection(lines: string[]): string[] {
  const skipped: string[] = [];
  for (let depth = 1, line; depth > 0 && (line = lines.pop()?.trim()) !== undefined;) {
    if (line.startsWith('<')) depth += line.startsWith('</') ? -1 : 1;
    skipped.push(line);
  }
  return skipped;
}

export function readApache(
  mainFile: string,
  files: ConfigurationFiles,
  defines?: readonly string[],
): ServerConfiguration {
  const all = parseApache(mainFile, files, defines);
  const hosts = all.filter(({ name }) => name === 'virtualhost');
  const global = all.filter(({ name }) => name !== 'virtualhost' && name !== 'macro');
  const sockets = argsOf(global, 'listen').flatMap(([declared = '']) => {
    const { host, port } = splitAddress(declared);
    // Apache's socket for all addresses of IPv6 also accepts IPv4.
    return port === undefined ? [] : { port, address: host === '::' || host === '*' ? '' : host };
  });
  const sites = hosts.map(({ args, block = [] }) => siteOf(args, block, sockets, global));
  // The main server answers at the ports that no virtual host has.
  const taken = new Set(sites.flatMap(({ listens }) => listens.map(({ port }) => port)));
  const main = siteOf(
    ['*'],
    global,
    sockets.filter(({ port }) => !taken.has(port)),
    [],
  );
  // Beside virtual hosts, the name of the main server only silences a warning at the start.
  const names = sites.length === 0 ? main.names : [];
  return { sites: [...sites, { ...main, names, aliases: [] }], aliases: main.aliases ?? [] };
}

/**
 * @param sockets what `Listen` opens, for which a star in an address of the site stands
 * @param inherited the directives of the main server
 */
function siteOf(
  addresses: readonly string[],
  block: readonly Directive[],
  sockets: readonly Omit<Listen, 'hasTls'>[],
  inherited: readonly Directive[],
): ServerSite {
  const hasTls = argsOf(block, 'sslengine').some(([value]) => value?.toLowerCase() === 'on');
  const names = [...argsOf(block, 'servername'), ...argsOf(block, 'serveralias')]
    .flat()
    .map((name) => splitAddress(name.replace(/^\w+:\/\//, '')).host.toLowerCase());
  const redirects = [...argsOf(block, 'redirectmatch'), ...argsOf(block, 'rewriterule')];
  const front = redirects.find((args) => args.some((arg) => /^\^\/?\??\$$/.test(arg)));
  const routes = routesOf(block);
  const aliases = aliasesOf(block);
  return {
    names: names.filter((name) => name !== 'localhost' && name !== '*'),
    listens: addresses.flatMap((address) => {
      const { host, port } = splitAddress(address);
      const opened = sockets.filter((socket) => socket.port === (port ?? socket.port));
      const isWildcard = ['', '*', '_default_', '0.0.0.0', '::'].includes(host);
      return (opened.length > 0 || port === undefined ? opened : [{ port, address: '' }]).map((socket) => ({
        port: socket.port,
        address: isWildcard ? socket.address : host,
        // Certbot keeps `SSLEngine` in a file of its own, which may be closed to this user.
        hasTls: hasTls || socket.port === 443,
      }));
    }),
    routes,
    access: apacheAccess([...inherited, ...block], [...aliasesOf(inherited), ...aliases], routes),
    frontRedirect: front?.find((arg) => arg.startsWith('/')),
    hasFixedAnswer: argsOf(block, 'redirect').some((args) => args.includes('/')),
    aliases,
  };
}

function aliasesOf(block: readonly Directive[]): Alias[] {
  return argsOf(block, 'alias').flatMap(([path, folder]): Alias[] => (path && folder ? [[path, folder]] : []));
}

/** Within a section `Location`, the directive `ProxyPass` has no path of its own. */
function routesOf(block: readonly Directive[]): ServerRoute[] {
  const routeOf = (isPattern: boolean, path = '', target = ''): ServerRoute[] => {
    if (!backendUrl.test(target)) return [];
    return [isPattern ? routeOfPattern(path, backendOf(target)) : { path, backend: backendOf(target) }];
  };
  const inLocations = flatten(block).flatMap(({ name, args, block: inner = [] }) =>
    (name.startsWith('location') ? [...argsOf(inner, 'proxypass'), ...argsOf(inner, 'proxypassmatch')] : []).flatMap(
      ([target]) => routeOf(name !== 'location' || args.length > 1, args.at(-1), target),
    ),
  );
  const direct = block.flatMap(({ name, args: [path, target, flags = ''] }, index): ServerRoute[] => {
    if (name === 'proxypass' || name === 'proxypassmatch') return routeOf(name !== 'proxypass', path, target);
    if (name !== 'rewriterule' || !/[[,](?:p|proxy)[,\]]/i.test(flags)) return [];
    const routes = routeOf(true, path, target);
    // A condition about files lets the front page through, unlike a condition about a header or the query.
    const { name: before, args: [tested = ''] = [] } = block[index - 1] ?? {};
    const hasCondition = before === 'rewritecond' && !/FILENAME|DOCUMENT_ROOT/.test(tested);
    return hasCondition ? routes.map((route) => ({ ...route, obstacle: 'conditions' })) : routes;
  });
  return [...direct, ...inLocations];
}
