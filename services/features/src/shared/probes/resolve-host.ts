/** Turns the host of a check into addresses. */
import { lookup, Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import { loadTextFile } from '@starling/runtime';

const missingNameCodes: ReadonlySet<unknown> = new Set(['ENOTFOUND', 'ENODATA']);
/**
 * DNS errors after which the system resolver is tried. A DNS server without internet access gives these errors for
 * names such as `shop.web.svc`, which resolve only with a search domain.
 */
const rejectionCodes: ReadonlySet<unknown> = new Set(['ESERVFAIL', 'EREFUSED']);
/** How long to wait for the IPv6 answer after the IPv4 answer has arrived. Some resolvers never answer IPv6 queries. */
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
 * Resolves a host name from /etc/hosts or by querying DNS directly. The system resolver (`getaddrinfo`) is avoided,
 * because two hanging lookups would block it for all other checks. It remains the fallback for names that may need a
 * search domain.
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
    // Fall back to the system resolver. If that fails too, report the original DNS error, which is more specific.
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

/** Creates a DNS resolver with the current /etc/resolv.conf. Aborting the signal cancels its queries. */
export function createResolver(signal: AbortSignal): Resolver {
  const resolver = new Resolver({ timeout: 1_000, tries: 4 });
  signal.addEventListener('abort', () => resolver.cancel());
  return resolver;
}

/**
 * Asks DNS for a host's IPv4 and IPv6 addresses. Returns an empty list for an unknown name, and rejects if DNS fails.
 */
async function askDns(host: string, resolver: Resolver): Promise<string[]> {
  const ipv6 = resolver.resolve6(host).catch((): string[] => []);
  const ipv4 = await resolver.resolve4(host).catch((error: NodeJS.ErrnoException) => {
    if (missingNameCodes.has(error.code)) return [];
    throw error;
  });
  if (ipv4.length > 0) setTimeout(() => resolver.cancel(), ipv6GraceMs).unref();
  return [...ipv4, ...(await ipv6)];
}
