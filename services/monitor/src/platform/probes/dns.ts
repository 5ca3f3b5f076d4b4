import { Resolver } from 'node:dns/promises';

export interface DnsQuery {
  /** The fully qualified name to resolve. No search domain is appended, and the hosts file is not read. */
  readonly name: string;
  /**
   * The DNS servers to ask, each with an optional port. The default is the servers that /etc/resolv.conf lists at this
   * moment.
   */
  readonly servers?: readonly string[];
}

/**
 * The result of a DNS query. `isAnswered` is true if the server replied "no such name", which shows that the server
 * works. `isRefused` is true for the reply REFUSED, which a working server gives if it resolves only internal names.
 */
export type DnsResult =
  | { readonly ok: true }
  | { readonly ok: false; readonly isAnswered: boolean; readonly isRefused?: boolean; readonly reason: string };

/** A query is repeated once, after this time. */
export const dnsRetryMs = 2_000;

const reasons: Readonly<Record<string, string>> = {
  ENOTFOUND: 'the name does not exist',
  ENODATA: 'the name has no address',
  ETIMEOUT: 'no answer',
  ECONNREFUSED: 'connection refused or no route',
  ESERVFAIL: 'server failure (SERVFAIL)',
  EREFUSED: 'query refused (REFUSED)',
};

/**
 * Asks the servers for the IPv4 address of a name, and for its IPv6 address if the name has no IPv4 address. Each
 * server gets two tries. The query does not use the thread pool, which a dead resolver would block. The promise never
 * rejects.
 */
export async function queryDns({ name, servers }: DnsQuery): Promise<DnsResult> {
  try {
    const resolver = new Resolver({ timeout: dnsRetryMs, tries: 2 });
    if (servers !== undefined) resolver.setServers(servers);
    await resolver.resolve4(name).catch((error: unknown) => {
      if (codeOf(error) !== 'ENODATA') throw error;
      return resolver.resolve6(name);
    });
    return { ok: true };
  } catch (error) {
    const code = codeOf(error);
    const isAnswered = code === 'ENOTFOUND' || code === 'ENODATA';
    return { ok: false, isAnswered, ...(code === 'EREFUSED' && { isRefused: true }), reason: reasons[code] ?? code };
  }
}

export function namesOf(address: string): Promise<readonly string[]> {
  return new Resolver({ timeout: dnsRetryMs, tries: 1 }).reverse(address).catch(() => []);
}

export async function portsOf(host: string): Promise<readonly number[] | null> {
  try {
    const records = await new Resolver({ timeout: dnsRetryMs, tries: 1 }).resolveSrv(host);
    return records.flatMap(({ port }) => (port > 0 ? port : []));
  } catch (error) {
    return ['ENOTFOUND', 'ENODATA'].includes(codeOf(error)) ? [] : null;
  }
}

function codeOf(error: unknown): string {
  return (error as NodeJS.ErrnoException).code ?? 'unknown error';
}
