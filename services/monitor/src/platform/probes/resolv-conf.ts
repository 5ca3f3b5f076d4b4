/** Parses /etc/resolv.conf as the C library does (resolv.conf(5)). */

export interface ResolverConfiguration {
  readonly servers: readonly string[];
  readonly searchDomains: readonly string[];
  /** A name with fewer dots than this is tried with the search domains first. */
  readonly ndots: number;
}

/** The C library uses only this many name servers. */
const maxServers = 3;
const maxSearchDomains = 32;

export function parseResolvConf(text: string): ResolverConfiguration {
  const servers: string[] = [];
  let searchDomains: string[] = [];
  let ndots = 1;
  for (const line of text.split('\n')) {
    const [keyword, ...values] = line
      .replace(/[#;].*/, '')
      .trimEnd()
      .split(/\s+/);
    if (keyword === 'nameserver') servers.push(...values.slice(0, 1));
    if (keyword === 'search' || keyword === 'domain') searchDomains = values;
    for (const option of keyword === 'options' ? values : [])
      if (/^ndots:\d+$/.test(option)) ndots = Math.min(15, Number(option.slice('ndots:'.length)));
  }
  const domains = searchDomains.map((domain) => domain.replace(/\.$/, '')).filter((domain) => domain !== '');
  return { servers: servers.slice(0, maxServers), searchDomains: domains.slice(0, maxSearchDomains), ndots };
}
