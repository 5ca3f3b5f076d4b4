/** Finds the configuration of each web server of the machine, and reads the configuration again when it has changed. */
import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type Files, ifUnread, orUnknown } from '@starling/telemetry/machine';
import { processesIn } from '../../../machine/processes.ts';
import { readApache } from './apache.ts';
import { readCaddy } from './caddy.ts';
import { ConfigurationFiles, type ServerConfiguration, type ServerSite } from './configuration.ts';
import { readNginx } from './nginx.ts';

interface ServerKind {
  /** The name of the server's systemd unit and of its program. */
  readonly name: string;
  readonly mainFile: string;
  /** The option with which the server's command line names another main file. */
  readonly option: string;
  /** The option that names the folder in which a relative main file lies. The default is the working directory. */
  readonly rootOption?: string;
  /** Matches the command line of the server's main process. */
  readonly command: RegExp;
  /** True if a reload that succeeds starts no new process, and opens new sockets instead, as Caddy does since 2.6. */
  readonly reloadsInPlace?: true;
  readonly read: (mainFile: string, files: ConfigurationFiles, defines?: readonly string[]) => ServerConfiguration;
}

export interface WebServer extends ServerConfiguration {
  readonly name: string;
  /** True if some sites may be unknown, because a part of the configuration could not be read. */
  readonly isIncomplete: boolean;
  readonly isBroken?: boolean;
}

interface KnownServer {
  readonly start: Start;
  readonly files: ConfigurationFiles;
  /** What the files say. */
  readonly declared: WebServer;
  /** What the running server is taken to serve. */
  readonly server: WebServer;
  /** The processes or the listening sockets that a reload replaces. */
  readonly generation: readonly string[];
}

/** What the command line of a server says. */
interface Start {
  readonly mainFile: string;
  /** The names that the option `-D` defines. Undefined if the command line is unknown. */
  readonly defines?: readonly string[];
}

/** The command line of one run of a server, with a process of that run. */
interface Command {
  readonly pid: string;
  start?: Start | undefined;
}

const nginx = { option: '-c', rootOption: '-p', command: /^nginx: master|^\S*(?:nginx|openresty)\s/, read: readNginx };
const apache = { option: '-f', rootOption: '-d', command: /^\S*(?:apache2|httpd)\s/, read: readApache };
const caddy = { option: '--config', command: /^\S*caddy\s/, read: readCaddy, reloadsInPlace: true } as const;

const kinds: readonly ServerKind[] = [
  { name: 'nginx', mainFile: '/etc/nginx/nginx.conf', ...nginx },
  { name: 'openresty', mainFile: '/usr/local/openresty/nginx/conf/nginx.conf', ...nginx },
  { name: 'apache2', mainFile: '/etc/apache2/apache2.conf', ...apache },
  { name: 'httpd', mainFile: '/etc/httpd/conf/httpd.conf', ...apache },
  { name: 'caddy', mainFile: '/etc/caddy/Caddyfile', ...caddy },
];

export const webServerNames: readonly string[] = kinds.map(({ name }) => name);

export class WebServers {
  readonly #machine: Files;
  readonly #known = new Map<string, KnownServer>();
  readonly #commands = new Map<string, Command>();

  constructor(machine: Files) {
    this.#machine = machine;
  }

  isRunning(name: string): boolean {
    return orUnknown(() => this.#machine.stat(groupOf(name))) !== null;
  }

  /**
   * Returns the configuration of a server. The configuration that was read before still holds after a failed read, and while
   * the server is down, because the edit that keeps a server from starting may also hide its sites. A site that
   * has left the files stays until the server has loaded them, because a server whose reload fails keeps serving the site.
   * @param sockets the inodes of the sockets at which the server listens
   */
  async read(name: string, sockets: readonly string[]): Promise<WebServer | undefined> {
    const kind = kinds.find((candidate) => candidate.name === name);
    const known = this.#known.get(name);
    if (kind === undefined) return undefined;
    const isListening = sockets.length > 0;
    if (known !== undefined && !isListening) return known.server;
    const pids = orUnknown(() => processesIn(this.#machine, groupOf(name)));
    const named = pids === null ? undefined : await this.#startOf(kind, pids).catch(ifUnread);
    const start = named ?? known?.start ?? { mainFile: kind.mainFile };
    const generation =
      kind.reloadsInPlace === true ? [pids?.[0] ?? '', ...[...sockets].sort()] : (pids ?? known?.generation ?? []);
    const server = orUnknown((): WebServer => {
      const isCurrent = known !== undefined && isDeepStrictEqual(known.start, start) && !known.files.hasChanged;
      const { files, declared } = isCurrent ? known : this.#readFiles(kind, start, isListening);
      const isKept =
        known !== undefined && lacksSite(declared, known.server) && isUnloaded(kind, declared, known, generation);
      const served = isKept ? known.server : declared;
      this.#known.set(name, { start, files, declared, server: served, generation });
      return served;
    });
    return server ?? { name, sites: [], ...known?.server, isIncomplete: true };
  }

  #readFiles(
    { name, read }: ServerKind,
    { mainFile, defines }: Start,
    isListening: boolean,
  ): Pick<KnownServer, 'files' | 'declared'> {
    const files = new ConfigurationFiles(this.#machine);
    const configuration = read(mainFile, files, defines);
    if (isListening && files.isAbsent(mainFile)) files.noteError();
    return { files, declared: { ...configuration, name, isIncomplete: files.isIncomplete, isBroken: files.isBroken } };
  }

  /** Returns undefined if the server's command line is hidden, or if the server does not run. */
  async #startOf(kind: ServerKind, pids: readonly string[]): Promise<Start | undefined> {
    const { name } = kind;
    const known = this.#commands.get(name);
    if (known !== undefined && pids.includes(known.pid)) return known.start;
    // The read of a command line waits while its process hangs on a dead mount. So each run of a server is read only once,
    // and no later scan waits for that read.
    const command: Command = { pid: pids[0] ?? '' };
    this.#commands.set(name, command);
    try {
      for (const pid of pids) command.start ??= await this.#readCommand(kind, pid);
    } catch (error) {
      this.#commands.delete(name);
      throw error;
    }
    return command.start;
  }

  /** Returns undefined for a worker or a helper of the server. */
  async #readCommand({ command, option, rootOption, mainFile }: ServerKind, pid: string): Promise<Start | undefined> {
    const line = `${(await this.#machine.readAsync(`/proc/${pid}/cmdline`)).replaceAll('\0', ' ')} `;
    if (!command.test(line)) return undefined;
    const valuesOf = (flag: string): string[] =>
      [...line.matchAll(new RegExp(` ${flag}[ =]?(\\S+)`, 'g'))].map(([, value = '']) => value);
    const [file] = valuesOf(option);
    const [root] = rootOption === undefined ? [] : valuesOf(rootOption);
    const folder = posix.resolve(this.#machine.readLink(`/proc/${pid}/cwd`) || posix.dirname(mainFile), root ?? '');
    const base = posix.basename(mainFile);
    const relative = file === undefined ? (root === undefined ? [] : [`conf/${base}`, base]) : [file];
    const named = relative.map((path) => posix.resolve(folder, path));
    const found = file === undefined ? named.find((path) => this.#machine.stat(path) !== null) : named[0];
    return { mainFile: found ?? mainFile, defines: valuesOf('-D') };
  }
}

/** Returns true if the files lack a name, a port or a path that the server has. */
function lacksSite(declared: WebServer, served: WebServer): boolean {
  if (declared === served) return false;
  const partsOf = ({ names, listens, routes }: ServerSite): string[] =>
    names.flatMap((name, index) => [
      name,
      ...(index > 0 ? [] : [...listens.map(({ port }) => `${name}:${port}`), ...routes.map(({ path }) => name + path)]),
    ]);
  const parts = new Set(declared.sites.flatMap(partsOf));
  return served.sites.some((site) => partsOf(site).some((part) => !parts.has(part)));
}

/**
 * Returns true if the server cannot have loaded its files: they have just got an error, or the workers or sockets that a reload
 * replaces are still there. A configuration that has always seemed broken has code of another language, such as Lua.
 */
function isUnloaded(kind: ServerKind, declared: WebServer, known: KnownServer, generation: readonly string[]): boolean {
  if (declared.isBroken === true && known.server.isBroken !== true) return true;
  const showsReloads = kind.reloadsInPlace === true || generation.length > 1;
  return showsReloads && generation.join() === known.generation.join();
}

function groupOf(name: string): string {
  return `/sys/fs/cgroup/system.slice/${name}.service`;
}
