/** The files of /proc and /sys that change while a made-up machine runs. Formats follow debian-12.json. */
import { debian, withValues } from './debian.ts';
import type { Machine, Mount } from './machine.ts';

/** One line of /proc/net/tcp. */
export interface TcpSocket {
  readonly localAddress: string;
  readonly localPort: number;
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** As in the kernel: 1 is ESTABLISHED, 2 is SYN-SENT, 6 is TIME-WAIT and 10 is LISTEN. */
  readonly state: number;
  readonly uid: number;
  readonly inode: number;
  /** The control group of the socket's owner. */
  readonly group?: string;
  readonly sendQueue?: number;
  readonly receiveQueue?: number;
  readonly timer?: number;
  readonly timerMs?: number;
  readonly retransmits?: number;
  /** True if the socket has left the ping-pong mode, because a request has had no prompt answer. */
  readonly isLate?: boolean;
  /** The second line that `ss -i` prints. */
  readonly info?: string;
}

export const listenState = 10;

/** Returns the listening sockets, and then the sockets of `machine.connections`. */
export function tcpSockets(machine: Machine): TcpSocket[] {
  const listening = { remoteAddress: '0.0.0.0', remotePort: 0, state: listenState };
  const listeners = [...machine.services.values()].flatMap(
    ({ spec, listeners, uid, group, isLoopbackOnly, acceptQueue }) => {
      // The clients of a service with a Unix socket queue at that socket.
      const receiveQueue = spec.socket === undefined ? acceptQueue : 0;
      const localAddress = isLoopbackOnly ? '127.0.0.1' : '0.0.0.0';
      return [...listeners].map(([localPort, inode]) => ({
        ...listening,
        localAddress,
        localPort,
        uid,
        inode,
        group,
        receiveQueue,
      }));
    },
  );
  return [...listeners, ...machine.connections.flatMap((list) => list())];
}

export function addKernelFiles(machine: Machine): void {
  const { files, counters } = machine;
  const write = (path: string, render: () => string): void =>
    files.write(path, () => {
      machine.account();
      return render();
    });
  const seconds = (): number => machine.uptimeMs() / 1_000;
  const statTail = recorded('/proc/stat').replace(/^cpu.*\n/gm, '');
  write('/proc/stat', () => {
    const line = (name: string, share: number): string => {
      const ticks = (cpuSeconds: number): number => Math.floor(100 * cpuSeconds * share);
      const idleSeconds = machine.cpus * seconds() - counters.cpuSeconds - counters.stolenSeconds;
      return `${name} ${ticks(0.8 * counters.cpuSeconds)} 0 ${ticks(0.2 * counters.cpuSeconds)} ${ticks(idleSeconds)} 0 0 0 ${ticks(counters.stolenSeconds)} 0 0\n`;
    };
    const cpus = Array.from({ length: machine.cpus }, (_, cpu) => line(`cpu${cpu}`, 1 / machine.cpus));
    return line('cpu ', 1) + cpus.join('') + statTail;
  });
  const availableKb = (): number => Math.max(0, machine.memoryBytes - machine.usedMemoryBytes) / 1_024;
  const memory = {
    MemTotal: () => machine.memoryBytes / 1_024,
    MemFree: () => 0.2 * availableKb(),
    MemAvailable: availableKb,
    Cached: () => 0.8 * availableKb(),
    AnonPages: () => machine.usedMemoryBytes / 1_024,
  };
  write('/proc/meminfo', withValues(recorded('/proc/meminfo'), memory));
  write(
    '/proc/vmstat',
    withValues(recorded('/proc/vmstat'), {
      oom_kill: () => counters.oomKills,
      allocstall_normal: () => counters.stalls,
    }),
  );
  write(
    '/proc/uptime',
    () => `${seconds().toFixed(2)} ${(machine.cpus * seconds() - counters.cpuSeconds).toFixed(2)}\n`,
  );
  write('/proc/loadavg', () => `${`${machine.busyCpus.toFixed(2)} `.repeat(3)}1/91 586\n`);
  for (const resource of ['cpu', 'memory', 'io'] as const)
    write(`/proc/pressure/${resource}`, () => {
      const percent = (100 * machine.pressure[resource]).toFixed(2);
      const values = `avg10=${percent} avg60=${percent} avg300=${percent} total=${Math.round(counters.waitedSeconds[resource] * 1e6)}`;
      return `some ${values}\nfull ${values}\n`;
    });
  write('/proc/diskstats', () => {
    const [sectors, busyMs] = [counters.writtenBytes / 512, counters.waitedSeconds.io * 1_000].map(Math.floor);
    const writes = Math.floor(counters.writtenBytes / 65_536);
    const root = ` 254       0 vda 2775 963 215954 6653 ${writes} 1954 ${sectors} ${busyMs} 0 ${busyMs} ${busyMs} 0 0 0 0 404 490`;
    return recorded('/proc/diskstats').replace(/^.*/, root);
  });
  write('/proc/net/dev', () => {
    const traffic = `${Math.floor(20_000 * seconds())} ${Math.floor(40 * seconds())} 0 0 0 0 0 0`;
    return recorded('/proc/net/dev').replace(/eth0:.*/, `eth0: ${traffic} ${traffic}`);
  });
  const otherMounts = recorded('/proc/self/mountinfo').replace(/^.* - ext4 .*\n/gm, '');
  write('/proc/self/mountinfo', () => [...machine.mounts.values()].map(mountLine).join('') + otherMounts);
  write('/proc/net/tcp', () => header('/proc/net/tcp') + tcpSockets(machine).map(socketLine).join(''));
  files.link('/proc/self/ns/pid', 'pid:[4026531836]');
  files.write('/proc/1/stat', (debian.process['stat'] ?? '').replace(/^.*\)/, '1 (systemd)'));
  files.write('/proc/net/tcp6', header('/proc/net/tcp6'));
  files.write('/proc/net/sockstat6', recorded('/proc/net/sockstat6').replace(/inuse \d+/, 'inuse 0'));
  files.write('/proc/sys/kernel/random/boot_id', () => `${machine.bootId}\n`);
  files.write('/proc/sys/kernel/osrelease', () => `${machine.kernel}\n`);
}

function recorded(path: string): string {
  return debian.files[path] ?? '';
}

function header(path: string): string {
  return recorded(path).slice(0, recorded(path).indexOf('\n') + 1);
}

function mountLine({ mountpoint, device, number, type = 'ext4', isMounted, isReadOnly }: Mount, index: number): string {
  const mode = isReadOnly ? 'ro' : 'rw';
  const options = `${mode},relatime shared:${index + 1} - ${type} /dev/${device} ${mode},errors=remount-ro`;
  return isMounted ? `${126 + index} ${index === 0 ? 1 : 126} ${number} / ${mountpoint} ${options}\n` : '';
}

function socketLine(socket: TcpSocket, index: number): string {
  const hex = (value: number | undefined, digits: number): string =>
    Math.round(value ?? 0)
      .toString(16)
      .toUpperCase()
      .padStart(digits, '0');
  const endpoint = (address: string, port: number): string => {
    const bytes = address.split('.').map((byte) => hex(Number(byte), 2));
    return `${bytes.reverse().join('')}:${hex(port, 4)}`;
  };
  const fields = [
    `${String(index).padStart(4)}:`,
    endpoint(socket.localAddress, socket.localPort),
    endpoint(socket.remoteAddress, socket.remotePort),
    hex(socket.state, 2),
    `${hex(socket.sendQueue, 8)}:${hex(socket.receiveQueue, 8)}`,
    `${hex(socket.timer, 2)}:${hex((socket.timerMs ?? 0) / 10, 8)}`,
    hex(socket.retransmits, 8),
    `${String(socket.uid).padStart(5)}        0 ${socket.inode} 1 00000000feb0a92e ${socket.isLate === true ? '20 4 30 10 -1' : '100 0 0 10 0'}`,
  ];
  return `${fields.join(' ').padEnd(149)}\n`;
}
