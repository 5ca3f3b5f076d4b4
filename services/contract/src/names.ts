/** Parsers for names: in certificates, HTTP headers and commands. */
import type { NodeSummary } from './types.js';

const minIdDigits = 8;

/**
 * The only URI of a certificate, from its subject alternative names as Node.js formats them
 * (`URI:spiffe://starling/node/..., DNS:a.example`). Null if there is none or more than one, and if a name is quoted:
 * a quoted name can contain what looks like another name.
 */
export function soleUri(subjectAltName: string | undefined): string | null {
  if (subjectAltName === undefined || subjectAltName.includes('"')) return null;
  const uris = subjectAltName.split(', ').filter((name) => name.startsWith('URI:'));
  return uris.length === 1 ? (uris[0] as string).slice('URI:'.length) : null;
}

/** Returns the only URI of a certificate. Node.js 26 throws if the list of alternative names is empty, which means no URI. */
export function soleUriOf(certificate: { readonly subjectAltName: string | undefined } | undefined): string | null {
  try {
    return soleUri(certificate?.subjectAltName);
  } catch {
    return null;
  }
}

/** The host in a `Host` header or in the authority of a URL, in lower case, without port and brackets. Null if malformed. */
export function hostName(authority: string | undefined): string | null {
  const match = /^(?:\[([0-9A-Fa-f:.]+)\]|([A-Za-z0-9._-]+))(?::\d{1,5})?$/.exec(authority ?? '');
  return (match?.[1] ?? match?.[2])?.toLowerCase() ?? null;
}

/** Whether a name returned by `hostName` always means this machine. */
export function isLoopbackName(name: string): boolean {
  return name === 'localhost' || name === '::1' || /^127(?:\.\d{1,3}){3}$/.test(name);
}

/**
 * The nodes that a person means by `text`: a name, or at least the first eight digits of an id. A node that replaced
 * another node has the same name, so absent nodes are left out if a matching node is alive.
 */
export function findNodes<Node extends Pick<NodeSummary, 'id' | 'name' | 'state'>>(
  nodes: readonly Node[],
  text: string,
): readonly Node[] {
  const named = nodes.filter(({ name }) => name === text);
  const matching =
    named.length > 0 || text.length < minIdDigits ? named : nodes.filter(({ id }) => id.startsWith(text));
  const alive = matching.filter(({ state }) => state === 'alive');
  return alive.length > 0 ? alive : matching;
}
