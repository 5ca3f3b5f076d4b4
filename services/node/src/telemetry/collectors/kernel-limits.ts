import type { Collector } from '../collector.js';
import { parseNumber, type ReadText, words } from '../proc.js';
import { gauge, type Measurement, rounding } from '../reading.js';

type Usage = readonly [used: number | undefined, limit: number | undefined];

/** Below this share, only the main limits are published. Rules see every limit. */
const notableShare = 0.1;
const mainLimits: ReadonlySet<string> = new Set(['conntrack entries', 'open files', 'threads']);

/** By the name of the limit, as it appears in findings. */
function readUsages(read: ReadText): Readonly<Record<string, Usage>> {
  const setting = (path: string, position = 0): number | undefined =>
    parseNumber(words(read(`/proc/sys/${path}`))[position]);
  const sockets = read('/proc/net/sockstat');
  const socketCount = (protocol: string, field: string): number | undefined =>
    parseNumber(new RegExp(`^${protocol}:.* ${field} (\\d+)`, 'm').exec(sockets)?.[1]);
  // The first column of these tables is the hexadecimal number of entries.
  const entries = (table: string): number | undefined => {
    const [, hex] = /\n *([0-9a-f]+) /.exec(read(`/proc/net/stat/${table}`)) ?? [];
    return hex === undefined ? undefined : Number.parseInt(hex, 16);
  };
  const files = words(read('/proc/sys/fs/file-nr')).map(parseNumber);
  // Every thread needs a process id.
  const maxThreads = Math.min(
    ...[setting('kernel/threads-max'), setting('kernel/pid_max')].filter((max) => max !== undefined),
  );
  return {
    // In a pod, the setting counts the entries of the pod, and the table counts the entries of the machine.
    'conntrack entries': [
      Math.max(entries('nf_conntrack') ?? 0, setting('net/netfilter/nf_conntrack_count') ?? 0),
      setting('net/netfilter/nf_conntrack_max'),
    ],
    'open files': [files[0], files[2]],
    threads: [parseNumber(words(read('/proc/loadavg'))[3]?.split('/')[1]), maxThreads],
    'TCP buffers': [socketCount('TCP', 'mem'), setting('net/ipv4/tcp_mem', 2)],
    'UDP buffers': [socketCount('UDP', 'mem'), setting('net/ipv4/udp_mem', 2)],
    'orphaned TCP sockets': [socketCount('TCP', 'orphan'), setting('net/ipv4/tcp_max_orphans')],
    'ARP entries': [entries('arp_cache'), setting('net/ipv4/neigh/default/gc_thresh3')],
    'IPv6 neighbours': [entries('ndisc_cache'), setting('net/ipv6/neigh/default/gc_thresh3')],
    'pseudo-terminals': [setting('kernel/pty/nr'), setting('kernel/pty/max')],
  };
}

export const kernelLimits: Collector = {
  name: 'kernel-limits',
  description: 'Used shares of the limits of the kernel, such as conntrack entries, open files and threads',
  speed: 'slow',
  open: ({ read }) => {
    // A limit that was notable once stays published, so that the descriptor does not change back and forth.
    const published = new Set(mainLimits);
    return () =>
      Object.entries(readUsages(read)).flatMap(([limit, [used, max]]): Measurement[] => {
        if (used === undefined || max === undefined || !(max > 0 && Number.isFinite(max))) return [];
        const value = Math.min(1, used / max);
        if (value >= notableShare) published.add(limit);
        const metric = gauge('starling.kernel.limit.utilization', '1', rounding.thousandth, { limit });
        return [{ metric, value, rank: published.has(limit) ? 'machine' : 'local' }];
      });
  },
};
