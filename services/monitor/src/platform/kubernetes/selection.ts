/** Interprets what the user has written: the list of watched namespaces, and the host names of checks. */

/** Returns a test for the namespaces that a list such as `shop,team-*,!team-test` selects. Exclusions alone select all others. */
export function namespaceFilter(list: string): (namespace: string) => boolean {
  const entries = list.split(',');
  const excluded = entries.flatMap((entry) => (entry.startsWith('!') ? entry.slice(1) : []));
  const included = entries.filter((entry) => !entry.startsWith('!'));
  return (namespace) => {
    const matches = (pattern: string): boolean =>
      pattern.endsWith('*') ? namespace.startsWith(pattern.slice(0, -1)) : namespace === pattern;
    return (included.length === 0 || included.some(matches)) && !excluded.some(matches);
  };
}

/**
 * Returns the Service that a host name such as `pay.shop.svc.cluster.local` or `pay.shop` may denote, as `namespace/name`.
 * A public name with two labels yields a Service that does not exist, and so no edge.
 */
export function serviceOfHost(host: string): string | null {
  const [, name, namespace] = /^([a-z][a-z0-9-]{0,62})\.([a-z0-9-]{1,63})(?:$|\.svc(?:$|\.))/.exec(host) ?? [];
  return name === undefined ? null : `${namespace}/${name}`;
}
