/** Reads the sites of a Caddyfile (https://caddyserver.com/docs/caddyfile/concepts). */
import { posix } from 'node:path';
import { handlingOf } from './caddy-routes.ts';
import {
  type ConfigurationFiles,
  type Directive,
  flatten,
  type Listen,
  maxNesting,
  type ServerConfiguration,
  type ServerSite,
  splitAddress,
  unquote,
} from './configuration.ts';

/** Matches a comment, a quoted text, the end of a line or a word. A brace is a delimiter only if it stands alone. */
const tokenPattern = /#.*|"(?:[^"\\]|\\[^])*"|`[^`]*`|\n|\S+/g;
const heredoc = /<<([\w-]+)\r?\n[^]*?\n[ \t]*\1/g;
const maxImports = 20_000;
/** Two characters of private use enclose the name of a variable, whose default follows. */
const variableMark = /\uE000(\w+)\uE001/g;

interface DefaultPorts {
  readonly http: number;
  readonly https: number;
}

/** Returns the blocks of a Caddyfile, with the imports in place. The block of the global options has no name. */
export function parseCaddy(mainFile: string, files: ConfigurationFiles): Directive[] {
  const snippets = new Map<string, readonly Directive[]>();
  let importCount = 0;
  const readFile = (path: string, args: readonly string[], depth: number): Directive[] => {
    // The environment of the server is closed to this user, so only the default of a variable is known.
    const text = files
      .read(path)
      .replaceAll(heredoc, '""')
      .replaceAll(/\{\$(\w+):([^}]*)\}/g, '\uE000$1\uE001$2');
    const tokens = (text.match(tokenPattern) ?? []).filter((token) => !token.startsWith('#'));
    // Each file must close the blocks that it opens.
    const openBlocks = tokens.reduce((count, token) => count + Number(token === '{') - Number(token === '}'), 0);
    if (openBlocks !== 0) files.noteError();
    return withImports(readBlock(tokens.reverse(), 0), posix.dirname(path), args, depth);
  };
  const withImports = (
    directives: readonly Directive[],
    folder: string,
    values: readonly string[],
    depth: number,
  ): Directive[] =>
    directives.flatMap(({ name: rawName, args: rawArgs, block }): Directive[] => {
      const marked = [rawName, ...rawArgs].map((word) =>
        word.replaceAll(/\{args(?:\.(\d+)|\[(\d+)\])\}/g, (whole, old, index) => values[Number(old ?? index)] ?? whole),
      );
      const [name = '', ...args] = wordsOf(marked);
      if (/^\(.+\)$/.test(name) && block !== undefined) {
        snippets.set(name.slice(1, -1), block);
        return [];
      }
      if (name !== 'import')
        return [
          {
            name,
            args,
            variables: variablesOf(marked),
            ...(block && { block: withImports(block, folder, values, depth) }),
          },
        ];
      const [source = '', ...passed] = args;
      if (depth >= maxNesting || ++importCount > maxImports) {
        files.isIncomplete = true;
        return [];
      }
      const snippet = snippets.get(source);
      if (snippet !== undefined) return withImports(snippet, folder, passed, depth + 1);
      const paths = files.expand(source, folder);
      if (!source.includes('{') && paths.some((path) => files.isAbsent(path))) files.noteError();
      return paths.flatMap((path) => readFile(path, passed, depth + 1));
    });
  files.isIncomplete ||= mainFile.endsWith('.json');
  return mainFile.endsWith('.json') ? [] : readFile(mainFile, [], 0);
}

function wordsOf(marked: readonly string[]): string[] {
  return marked
    .map((word) => word.replaceAll(variableMark, ''))
    .filter((word, index) => word !== '' || marked[index] === '');
}

/** Returns the variables with a default that stand in a host name, and not merely for a port. */
function variablesOf(marked: readonly string[]): string[] {
  return marked.flatMap((word) => [...word.matchAll(/(?<!:)\uE000(\w+)/g)].map(([, name = '']) => `{$${name}}`));
}

export function readCaddy(mainFile: string, files: ConfigurationFiles): ServerConfiguration {
  const all = parseCaddy(mainFile, files);
  const options = all.find(({ name }) => name === '')?.block ?? [];
  const portOf = (option: string): number => Number(options.find(({ name }) => name === option)?.args[0]);
  const ports = { http: portOf('http_port') || 80, https: portOf('https_port') || 443 };
  const blocks = all.filter(({ name }) => name !== '' && !name.startsWith('&('));
  const [first, ...rest] = blocks;
  // A file with a single site needs no braces.
  const sites = first !== undefined && first.block === undefined ? [{ ...first, block: rest }] : blocks;
  // The server's environment may give a variable another name than its default. That name is listed as unknown.
  const unknown = [...sites, ...flatten(sites).filter(({ name, args }) => name === 'host' || args[0] === 'host')]
    .flatMap(({ variables = [] }) => variables)
    .map((variable) => ({ names: [variable.toLowerCase()], listens: [], routes: [] }));
  return { sites: [...sites.flatMap((site) => sitesOf(site, ports)), ...unknown] };
}

/** @param tokens the remaining tokens, with the next token last */
function readBlock(tokens: string[], depth: number): Directive[] {
  const directives: Directive[] = [];
  let words: string[] = [];
  const endLine = (block?: readonly Directive[]): void => {
    const [name = '', ...args] = words;
    if (words.length > 0 || block !== undefined) directives.push({ name, args, ...(block && { block }) });
    words = [];
  };
  for (let token; depth <= maxNesting && (token = tokens.pop()) !== undefined && token !== '}';) {
    if (token === '{') endLine(readBlock(tokens, depth + 1));
    else if (token !== '\n') words.push(unquote(token));
    // A list of addresses continues on the next line after a comma.
    else if (words.at(-1)?.endsWith(',') !== true) endLine();
  }
  endLine();
  return directives;
}

/** Returns one site for each port of a block, because its addresses can have different names at different ports. */
function sitesOf({ name, args, block = [] }: Directive, ports: DefaultPorts): ServerSite[] {
  const [address = ''] = block.find((directive) => directive.name === 'bind')?.args ?? [];
  const byPort = new Map<number, { readonly listen: Listen; readonly names: string[] }>();
  for (const text of [name, ...args].flatMap((word) => word.split(',')).filter((word) => word !== '')) {
    const [, scheme, authority = ''] = /^(?:(https?):\/\/)?([^/]*)/.exec(text) ?? [];
    const { host, port = scheme === 'http' ? ports.http : ports.https } = splitAddress(authority);
    const hasTls =
      scheme === 'https' || (scheme === undefined && port !== ports.http && (host !== '' || port === ports.https));
    const site = byPort.get(port) ?? { listen: { port, hasTls, address }, names: [] };
    byPort.set(port, site);
    if (host !== '') site.names.push(host.toLowerCase());
  }
  const redirects = block.filter((directive) => directive.name === 'redir');
  const handling = handlingOf(block);
  const { routes } = handling.common;
  const common = {
    ...handling.common,
    frontRedirect: redirects.find((directive) => directive.args[0] === '/')?.args[1],
    hasFixedAnswer:
      routes.length === 0 && block.some((directive) => ['redir', 'respond', 'abort'].includes(directive.name)),
  };
  return [...byPort.values()].flatMap(({ listen, names }) => [
    ...handling.hosts.map((site) => ({ ...site, listens: [listen] })),
    { ...common, names, listens: [listen] },
  ]);
}
