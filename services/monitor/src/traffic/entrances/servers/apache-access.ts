/** Reads whom a site of Apache admits (https://httpd.apache.org/docs/2.4/howto/access.html). */
import { requestPathOf, splitPattern } from '../names.ts';
import { type AccessRule, admitOnly, admitsEverybody, type PathAccess, refuse, unknownRefusal } from './access.ts';
import { type Alias, argsOf, type Directive, type ServerRoute } from './configuration.ts';

/**
 * Apache applies the sections for folders to the paths that it serves from files, the sections `Proxy` to the paths that it
 * passes on, and the sections `Location` last.
 * @param directives the directives of the main server, and then the directives of the site
 */
export function apacheAccess(
  directives: readonly Directive[],
  aliases: readonly Alias[],
  routes: readonly ServerRoute[],
): PathAccess[] {
  const sections = directives.flatMap(({ name, args, block }) => {
    const rules = block && rulesOf(forGet(block));
    return rules === undefined ? [] : { name, isPattern: name.endsWith('match') || args[0] === '~', args, rules };
  });
  const folders = sections
    .flatMap(({ name, args: [folder = ''], rules }) =>
      name === 'directory' ? { folder: withSlash(folder), rules } : [],
    )
    .sort((a, b) => a.folder.length - b.folder.length);
  const ofFolder = ([path, served]: Alias): PathAccess => ({
    path,
    rules: folders.filter(({ folder }) => withSlash(served).startsWith(folder)).at(-1)?.rules ?? [],
  });
  const proxies = sections.filter(({ name }) => name === 'proxy');
  const ofRoute = ({ path, backend }: ServerRoute): PathAccess => ({
    path,
    rules: proxies.filter(({ args: [url = ''] }) => url === '*' || url.includes(backend)).at(-1)?.rules ?? [],
  });
  const locations = sections.flatMap(({ name, isPattern, args, rules }): PathAccess | PathAccess[] => {
    if (!name.startsWith('location')) return [];
    const declared = args.at(-1) ?? '';
    const path = isPattern || /[*?[]/.test(declared) ? requestPathOf(declared) : declared;
    if (path !== null) return { path, rules, isExact: isPattern && /[\w/]\$$/.test(declared) };
    // A pattern that is not understood may close a path, but never opens one.
    const covered = admitsEverybody(rules) ? [] : routes.filter((route) => mayMatch(declared, route.path));
    return covered.map((route) => ({ path: route.path, rules }));
  });
  const root = argsOf(directives, 'documentroot').at(-1)?.[0] ?? '/';
  const served = [['/', root] as const, ...aliases].map(ofFolder);
  const access = [...served, ...routes.filter(({ obstacle }) => obstacle === undefined).map(ofRoute)];
  const all = [...access.sort((a, b) => a.path.length - b.path.length), ...locations];
  const demandsCertificate = argsOf(directives, 'sslverifyclient').at(-1)?.[0]?.toLowerCase() === 'require';
  return demandsCertificate ? all.map((entry) => ({ ...entry, rules: [unknownRefusal, ...entry.rules] })) : all;
}

/** A pattern never runs. It may match a path that has its plain beginning, or else a segment that the pattern mentions. */
function mayMatch(pattern: string, path: string): boolean {
  const [plain] = splitPattern(pattern);
  if (/^\/./.test(plain) && !pattern.includes('|')) return path.startsWith(plain);
  return path.split('/').some((segment) => segment !== '' && pattern.toLowerCase().includes(segment.toLowerCase()));
}

/** Replaces the sections `Limit` and `LimitExcept` that apply to a GET by their directives. */
function forGet(block: readonly Directive[]): Directive[] {
  return block.flatMap((directive) => {
    const { name, args, block: inner = [] } = directive;
    return name === (args.includes('GET') ? 'limit' : 'limitexcept') ? inner : directive;
  });
}

/** Returns undefined if a section says nothing about access. */
function rulesOf(section: readonly Directive[]): AccessRule[] | undefined {
  const clientsAfter = (name: string): string[] =>
    argsOf(section, name).flatMap((args) => args.slice(1).map(networkOf));
  const [allowed, denied] = [clientsAfter('allow'), clientsAfter('deny')];
  const isDeniedByDefault = denied.includes('all') || /^allow/i.test(argsOf(section, 'order')[0]?.[0] ?? '');
  const refused = refuse(denied.filter((client) => client !== 'all'));
  // The directives of Apache 2.2 still work, and a client must then pass both kinds of rules.
  const former = isDeniedByDefault ? [...refused, ...admitOnly(allowed)] : refused;
  if (isDeniedByDefault && !allowed.includes('all')) return former;
  const required = requirementsOf(section);
  if (required.length === 0) return allowed.length + denied.length === 0 ? undefined : former;
  const excluded = required.flatMap(([kind, ...rest]) => (kind === 'not' ? clientsOf(rest) : []));
  const admitted = required.flatMap((words) => (words[0] === 'not' ? [] : clientsOf(words)));
  return [...refused, ...refuse(excluded), ...admitOnly(admitted)];
}

/** Returns the arguments of `Require` in lower case. Within `RequireAll`, a demand for an address makes the others irrelevant. */
function requirementsOf(section: readonly Directive[]): string[][] {
  return section.flatMap(({ name, args, block = [] }): string[][] => {
    if (name === 'require') return [args.map((word) => word.toLowerCase())];
    const inner = name.startsWith('require') ? requirementsOf(block) : [];
    if (name === 'requirenone') return inner.map((words) => ['not', ...words]);
    const isOfAddress = ([kind]: readonly string[]): boolean => kind === 'ip' || kind === 'local';
    if (name !== 'requireall' || !inner.some(isOfAddress)) return inner;
    return inner.filter((words) => isOfAddress(words) || words[0] === 'not');
  });
}

function clientsOf([kind = '', ...values]: readonly string[]): string[] {
  if (kind === 'all') return values[0] === 'granted' ? ['all'] : [];
  if (kind === 'local') return ['localhost'];
  return kind === 'ip' || kind === 'host' ? values.map(networkOf) : [unknownRefusal.client];
}

/** Apache takes the beginning of an address for a network, such as `10.1` for `10.1.0.0/16`. */
function networkOf(client: string): string {
  if (!/^\d+(?:\.\d+){0,2}\.?$/.test(client)) return client.toLowerCase();
  const bytes = client.split('.').filter((byte) => byte !== '');
  return `${[...bytes, '0', '0', '0'].slice(0, 4).join('.')}/${8 * bytes.length}`;
}

function withSlash(folder: string): string {
  return folder.replace(/\/?$/, '/');
}
