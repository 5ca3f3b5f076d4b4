/**
 * Turns the host of a check into addresses, in the order of the C library: /etc/hosts, and then DNS with the search
 * domains and `ndots` of /etc/resolv.conf. The system resolver (`getaddrinfo`) is only the last resort, because it waits
 * 5 s for a dead name server, and two hanging lookups would block it for all other checks.
 */
import { lookup, Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { readOptionalTextFile } from '@starling/runtime';
import { parseResolvConf, type ResolverConfiguration } from './resolv-conf.ts';

const missingNameCodes: ReadonlySet<unknown> = new Set(['ENOTFOUND', 'ENODATA', 'EBADNAME']);
/** A DNS server without internet access gives these errors for a name that resolves only with another search domain. */
const rejectionCodes: ReadonlySet<unknown> = new Set(['ESERVFAIL', 'EREFUSED']);
/** How long to wait for the IPv6 answer after the IPv4 answer has arrived. Some resolvers never answer IPv6 queries. */
const ipv6GraceMs = 100;
/** The time for the system's other sources of names, such as mDNS. Afterwards, the error of DNS is the reason. */
const systemTimeoutMs = 2_000;
const maxFileBytes = 16 * 2 ** 20;

export interface NameSources {
  /** Returns the text of a file in /etc, or an empty text if the file cannot be read. */
  readonly readFile: (path: string) => string;
  readonly createResolver: (signal: AbortSignal) => Resolver;
  readonly askSystem: (host: string) => Promise<string[]>;
}

const machineSources: NameSources = {
  readFile: (path) => readOptionalTextFile(path, maxFileBytes),
  createResolver,
  askSystem: async (host) => (await lookup(host, { all: true })).map(({ address }) => address),
};

export async function resolveHost(host: string, signal: AbortSignal, sources = machineSources): Promise<string[]> {
  if (isIP(host) !== 0) return [host];
  const listed = addressesInHostsFile(sources.readFile('/etc/hosts'), host.replace(/\.$/, ''));
  if (listed.length > 0) return listed;
  if (/(?:^|\.)localhost\.?$/.test(host)) return ['127.0.0.1', '::1'];
  signal.throwIfAborted();
  const resolver = sources.createResolver(signal);
  let failure: Error = Object.assign(new Error('DNS has no such name.'), { code: 'ENOTFOUND' });
  for (const name of namesToTry(host, parseResolvConf(sources.readFile('/etc/resolv.conf')))) {
    try {
      const found = await askDns(name, resolver);
      if (found.length > 0) return found;
    } catch (error) {
      failure = error as Error;
      if (!rejectionCodes.has((error as NodeJS.ErrnoException).code)) break;
    }
  }
  signal.throwIfAborted();
  const fromSystem = sources.askSystem(host).catch(() => null);
  const found = await Promise.race([fromSystem, delay(systemTimeoutMs, null, { ref: false })]);
  if (found === null) throw failure;
  return found;
}

function namesToTry(host: string, { searchDomains, ndots }: ResolverConfiguration): string[] {
  if (host.endsWith('.')) return [host];
  const searched = searchDomains.map((domain) => `${host}.${domain}`);
  return host.split('.').length > ndots ? [host, ...searched] : [...searched, host];
}

export function addressesInHostsFile(text: string, host: string): string[] {
  if (!text.toLowerCase().includes(host)) return [];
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
    // A name that does not exist has no IPv6 address either, so the search need not wait for that answer.
    if (missingNameCodes.has(error.code)) return error.code === 'ENODATA' ? [] : null;
    throw error;
  });
  if (ipv4 === null) return [];
  const timer = ipv4.length > 0 ? setTimeout(() => resolver.cancel(), ipv6GraceMs).unref() : undefined;
  return [...ipv4, ...(await ipv6.finally(() => clearTimeout(timer)))];
}
