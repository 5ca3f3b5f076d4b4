/** Observes the default routes, the resolvers and the speeds of the network links. */
import type { DnsQuery, DnsResult } from '../probes/dns.js';
import { earnMs, type Entry, type Sighting, type AbsenceVerdict } from './ledger.js';
import type { MachineAccess } from './machine-access.js';
import type { Observer } from './observer.js';

/** Matches a default route. The capture groups are the route's interface and flags. */
const ipv4Default = /^(\S+)\s+0{8}\s+\w{8}\s+(\w{4})(?:\s+-?\d+){3}\s+0{8}\s/gm;
const ipv6Default = /^0{32} 00 0{32} 00 (?:\w+ ){4}(\w{8}) +(\S+)$/gm;
const routeFlags = { up: 0x1, reject: 0x200 } as const;

export function routeObserver(machine: MachineAccess): Observer {
  const isUsable = (device: string, hexFlags: string): boolean =>
    device !== '*' &&
    device !== 'lo' &&
    (Number.parseInt(hexFlags, 16) & (routeFlags.up | routeFlags.reject)) === routeFlags.up;
  return {
    kind: 'route',
    observe: async (known) => {
      // Read only the first chunk of the routing table, which may have a million routes. Default routes come first.
      const ipv4 = machine.read('/proc/net/route', () => true);
      if (ipv4 === null) return null;
      // If there is an IPv4 default route, do not watch the IPv6 default route. That route comes and goes with router
      // advertisements, and programs fall back to IPv4.
      if ([...ipv4.matchAll(ipv4Default)].some(([, device = '', flags = '']) => isUsable(device, flags)))
        return [
          { name: 'IPv4', earnMs: earnMs.managed, fault: null },
          { name: 'IPv6', earnMs: earnMs.never, fault: null },
        ];
      if (known.some(({ name }) => name === 'IPv4')) return [];
      const ipv6 = machine.read('/proc/net/ipv6_route') ?? '';
      const hasIpv6 = [...ipv6.matchAll(ipv6Default)].some(([, flags = '', device = '']) => isUsable(device, flags));
      return hasIpv6 ? [{ name: 'IPv6', earnMs: earnMs.managed, fault: null }] : [];
    },
  };
}

/**
 * The name that is resolved to test DNS. Unlike a name under `.invalid`, a local cache must forward it upstream. The
 * answer "no such name" counts as success, so a network without internet access is healthy.
 */
const probeName = 'example.com';
const probeIntervalMs = 60_000;
const retryIntervalMs = 15_000;
/** The C library uses only this many name servers of /etc/resolv.conf. */
const maxServers = 3;

export class ResolverObserver implements Observer {
  readonly kind = 'dns';
  readonly #machine: MachineAccess;
  readonly #query: (query: DnsQuery) => Promise<DnsResult>;
  readonly #isRouteAbsent: () => boolean;
  #probedAtMs = Number.NEGATIVE_INFINITY;
  /** Why the last probe failed; null if it succeeded. */
  #failure: string | null = null;

  constructor(machine: MachineAccess, query: (query: DnsQuery) => Promise<DnsResult>, isRouteAbsent: () => boolean) {
    this.#machine = machine;
    this.#query = query;
    this.#isRouteAbsent = isRouteAbsent;
  }

  async observe(known: readonly Readonly<Entry>[], nowMs: number): Promise<Sighting[] | null> {
    const isRetry = this.#failure !== null && known.length > 0;
    if (nowMs - this.#probedAtMs < (isRetry ? retryIntervalMs : probeIntervalMs)) return null;
    this.#probedAtMs = nowMs;
    this.#failure = await this.#probe();
    return this.#failure === null ? [{ name: 'resolvers', earnMs: earnMs.managed, fault: null }] : [];
  }

  async explain(absent: readonly Readonly<Entry>[]): Promise<Map<string, AbsenceVerdict>> {
    return new Map(absent.map(({ name }) => [name, this.#isRouteAbsent() ? 'covered' : 'unexplained']));
  }

  describeAbsence(): string {
    return this.#failure ?? 'no answer';
  }

  /**
   * Tests the name servers of /etc/resolv.conf in turn. Returns null as soon as one answers, and otherwise the errors.
   */
  async #probe(): Promise<string | null> {
    const lines = (this.#machine.read('/etc/resolv.conf') ?? '').matchAll(/^nameserver[ \t]+([^\s#;]+)/gm);
    const reasons = new Set<string>();
    for (const [, server = ''] of [...lines].slice(0, maxServers)) {
      const result = await this.#query({ name: probeName, servers: [server] });
      if (result.ok || result.isAnswered) return null;
      reasons.add(result.reason);
    }
    // Do not name the servers in the error, because addresses must not be revealed to other nodes.
    return reasons.size === 0 ? '/etc/resolv.conf lists no name server' : [...reasons].join(', ');
  }
}

/**
 * Matches the device paths of links whose speed may change without a fault. Virtual interfaces state an invented speed,
 * the speed on Hyper-V and Azure follows the present host, and USB adapters move between networks.
 */
const variableLink = /\/(?:virtual|usb\d*|virtio\d+|(?:VMBUS|MSFT1000):\d+)\//;
/**
 * A network link must stay slower for this long to be reported, because links renegotiate while the other end boots.
 */
const slowLinkMs = 60_000;

export function linkObserver(machine: MachineAccess): Observer {
  const slowSinceMs = new Map<string, number>();
  return {
    kind: 'link',
    observe: async (known, nowMs) => {
      const sightings: Sighting[] = [];
      for (const name of machine.list('/sys/class/net')) {
        if (variableLink.test(machine.readLink(`/sys/class/net/${name}`))) continue;
        // Skip Wi-Fi interfaces, since some drivers report the fluctuating bit rate as the link speed.
        if (machine.readLink(`/sys/class/net/${name}/phy80211`) !== '') continue;
        const speed = Number(await machine.readAsync(`/sys/class/net/${name}/speed`));
        const best = known.find((entry) => entry.name === name)?.bestLevel ?? 0;
        // A link without a carrier has no speed. Old drivers then report 65,535 or 2^32 - 1.
        const hasSpeed = speed > 0 && speed !== 65_535 && speed < 2 ** 31;
        if (!hasSpeed && best === 0) continue;
        const sinceMs = hasSpeed && speed < best ? (slowSinceMs.get(name) ?? nowMs) : null;
        if (sinceMs === null) slowSinceMs.delete(name);
        else slowSinceMs.set(name, sinceMs);
        const isConfirmed = sinceMs !== null && nowMs - sinceMs >= slowLinkMs;
        const fault = isConfirmed ? `runs at ${formatSpeed(speed)} instead of ${formatSpeed(best)}` : undefined;
        const isWell = hasSpeed && speed >= best;
        sightings.push({ name, earnMs: 0, level: hasSpeed ? speed : undefined, fault: isWell ? null : fault });
      }
      return sightings;
    },
    explain: async (absent) => new Map(absent.map(({ name }) => [name, 'removed'])),
  };
}

function formatSpeed(megabits: number): string {
  return megabits < 1_000 ? `${megabits} Mbit/s` : `${megabits / 1_000} Gbit/s`;
}
