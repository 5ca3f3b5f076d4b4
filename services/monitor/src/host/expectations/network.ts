/** Observes the default routes and the speeds of the network links. */
import { ifUnread } from '@starling/telemetry/machine';
import { Sustained } from '../../platform/sustained.ts';
import { earnMs, type Entry, type Sighting } from './ledger.ts';
import type { Machine } from '../../machine/machine.ts';
import type { Observer } from './observer.ts';

/** Matches a default route. The capture groups are the route's interface and flags. */
const ipv4Default = /^(\S+)\s+0{8}\s+\w{8}\s+(\w{4})(?:\s+-?\d+){3}\s+0{8}\s/gm;
const ipv6Default = /^0{32} 00 0{32} 00 (?:\w+ ){4}(\w{8}) +(\S+)$/gm;
/**
 * Matches a statically configured IPv6 default route. Such a route has a gateway, the default route metric (1024) and
 * no expiry time.
 */
const ipv6StaticDefault = /^0{32} 00 0{32} 00 \w{32} 00000400 \w+ \w+ 00000003 /m;
/**
 * On a machine with an IPv4 default route, read at most this many bytes of the IPv6 routing table. A router's table is
 * huge.
 */
const maxIpv6TableBytes = 32_768;
const routeFlags = { up: 0x1, reject: 0x200 } as const;

export function routeObserver(machine: Machine): Observer {
  const isUsable = (device: string, hexFlags: string): boolean =>
    device !== '*' &&
    device !== 'lo' &&
    (Number.parseInt(hexFlags, 16) & (routeFlags.up | routeFlags.reject)) === routeFlags.up;
  const hasIpv6Default = (table: string): boolean =>
    [...table.matchAll(ipv6Default)].some(([, flags = '', device = '']) => isUsable(device, flags));
  /**
   * On a machine with IPv4, monitor the IPv6 default route only if it is static. Routes learned from router
   * advertisements may disappear without any fault.
   */
  const observeSecondFamily = (known: readonly Readonly<Entry>[]): Sighting[] => {
    let bytes = 0;
    const table = machine.read('/proc/net/ipv6_route', {
      isEnough: (chunk) => (bytes += chunk.length) > maxIpv6TableBytes,
    });
    if (ipv6StaticDefault.test(table))
      return [{ name: 'IPv6', earnMs: earnMs.managed, traits: { isConfigured: true }, fault: null }];
    const wasStatic = known.some(({ name, traits }) => name === 'IPv6' && traits.isConfigured === true);
    const isLost = wasStatic && bytes <= maxIpv6TableBytes && !hasIpv6Default(table);
    return isLost ? [] : [{ name: 'IPv6', earnMs: earnMs.never, fault: null }];
  };
  return {
    kind: 'route',
    observe: async (known) => {
      // Read only the first chunk of the routing table, which may have a million routes. Default routes come first.
      const ipv4 = machine.read('/proc/net/route', { isEnough: () => true });
      if (ipv4 === '') return null;
      if ([...ipv4.matchAll(ipv4Default)].some(([, device = '', flags = '']) => isUsable(device, flags)))
        return [{ name: 'IPv4', earnMs: earnMs.managed, fault: null }, ...observeSecondFamily(known)];
      if (known.some(({ name }) => name === 'IPv4')) return observeSecondFamily(known);
      const hasIpv6 = hasIpv6Default(machine.read('/proc/net/ipv6_route'));
      return hasIpv6 ? [{ name: 'IPv6', earnMs: earnMs.managed, fault: null }] : [];
    },
  };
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

export function linkObserver(machine: Machine): Observer {
  const slownesses = new Map<string, Sustained>();
  return {
    kind: 'link',
    observe: async (known, nowMs) => {
      const sightings: Sighting[] = [];
      for (const name of machine.list('/sys/class/net')) {
        if (variableLink.test(machine.readLink(`/sys/class/net/${name}`))) continue;
        // Skip Wi-Fi interfaces, since some drivers report the fluctuating bit rate as the link speed.
        if (machine.readLink(`/sys/class/net/${name}/phy80211`) !== '') continue;
        const speed = Number(await machine.readAsync(`/sys/class/net/${name}/speed`).catch(ifUnread));
        const best = known.find((entry) => entry.name === name)?.bestLevel ?? 0;
        // A link without a carrier has no speed. Old drivers then report 65,535 or 2^32 - 1.
        const hasSpeed = speed > 0 && speed !== 65_535 && speed < 2 ** 31;
        if (!hasSpeed && best === 0) continue;
        const slowness = slownesses.get(name) ?? new Sustained();
        slownesses.set(name, slowness);
        const isConfirmed = slowness.update(hasSpeed && speed < best, nowMs, { forMs: slowLinkMs });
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
