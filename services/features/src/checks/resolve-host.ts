/** Turns the host of a check into addresses. */
import { lookup, Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import { loadTextFile } from '@starling/runtime';

const missingNameCodes: ReadonlySet<unknown> = new Set(['ENOTFOUND', 'ENODATA']);
/** A resolver without a route to the internet gives these errors for `shop.web.svc`, which needs a search domain. */
const rejectionCodes: ReadonlySet<unknown> = new Set(['ESERVFAIL', 'EREFUSED']);
/** Time for the IPv6 answer after the IPv4 answer has arrived. Some resolvers never answer a query for IPv6. */
const ipv6GraceMs = 100;

interface NameSources {
  readonly createResolver: (signal: AbortSignal) => Resolver;
  readonly askSystem: (host: string) => Promise<string[]>;
}

const machineSources: NameSources = {
  createResolver,
  askSystem: async (host) => (await lookup(host, { all: true })).map(({ address }) => address),
};

/**
 * The system's `getaddrinfo` has only two threads, so two names with dead servers would fail every other check. This
 * function therefore reads the hosts file and asks DNS itself. Only short names and names that DNS does not know or
 * rejects go to the system, which applies its search domains.
 */
export async function resolveHost(host: string, signal: AbortSignal, sources = machineSources): Promise<string[]> {
  if (isIP(host) !== 0) return [host];
  const listed = addressesInHostsFile(await loadTextFile('/etc/hosts').catch(() => ''), host);
  if (listed.length > 0) return listed;
  if (!host.includes('.') || /\.(?:local|localhost)$/.test(host)) return sources.askSystem(host);
  signal.throwIfAborted();
  let found: string[];
  try {
    found = await askDns(host, sources.createResolver(signal));
  } catch (error) {
    if (!rejectionCodes.has((error as NodeJS.ErrnoException).code)) throw error;
    // The error of the DNS server is more exact than the error of the system.
    return sources.askSystem(host).catch(() => Promise.reject(error as Error));
  }
  return found.length > 0 ? found : sources.askSystem(host);
}

export function addressesInHostsFile(text: string, host: string): string[] {
  return text.split('\n').flatMap((line) => {
    const [address = '', ...names] = line.replace(/#.*/, '').trim().toLowerCase().split(/\s+/);
    return isIP(address) !== 0 && names.includes(host) ? [address] : [];
  });
}

/** Returns a resolver that has read /etc/resolv.conf just now, and that stops its queries at the signal. */
export function createResolver(signal: AbortSignal): Resolver {
  const resolver = new Resolver({ timeout: 1_000, tries: 4 });
  signal.addEventListener('abort', () => resolver.cancel());
  return resolver;
}

/** Returns no address if DNS does not know the name. Rejects if DNS fails. */
async function askDns(host: string, resolver: Resolver): Promise<string[]> {
  const ipv6 = resolver.resolve6(host).catch((): string[] => []);
  const ipv4 = await resolver.resolve4(host).catch((error: NodeJS.ErrnoException) => {
    if (missingNameCodes.has(error.code)) return [];
    throw error;
  });
  if (ipv4.length > 0) setTimeout(() => resolver.cancel(), ipv6GraceMs).unref();
  return [...ipv4, ...(await ipv6)];
}
