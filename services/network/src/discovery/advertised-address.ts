/**
 * Finds the address of a node that listens on all addresses (`STARLING_ADVERTISE_IPS=auto`): the source address of the route to
 * a seed, or else to a recent peer. DHCP or a person may change that address while the node runs, so the node asks again after
 * each answer of discovery and each new connection. A move ends all connections, and so causes both.
 */
import { createSocket } from 'node:dgram';
import { isIPv6 } from 'node:net';
import type { Address } from '@starling/gossip';
import { formatHostPort, type HostPort, isLoopbackName, readHostPort } from '@starling/runtime';

export interface AdvertisedAddressOptions {
  readonly listen: HostPort;
  /** More hosts lack IPv6 than IPv4, so a host with both advertises IPv4, unless a seed is written as an IPv6 address. */
  readonly prefersIpv6: boolean;
  readonly seeds: () => Iterable<Address>;
  readonly peers: () => Iterable<Address>;
  readonly onChanged: (address: Address) => void;
  /** The routing table, except in tests. */
  readonly sourceAddressFor?: (target: HostPort) => Promise<string | null>;
}

export class AdvertisedAddress {
  readonly #options: AdvertisedAddressOptions;
  #address: Address | null = null;
  #lookUp: Promise<void> = Promise.resolve();
  #isWaiting = false;

  constructor(options: AdvertisedAddressOptions) {
    this.#options = options;
  }

  /** Null until the first look-up has found a route. */
  get current(): Address | null {
    return this.#address;
  }

  /** Calls that arrive during a look-up share one further look-up. Without any route, the last address stays. */
  refresh(): Promise<void> {
    if (this.#isWaiting) return this.#lookUp;
    this.#isWaiting = true;
    this.#lookUp = this.#lookUp.then(async () => {
      this.#isWaiting = false;
      const address = await this.#find();
      if (address === null || address === this.#address) return;
      this.#address = address;
      this.#options.onChanged(address);
    });
    return this.#lookUp;
  }

  async #find(): Promise<Address | null> {
    const { listen, prefersIpv6, seeds, peers, sourceAddressFor = askRoutingTable } = this.#options;
    const targetsIn = (addresses: Iterable<Address>): HostPort[] =>
      [...addresses]
        .map((address) => readHostPort(address))
        .flatMap((target) => (target.ok && (listen.host === '::' || !isIPv6(target.value.host)) ? target.value : []))
        .sort((a, b) => Number(isIPv6(b.host) === prefersIpv6) - Number(isIPv6(a.host) === prefersIpv6));
    for (const target of [...targetsIn(seeds()), ...targetsIn(peers())]) {
      const host = await sourceAddressFor(target);
      // A link-local address has a scope such as `%eth0`, which means nothing on another machine.
      if (host !== null && !isLoopbackName(host) && !host.includes('%'))
        return formatHostPort({ host, port: listen.port });
    }
    return null;
  }
}

/** Connecting a UDP socket selects a route, and sends no packet. */
async function askRoutingTable({ host, port }: HostPort): Promise<string | null> {
  const socket = createSocket(isIPv6(host) ? 'udp6' : 'udp4').unref();
  try {
    await new Promise<void>((resolve, reject) =>
      socket.once('connect', resolve).once('error', reject).connect(port, host),
    );
    return socket.address().address;
  } catch {
    return null;
  } finally {
    socket.on('error', () => undefined).close();
  }
}
