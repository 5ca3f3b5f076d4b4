/** Finds where Traefik, Caddy and HAProxy offer their metrics, from their command lines and configurations. */
import { posix } from 'node:path';
import { parseCaddy, readCaddy } from '../entrances/servers/caddy.ts';
import { type ConfigurationFiles, flatten, splitAddress, unquote } from '../entrances/servers/configuration.ts';
import type { PagePlan, SourcePlan } from './sources.ts';

/** The address of the plan is the text of the configuration. The caller must replace it by an address of the router. */
function pageAt(listen: string, path: string): PagePlan | undefined {
  const { host, port } = splitAddress(listen);
  if (port === undefined || port < 1 || port > 65_535) return undefined;
  return { type: 'page', address: host, port, paths: [path] };
}

/** Returns the values of an option, whether it is written as `-f FILE` or as `--config=FILE`. */
export function optionsOf(args: readonly string[], option: string): string[] {
  return args.flatMap((arg, index) => {
    if (arg.toLowerCase() === option) return args[index + 1] ?? [];
    return arg.toLowerCase().startsWith(`${option}=`) ? arg.slice(option.length + 1) : [];
  });
}

/** Traefik takes its static configuration from a file, or else from its command line. */
export async function planOfTraefik(args: readonly string[], files: ConfigurationFiles): Promise<SourcePlan> {
  const paths = [
    ...optionsOf(args, '--configfile'),
    ...['toml', 'yaml', 'yml'].map((end) => `/etc/traefik/traefik.${end}`),
  ];
  const { path, text } = paths.map((one) => ({ path: one, text: files.read(one) })).find((one) => one.text) ?? {};
  const options = text === undefined ? flagsOf(args) : path?.endsWith('.toml') ? tomlOf(text) : await yamlOf(text);
  const isOn =
    options.get('metrics.prometheus') !== 'false' &&
    options.get('metrics.prometheus.addserviceslabels') !== 'false' &&
    [...options.keys()].some((key) => `${key}.`.startsWith('metrics.prometheus.'));
  const entryPoint = options.get('metrics.prometheus.entrypoint') ?? 'traefik';
  const listen = options.get(`entrypoints.${entryPoint}.address`) ?? (entryPoint === 'traefik' ? ':8080' : '');
  const page = isOn ? pageAt(listen.replace(/\/tcp$/, ''), '/metrics') : undefined;
  return page ?? { type: 'none', gap: { reason: 'traefik-metrics' } };
}

/** The three notations become one map with keys such as `metrics.prometheus.entrypoint`. Traefik ignores the case. */
function flagsOf(args: readonly string[]): Map<string, string> {
  const words = args.map((arg) => arg.toLowerCase());
  return new Map(
    words.flatMap((word, index): [string, string][] => {
      const [, key, value] = /^--([^=]+)(?:=(.*))?$/.exec(word) ?? [];
      const next = words[index + 1] ?? '-';
      return key === undefined ? [] : [[key, value ?? (next.startsWith('-') ? 'true' : next)]];
    }),
  );
}

function tomlOf(text: string): Map<string, string> {
  const options = new Map<string, string>();
  let table = '';
  for (const line of text.toLowerCase().split('\n')) {
    const [, heading, key, value = ''] = /^\s*(?:\[([\w.-]+)\]|([\w.-]+)\s*=\s*("[^"]*"|'[^']*'|\S+))/.exec(line) ?? [];
    if (heading !== undefined) options.set((table = heading), '');
    else if (key !== undefined) options.set(table === '' ? key : `${table}.${key}`, unquote(value));
  }
  return options;
}

async function yamlOf(text: string): Promise<Map<string, string>> {
  const { parseDocument, isMap, isScalar } = await import('yaml');
  const options = new Map<string, string>();
  const add = (node: unknown, path: string): void => {
    options.set(path.slice(1), isScalar(node) ? String(node.value).toLowerCase() : '');
    for (const { key, value } of isMap(node) ? node.items : []) add(value, `${path}.${String(key).toLowerCase()}`);
  };
  try {
    add(parseDocument(text).contents, '');
  } catch (error) {
    // A file that is nested deeply enough to overflow the stack is no configuration of Traefik.
    if (!(error instanceof RangeError)) throw error;
    options.clear();
  }
  return options;
}

export function planOfCaddy(mainFile: string, files: ConfigurationFiles): SourcePlan {
  const all = parseCaddy(mainFile, files);
  const options = all.find(({ name }) => name === '')?.block ?? [];
  const blocks = all.filter(({ name }) => name !== '');
  const [admin = 'localhost:2019'] = options.find(({ name }) => name === 'admin')?.args ?? [];
  // A site such as `:9180 { metrics }` serves the metrics if the endpoint for administration is off or out of reach.
  const handlerOf = ({ block = [] }: (typeof all)[number]): readonly string[] | undefined =>
    block.find(({ name }) => name === 'metrics')?.args;
  const site = blocks.find((block) => /^(?:http:\/\/)?:\d+$/.test(block.name) && handlerOf(block) !== undefined);
  const page =
    site === undefined
      ? pageAt(admin.replace(/^tcp\//, ''), '/metrics')
      : pageAt(site.name.replace('http://', ''), handlerOf(site)?.find((arg) => /^\/[\w/-]+$/.test(arg)) ?? '/metrics');
  if (page === undefined || !flatten(options).some(({ name }) => name === 'metrics'))
    return { type: 'none', gap: { reason: 'caddy-metrics' } };
  const sites = readCaddy(mainFile, files).sites.flatMap(({ names, listens }) =>
    names.length > 0 ? [names] : listens.some(({ port }) => port === page.port) ? [] : [['']],
  );
  const mayRejectByError = flatten(blocks).some(({ name }) =>
    /^(?:file_server|basic_?auth|error|request_body)$/.test(name),
  );
  return { ...page, sites, mayRejectByError };
}

export function planOfHaproxy(args: readonly string[], files: ConfigurationFiles): SourcePlan {
  const named = optionsOf(args, '-f').filter((path) => posix.isAbsolute(path));
  const paths = (named.length > 0 ? named : ['/etc/haproxy/haproxy.cfg']).flatMap((path) => files.expand(path, '/'));
  const text = paths.map((path) => files.read(path).replaceAll(/#.*/g, '')).join('\n');
  for (const section of text.split(/^[ \t]*(?=(?:frontend|listen|backend|defaults|global)\b)/m)) {
    const rule = /^.*\buse-service\s+prometheus-exporter\b.*$/m.exec(section)?.[0];
    if (rule === undefined) continue;
    const path = /\bpath(?:_beg)?\s+(?:-i\s+)?(\/[\w/-]*)/.exec(rule)?.[1] ?? '/metrics';
    for (const [, listen = '', options = ''] of section.matchAll(/^[ \t]*bind\s+(?:ipv[46]@)?([^\s,]+)(.*)$/gm)) {
      // The scopes leave out the lines of each server, which are two thirds of the page.
      const page = /\b(?:ssl|accept-proxy)\b/.test(options)
        ? undefined
        : pageAt(listen, `${path}?scope=backend&scope=frontend`);
      if (page !== undefined) return page;
    }
  }
  return { type: 'none', gap: { reason: 'haproxy-metrics' } };
}
