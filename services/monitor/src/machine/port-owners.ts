/**
 * Finds the unit, program or user that owns a listening port. On recent kernels, `ss` shows a socket's cgroup to
 * everybody, but its program only to root and to the socket's owner. The socket's user id is always known.
 */
import { withProgramFirst } from '@starling/monitor/api';
import { PublishedPorts } from './container-names.ts';
import type { ListedContainer } from './engine-api.ts';
import type { Files } from '@starling/telemetry/machine';
import { loginUids, serviceGroupsByUser } from './service-users.ts';
import type { Listener } from './sockets.ts';
import type { Systemd } from './systemd.ts';
import { isContainerUnit, publicUnitName, serviceNameOf } from './unit-names.ts';
import type { Workload } from './workloads.ts';

export interface PortOwner {
  readonly traits: {
    /** The display name: a program, a unit or a user. */
    readonly owner: string;
    readonly unit?: string;
    /** The container behind the port, as a unit of the graph. `unit` is then usually the container runtime. */
    readonly container?: string;
    /** Identifies the service behind the port, unless the owner listens on behalf of unrelated services. */
    readonly service?: string;
    /** False if a person opened the port in a login session. */
    readonly isConfigured?: boolean;
  };
  /** True if the look-up has failed, so that little more than the socket's user is known. */
  readonly isGuess: boolean;
  /**
   * Who started the program behind a port:
   * - `system`: the machine itself, usually through systemd.
   * - `session`: a person, in a login session.
   * - `container`: a container runtime; people stop containers without leaving a trace.
   * - `account`: unknown, but the program runs as a user who can log in.
   */
  readonly origin: 'system' | 'session' | 'container' | 'account';
  /**
   * True if the port belongs to a container that systemd does not manage. systemd then cannot say whether the container
   * crashed or was stopped.
   */
  readonly isUnmanagedContainer: boolean;
  /**
   * True if a container runtime holds the port. NAT may then carry the traffic, and a connection that NAT misses stays in
   * the accept queue for ever.
   */
  readonly isHeld: boolean;
}

/** What `ss` and systemd show about a listening socket. */
interface Socket {
  /** The path of the socket's cgroup, or the empty text. */
  readonly group: string;
  /** The cgroup as `ss` prints it, which is no path once the cgroup has been removed. */
  readonly printedGroup: string;
  readonly unit: string | undefined;
  readonly program: string | undefined;
  /** The program, if its name identifies a service. */
  readonly tellingProgram: string | undefined;
}

interface ContainerBehind {
  readonly container: string | undefined;
  /** True if the port belongs to a runtime's daemon or to its proxy, which listen on behalf of many containers. */
  readonly isOfRuntime: boolean;
  readonly isHeld: boolean;
  /** True if the port is published for a container that has not started yet. */
  readonly isStarting: boolean;
}

/** Program names that do not identify a service, such as interpreters. The systemd unit's name is shown instead. */
const genericProgram = /^(?:systemd$|node$|python|java|ruby|perl|php|dotnet|beam|deno|bun|socat|nc\b)/;
/** The systemd units of container runtimes, which listen on behalf of all their containers. */
const containerRuntime = /^(?:docker|snap\.docker\.dockerd|podman|containerd)\.service$/;

const dockerGroup = '/system.slice/docker.service';
const podmanHelper = /^(?:conmon|rootlessport|pasta|slirp4netns)/;
const holdingPrograms: ReadonlySet<string | undefined> = new Set(['conmon', 'dockerd']);
const containerGroup = /docker|libpod|machine\.slice/;

export function isContainerRuntime(unit: string | undefined): boolean {
  return containerRuntime.test(unit ?? '');
}

/** Looks up the unit, program or user of each listening socket. The result is keyed by socket inode. */
export async function findOwners(
  machine: Files,
  systemd: Systemd,
  listeners: readonly Listener[],
  workloads: readonly Workload[] | null,
  containers: readonly ListedContainer[],
): Promise<Map<string, PortOwner>> {
  const output = await machine.runProgram('ss', ['--tcp', '--udp', '--listening', '--numeric', '-e', '-p']);
  const lines = new Map(
    (output.ok ? output.value : '').split('\n').map((line) => [/ ino:(\d+)/.exec(line)?.[1], line]),
  );
  const groupsByUser = !output.ok && output.isAbsent === true ? serviceGroupsByUser(machine, workloads) : undefined;
  const socketUnits = await systemd.socketUnits();
  const users = new Map(
    machine
      .read('/etc/passwd')
      .split('\n')
      .map((line) => [line.split(':')[2], line.split(':')[0]]),
  );
  const ownGroup = /^0::(.+)$/m.exec(machine.read('/proc/self/cgroup'))?.[1];
  const published = new PublishedPorts(machine, workloads ?? []);
  return new Map(
    listeners.map((listener) => {
      const line = lines.get(listener.inode) ?? '';
      const socket = parseSocket(line, socketUnits?.get(listener.name), groupsByUser?.get(Number(listener.uid)));
      const behind = findContainer(listener, socket, containers, published, machine);
      const owner =
        nameOwner(socket, behind.container, containers) ?? `user ${users.get(listener.uid) ?? listener.uid}`;
      const isLineMissing = line === '' && (output.ok ? output.value !== '' : output.isAbsent !== true);
      const isGuess = socketUnits === null || isLineMissing || workloads === null || behind.isStarting;
      return [listener.inode, { ...describeOwner(owner, socket, behind, Number(listener.uid), ownGroup), isGuess }];
    }),
  );
}

/** Reads a line of `ss`. `socketUnit` is the unit that systemd listens for, and `userGroup` the cgroup of the socket's user. */
function parseSocket(line: string, socketUnit: string | undefined, userGroup: string | undefined): Socket {
  const group = / cgroup:(\/\S*)/.exec(line)?.[1] ?? userGroup ?? '';
  // Show Node.js as `node`, although it names its process `MainThread`.
  const program = /users:\(\("([^"]+)"/.exec(line)?.[1]?.replace(/^(?:node-)?MainThread$/, 'node');
  return {
    group,
    printedGroup: / cgroup:(\S*)/.exec(line)?.[1] ?? '',
    unit: socketUnit ?? /^\/system\.slice\/(?:[^/]+\.slice\/)*([^/]+\.service)/.exec(group)?.[1],
    program,
    tellingProgram: genericProgram.test(program ?? '') ? undefined : program,
  };
}

function findContainer(
  { name, port, uid }: Listener,
  { group, printedGroup, unit, program }: Socket,
  containers: readonly ListedContainer[],
  published: PublishedPorts,
  machine: Files,
): ContainerBehind {
  const listed = containers.find(({ publishedPorts }) => publishedPorts.includes(name))?.unit;
  // A node in a container cannot run `ss`, so it looks for a proxy of each port where Docker usually runs.
  const proxied = listed ?? (machine.root === '' ? undefined : published.dockerContainerOf(dockerGroup, port));
  const isOfRuntime = isContainerRuntime(unit) || program === 'docker-proxy' || proxied !== undefined;
  const docker = proxied ?? (isOfRuntime ? published.dockerContainerOf(group || dockerGroup, port) : undefined);
  const mayBePodman = listed === undefined && (program === undefined || podmanHelper.test(program));
  const podman = mayBePodman ? published.podmanContainerOf(printedGroup, uid) : undefined;
  return {
    container: docker ?? podman ?? published.containerIn(group),
    isOfRuntime,
    isHeld: isOfRuntime || podman !== undefined || holdingPrograms.has(program),
    isStarting: docker === null || podman === null,
  };
}

/** Returns the most telling name of a port's owner, or undefined if only the socket's user is known. */
function nameOwner(
  { unit, program, tellingProgram }: Socket,
  container: string | undefined,
  containers: readonly ListedContainer[],
): string | undefined {
  if (container === undefined)
    return tellingProgram ?? (unit === undefined ? program : serviceNameOf(publicUnitName(unit)));
  const isListed = containers.some((other) => other.unit === container);
  return isListed ? serviceNameOf(container) : withProgramFirst(container);
}

function describeOwner(
  owner: string,
  socket: Socket,
  behind: ContainerBehind,
  uid: number,
  ownGroup: string | undefined,
): Omit<PortOwner, 'isGuess'> {
  const { group, unit } = socket;
  const { isOfRuntime, isHeld } = behind;
  const isOfContainer = unit === undefined && (isHeld || containerGroup.test(group));
  const origin = isOfContainer ? 'container' : originOf(group, unit ?? '', uid);
  // A port in a login session or container may be closed on purpose, by a logout or `docker stop`. That excuse does
  // not apply in this node's own session or container, because this node would have been stopped too.
  const isOfOtherGroup = group !== ownGroup;
  const traits = {
    owner,
    ...identifyService(socket, behind),
    ...(origin === 'session' && isOfOtherGroup && { isConfigured: false }),
  };
  return { traits, origin, isUnmanagedContainer: isOfRuntime || (isOfOtherGroup && isOfContainer), isHeld };
}

function identifyService(
  { unit, tellingProgram }: Socket,
  { container, isOfRuntime, isHeld }: ContainerBehind,
): Pick<PortOwner['traits'], 'unit' | 'container' | 'service'> {
  // A container that systemd manages has the life of its unit, and a guess is no service.
  const isOwnService = isContainerUnit(container ?? '') && (unit === undefined || isContainerRuntime(unit));
  // Docker listens on behalf of many unrelated containers. So if one of its ports closes and another opens, do not
  // assume that one service has switched ports.
  const service = isOfRuntime ? undefined : (unit ?? (isHeld ? undefined : tellingProgram));
  return {
    ...(unit !== undefined && { unit }),
    ...(isOwnService && container !== undefined && { container }),
    ...(service !== undefined && { service }),
  };
}

function originOf(group: string, unit: string, uid: number): PortOwner['origin'] {
  if (group.startsWith('/user.slice/')) return 'session';
  if (containerGroup.test(group) || containerRuntime.test(unit)) return 'container';
  const isUnattributed = unit === '' && ['', '/'].includes(group);
  return isUnattributed && uid >= loginUids.first && uid <= loginUids.last ? 'account' : 'system';
}
