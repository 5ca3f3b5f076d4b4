import type { Collected, Collector } from '../collector.ts';
import { Increase, sum } from '../counters.ts';
import { OutgoingPorts } from '../outgoing-ports.ts';
import { parseNumber, type ReadText, words } from '../../machine/proc.ts';
import { counter, gauge, type Measurement, rounding } from '../reading.ts';

type Usage = readonly [used: number | undefined, limit: number | undefined];

/** Below this share, only the main limits are published. Rules see every limit. */
const notableShare = 0.1;
const mainLimits: ReadonlySet<string> = new Set(['conntrack entries', 'open files', 'threads']);

/** The limits that the kernel hides from a network namespace other than the machine's. */
const networkLimits = /^(?:conntrack|TCP|UDP|orphaned|ARP|IPv6) /;
const isolatedReason = 'the node has a network namespace of its own; on Kubernetes, set node.hostNetwork';

/** By the name of the limit, as it appears in findings. */
function readUsages(read: ReadText, root: string, isIsolated: boolean): Readonly<Record<string, Usage>> {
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
    // In a pod, the setting counts only the entries of the pod. Many kernels lack the table, which counts the entries
    // of the machine.
    'conntrack entries': [
      isIsolated
        ? root === ''
          ? undefined
          : entries('nf_conntrack')
        : (setting('net/netfilter/nf_conntrack_count') ?? 0),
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

/** The table in /proc/net/stat that counts the refusals of each limit. */
const refusalTables = {
  'conntrack entries': 'nf_conntrack',
  'ARP entries': 'arp_cache',
  'IPv6 neighbours': 'ndisc_cache',
};

/** Returns a function that counts how often a table was full, which a gauge misses between two readings. */
function countRefusals(read: ReadText, limit: string, table: string): () => Measurement[] {
  const metric = counter('starling.kernel.limit.refusals', '{refusal}', rounding.whole, { limit });
  const increases = new Map<string, Increase>();
  let total = 0;
  return () => {
    // The table has one row of hexadecimal counts for each CPU.
    const [header = [], ...rows] = read(`/proc/net/stat/${table}`).trim().split('\n').map(words);
    if (rows.length === 0) return [];
    const increaseOf = (column: string): number => {
      const increase = increases.get(column) ?? new Increase();
      increases.set(column, increase);
      return increase.next(sum(rows.map((row) => Number.parseInt(row[header.indexOf(column)] ?? '0', 16))));
    };
    // Two packets that race for one conntrack entry count as both `drop` and `insert_failed`, also on healthy machines.
    const dropped = Math.max(0, increaseOf('drop') - increaseOf('insert_failed'));
    total += dropped + increaseOf('early_drop') + increaseOf('table_fulls');
    return [{ metric, value: total, rank: 'local' }];
  };
}

export const kernelLimits: Collector = {
  name: 'kernel-limits',
  description:
    'Used shares and refusals of the limits of the kernel, such as conntrack entries, open files and threads',
  speed: 'slow',
  open: (machine) => {
    const { read, root } = machine;
    const hasSetting = (path: string): boolean => read(`/proc/sys/net/ipv4/${path}`) !== '';
    const isIsolated = hasSetting('ip_forward') && !hasSetting('neigh/default/gc_thresh3');
    // A limit that was notable once stays published, so that the descriptor does not change back and forth.
    const published = new Set(mainLimits);
    const tables = isIsolated && root === '' ? [] : Object.entries(refusalTables);
    const refusals = tables.map(([limit, table]) => countRefusals(read, limit, table));
    const ports = new OutgoingPorts(machine);
    return async () => {
      const usages = {
        ...readUsages(read, root, isIsolated),
        ...(!isIsolated && { 'ports to one destination': await ports.measure() }),
      };
      const shares = Object.entries<Usage>(usages).flatMap(([limit, [used, max]]): Collected => {
        if (isIsolated && networkLimits.test(limit) && (used === undefined || max === undefined))
          return [{ kind: 'collector', name: `limit of ${limit}`, state: 'unmeasured', reason: isolatedReason }];
        if (used === undefined || max === undefined || !(max > 0 && Number.isFinite(max))) return [];
        const value = Math.min(1, used / max);
        if (value >= notableShare) published.add(limit);
        const metric = gauge('starling.kernel.limit.utilization', '1', rounding.thousandth, { limit });
        return [{ metric, value, rank: published.has(limit) ? 'machine' : 'local' }];
      });
      return [...shares, ...refusals.flatMap((count) => count())];
    };
  },
};
