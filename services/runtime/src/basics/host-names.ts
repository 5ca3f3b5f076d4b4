/** Reads the names of hosts in HTTP headers and URLs. */

/** The host in a `Host` header or in the authority of a URL, in lower case, without port and brackets. Null if malformed. */
export function hostName(authority: string | undefined): string | null {
  const match = /^(?:\[([0-9A-Fa-f:.]+)\]|([A-Za-z0-9._-]+))(?::\d{1,5})?$/.exec(authority ?? '');
  return (match?.[1] ?? match?.[2])?.toLowerCase() ?? null;
}

/** Whether a name returned by `hostName` always means this machine. */
export function isLoopbackName(name: string): boolean {
  return name === 'localhost' || name === '::1' || /^127(?:\.\d{1,3}){3}$/.test(name);
}
