/** Finds the declared site for the host name of a request. Strangers choose that name, so no other name is ever kept. */

/** The names of one site. An empty name stands for the default site. */
export type SiteNames = readonly string[];

const maxHostLength = 253;

export class SiteIndex {
  readonly #sites = new Map<string, SiteNames>();

  constructor(sites: readonly SiteNames[]) {
    for (const names of sites) for (const name of names) if (!this.#sites.has(name)) this.#sites.set(name, names);
  }

  get sites(): SiteNames[] {
    return [...new Set(this.#sites.values())];
  }

  /** @param authority a host name, perhaps with a port */
  find(authority: string): SiteNames | undefined {
    const exact = this.#sites.get(authority);
    if (exact !== undefined) return exact;
    const host = authority.toLowerCase().replace(/\.?(?::\d+)?$/, '');
    return this.#sites.get(host) ?? this.#findWildcard(host) ?? this.#sites.get('');
  }

  /** A wildcard stands for one or more labels, and the longest wildcard wins. */
  #findWildcard(host: string): SiteNames | undefined {
    const name = host.slice(-maxHostLength);
    for (let dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
      const site = this.#sites.get(`*${name.slice(dot)}`);
      if (site !== undefined) return site;
    }
    return undefined;
  }
}
