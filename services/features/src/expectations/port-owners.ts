/**
 * Finds out to whom a port belongs. On recent kernels, `ss` tells every user the control group of a socket. It tells
 * the program only to root and to the owner of the socket. The user of a socket is always known.
 */
import type { Traits } from './ledger.js';
import type { MachineAccess } from './machine-access.js';
import type { Listener } from './sockets.js';
import type { Systemd } from './systemd.js';

export interface PortOwner {
  readonly traits: Traits;
  /**
   * - `session`: a person started the program.
   * - `container`: people start and stop containers without a trace.
   * - `account`: the program runs as a user who can log in, and the kernel does not tell who started the program.
   */
  readonly origin: 'system' | 'session' | 'container' | 'account';
  /** True for a port of a container that has no unit of its own, so that systemd cannot tell a stop from a crash. */
  readonly isUnmanagedContainer: boolean;
}

/** These programs hold the ports of unrelated services. */
const genericProgram = /^(?:systemd$|node$|python|java|ruby|perl|php|dotnet|beam|deno|bun|socat|nc\b)/;
/** These units hold the ports of all containers. */
const containerRuntime = /^(?:docker|snap\.docker\.dockerd|podman|containerd)\.service$/;

const containerGroup = /docker|libpod|machine\.slice/;

/** The default range of user ids for login accounts, from login.defs(5). */
const loginUids = { first: 1_000, last: 60_000 } as const;

export function isContainerRuntime(unit: string | undefined): boolean {
  return containerRuntime.test(unit ?? '');
}

/** Returns the owners by inode. */
export async function findOwners(
  machine: MachineAccess,
  systemd: Systemd,
  listeners: readonly Listener[],
): Promise<Map<string, PortOwner>> {
  const output = (await machine.run('ss', ['--tcp', '--udp', '--listening', '--numeric', '-e', '-p'])) ?? '';
  const lines = new Map(output.split('\n').map((line) => [/ ino:(\d+)/.exec(line)?.[1], line]));
  const socketUnits = await systemd.socketUnits();
  const users = new Map(
    (machine.read('/etc/passwd') ?? '').split('\n').map((line) => [line.split(':')[2], line.split(':')[0]]),
  );
  const ownGroup = /^0::(.+)$/m.exec(machine.read('/proc/self/cgroup') ?? '')?.[1];
  return new Map(
    listeners.map(({ name, inode, uid }) => {
      const line = lines.get(inode) ?? '';
      const group = / cgroup:(\/\S*)/.exec(line)?.[1] ?? '';
      const unit = socketUnits.get(name) ?? /^\/system\.slice\/(?:[^/]+\.slice\/)*([^/]+\.service)/.exec(group)?.[1];
      // Node.js calls its process MainThread.
      const program = /users:\(\("([^"]+)"/.exec(line)?.[1]?.replace(/^(?:node-)?MainThread$/, 'node');
      const tellingProgram = genericProgram.test(program ?? '') ? undefined : program;
      const owner =
        tellingProgram ?? unit?.replace(/\.(?:service|socket)$/, '') ?? program ?? `user ${users.get(uid) ?? uid}`;
      // The ports of a container runtime belong to unrelated containers, so no port may take the place of another port.
      const isOfRuntime = isContainerRuntime(unit) || program === 'docker-proxy';
      const service = isOfRuntime ? undefined : (unit ?? tellingProgram);
      const origin = originOf(group, unit ?? '', program ?? '', Number(uid));
      // The session or container in which the node itself runs cannot end while the node watches.
      const isOfOtherGroup = group !== ownGroup;
      const traits = {
        owner,
        ...(unit !== undefined && { unit }),
        ...(service !== undefined && { service }),
        ...(origin === 'session' && isOfOtherGroup && { isConfigured: false }),
      };
      const isUnmanagedContainer = isOfRuntime || (isOfOtherGroup && unit === undefined && containerGroup.test(group));
      return [inode, { traits, origin, isUnmanagedContainer }];
    }),
  );
}

function originOf(group: string, unit: string, program: string, uid: number): PortOwner['origin'] {
  if (group.startsWith('/user.slice/')) return 'session';
  const isContainer = containerGroup.test(group) || containerRuntime.test(unit);
  if (isContainer || program === 'docker-proxy') return 'container';
  const isUnattributed = unit === '' && ['', '/'].includes(group);
  return isUnattributed && uid >= loginUids.first && uid <= loginUids.last ? 'account' : 'system';
}
