/** What the readers of web servers return, and how they read the files of a configuration. */
import { posix } from 'node:path';
import { type Files, orUnknown } from '@starling/telemetry/machine';
import { requestPathOf, splitPattern } from '../names.ts';
import type { PathAccess } from './access.ts';

export interface Listen {
  readonly port: number;
  readonly hasTls: boolean;
  /** The address as the configuration has it. Empty for all addresses of both families. */
  readonly address: string;
}

/** A path that the server passes on to an application. */
export interface ServerRoute {
  readonly path: string;
  /** Identifies the application, such as `127.0.0.1:8000`. The text never leaves the machine. */
  readonly backend: string;
  /** Why the path gets no request. For a pattern, `path` is only its plain beginning. */
  readonly obstacle?: 'pattern' | 'conditions' | 'endpoint';
}

export type Alias = readonly [path: string, folder: string];

/** A `server` of nginx, a `VirtualHost` of Apache or a site block of Caddy. */
export interface ServerSite {
  /** The host names in lower case. The default site has none. */
  readonly names: readonly string[];
  readonly listens: readonly Listen[];
  readonly routes: readonly ServerRoute[];
  readonly access?: readonly PathAccess[];
  /** The path to which the server itself redirects the front page. */
  readonly frontRedirect?: string | undefined;
  /** True if the server answers every request with a fixed status or a redirect. */
  readonly hasFixedAnswer?: boolean;
  readonly aliases?: readonly Alias[];
}

export interface ServerConfiguration {
  readonly sites: readonly ServerSite[];
  /** The aliases that apply to all sites. */
  readonly aliases?: readonly Alias[];
  /** The addresses of each named group of backends, such as an `upstream` of nginx. */
  readonly upstreams?: ReadonlyMap<string, readonly string[]>;
}

/** A line of a configuration, with the block that follows the line. */
export interface Directive {
  readonly name: string;
  readonly args: readonly string[];
  readonly block?: readonly Directive[];
  /** The variables of the environment whose defaults stand in the line. */
  readonly variables?: readonly string[];
}

export const maxNesting = 32;
const maxFiles = 5_000;
const maxLinks = 8;
/** The limit of `Files.read`. */
const maxFileBytes = 4 * 1_024 * 1_024;
const maxTotalLength = 16 * 1_024 * 1_024;

type FileReader = Pick<Files, 'read' | 'list' | 'stat' | 'readLink' | 'isClosed'>;

/** Reads the files of one configuration, and notices later whether one of the files has changed. */
export class ConfigurationFiles {
  /** True if a file is closed to this user, exceeds a limit, or has a part that its reader does not understand. */
  isIncomplete = false;
  /** True if a file has an error with which its server cannot have loaded the configuration. */
  isBroken = false;
  readonly #files: FileReader;
  /** The state of each file and folder when it was read. */
  readonly #states = new Map<string, string>();
  /** The files and folders that were closed to this user. New permissions do not change the state of a file. */
  readonly #closedPaths = new Set<string>();
  #readCount = 0;
  #totalLength = 0;

  constructor(files: FileReader) {
    this.#files = files;
  }

  get hasChanged(): boolean {
    return (
      [...this.#states].some(([path, state]) => this.#stateOf(path) !== state) ||
      [...this.#closedPaths].some((path) => !this.#files.isClosed(path))
    );
  }

  /**
   * Returns the text of a file, which is empty if the file is absent.
   * @throws ReadError
   */
  read(path: string): string {
    // The limits also end a file that includes itself.
    if (++this.#readCount > maxFiles || this.#totalLength > maxTotalLength) {
      this.isIncomplete = true;
      return '';
    }
    const target = this.#remember(path);
    const isTooLarge = (this.#files.stat(target)?.size ?? 0) > maxFileBytes;
    this.isIncomplete ||= isTooLarge;
    if (isTooLarge) return '';
    const text = this.#files.read(target);
    this.#totalLength += text.length;
    if (text === '') this.#noteIfClosed(target);
    return text.replace(/^\uFEFF/, '');
  }

  /** Notes that the server cannot have loaded its files. */
  noteError(): void {
    this.isBroken = this.isIncomplete = true;
  }

  /** @throws ReadError */
  isAbsent(path: string): boolean {
    const target = this.#targetOf(path);
    return this.#files.stat(target) === null && !this.#files.isClosed(target);
  }

  /**
   * Returns the paths of the files that an included pattern matches, in the order of their names. A folder stands for its
   * files.
   * @throws ReadError
   */
  expand(pattern: string, folder: string): string[] {
    let paths = [''];
    for (const part of posix.resolve(folder, pattern).split('/').slice(1))
      paths = paths
        .flatMap((parent) => (/[*?[]/.test(part) ? this.#matching(parent, part) : `${parent}/${part}`))
        .slice(0, maxFiles);
    return paths.flatMap((path) => {
      const entries = this.#files.list(this.#targetOf(path));
      return entries.length === 0 ? path : this.#matching(path, '*');
    });
  }

  #matching(folder: string, glob: string): string[] {
    const source = glob
      .replaceAll(/[.+^${}()|\\]/g, '\\$&')
      .replaceAll(/\*+/g, '.*')
      .replaceAll('?', '.')
      .replaceAll('[!', '[^');
    const target = this.#remember(folder || '/');
    let pattern: RegExp;
    try {
      pattern = new RegExp(`^${source}$`);
    } catch {
      this.isIncomplete = true;
      return [];
    }
    const entries = this.#files.list(target);
    if (entries.length === 0) this.#noteIfClosed(target);
    const names = entries.filter((name) => !name.startsWith('.') && pattern.test(name));
    return names.sort().map((name) => `${target}/${name}`);
  }

  #noteIfClosed(path: string): void {
    if (!this.#files.isClosed(path)) return;
    this.#closedPaths.add(path);
    this.isIncomplete = true;
  }

  #remember(path: string): string {
    this.#states.set(path, this.#stateOf(path));
    return this.#targetOf(path);
  }

  #stateOf(path: string): string {
    const status = orUnknown(() => this.#files.stat(this.#targetOf(path)));
    return status === null ? '' : `${status.ino} ${status.size} ${status.mtimeMs}`;
  }

  /** Follows links itself, because the kernel would resolve a link of the host within the node's container. */
  #targetOf(path: string): string {
    let target = path;
    for (let count = 0; count < maxLinks; count++) {
      const link = this.#files.readLink(target);
      if (link === '') break;
      target = posix.resolve(posix.dirname(target), link);
    }
    return target;
  }
}

/** Splits a text such as `[::1]:8080`, `*:80`, `example.org` or `443`. The port is undefined if the text has none. */
export function splitAddress(text: string): { readonly host: string; readonly port: number | undefined } {
  if (/^\d+$/.test(text)) return { host: '', port: Number(text) };
  const [, host = '', port] = /^(.*?)(?::(\d+|\*))?$/s.exec(text) ?? [];
  return {
    host: host.replace(/^\[(.*)\]$/, '$1'),
    port: port === undefined || port === '*' ? undefined : Number(port),
  };
}

export function unquote(token: string): string {
  return /^(["'`]).*\1$/s.test(token) ? token.slice(1, -1) : token;
}

/** Returns what identifies the application in a text such as `http://127.0.0.1:8000/api/` or `unix:/run/app.sock`. */
export function backendOf(target: string): string {
  return /^\w+:\/\/(?!unix:)([^/$]+)/.exec(target)?.[1] ?? target;
}

/** Returns the route for the paths that a regular expression matches. */
export function routeOfPattern(pattern: string, backend: string): ServerRoute {
  // The front page may lead into an expression for all paths or for an ending, such as `\.php$`.
  if (!/^(?:\^|\/.|\(\/)/.test(pattern) || /^\^\/?\??\(?\.[*+]/.test(pattern)) return { path: '/', backend };
  const isEndpoint = /\w(?:\/\?)?\$$/.test(pattern);
  const spelled = pattern.startsWith('^/') && !isEndpoint ? requestPathOf(pattern) : null;
  if (spelled !== null) return { path: spelled, backend };
  const [plain, rest] = splitPattern(pattern);
  const obstacle = isEndpoint && /^(?:\/\?)?\$$/.test(rest) ? 'endpoint' : 'pattern';
  return { path: plain.startsWith('/') ? plain : '/', backend, obstacle };
}

export function argsOf(directives: readonly Directive[], wanted: string): (readonly string[])[] {
  return directives.flatMap(({ name, args }) => (name === wanted ? [args] : []));
}

/** Returns the directives of a block and of all blocks within it. */
export function flatten(directives: readonly Directive[]): Directive[] {
  return directives.flatMap((directive) => [directive, ...flatten(directive.block ?? [])]);
}
